package dev.kvserver.server.internal.service.auth;

import java.nio.charset.StandardCharsets;
import java.util.List;

import com.google.common.collect.FluentIterable;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.lease.Lease;

/**
 * Checks the permissions of callers. While auth is disabled, a check only takes one
 * volatile read. While auth is enabled, a failed check throws the error that the client
 * receives.
 * <p>
 * Any thread; no method blocks.
 */
public final class Authorizer {

	/** Only the permission for this key matters. Nothing is stored there. */
	private static final KeyRange RESERVE = KeyRange.single("lock-reserve".getBytes(StandardCharsets.UTF_8));

	private final AuthStore auth;

	/**
	 * Creates the checks.
	 * @param auth users, roles and tokens
	 */
	public Authorizer(AuthStore auth) {
		this.auth = auth;
	}

	/**
	 * The credentials of the current gRPC call. Must be called within the call of the
	 * service method.
	 * @return the credentials, none while auth is disabled
	 */
	public Credentials ofCall() {
		return this.auth.state().enabled() ? AuthInterceptor.credentials() : Credentials.NONE;
	}

	/**
	 * Identifies a caller, and finds the keys that it may access.
	 * @param credentials the caller's credentials, see {@link #ofCall()}
	 * @return its ranges
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_TOKEN},
	 * {@code USER_EMPTY}, {@code AUTH_OLD_REVISION} or {@code PERMISSION_DENIED}
	 */
	public CallerRanges ranges(Credentials credentials) {
		AuthState state = this.auth.state();
		AuthInfo info = state.enabled() ? this.auth.identify(credentials, state) : AuthInfo.ANONYMOUS;
		return new CallerRanges(info, state.isAdmin(info), state.readable(info), state.writable(info));
	}

	/**
	 * Checks a range before it is read. The result is passed to {@link #checkUnchanged}.
	 */
	public AuthInfo checkRead(Credentials credentials, RangeRequest request) {
		return this.auth.state().enabled() ? check(credentials, new Effect().add(request)) : AuthInfo.ANONYMOUS;
	}

	/** Checks the keys that a request names, and returns the caller. */
	public AuthInfo check(Credentials credentials, Effect effect) {
		AuthState state = this.auth.state();
		if (!state.enabled()) {
			return AuthInfo.ANONYMOUS;
		}
		AuthInfo info = this.auth.identify(credentials, state);
		effect.check(state, info, (lease) -> List.of());
		return info;
	}

	/**
	 * Checks a write before it is proposed, and returns the caller to record in the log
	 * entry. The write is checked again when it is applied, and that second check
	 * includes the keys of its leases.
	 */
	public AuthInfo checkWrite(Credentials credentials, Effect effect) {
		if (effect.keys().isEmpty()) {
			checkUser(credentials);
		}
		return credentials.isEmbedded() ? AuthInfo.EMBEDDER : check(credentials, effect);
	}

	/** Whether the locks of a caller may use the reserve of a full store. */
	public boolean mayUseReserve(Credentials credentials) {
		AuthState state = this.auth.state();
		AuthInfo info = restrictedCaller(credentials, state);
		return info == null || state.mayWrite(info, RESERVE);
	}

	/** Checks that the caller's user and roles have not changed since a read began. */
	public void checkUnchanged(AuthInfo info) {
		if (!info.isAnonymous()) {
			this.auth.checkUnchanged(info);
		}
	}

	/** Checks the permission to watch a range, and returns the caller. */
	public AuthInfo checkWatch(Credentials credentials, KeyRange range) {
		AuthState state = this.auth.state();
		AuthInfo info = this.auth.identify(credentials, state);
		if (state.enabled()) {
			state.checkRead(info, range);
		}
		return info;
	}

	/**
	 * Checks that the caller is authenticated.
	 * @param credentials the caller's credentials
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_TOKEN} or
	 * {@code USER_EMPTY}
	 */
	public void checkUser(Credentials credentials) {
		AuthState state = this.auth.state();
		if (state.enabled()) {
			state.checkUser(this.auth.identify(credentials, state));
		}
	}

