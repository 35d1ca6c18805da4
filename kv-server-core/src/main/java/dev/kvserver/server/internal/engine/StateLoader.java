package dev.kvserver.server.internal.engine;

import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.apply.Membership;
import dev.kvserver.server.internal.replication.apply.ReplicatedState;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.checkpoint.CheckpointFile;
import dev.kvserver.server.internal.support.loop.Closer;
import dev.kvserver.server.internal.support.loop.WorkerPool;
import dev.kvserver.server.internal.support.memory.HeapQuota;
import dev.kvserver.server.options.KvServerOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the replicated state as it was last stored. The log can have later entries. */
final class StateLoader {

	private static final Logger logger = LoggerFactory.getLogger(StateLoader.class);

	private static final Pattern BEFORE_3_6 = Pattern.compile("([0-2]|3\\.[0-5])\\..*");

	private final KvServerOptions options;

	private final OpenedData data;

	private final EngineResources resources;

	StateLoader(KvServerOptions options, OpenedData data, EngineResources resources) {
		this.options = options;
		this.data = data;
		this.resources = resources;
	}

	/** Blocks on the disk. */
	ReplicatedState load(Membership members) {
		MvccStore store = openStore();
		return ReplicatedState.load(this.data.storage(), this.data.format(), store, loadLeases(store), members,
				loadUsers());
	}

	private MvccStore openStore() {
		Closer closer = this.resources.closer();
		EngineFailure failure = this.resources.failure();
		Executor background = closer.add(new WorkerPool("kv-background", 1, Workers.MAX_JOBS_WAITING)).executor();
		MvccOptions limits = new MvccOptions(this.resources.heap().maxBytes(), this.options.compactionBatchLimit());
		CheckpointFile checkpoint = (this.data instanceof OpenedData.OnDisk files) ? files.checkpoint() : null;
		MvccStore store = MvccStore.open(this.data.storage(), limits, background, checkpoint);
		closer.add(() -> {
			if (failure.isBroken()) {
				store.abandon();
			}
			else {
				store.close();
			}
		});
		HeapQuota heap = this.resources.heap();
		heap.limit(
				List.of(new HeapQuota.Limit(heap.maxBytes(), this.data.storage().isInHeap(), HeapQuota.Source.HEAP)));
		StoreHeapUsage withValues = new StoreHeapUsage(store, true);
		StoreHeapUsage index = new StoreHeapUsage(store, false);
		heap.countPerLimit((limit) -> (limit.holdsValues() ? withValues : index).bytes(limit.maxBytes()));
		store.limitValues(heap::free);
		store.metrics().slowReads().limit(this.options.slowApply());
		return store;
	}

	private Lessor loadLeases(MvccStore store) {
		Lessor lessor = new Lessor(this.options.cluster().minLeaseTtlSeconds(), keepsCheckpoints());
		this.resources.heap().count(lessor::heapBytes);
		lessor.load(this.data.storage());
		store.forEachAttached((key, lease) -> attach(lessor, key, lease));
		lessor.publish();
		return lessor;
	}

	/** Since version 3.6, etcd always persists lease checkpoints. */
	private boolean keepsCheckpoints() {
		return this.options.leaseCheckpointPersist() || !BEFORE_3_6.matcher(this.options.version()).matches();
	}

	/**
	 * Restored data can refer to leases that do not exist. As in etcd, they are ignored.
	 */
	private static void attach(Lessor lessor, byte[] key, long lease) {
		if (lessor.exists(lease)) {
			lessor.attach(lease, key);
		}
		else {
			logger.warn("A key of {} bytes is attached to lease {}, which does not exist", key.length,
					Long.toHexString(lease));
		}
	}

	private AuthStore loadUsers() {
		InstantSource time = InstantSource.system();
		AuthStore users = new AuthStore(TokenProvider.of(this.options.auth(),
				MemoryPlan.of(this.options).bytes(MemoryShare.TOKENS), () -> time.instant().getEpochSecond()),
				this.options.auth().requiresAuth());
		users.load(this.data.storage());
		this.resources.heap().count(users::heapBytes);
		return users;
	}

}
