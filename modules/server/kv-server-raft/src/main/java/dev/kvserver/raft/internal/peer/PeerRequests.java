package dev.kvserver.raft.internal.peer;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RaftServerService;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.google.protobuf.Empty;
import com.google.protobuf.Int64Value;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.replicapb.LeaderRequest;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;

/** Processes the messages of other members. */
public final class PeerRequests {

	private static final Logger logger = LimitedLogger.getLogger(PeerRequests.class);

	private static final ErrorResponse NOT_STARTED = error(
			new Status(RaftError.EHOSTDOWN, "this member is not running"));

	private static final ErrorResponse BUSY = error(new Status(RaftError.EBUSY, "this member waits for its disk"));

	/** Limits blocking requests, since each holds a thread while the disk hangs. */
	static final int MAX_BLOCKED = 32;

	private final Semaphore blocked = new Semaphore(MAX_BLOCKED);

	private final Supplier<@Nullable RaftServerService> node;

	private final LongSupplier term;

	private final Leading leading;

	private final Executor executor;

	/**
	 * Creates the handler.
	 * @param node provides the Raft node, {@code null} while it is not running
	 * @param term returns the term that is stored on the disk
	 * @param leading processes requests to the leader
	 * @param executor runs blocking work without a limit of threads
	 */
	public PeerRequests(Supplier<@Nullable RaftServerService> node, LongSupplier term, Leading leading,
			Executor executor) {
		this.node = node;
		this.term = term;
		this.leading = leading;
		this.executor = executor;
	}

	Leading leading() {
		return this.leading;
	}

	/**
	 * Processes a message. The response may be sent later. Called by one thread for each
	 * stream.
	 */
	void handle(byte[] message, PeerReplies from) {
		MessageKind kind = PeerMessage.kind(message);
		long id = PeerMessage.id(message);
		try {
			if (kind == MessageKind.PROPOSAL) {
				this.leading.log(PeerMessage.content(message), from.proposalTerm().get(),
						() -> from.send(MessageKind.PROPOSAL, id, Empty.getDefaultInstance()));
			}
			else if (kind == MessageKind.TERM) {
				from.proposalTerm().set(PeerMessage.content(message, Int64Value.parser()).getValue());
			}
			else if (kind == MessageKind.ASK) {
				handleCall(PeerMessage.content(message, LeaderRequest.parser()), new Reply(from, id));
			}
			else {
				RaftServerService running = this.node.get();
				Reply reply = new Reply(from, id);
				Message response = (running != null && kind != null) ? raft(running, kind, message, reply)
						: NOT_STARTED;
				if (response != null) {
					reply.sendResponse(response);
				}
			}
		}
		catch (InvalidProtocolBufferException | RuntimeException ex) {
			from.send(MessageKind.ERROR, id, failed(ex));
		}
	}

	/** Returns the response, or {@code null} if it is sent later. */
	private @Nullable Message raft(RaftServerService running, MessageKind kind, byte[] message, Reply reply)
			throws InvalidProtocolBufferException {
		switch (kind) {
			case APPEND -> {
				AppendEntriesRequest request = PeerMessage.content(message, AppendEntriesRequest.parser());
				if (request.getTerm() <= this.term.getAsLong()) {
					return running.handleAppendEntriesRequest(request, new RpcRequestClosure(reply));
				}
				// The node first writes the new term to disk, so use another thread.
				later(reply, () -> running.handleAppendEntriesRequest(request, new RpcRequestClosure(reply)));
			}
			case COMMITTED -> {
				AppendEntriesRequest notice = PeerMessage.content(message, AppendEntriesRequest.parser());
				if (notice.getTerm() <= this.term.getAsLong()) {
					running.handleAppendEntriesRequest(notice, new RpcRequestClosure(reply));
				}
			}
			case READ_INDEX -> {
				if (!this.leading.mayConfirmReads()) {
					return error(new Status(RaftError.EPERM, "this member does not vote"));
				}
				running.handleReadIndexRequest(PeerMessage.content(message, ReadIndexRequest.parser()),
						new IndexReply(reply));
			}
			case VOTE -> {
				RequestVoteRequest request = PeerMessage.content(message, RequestVoteRequest.parser());
				later(reply, () -> request.getPreVote() ? preVote(running, request)
						: running.handleRequestVoteRequest(request));
			}
			case TIMEOUT_NOW -> {
				TimeoutNowRequest request = PeerMessage.content(message, TimeoutNowRequest.parser());
				later(reply, () -> running.handleTimeoutNowRequest(request, new RpcRequestClosure(reply)));
			}
			case INSTALL_SNAPSHOT -> {
				InstallSnapshotRequest request = PeerMessage.content(message, InstallSnapshotRequest.parser());
				later(reply, () -> running.handleInstallSnapshot(request, new RpcRequestClosure(reply)));
			}
			default -> {
				return error(new Status(RaftError.EINVAL, "unknown kind of message"));
			}
		}
		return null;
	}

