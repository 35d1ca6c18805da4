package dev.kvserver.server.internal.service.auth;

import java.util.function.BiFunction;
import java.util.function.Function;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.server.internal.service.rpc.CallMemoryTracker;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.jspecify.annotations.Nullable;

/**
 * Determines the credentials of a call, passes them to the service, and rejects callers
 * without permission for the method. While auth is disabled, this only takes one volatile
 * read for a unary call.
 */
public final class AuthInterceptor implements ServerInterceptor {

	private static final Context.Key<Credentials> CREDENTIALS = Context.keyWithDefault("kv-credentials",
			Credentials.NONE);

	private final AuthStore auth;

	private final Authorizer authorizer;

	private final CredentialsReader reader;

	/**
	 * Creates the interceptor.
	 * @param auth users, roles and tokens
	 * @param commonName returns the common name of the verified client certificate of a
	 * call, or {@code null}; called on the network thread, must not block
	 */
	public AuthInterceptor(AuthStore auth, Function<ServerCall<?, ?>, @Nullable String> commonName) {
		this(auth, new CredentialsReader(commonName, (call, headers) -> null));
	}

	private AuthInterceptor(AuthStore auth, CredentialsReader reader) {
		this.auth = auth;
		this.authorizer = new Authorizer(auth);
		this.reader = reader;
	}

	/**
	 * Returns an interceptor that calls a function to identify callers before it uses
	 * tokens and certificates.
	 * @param known returns the name of a call's user, or {@code null} to use the token or
	 * certificate; may block if the call is on {@code ExtensionThreads}; if it throws,
	 * the call is rejected as if its token were invalid
	 * @return a new interceptor
	 */
	public AuthInterceptor withUsers(BiFunction<ServerCall<?, ?>, Metadata, @Nullable String> known) {
		return new AuthInterceptor(this.auth, new CredentialsReader(this.reader.commonName(), known));
	}

	/** Returns an interceptor that gives all calls the permissions of the application. */
	public static ServerInterceptor ofEmbedder() {
		return AuthInterceptor::asEmbedder;
	}

	private static <Q, A> ServerCall.Listener<Q> asEmbedder(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return Contexts.interceptCall(Context.current().withValue(CREDENTIALS, Credentials.EMBEDDER), call, headers,
				next);
	}

	/** The credentials in the current gRPC context. */
	public static Credentials credentials() {
		return CREDENTIALS.get();
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		// Auth may be enabled before the request arrives, or while a stream is open.
		MethodRule rule = MethodRule.of(call.getMethodDescriptor().getFullMethodName());
		boolean guarded = this.auth.state().enabled() || rule.isSolePermissionCheck();
		if (!guarded && call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
			return next.startCall(call, headers);
		}
		Credentials credentials = this.reader.read(call, headers);
		CallerIdentity caller = CallerIdentity.CURRENT.get();
		if (caller != null) {
			caller.setChecked(credentials);
		}
		noteLogin(credentials);
		Context context = Context.current().withValue(CREDENTIALS, credentials);
		ServerCall.Listener<Q> listener = Contexts.interceptCall(context, call, headers, next);
		return (guarded && rule.isCheckedByInterceptor()) ? new Guard<>(call, listener, credentials, rule) : listener;
	}

	/** Marks the call as authenticated, which allows it to use more memory. */
	private void noteLogin(Credentials credentials) {
		CallMemoryTracker tracker = this.auth.state().enabled() ? CallMemoryTracker.CURRENT.get() : null;
		if (tracker != null) {
			noteLogin(credentials, tracker.account());
		}
	}

	/** Marks an account as authenticated if the credentials are valid. */
	public void noteLogin(Credentials credentials, MemoryAccount account) {
		try {
			if (!account.isLoggedIn() && !this.authorizer.identify(credentials).isAnonymous()) {
				account.logIn();
			}
		}
		catch (EtcdException ex) {
			// An invalid token, which is rejected with the request.
		}
	}

	/**
	 * Returns the interceptor that runs before the application's interceptors and
	 * provides the {@link CallerIdentity}. It also marks the call as authenticated before
	 * a large request reserves memory.
	 */
	public ServerInterceptor first() {
		return this::attachIdentity;
	}

	private <Q, A> ServerCall.Listener<Q> attachIdentity(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (this.auth.state().enabled()) {
			noteLogin(this.reader.shown(call, headers));
		}
		CallerIdentity caller = new CallerIdentity(call.getMethodDescriptor(), this::user,
				() -> this.auth.state().enabled());
		return Contexts.interceptCall(Context.current().withValue(CallerIdentity.CURRENT, caller), call, headers, next);
	}

	/** See {@link CallerIdentity#user}. */
	private String user(ServerCall<?, ?> call, Metadata headers, @Nullable Credentials known) {
		AuthState state = this.auth.state();
		return state.enabled()
				? this.auth.identify((known != null) ? known : this.reader.read(call, headers), state).user() : "";
	}

	private void check(MethodRule rule, Credentials credentials, boolean get) {
		switch (rule) {
			case ANYONE, PER_REQUEST -> {
			}
			case USER -> this.authorizer.checkUser(credentials);
			case ADMIN -> this.authorizer.checkAdmin(credentials);
			case USER_TO_GET -> {
				if (get) {
					this.authorizer.checkUser(credentials);
				}
				else {
					this.authorizer.checkAdmin(credentials);
				}
			}
			case NONE -> throw EtcdError.PERMISSION_DENIED.exception();
		}
	}

	/**
	 * Checks the permission when the request is complete, as the services do. An earlier
	 * rejection would make gRPC reset the stream, and repeated resets look like an
	 * attack.
	 */
	private final class Guard<Q> extends SimpleForwardingServerCallListener<Q> {

		private final ServerCall<Q, ?> call;

		private final Credentials credentials;

		private final MethodRule rule;

		private boolean get;

		private boolean refused;

		Guard(ServerCall<Q, ?> call, ServerCall.Listener<Q> delegate, Credentials credentials, MethodRule rule) {
			super(delegate);
			this.call = call;
			this.credentials = credentials;
			this.rule = rule;
		}

		@Override
		public void onMessage(Q message) {
			this.get = message instanceof AlarmRequest alarm && alarm.getAction() == AlarmRequest.AlarmAction.GET;
			boolean streaming = !this.call.getMethodDescriptor().getType().clientSendsOneMessage();
			if (!streaming || isAllowed()) {
				super.onMessage(message);
			}
		}

		@Override
		public void onHalfClose() {
			if (isAllowed()) {
				super.onHalfClose();
			}
		}

		private boolean isAllowed() {
			if (this.refused) {
				return false;
			}
			try {
				check(this.rule, this.credentials, this.get);
				return true;
			}
			catch (EtcdException ex) {
				this.refused = true;
				this.call.close(ex.error().status(), new Metadata());
				return false;
			}
		}

	}

}
