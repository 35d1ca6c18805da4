package dev.kvserver.spring.boot.lock;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.runtime.ProcessIdentity;

/**
 * ShedLock's provider of locks. The starter defines it as a bean, unless the application
 * has its own provider. The bean is still defined if the application's provider wraps it
 * by taking it as a parameter. Closing the client also closes the provider. Thread-safe.
 */
public class KvLockProvider implements ExtensibleLockProvider, AutoCloseable {

	private final ShedLockProvider locks;

	private final Set<Supplier<CompletableFuture<?>>> closeActions;

	private final Supplier<CompletableFuture<?>> closeAction;

	/**
	 * Creates a provider with the prefix {@code locks/}.
	 * @param client the client
	 */
	public KvLockProvider(KvClient client) {
		this(client, "locks/");
	}

	/**
	 * Creates a provider whose keys contain the host name and the id of this process.
	 * @param client the client
	 * @param prefix the prefix of the keys of all locks
	 */
	public KvLockProvider(KvClient client, String prefix) {
		this(client, prefix, ProcessIdentity.NAME);
	}

	/**
	 * Creates a provider without sending a request.
	 * @param client the client
	 * @param prefix the prefix of the keys of all locks
	 * @param identity the name of this instance, which others see as the holder; need not
	 * be unique
	 */
	public KvLockProvider(KvClient client, String prefix, String identity) {
		ShedLockProvider created = new ShedLockProvider(client, prefix, identity);
		this.locks = created;
		this.closeAction = () -> {
			created.close();
			return CompletableFuture.completedFuture(null);
		};
		this.closeActions = ClientInternals.of(client).lifecycle().closeActions();
		this.closeActions.add(this.closeAction);
	}

	@Override
	public Optional<SimpleLock> lock(LockConfiguration configuration) {
		return this.locks.lock(configuration);
	}

	/**
	 * Waits a few seconds for running jobs to release their locks. The locks that remain
	 * are not released, since their jobs may continue.
	 */
	@Override
	public void close() {
		if (this.closeActions.remove(this.closeAction)) {
			this.locks.close();
		}
	}

}
