package dev.kvserver.client.internal.parts;

import java.util.List;

import dev.kvserver.client.internal.budget.Budgets;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.read.StoreWatcher;
import dev.kvserver.client.internal.runtime.ClientLifecycle;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.ClientStore;
import dev.kvserver.client.internal.runtime.ClientTracing;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.update.KeyQueues;
import dev.kvserver.client.internal.update.KeyUpdates;
import dev.kvserver.client.internal.write.Leases;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.internal.write.WriteExecutor;

/**
 * Creates and connects the parts of a client. A class that gets a {@code KvClient} takes
 * the parts that it needs from here, and passes on only those. Nothing else keeps or
 * receives this object. Thread-safe.
 */
public final class ClientParts {

	private final ClientStore store;

	private final StoreReader reader;

	private final StoreWriter writer;

	private final Leases leases;

	private final StoreWatcher watcher;

	private final KeyQueues keyQueues;

	private final KeyUpdates updates;

	private final ClientScheduler scheduler;

	private final ClientLifecycle lifecycle;

	private final ValueEncryption encryption;

	private final Budgets budgets;

	private final FeatureRegistry features;

	private final List<Runnable> onClose;

	/** Creates the parts of a new client, with the actions to run after its close. */
	public ClientParts(ClientStore store, RequestTimeout timeouts, ClientScheduler scheduler,
			ValueEncryption encryption, List<Runnable> onClose) {
		this.store = store;
		this.scheduler = scheduler;
		this.encryption = encryption;
		this.onClose = List.copyOf(onClose);
		this.lifecycle = new ClientLifecycle(scheduler);
		this.reader = new StoreReader(store, timeouts);
		WriteExecutor executor = new WriteExecutor(store, timeouts, scheduler.timer());
		this.writer = executor;
		this.leases = new Leases(executor, scheduler);
		this.watcher = new StoreWatcher(this.reader, scheduler, this.lifecycle, store.tracing());
		this.keyQueues = new KeyQueues(scheduler.requestTimeout(), store.tracing());
		this.updates = new KeyUpdates(this.reader, this.writer, this.leases, this.keyQueues, scheduler,
				store.namespace(), store.external() != null);
		this.budgets = new Budgets(this.reader, scheduler);
		this.features = new FeatureRegistry(store.namespace());
	}

	public StoreReader reader() {
		return this.reader;
	}

	public StoreWriter writer() {
		return this.writer;
	}

	public Leases leases() {
		return this.leases;
	}

	public StoreWatcher watcher() {
		return this.watcher;
	}

	public KeyQueues keyQueues() {
		return this.keyQueues;
	}

	public KeyUpdates updates() {
		return this.updates;
	}

	public ClientScheduler scheduler() {
		return this.scheduler;
	}

	public ClientLifecycle lifecycle() {
		return this.lifecycle;
	}

	public ClientTracing tracing() {
		return this.store.tracing();
	}

	public ValueEncryption encryption() {
		return this.encryption;
	}

	public Budgets budgets() {
		return this.budgets;
	}

	public FeatureRegistry features() {
		return this.features;
	}

	/**
	 * The store that the client hands to the application. Features do not write to it.
	 */
	public ClientStore store() {
		return this.store;
	}

	/** Stops the features, the watches and the leases, in this order. Blocks. */
	public void close() {
		if (this.lifecycle.stop()) {
			this.watcher.close();
			this.leases.close();
			this.onClose.forEach(Runnable::run);
		}
	}

}
