package dev.kvserver.raft.internal.peer;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Sends SOFAJRaft's requests. SOFAJRaft checks connections while it holds a lock, so all
 * members are reported as connected, and requests to an unreachable member fail.
 */
final class PeerRpcClient implements RpcClient {

	private @Nullable PeerNodeOptions options;

	@Override
	public boolean init(RpcOptions options) {
		this.options = (PeerNodeOptions) options;
		return true;
	}

	@Override
	public void shutdown() {
		// The connections are closed with the member.
	}

	@Override
	public boolean checkConnection(Endpoint endpoint) {
		return true;
	}

	@Override
	public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
		return true;
	}

	@Override
	public void closeConnection(Endpoint endpoint) {
		// The connection may be in use, and is closed when it fails.
	}

	@Override
	public void registerConnectEventListener(ReplicatorGroup replicatorGroup) {
		// Connections are opened when they are needed.
	}

	@Override
	public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis) {
		throw new UnsupportedOperationException("requests must not block");
	}

	@Override
	public void invokeAsync(Endpoint endpoint, Object request, @Nullable InvokeContext context, InvokeCallback callback,
			long timeoutMillis) {
		JRaftFilter requests = requireNonNull(this.options).filter();
		if (requests.takes(request, callback)) {
			return;
		}
		Message prepared = this.options.outgoing((Message) request);
		if (prepared == null) {
			return;
		}
		Peers all = this.options.peers();
		PeerLink link = all.link(MemberNames.id(endpoint));
		if (requests.refuses(request)) {
			new JRaftCallback(all, link, request, callback).failed(PeerException.unreachable("this member is stalled"));
			return;
		}
		StreamType streamType = streamType(request);
		if (prepared instanceof AppendEntriesRequest append) {
			all.announcing(append.getCommittedIndex());
			link.sending(Math.min(append.getCommittedIndex(), append.getPrevLogIndex() + append.getEntriesCount()));
			if (streamType == StreamType.CONTROL) {
				all.heartbeat(link, append);
			}
			else {
				all.sendingEntries(append.getData().size());
			}
		}
		link.call(streamType, MessageKind.of(request), prepared, TimeUnit.MILLISECONDS.toNanos(timeoutMillis),
				new JRaftCallback(all, link, request, requests.callback(request, callback)));
	}

	/**
	 * Returns the stream for a request. Heartbeats are recognized by having no data
	 * field.
	 */
	private static StreamType streamType(Object request) {
		return (request instanceof AppendEntriesRequest append && (append.getEntriesCount() > 0 || append.hasData()))
				? StreamType.ENTRIES : StreamType.CONTROL;
	}

	/**
	 * Passes a response to SOFAJRaft, on SOFAJRaft's executor. If a follower has appended
	 * the newest entries, this happens directly on the connection's thread. For a lagging
	 * follower, SOFAJRaft reads the next entries from disk, which must not delay the
	 * other members.
	 */
	private static final class JRaftCallback implements PeerCallback {

		private final Peers peers;

		private final PeerLink link;

		private final MessageKind kind;

		private final InvokeCallback callback;

		/** The last entry that the other member has if the request succeeds. */
		private final long term;

		private final long index;

		private final boolean behind;

		JRaftCallback(Peers peers, PeerLink link, Object request, InvokeCallback callback) {
			this.peers = peers;
			this.link = link;
			this.kind = MessageKind.of(request);
			this.callback = callback;
			this.term = (request instanceof AppendEntriesRequest append) ? append.getTerm() : 0;
			this.index = (request instanceof AppendEntriesRequest append)
					? append.getPrevLogIndex() + append.getEntriesCount() : 0;
			this.behind = request instanceof AppendEntriesRequest append && this.index < append.getCommittedIndex();
		}

		@Override
		public void responded(byte[] message) {
			this.link.responded();
			try {
				Message response = (PeerMessage.kind(message) == MessageKind.ERROR)
						? PeerMessage.content(message, ErrorResponse.parser())
						: PeerMessage.content(message, this.kind.responses());
				if (response instanceof AppendEntriesResponse append && append.getSuccess()) {
					this.link.matched(this.term, this.index);
					if (!this.behind) {
						this.callback.complete(response, null);
						this.peers.notices().appended();
						return;
					}
				}
				execute(() -> this.callback.complete(response, null));
			}
			catch (InvalidProtocolBufferException ex) {
				fail(new RemotingException("the response cannot be parsed", ex));
			}
		}

		@Override
		public void failed(PeerException failure) {
			String why = failure.getMessage();
			fail(failure.isTimeout() ? new InvokeTimeoutException(why) : new RemotingException(why));
		}

		private void fail(Exception failure) {
			execute(() -> this.callback.complete(null, failure));
		}

		private void execute(Runnable task) {
			try {
				this.callback.executor().execute(task);
			}
			catch (RejectedExecutionException ex) {
				task.run();
			}
		}

	}

}
