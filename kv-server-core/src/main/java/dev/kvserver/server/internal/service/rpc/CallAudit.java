package dev.kvserver.server.internal.service.rpc;

import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdException;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each call that may change something, with the category {@value #CATEGORY}: the
 * caller, the request and its status. Reads and watches are not logged, but logins and
 * snapshots are. Values, passwords and tokens are never logged.
 */
public final class CallAudit implements KvServerInterceptor {

	/** The log category. */
	public static final String CATEGORY = "dev.kvserver.audit";

	private static final Logger logger = LoggerFactory.getLogger(CATEGORY);

	@Override
	public boolean isNonBlocking() {
		return true;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!Changes.isAudited(call.getMethodDescriptor().getFullMethodName())) {
			return next.startCall(call, headers);
		}
		Entry entry = new Entry(call, headers);
		ServerCall<Q, A> noted = new SimpleForwardingServerCall<>(call) {

			@Override
			public void close(Status status, Metadata trailers) {
				entry.report(status);
				super.close(status, trailers);
			}

		};
		return new SimpleForwardingServerCallListener<>(next.startCall(noted, headers)) {

			@Override
			public void onMessage(Q message) {
				entry.received(message);
				super.onMessage(message);
			}

			@Override
			public void onCancel() {
				entry.cancelled();
				super.onCancel();
			}

		};
	}

	/** The log entry of one call. */
	private static final class Entry {

		private final AtomicBoolean reported = new AtomicBoolean();

		private final @Nullable Caller caller = Caller.CURRENT.get();

		private final ServerCall<?, ?> call;

		private final Metadata headers;

		private volatile @Nullable Object request;

		private volatile @Nullable String user;

		Entry(ServerCall<?, ?> call, Metadata headers) {
			this.call = call;
			this.headers = headers;
		}

		/** The request may invalidate the token that it was sent with. */
		void received(Object message) {
			this.user = user();
			this.request = message;
		}

		private String user() {
			try {
				String name = (this.caller != null) ? this.caller.user(this.call, this.headers) : "";
				return name.isEmpty() ? "-" : AuditText.quote(name);
			}
			catch (EtcdException ex) {
				return "?";
			}
		}

		void report(Status status) {
			if (this.reported.compareAndSet(false, true)) {
				log(status.getCode().name());
			}
		}

		/**
		 * The request may still be executed. Its status is then logged in a second line.
		 */
		void cancelled() {
			if (this.request != null && !this.reported.get()) {
				log("CANCELLED by the client");
			}
		}

		private void log(String status) {
			Object known = this.request;
			if (!Changes.isRead(known)) {
				Object address = this.call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
				logger.info("user={} client={} method={}{} status={}", (known != null) ? this.user : user(),
						(address != null) ? address : "-", this.call.getMethodDescriptor().getFullMethodName(),
						(known instanceof Message message) ? AuditText.of(message) : "", status);
			}
		}

	}

}