	/**
	 * Checks that the caller has the role {@code root}.
	 * @param credentials the caller's credentials
	 * @return the caller
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_TOKEN},
	 * {@code USER_EMPTY}, {@code USER_NOT_FOUND} or {@code PERMISSION_DENIED}
	 */
	public AuthInfo checkAdmin(Credentials credentials) {
		AuthState state = this.auth.state();
		AuthInfo info = this.auth.identify(credentials, state);
		state.checkAdmin(info);
		return info;
	}

	/**
	 * Checks the permission to renew a lease, which requires write permission for all its
	 * keys.
	 * @param credentials the caller's credentials
	 * @param lease the lease, {@code null} if it does not exist
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_TOKEN},
	 * {@code USER_EMPTY} or {@code PERMISSION_DENIED}
	 */
	public void checkRenew(Credentials credentials, @Nullable Lease lease) {
		AuthState state = this.auth.state();
		AuthInfo info = restrictedCaller(credentials, state);
		if (info == null) {
			return;
		}
		List<byte[]> keys = (lease != null) ? lease.keys() : List.of();
		for (byte[] key : keys) {
			state.checkWrite(info, KeyRange.single(key));
		}
		checkUnchangedSince(state, info);
	}

	/**
	 * Checks the permission to list leases, which requires read permission for all their
	 * keys.
	 */
	public void checkLeases(Credentials credentials, Iterable<Lease> leases) {
		checkKeys(credentials, FluentIterable.from(leases).transformAndConcat(Lease::keys));
	}

	/** Checks the permission to read keys. */
	public void checkKeys(Credentials credentials, Iterable<byte[]> keys) {
		AuthState state = this.auth.state();
		AuthInfo info = restrictedCaller(credentials, state);
		if (info != null) {
			for (byte[] key : keys) {
				state.checkRead(info, KeyRange.single(key));
			}
			checkUnchangedSince(state, info);
		}
	}

	/** Ignores the caller's own revision, as etcd does for a lease without keys. */
	private void checkUnchangedSince(AuthState state, AuthInfo caller) {
		this.auth.checkUnchanged(new AuthInfo(caller.user(), state.revision()));
	}

	/** Identifies the caller; returns {@code null} if it may access all keys. */
	private @Nullable AuthInfo restrictedCaller(Credentials credentials, AuthState state) {
		if (!state.enabled()) {
			return null;
		}
		AuthInfo info = this.auth.identify(credentials, state);
		state.checkUser(info);
		return state.isAdmin(info) ? null : info;
	}

	/** Identifies the caller; the result has no user while auth is disabled. */
	public AuthInfo identify(Credentials credentials) {
		return this.auth.identify(credentials, this.auth.state());
	}

	public AuthState state() {
		return this.auth.state();
	}

	/**
	 * Proposes a request on behalf of the caller. Its permissions are checked when the
	 * request is applied, but an invalid token is rejected at once.
	 * @param proposer adds requests to the log
	 * @param credentials the caller's credentials
	 * @param request the request, validated by the service
	 * @param completion receives the outcome
	 * @throws dev.kvserver.api.EtcdException {@code INVALID_AUTH_TOKEN}
	 */
	public void propose(Proposer proposer, Credentials credentials, InternalRaftRequest.Builder request,
			Completion completion) {
		// Always record the application as the caller, since auth may be enabled before
		// the entry is applied.
		AuthInfo info = credentials.isEmbedded() ? AuthInfo.EMBEDDER : identify(credentials);
		if (!info.isAnonymous()) {
			request.mergeHeader(info.header());
		}
		proposer.propose(request.build(), repeatingIfOvertaken(credentials, info, completion,
				() -> propose(proposer, credentials, request, completion)));
	}

	/**
	 * Returns the completion for a write, which repeats the write if a change of users or
	 * roles overtakes it. See {@link RepeatingCompletion}.
	 * @param caller the caller that the log entry names
	 * @param completion receives the final outcome
	 * @param repeat checks and proposes the write again; must not block
	 */
	public Completion repeatingIfOvertaken(Credentials credentials, AuthInfo caller, Completion completion,
			Runnable repeat) {
		return (caller.isAnonymous() || credentials.isEmbedded()) ? completion : new RepeatingCompletion(completion,
				() -> identify(credentials).revision() > caller.revision(), repeat);
	}

}
