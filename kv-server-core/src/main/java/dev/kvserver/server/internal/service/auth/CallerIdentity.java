package dev.kvserver.server.internal.service.auth;

import java.util.function.BooleanSupplier;

import dev.kvserver.api.EtcdException;
import dev.kvserver.server.internal.store.auth.Credentials;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

/**
 * Tells interceptors the user of a call, although they run before the
 * {@link AuthInterceptor}. Each call to etcd's services has its own instance.
 * Thread-safe.
 */
public final class CallerIdentity {

	/** The caller of the current call; {@code null} for the application's services. */
	public static final Context.Key<@Nullable CallerIdentity> CURRENT = Context.key("kv-caller");

	private final Users users;

	private final BooleanSupplier authEnabled;

	/**
	 * The credentials whose permissions are checked, or {@code null} until the call has
	 * reached the {@link AuthInterceptor}.
	 */
	private volatile @Nullable Credentials checked;

	private volatile String principal = "";

	private final @Nullable StreamAccess stream;

	public CallerIdentity(MethodDescriptor<?, ?> method, Users users, BooleanSupplier authEnabled) {
		this.stream = StreamAccess.isNeededBy(method) ? new StreamAccess() : null;
		this.users = users;
		this.authEnabled = authEnabled;
	}

	/**
	 * Whether the store requires its callers to log in. Blocks on a forwarding instance.
	 * @throws EtcdException if no member responds
	 */
	public boolean isAuthEnabled() {
		return this.authEnabled.getAsBoolean();
	}

	/**
	 * The name under which the application has authenticated the caller, or an empty
	 * string.
	 */
	public String principal() {
		return this.principal;
	}

	public void setPrincipal(String principal) {
		this.principal = principal;
	}

	/** Returns the checks to repeat, or {@code null} unless the call is a long stream. */
	public @Nullable StreamAccess stream() {
		return this.stream;
	}

	public void setChecked(Credentials credentials) {
		this.checked = credentials;
	}

	/**
	 * Returns the user. The result is not cached, since later interceptors can
	 * authenticate the caller or change the metadata. Blocks if the authenticator blocks,
	 * and on a forwarding instance, which has to ask a member ({@code RemoteAuth}).
	 * @return the name, empty without a user and while auth is disabled
	 * @throws EtcdException if the token is invalid
	 */
	public String user(ServerCall<?, ?> call, Metadata headers) {
		return this.users.user(call, headers, this.checked);
	}

	/** Finds the user of a call, by its credentials if they were read already. */
	@FunctionalInterface
	public interface Users {

		String user(ServerCall<?, ?> call, Metadata headers, @Nullable Credentials known);

	}

}