	private @Nullable Message preVote(RaftServerService running, RequestVoteRequest request) {
		Message response = running.handlePreVoteRequest(request);
		boolean granted = response instanceof RequestVoteResponse vote && !vote.getGranted()
				&& request.getTerm() >= vote.getTerm() && this.leading.mayLead(request);
		return granted ? ((RequestVoteResponse) response).toBuilder().setGranted(true).build() : response;
	}

	/** Processes a request that waits for the disk or for other members. */
	private void later(Reply reply, Supplier<@Nullable Message> request) {
		if (!this.blocked.tryAcquire()) {
			reply.sendResponse(BUSY);
			return;
		}
		this.executor.execute(() -> {
			Message response;
			try {
				response = request.get();
			}
			catch (RuntimeException ex) {
				response = failed(ex);
			}
			finally {
				this.blocked.release();
			}
			if (response != null) {
				reply.sendResponse(response);
			}
		});
	}

	private void handleCall(LeaderRequest request, Reply reply) throws InvalidProtocolBufferException {
		for (LeaderCall call : LeaderCall.values()) {
			if (call.name().equals(request.getCall())) {
				this.leading.handle(call, call.request(request.getContent().toByteArray()), reply);
				return;
			}
		}
		reply.failed(EtcdError.UNKNOWN_METHOD.exception());
	}

	/**
	 * Converts an exception to an error response. Does not log the exceptions that
	 * SOFAJRaft throws during shutdown.
	 */
	private ErrorResponse failed(Exception failure) {
		if (this.node.get() == null) {
			return NOT_STARTED;
		}
		logger.warn("A request of another member could not be processed: {}", failure.toString());
		logger.debug("The failure of that request", failure);
		return error(new Status(RaftError.EINTERNAL, String.valueOf(failure.getMessage())));
	}

	/** Returns an error response in the form that SOFAJRaft expects. */
	public static ErrorResponse error(Status status) {
		return ErrorResponse.newBuilder()
			.setErrorCode(status.getCode())
			.setErrorMsg(String.valueOf(status.getErrorMsg()))
			.build();
	}

	/** Processes requests that other members send to the leader. */
	public interface Leading {

		/**
		 * Appends an entry to the log. Does not block.
		 * @param entry the entry
		 * @param term the only term in which it may be appended; 0 for the current one
		 * @param notTaken run if the entry was certainly not appended
		 */
		void log(ByteBuffer entry, long term, Runnable notTaken);

		/** Whether this member has taken part in a cluster, or was a single server. */
		boolean hasData();

		boolean isLeading();

		/** Whether SOFAJRaft may respond to other members' ReadIndex requests. */
		boolean mayConfirmReads();

		/**
		 * Whether a candidate may lead, although SOFAJRaft has rejected it.
		 * @param candidate the candidate's request, whose term is not stale
		 */
		boolean mayLead(RequestVoteRequest candidate);

		/**
		 * Processes a call. Does not block.
		 * @param call the kind of call
		 * @param request the request
		 * @param response receives the response or the failure
		 */
		void handle(LeaderCall call, Message request, Completion response);

	}

	private static final class Reply implements RpcContext, Completion {

		private final PeerReplies to;

		private final long id;

		Reply(PeerReplies to, long id) {
			this.to = to;
			this.id = id;
		}

		@Override
		public void sendResponse(Object response) {
			MessageKind kind = (response instanceof ErrorResponse) ? MessageKind.ERROR : MessageKind.RESPONSE;
			this.to.send(kind, this.id, (Message) response);
		}

		@Override
		public void done(Message response) {
			this.to.send(MessageKind.RESPONSE, this.id, response);
		}

		@Override
		public void failed(Throwable failure) {
			this.to.send(MessageKind.ERROR, this.id, PendingLeaderCall.error(failure));
		}

		@Override
		public Connection getConnection() {
			throw new UnsupportedOperationException("requests have no connection");
		}

		@Override
		public String getRemoteAddress() {
			return "a member";
		}

	}

	private static final class IndexReply extends RpcResponseClosureAdapter<ReadIndexResponse> {

		private final Reply reply;

		IndexReply(Reply reply) {
			this.reply = reply;
		}

		@Override
		public void run(Status status) {
			this.reply.sendResponse(status.isOk() ? getResponse() : error(status));
		}

	}

}
