package dev.kvserver.server.internal.service.auth;

import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.authpb.User;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateResponse;
import dev.kvserver.proto.etcdserverpb.InternalAuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.Passwords;

/**
 * Authenticates users. The password is checked before the login is written to the log,
 * since the log never contains passwords. If the users change in between, the password is
 * checked again.
 * <p>
 * A small pool with a bounded queue hashes passwords, so that many logins do not delay
 * other requests. Passwords that were checked recently do not need the pool, and neither
 * do calls that their clients have abandoned.
 */
public final class Logins {

	/** Users and tokens. */
	private final AuthStore auth;

	private final Passwords passwords;

	/** Creates the random part of a token. */
	private final Supplier<String> random;

	/** Adds requests to the log. */
	private final Proposer proposer;

	/** Ensures that logins see the latest users. */
	private final ReadBarrier barrier;

	/**
	 * Hashes passwords and signs tokens; may reject tasks with a
	 * {@code RejectedExecutionException}.
	 */
	private final Executor pool;

	public Logins(AuthStore auth, Passwords passwords, Supplier<String> random, Proposer proposer, ReadBarrier barrier,
			Executor pool) {
		this.auth = auth;
		this.passwords = passwords;
		this.random = random;
		this.proposer = proposer;
		this.barrier = barrier;
		this.pool = pool;
	}

	/** Authenticates a user; the completion receives an {@code AuthenticateResponse}. */
	void authenticate(AuthenticateRequest request, Completion completion) {
		this.barrier.await(RequestStep.afterBarrier(completion, () -> check(request, completion)));
	}

	/** Hashes a password on the pool and passes the hash on. */
	void hash(String password, Completion completion, Consumer<String> next) {
		RequestStep.unlessAbandoned(this.pool, completion, () -> next.accept(this.passwords.hash(password)));
	}

	private void check(AuthenticateRequest request, Completion completion) {
		AuthState state = this.auth.state();
		if (!state.enabled()) {
			throw EtcdError.AUTH_NOT_ENABLED.exception();
		}
		User user = state.user(request.getName());
		if (user != null && user.getOptions().getNoPassword()) {
			throw EtcdError.NO_PASSWORD_USER.exception();
		}
		ByteString hash = (user != null) ? user.getPassword() : this.passwords.dummyHash();
		Boolean known = this.passwords.findChecked(hash, request.getPassword());
		if (known != null) {
			proceed(known, state, request, completion);
		}
		else {
			RequestStep.unlessAbandoned(this.pool, completion,
					() -> proceed(this.passwords.check(hash, request.getPassword()), state, request, completion));
		}
	}

	private void proceed(boolean right, AuthState state, AuthenticateRequest request, Completion completion) {
		if (!right) {
			throw EtcdError.AUTH_FAILED.exception();
		}
		InternalAuthenticateRequest login = InternalAuthenticateRequest.newBuilder()
			.setName(request.getName())
			.setSimpleToken(this.random.get())
			.build();
		this.proposer.propose(InternalRaftRequest.newBuilder().setAuthenticate(login).build(), Completion
			.of((response) -> logged(request, state, (AuthenticateResponse) response, completion), completion::failed));
	}

	private void logged(AuthenticateRequest request, AuthState state, AuthenticateResponse logged,
			Completion completion) {
		if (this.auth.state().revision() != state.revision()) {
			RequestStep.unlessAbandoned(this.pool, completion, () -> check(request, completion));
		}
		else if (!logged.getToken().isEmpty()) {
			completion.done(logged);
		}
		else {
			RequestStep.unlessAbandoned(this.pool, completion, () -> issue(request, logged, state, completion));
		}
	}

	private void issue(AuthenticateRequest request, AuthenticateResponse logged, AuthState state,
			Completion completion) {
		String token = this.auth.tokens().issue(request.getName(), state, logged.getToken());
		completion.done(logged.toBuilder().setToken(token).build());
	}

}
