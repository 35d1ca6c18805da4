package dev.kvserver.comparison;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * The workloads of locks. The shared lock guards a counter in a file that all instances
 * map. A holder reads it first and writes it last, so two holders lose an increment.
 */
@Component
class Locks {

	private static final long HOLD_NANOS = Duration.ofMillis(5).toNanos();

	private static final long PROCESS = ProcessHandle.current().pid();

	private final Backend backend;

	private final ByteBuffer counter;

	Locks(Backend backend, @Value("${comparison.database}-holds") Path file) throws IOException {
		this.backend = backend;
		try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE)) {
			this.counter = channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
		}
	}

	/** Returns the name of a lock that only this thread uses. */
	static String ownName() {
		return PROCESS + "-" + Thread.currentThread().threadId();
	}

	/** Returns the sorted names of 200 locks that only this thread uses. */
	static List<String> ownNames() {
		String prefix = ownName() + "-";
		return IntStream.range(100, 300).mapToObj((i) -> prefix + i).toList();
	}

	/**
	 * All threads compete for one lock. Those that still wait at the end count for the
	 * longest wait. They do not count for the rate, which would otherwise include the
	 * time in which the lock is free and the last of them have not yet polled.
	 */
	Load.Result share(int threads, long nanos) throws Exception {
		long end = System.nanoTime() + nanos;
		LongAccumulator longestWait = new LongAccumulator(Math::max, 0);
		Load.Result result = Load.run(threads, 1, nanos, (random) -> {
			long begin = System.nanoTime();
			Runnable release = this.backend.acquire("shared");
			long acquired = System.nanoTime();
			longestWait.accumulate(acquired - begin);
			boolean inTime = acquired - end < 0;
			if (inTime) {
				long before = holds();
				Load.pause(HOLD_NANOS);
				this.counter.putLong(0, before + 1);
			}
			release.run();
			return inTime;
		});
		return new Load.Result(result.operations(), nanos, result.p99Nanos(), result.failures(), longestWait.get());
	}

	long holds() {
		return this.counter.getLong(0);
	}

}
