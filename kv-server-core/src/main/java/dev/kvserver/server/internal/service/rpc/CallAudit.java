package dev.kvserver.server.internal.service.rpc;

import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.store.auth.Credentials;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each call that may change something, with the category {@value #CATEGORY}: the
 * caller, the request and its status. Reads and watches are not logged, but logins and
 * snapshots are. Values, passwords and tokens are never logged.
 */
public final class CallAudit implements ServerInterceptor {

	/** The log category. */
	public static final String CATEGORY = "dev.kvserver.audit";

	private static final Logger logger = LoggerFactory.getLogger(CATEGORY);

	/** The services with methods that change something. */
	private static final Set<String> SERVICES = Set.of("etcdserverpb.KV", "etcdserverpb.Lease", "etcdserverpb.Cluster",
			"etcdserverpb.Maintenance", "etcdserverpb.Auth", "v3electionpb.Election", "v3lockpb.Lock");

	/** Their read-only methods. Names are unique among these services. */
	private static final Set<String> READS = Set.of("Range", "RangeStream", "LeaseKeepAlive", "LeaseTimeToLive",
			"LeaseLeases", "MemberList", "Status", "Hash", "HashKV", "AuthStatus", "UserGet", "UserList", "RoleGet",
			"RoleList", "Leader", "Observe");

	private final AuthInterceptor auth;

	/**
	 * Creates the interceptor, which must be called before the one that rejects calls.
	 * @param auth identifies the caller
	 */
	public CallAudit(AuthInterceptor auth) {
		this.auth = auth;
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		String method = call.getMethodDescriptor().getFullMethodName();
		int slash = method.lastIndexOf('/');
		if (!SERVICES.contains(method.substring(0, slash)) || READS.contains(method.substring(slash + 1))) {
			return next.startCall(call, headers);
		}
		Credentials credentials = this.auth.readOnce(call, headers);
		Entry entry = new Entry(caller(call, credentials), method);
		ServerCall<Q, A> noted = new SimpleForwardingServerCall<>(call) {

			@Override
			public void close(Status status, Metadata trailers) {
				entry.report(status);
				super.close(status, trailers);
			}

		};
		ServerCall.Listener<Q> listener = Contexts.interceptCall(AuthInterceptor.with(credentials), noted, headers,
				next);
		return new SimpleForwardingServerCallListener<>(listener) {

			@Override
			public void onMessage(Q message) {
				entry.request = message;
				super.onMessage(message);
			}

			@Override
			public void onCancel() {
				entry.cancelled();
				super.onCancel();
			}

		};
	}

	private String caller(ServerCall<?, ?> call, @Nullable Credentials credentials) {
		Object address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
		return "user=" + user(credentials) + " client=" + ((address != null) ? address : "-");
	}

	private String user(@Nullable Credentials credentials) {
		try {
			String user = this.auth.user(credentials);
			return user.isEmpty() ? "-" : AuditText.quote(user);
		}
		catch (EtcdException ex) {
			return "?";
		}
	}

	private static boolean isRead(@Nullable Object request) {
		if (request instanceof AlarmRequest alarm) {
			return alarm.getAction() == AlarmRequest.AlarmAction.GET;
		}
		return request instanceof TxnRequest txn && TxnReader.isReadOnly(txn);
	}

	/** The log entry of one call. */
	private static final class Entry {

		private final AtomicBoolean reported = new AtomicBoolean();

		private final String caller;

		private final String method;

		private volatile @Nullable Object request;

		Entry(String caller, String method) {
			this.caller = caller;
			this.method = method;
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
			if (!isRead(known)) {
				logger.info("{} method={}{} status={}", this.caller, this.method,
						(known instanceof Message message) ? AuditText.of(message) : "", status);
			}
		}

	}

}
