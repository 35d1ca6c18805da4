package dev.kvserver.server.internal.service.guard;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.v3electionpb.CampaignResponse;
import dev.kvserver.proto.v3lockpb.LockResponse;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.service.interceptor.RequestText;
import dev.kvserver.server.internal.service.rpc.Statuses;
import dev.kvserver.server.internal.shared.extension.CallStep;
import dev.kvserver.server.internal.shared.extension.NonBlockingInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Logs each call that may change something, with the category {@value #CATEGORY}: the
 * caller, every key that it writes, its status and its revision. Reads and watches are
 * not logged, but logins and snapshots are. Values, passwords and tokens are never
 * logged. For structured logs, a record also has the user, the method and its keys as
 * key-value pairs.
 */
public final class CallAudit implements NonBlockingInterceptor {

	/** The log category. */
	public static final String CATEGORY = "dev.kvserver.audit";

	private static final Logger logger = LoggerFactory.getLogger(CATEGORY);

	/**
	 * Keys beyond this length go to another line, since log collectors truncate long
	 * lines.
	 */
	private static final int MAX_KEYS_LENGTH = 4_096;

	private static final String ANONYMOUS = "-";

	private static final String INVALID_TOKEN = "?";

	private static final Set<Status.Code> REFUSALS = Set.of(Status.Code.PERMISSION_DENIED, Status.Code.UNAUTHENTICATED,
			Status.Code.INVALID_ARGUMENT);

	@Override
	public boolean makesLookupsIn(CallStep step, MethodDescriptor<?, ?> method) {
		return isAudited(method);
	}

	private static boolean isAudited(MethodDescriptor<?, ?> method) {
		return MethodEffects.kind(method.getFullMethodName(), null).isAudited();
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!isAudited(call.getMethodDescriptor())) {
			return next.startCall(call, headers);
		}
		Audited<Q, A> audited = new Audited<>(call, headers);
		return new SimpleForwardingServerCallListener<>(next.startCall(audited, headers)) {
			@Override
			public void onMessage(Q message) {
				audited.request = (Message) message;
				super.onMessage(message);
			}

			@Override
			public void onHalfClose() {
				if (audited.begin()) {
					super.onHalfClose();
				}
			}

			@Override
			public void onCancel() {
				audited.cancelled();
				super.onCancel();
			}
		};
	}

	/** The operations of the branches that a transaction has taken. */
	private static TxnRequest executed(TxnRequest request, TxnResponse response) {
		List<RequestOp> ops = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
		if (ops.size() != response.getResponsesCount()) {
			// A later interceptor has modified the request or the response.
			return request;
		}
		TxnRequest.Builder executed = TxnRequest.newBuilder().addAllSuccess(ops);
		for (int i = 0; i < ops.size(); i++) {
			if (ops.get(i).hasRequestTxn()) {
				executed.setSuccess(i, RequestOp.newBuilder()
					.setRequestTxn(executed(ops.get(i).getRequestTxn(), response.getResponses(i).getResponseTxn())));
			}
		}
		return executed.build();
	}

	/** Whether the call was rejected without a write, so that one log line suffices. */
	private static boolean isRefusal(Status status) {
		return REFUSALS.contains(status.getCode()) || EtcdError.NO_SPACE.text().equals(status.getDescription());
	}

	/** A call that is logged when it ends. */
	private static final class Audited<Q, A> extends SimpleForwardingServerCall<Q, A> {

		private final AtomicBoolean closed = new AtomicBoolean();

		private final CallEffects effects;

		private volatile @Nullable Message request;

		/** Only set once the request can be executed. */
		private volatile @Nullable String user;

		private volatile List<KvKeyRange> puts = List.of();

		private volatile List<KvKeyRange> deletes = List.of();

		private volatile long revision;

		Audited(ServerCall<Q, A> call, Metadata headers) {
			super(call);
			this.effects = new CallEffects(call, headers, null);
		}

		/**
		 * Captures the user and the lease's keys before the request can change them.
		 * @return {@code false} if the keys are unknown, which ends the call
		 */
		boolean begin() {
			Message known = this.request;
			if (known == null || !isAudited() || this.closed.get()) {
				return true;
			}
			try {
				note(known);
				this.user = user();
				return true;
			}
			catch (KvException ex) {
				close(Statuses.of(ex).getStatus(), new Metadata());
				return false;
			}
		}

		private boolean isAudited() {
			return MethodEffects.kind(this.effects.method(), this.request).isAudited();
		}

		private void note(Message written) {
			KvEffect effect = this.effects.of(written);
			this.puts = effect.ranges(Operation.PUT);
			this.deletes = effect.ranges(Operation.DELETE);
		}

		private void noteHeld(ByteString key) {
			this.puts = List.of(MethodEffects.single(key));
			this.deletes = List.of();
		}

		private String user() {
			try {
				String name = this.effects.user();
				return name.isEmpty() ? ANONYMOUS : RequestText.quote(ByteString.copyFromUtf8(name));
			}
			catch (EtcdException ex) {
				return INVALID_TOKEN;
			}
		}

		/** The response shows which of the request's possible writes were executed. */
		@Override
		public void sendMessage(A response) {
			if (response instanceof TxnResponse txn && this.request instanceof TxnRequest sent) {
				note(executed(sent, txn));
			}
			else if (response instanceof LockResponse lock) {
				noteHeld(lock.getKey());
			}
			else if (response instanceof CampaignResponse campaign) {
				noteHeld(campaign.getLeader().getKey());
			}
			if (response instanceof Message message
					&& MethodEffects.kind(this.effects.method(), this.request) == CallKind.WRITE) {
				FieldDescriptor header = message.getDescriptorForType().findFieldByName("header");
				this.revision = ((ResponseHeader) message.getField(header)).getRevision();
			}
			super.sendMessage(response);
		}

		@Override
		public void close(Status status, Metadata trailers) {
			if (this.closed.compareAndSet(false, true) && isAudited()) {
				log(status.getCode() + ((this.revision > 0) ? " revision=" + this.revision : ""), isRefusal(status));
			}
			super.close(status, trailers);
		}

		/**
		 * The request may still be executed. Its status is then logged in a second line.
		 */
		void cancelled() {
			if (this.user != null && !this.closed.get()) {
				log("CANCELLED by the client", false);
			}
		}

		private void log(String status, boolean refused) {
			if (!logger.isInfoEnabled()) {
				return;
			}
			Message known = this.request;
			Object address = getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
			String principal = this.effects.principal();
			String caller = Objects.requireNonNullElseGet(this.user, this::user);
			String start = "user=" + caller
					+ (principal.isEmpty() ? "" : " principal=" + RequestText.quote(ByteString.copyFromUtf8(principal)))
					+ " client=" + ((address != null) ? address : "-") + " method=" + this.effects.method()
					+ ((known != null) ? RequestText.withoutKeys(known) : "");
			List<KvKeyRange> put = this.puts;
			List<KvKeyRange> deleted = this.deletes;
			int count = put.size() + deleted.size();
			int next = 0;
			do {
				StringBuilder text = new StringBuilder();
				List<String> keys = new ArrayList<>();
				while (next < count && text.length() < MAX_KEYS_LENGTH) {
					boolean isPut = next < put.size();
					String key = quote(isPut ? put.get(next) : deleted.get(next - put.size()));
					text.append(isPut ? " put=" : " delete=").append(key);
					keys.add(withoutQuotes(key));
					next++;
				}
				event(caller, keys).log(start + text + ((next < count) ? " ..." : "") + " status=" + status);
			}
			while (next < count && !refused);
		}

		/** The prefix avoids conflicts with the MDC, and with ECS's object "user". */
		private LoggingEventBuilder event(String caller, List<String> keys) {
			LoggingEventBuilder event = logger.atInfo();
			if (!caller.equals(ANONYMOUS) && !caller.equals(INVALID_TOKEN)) {
				event = event.addKeyValue("kv.user", withoutQuotes(caller));
			}
			return event.addKeyValue("kv.method", this.effects.method()).addKeyValue("kv.keys", keys);
		}

		private static String quote(KvKeyRange range) {
			String key = RequestText.quote(range.key());
			return range.rangeEnd().isEmpty() ? key : key + ".." + RequestText.quote(range.rangeEnd());
		}

		/**
		 * Removes the enclosing quotation marks. Quotation marks within a name or a key
		 * have been escaped, so they are not affected.
		 */
		private static String withoutQuotes(String quoted) {
			return quoted.replace("\"", "");
		}

	}

}
