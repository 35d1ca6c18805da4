package dev.kvserver.comparison;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.stereotype.Component;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

/**
 * Checks what instances see of each other's changes, also while a node is killed. The
 * database behind the cache is a file that all instances map. Each of its rows has the
 * time of its last change, which is also the cached value, and the time at which the
 * eviction for that change returned. On Linux, all processes have the same
 * {@code nanoTime}.
 */
@Component
class Consistency {

	private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

	private static final int ROWS = 16;

	private static final int ROW_BYTES = 2 * Long.BYTES;

	private static final int WRITERS = 4;

	private static final long MILLISECOND = 1_000_000;

	private final Backend backend;

	private final Cache cache;

	private final ByteBuffer database;

	Consistency(Backend backend, CacheManager caches, @Value("${comparison.database}") Path file) throws IOException {
		this.backend = backend;
		this.cache = requireNonNull(caches.getCache(Backend.NEAR));
		try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE)) {
			this.database = channel.map(FileChannel.MapMode.READ_WRITE, 0, ROWS * ROW_BYTES);
		}
	}

	/** Changes a row every 20 ms, and evicts it until that succeeds. */
	List<Long> evict(long nanos) {
		long end = System.nanoTime() + nanos;
		for (int row = 0; System.nanoTime() - end < 0; row = (row + 1) % ROWS) {
			String key = "row" + row;
			LONGS.setVolatile(this.database, row * ROW_BYTES, System.nanoTime());
			while (System.nanoTime() - end < 0) {
				if (Load.succeeds(() -> this.cache.evict(key))) {
					LONGS.setVolatile(this.database, row * ROW_BYTES + Long.BYTES, System.nanoTime());
					break;
				}
			}
			Load.pause(20 * MILLISECOND);
		}
		return List.of();
	}

	/**
	 * Reads all rows through the cache, again and again. Returns the longest time for
	 * which a value was returned after its eviction.
	 */
	List<Long> observe(long nanos) {
		long begin = System.nanoTime();
		AtomicLong staleNanos = new AtomicLong();
		while (System.nanoTime() - begin < nanos) {
			Load.succeeds(() -> {
				for (int row = 0; row < ROWS; row++) {
					read(row, staleNanos);
				}
			});
			Load.pause(MILLISECOND / 10);
		}
		return List.of(staleNanos.get());
	}

	private void read(int row, AtomicLong staleNanos) {
		long changed = field(row, 0);
		long evicted = field(row, 1);
		long now = System.nanoTime();
		long value = requireNonNull(this.cache.get("row" + row, () -> field(row, 0)));
		// The time of the eviction only counts if it belongs to this change.
		if (value < changed && evicted > changed) {
			staleNanos.accumulateAndGet(now - evicted, Math::max);
		}
	}

	private long field(int row, int field) {
		return (long) LONGS.getVolatile(this.database, row * ROW_BYTES + field * Long.BYTES);
	}

	/**
	 * Writes new keys and reads each one back, and all again at the end. Returns the
	 * numbers of acknowledged writes, of those that are missing at the end, and of reads
	 * that missed the write before them, and the longest time without a write.
	 */
	List<Long> write(long nanos) throws Exception {
		Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
		AtomicLong stale = new AtomicLong();
		AtomicLong last = new AtomicLong(System.nanoTime());
		AtomicLong gap = new AtomicLong();
		Runnable progress = () -> gap.accumulateAndGet(System.nanoTime() - last.getAndSet(System.nanoTime()),
				Math::max);
		Load.run(WRITERS, 1, nanos, (random) -> {
			String key = UUID.randomUUID().toString();
			Load.succeeds(() -> {
				this.backend.put(key, Workloads.VALUE);
				acknowledged.add(key);
				progress.run();
				stale.addAndGet((this.backend.get(key) == null) ? 1 : 0);
			});
			Load.pause(MILLISECOND);
			return true;
		});
		progress.run();
		long count = acknowledged.size();
		return List.of(count, countLost(acknowledged), stale.get(), gap.get());
	}

	private long countLost(Queue<String> keys) throws Exception {
		AtomicLong lost = new AtomicLong();
		Load.run(Workloads.THREADS, 1, TimeUnit.SECONDS.toNanos(20), (random) -> {
			String key = keys.poll();
			if (key != null && !Load.succeeds(() -> lost.addAndGet((this.backend.get(key) == null) ? 1 : 0))) {
				keys.add(key);
			}
			return key != null;
		});
		if (!keys.isEmpty()) {
			throw new IllegalStateException(keys.size() + " keys could not be read after the failover");
		}
		return lost.get();
	}

}
