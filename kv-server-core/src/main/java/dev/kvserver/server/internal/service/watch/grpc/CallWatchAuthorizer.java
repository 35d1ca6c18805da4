package dev.kvserver.server.internal.service.watch.grpc;

import java.util.function.Supplier;

import com.google.common.base.CaseFormat;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.watch.WatchAuthorizer;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.key.KeyRange;

/** Checks the permissions of watchers, using the credentials of their call. */
public final class CallWatchAuthorizer implements WatchAuthorizer {

	private final Authorizer authorizer;

	private final Credentials credentials;

	/**
	 * The user name is cached, since a watcher can outlive the caller's token. Watch
	 * thread.
	 */
	private String user = "";

	/**
	 * The hash of the user's password when its token was last accepted, or {@code null}
	 * if the caller has no token. Watch thread.
	 */
	private @Nullable ByteString password;

	private CallWatchAuthorizer(Authorizer authorizer, Credentials credentials) {
		this.authorizer = authorizer;
		this.credentials = credentials;
	}

	/**
	 * Returns a factory that uses the credentials of the current gRPC call.
	 * @param authorizer checks permissions
	 * @return creates an authorizer for each call
	 */
	public static Supplier<WatchAuthorizer> of(Authorizer authorizer) {
		return () -> new CallWatchAuthorizer(authorizer, AuthInterceptor.credentials());
	}

	@Override
	public @Nullable String refusal(KeyRange range) {
		try {
			// The state is taken first, so that an old token never gets a new password.
			AuthState before = this.authorizer.state();
			this.user = this.authorizer.checkWatch(this.credentials, range).user();
			User stored = before.user(this.user);
			this.password = (stored != null && this.credentials.token() != null) ? stored.getPassword() : null;
			return null;
		}
		catch (EtcdException ex) {
			return text(ex.error());
		}
	}

	@Override
	public boolean stillAllows(KeyRange range) {
		// There is no user yet if the watcher was created while auth was disabled.
		return this.user.isEmpty() ? refusal(range) == null
				: this.authorizer.state().mayRead(this.user, range) && !isPasswordReplaced();
	}

	@Override
	public boolean needsLogin() {
		return this.user.isEmpty() || isPasswordReplaced();
	}

	private boolean isPasswordReplaced() {
		AuthState state = this.authorizer.state();
		User stored = state.user(this.user);
		return state.enabled() && this.password != null && stored != null
				&& !stored.getPassword().equals(this.password);
	}

	@Override
	public String user() {
		return this.user;
	}

	/** The error in the format of the Go client. */
	private static String text(EtcdError error) {
		String code = CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, error.status().getCode().name());
		return "rpc error: code = " + code + " desc = " + error.text();
	}

}
