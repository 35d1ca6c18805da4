package dev.kvserver.server.internal.engine;

import java.security.SecureRandom;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.auth.AuthService;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.auth.Logins;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.DeclarationMetadata;
import dev.kvserver.server.internal.store.auth.Passwords;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.loop.WorkerPool;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.ClusterOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of an engine that authenticate users and check their permissions. */
public final class AuthComponents {

	private static final Logger logger = LoggerFactory.getLogger(AuthComponents.class);

	private static final String LETTERS = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

	private static final int TOKEN_LETTERS = 16;

	private static final int SECRET_BYTES = 32;

	private static final int MAX_LOGINS_WAITING = 1_000;

	private static final String OPEN_PEER_PORT = "anyone who can connect to the peer port, even locally, "
			+ "can read and change all data without a login. Give all members a secret ('kv.cluster.secret'; "
			+ "the command: --peer-secret-file), or certificates that they verify";

	private final boolean allowed;

	private final AtomicBoolean warned = new AtomicBoolean();

	private final AuthStore store;

	private final Authorizer authorizer;

	private final AuthQuota quota;

	private final AuthInterceptor interceptor;

	private final Passwords passwords;

	private final WorkerPool pool;

	private final SecureRandom random = new SecureRandom();

	AuthComponents(AuthOptions options, ClusterOptions cluster, AuthStore store, Closer closer) {
		this.store = store;
		this.quota = new AuthQuota(store);
		this.authorizer = new Authorizer(this.store);
		this.interceptor = new AuthInterceptor(this.store, (call) -> call.getAttributes().get(KvPort.COMMON_NAME));
		byte[] secret = new byte[SECRET_BYTES];
		this.random.nextBytes(secret);
		this.passwords = new Passwords(options.bcryptCost(), secret);
		this.pool = closer.add(new WorkerPool("kv-login", 1, MAX_LOGINS_WAITING));
		this.allowed = cluster.authAllowed();
		if (cluster.peers() != null && cluster.port().acceptsClientsWithoutCertificate()) {
			store.onChange(this::warnOfPeerPort);
			warnOfPeerPort();
		}
	}

	/** Warns once if auth was enabled by stored data or through another member. */
	private void warnOfPeerPort() {
		if (this.store.state().enabled() && !this.warned.getAndSet(true)) {
			logger.warn("Authentication is enabled, but {}", OPEN_PEER_PORT);
		}
	}

	public AuthStore store() {
		return this.store;
	}

	public Authorizer authorizer() {
		return this.authorizer;
	}

	/**
	 * Returns the interceptor that identifies the caller. It asks the application's
	 * authenticator first, if there is one.
	 */
	public AuthInterceptor interceptor(@Nullable KvAuthenticator authenticator) {
		return (authenticator != null) ? this.interceptor.withUsers(authenticator::user) : this.interceptor;
	}

	public AuthService service(Engine engine) {
		Logins logins = new Logins(this.store, this.passwords, this::randomLetters, engine.proposer(), engine.barrier(),
				this.pool.executor());
		return new AuthService(this.authorizer, logins, (request, completion) -> change(engine, request, completion),
				engine.barrier(), engine.headers(), engine.largeResponses());
	}

	/**
	 * Rejects enabling auth while the peer port is unprotected, and changes that conflict
	 * with declared users and roles. Only root is told about such a conflict.
	 */
	private void change(Engine engine, InternalRaftRequest request, Completion completion) {
		AuthState state = this.store.state();
		if (request.hasAuthEnable() && !state.enabled() && !this.allowed) {
			logger.warn("A request to enable authentication was refused, since {}", OPEN_PEER_PORT);
			completion.failed(EtcdError.INVALID_AUTH_MGMT.exception());
			return;
		}
		if (!new DeclarationMetadata(state, engine.membership().ids()).protectsFrom(request)) {
			this.quota.propose(engine.proposer(), engine.heap(), request, completion);
			return;
		}
		state.checkAdmin(new AuthInfo(request.getHeader().getUsername(), request.getHeader().getAuthRevision()));
		logger.warn("A request to change declared users or roles, or to disable authentication, was refused. "
				+ "Change the configuration of the server instead");
		completion.failed(EtcdError.INVALID_AUTH_MGMT.exception());
	}

	private String randomLetters() {
		StringBuilder letters = new StringBuilder(TOKEN_LETTERS);
		for (int i = 0; i < TOKEN_LETTERS; i++) {
			letters.append(LETTERS.charAt(this.random.nextInt(LETTERS.length())));
		}
		return letters.toString();
	}

}
