package dev.kvserver.v2.internal;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the server does with its own permissions. Thread-safe.
 * <p>
 * A key has only one lease, so the content of a directory cannot be on that of the
 * directory. The lease only deletes its timer. Each server then tries to delete the whole
 * directory, in one revision. Whenever it begins to watch for that, it looks for the
 * timers that it has missed.
 */
final class PrivilegedCalls implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(PrivilegedCalls.class);

	private static final Duration TIMEOUT = Duration.ofSeconds(10);

	private static final int PAGE_KEYS = 1000;

	/** The average delay of an expiry in etcd. */
	private static final int EXPIRY_DELAY_MILLIS = 250;

	private final KeyLayout layout;

	private final KvStore store;

	private final ScheduledExecutorService thread = DaemonThreads.timer("kv-v2");

	/** Guarded by this. */
	private KvStore.@Nullable Watch watch;

	/** Whether the end of a timer may have been missed. */
	private final AtomicBoolean lost = new AtomicBoolean(true);

	PrivilegedCalls(KeyLayout layout, KvStore store) {
		this.layout = layout;
		this.store = store;
	}

	void start() {
		this.thread.execute(() -> attempt(this::watchIfLost));
	}

	@SuppressWarnings("FutureReturnValueIgnored") // the task handles its failures
	private void watchLater() {
		if (!this.lost.getAndSet(true)) {
			this.thread.schedule(() -> attempt(this::watchIfLost), 1, TimeUnit.SECONDS);
		}
	}

	/** Reads a directory without its children, at a revision or with 0 now. Blocks. */
	Tree directory(String path, long revision) {
		return new Tree(this.layout, read(this.layout.described(path + '/'), revision).stream());
	}

	/** Reads the keys that describe the node to which a key belongs. Blocks. */
	List<KeyValue> description(String key, long revision) {
		String node = key.split("\0", 2)[0];
		return read(this.layout.range(node + '\0', node + '\1'), revision);
	}

	private List<KeyValue> read(RangeRequest.Builder range, long revision) {
		try {
			return read(range.setRevision(revision).setSerializable(revision != 0)).getKvsList();
		}
		catch (EtcdException ex) {
			if (ex.error() != EtcdError.FUTURE_REV) {
				throw ex;
			}
			// A replica without data has asked a member that is behind.
			return read(range.setSerializable(false)).getKvsList();
		}
	}

	/** Returns the file at or above a path, or an empty path. Blocks. */
	String file(String path) {
		boolean found = path.isEmpty() || read(this.layout.range(path, path + '\0').setCountOnly(true)).getCount() > 0;
		return found ? path : file(KeyLayout.parent(path));
	}

	/** As in etcd, a write creates parents whatever the roles of its user are. Blocks. */
	void createParents(Node node) {
		try {
			for (String path = KeyLayout.parent(node.path()); !path.isEmpty(); path = KeyLayout.parent(path)) {
				TxnRequest.Builder txn = TxnRequest.newBuilder()
					.addCompare(this.layout.createdAt(node.key(), 0).setResult(Compare.CompareResult.GREATER))
					.addCompare(this.layout.createdAt(path, 0))
					.addCompare(this.layout.createdAt(path + '/', 0))
					.addSuccess(this.layout.put(path + '/', "", 0));
				KvStore.await(this.store.txn(txn.build()), TIMEOUT);
			}
		}
		catch (KvException ex) {
			logger.debug("The parents of a new node are only implied", ex);
		}
	}

	/** Revokes a lease on time if the server has raised its TTL to the minimum. */
	@SuppressWarnings("FutureReturnValueIgnored") // otherwise it ends a little later
	void shorten(LeaseGrantResponse lease, long seconds) {
		if (seconds >= 0 && lease.getTTL() > seconds) {
			LeaseRevokeRequest revoke = Requests.leaseRevoke(lease.getID());
			this.thread.schedule(() -> {
				this.store.leaseRevoke(revoke);
			}, 1000 * seconds + EXPIRY_DELAY_MILLIS, TimeUnit.MILLISECONDS);
		}
	}

	private void attempt(Runnable task) {
		try {
			task.run();
		}
		catch (RuntimeException ex) {
			logger.debug("Expired directories cannot be deleted now", ex);
			watchLater();
		}
	}

	private synchronized void watchIfLost() {
		if (this.lost.getAndSet(false) && !this.thread.isShutdown()) {
			closeWatch();
			this.watch = this.store.watch(WatchCreateRequest.newBuilder()
				.setKey(this.layout.stored("/"))
				.setRangeEnd(this.layout.stored(KeyLayout.END))
				.addFilters(WatchCreateRequest.FilterType.NOPUT)
				.setFragment(true)
				.build(), new Timers());
		}
	}

	private void scan() {
		RangeRequest.Builder range = this.layout.range("/", KeyLayout.END).setKeysOnly(true).setLimit(PAGE_KEYS);
		for (boolean more = true; more;) {
			RangeResponse page = read(range);
			for (KeyValue found : page.getKvsList()) {
				deleteIfExpired(found, '/' + KeyLayout.META);
				range.setKey(this.layout.stored(this.layout.key(found) + '\0'));
			}
			more = page.getMore();
		}
	}

	private void deleteIfExpired(KeyValue found, String suffix) {
		String key = this.layout.key(found);
		String path = KeyLayout.parent(key);
		Node node = (key.endsWith(suffix) && !path.isEmpty()) ? directory(path, 0).stored(path) : null;
		if (node != null && node.expiration() != null && node.lease() == 0) {
			TxnRequest.Builder txn = TxnRequest.newBuilder()
				.addCompare(this.layout.modifiedAt(node.key(), node.stored().getModRevision()))
				.addSuccess(this.layout.delete(node.key(), path + KeyLayout.END));
			KvStore.await(this.store.txn(txn.build()), TIMEOUT);
		}
	}

	private RangeResponse read(RangeRequest.Builder range) {
		return KvStore.await(this.store.range(range.build()), TIMEOUT);
	}

	private synchronized void closeWatch() {
		if (this.watch != null) {
			this.watch.close();
		}
	}

	@Override
	public void close() {
		this.thread.shutdownNow();
		closeWatch();
	}

	private final class Timers implements KvStore.WatchListener {

		@Override
		public void onResponse(WatchResponse response) {
			if (response.getCanceled()) {
				watchLater();
			}
			else if (response.getCreated()) {
				attempt(PrivilegedCalls.this::scan);
			}
			attempt(() -> response.getEventsList().forEach((event) -> deleteIfExpired(event.getKv(), KeyLayout.TIMER)));
		}

		@Override
		public void onEnded(RuntimeException cause) {
			watchLater();
		}

	}

}
