package dev.kvserver.testing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

import org.netbeans.lib.profiler.heap.Instance;
import org.netbeans.lib.profiler.heap.JavaClass;
import org.netbeans.lib.profiler.heap.ObjectFieldValue;

/**
 * Checks that clients which have gone leave nothing behind in the servers of a JVM. Every
 * account, budget and semaphore must be back at its initial value, and no object of a
 * call or a connection may be reachable.
 * <p>
 * The check reads heap dumps. It therefore needs no support from the server, works for
 * any process, and also covers a budget or a semaphore that is added later. Whatever is
 * in use when the check is created may stay, such as the connections between members.
 * Each dump takes about half a second.
 */
public final class LeakCheck {

	private static final String MEMORY = "dev.kvserver.server.internal.support.memory.";

	private static final String TRANSPORT = "dev.kvserver.server.internal.transport.";

	private static final String BUDGET = MEMORY + "MemoryBudget";

	private static final String LIMITER = MEMORY + "ClientMemoryLimiter";

	/** Every other object of a call or a connection refers to one of these. */
	private static final List<String> CLIENT_CLASSES = List.of(MEMORY + "MemoryAccount", MEMORY + "RequestMemory",
			BUDGET + "$Waiter", TRANSPORT + "http2.Http2Connection", TRANSPORT + "http2.Http2Stream",
			TRANSPORT + "http.HttpConnection", TRANSPORT + "http.WebSocketConnection", TRANSPORT + "http.Exchange",
			TRANSPORT + "gateway.GatewayCall", TRANSPORT + "gateway.ApiCalls");

	/**
	 * The time in which a server has to finish the work of its clients. It is shorter
	 * than the server's fallback timers of a minute, so that these cannot hide a leak.
	 */
	private static final Duration GRACE = Duration.ofSeconds(40);

	private static final Duration PAUSE = Duration.ofMillis(250);

	private static final int MAX_DUMPS = 3;

	private final List<Jvm> jvms;

	private LeakCheck(List<Jvm> jvms) {
		this.jvms = jvms;
	}

	/** Notes the initial state of the servers in some processes. Blocks. */
	public static LeakCheck of(long... pids) {
		return new LeakCheck(LongStream.of(pids).mapToObj(Jvm::new).toList());
	}

	/** Notes the initial state of the servers in this JVM, if there are any. Blocks. */
	public static LeakCheck ofThisJvm() {
		return of(ProcessHandle.current().pid());
	}

	/**
	 * Waits until nothing is left of the clients, which must have disconnected.
	 * @return the bytes by which a heap has grown at most, for example with data
	 * @throws AssertionError if something stays; the message says what refers to it
	 */
	public long assertNothingIsLeft() {
		return assertNothingIsLeft(GRACE);
	}

	/** Like {@link #assertNothingIsLeft()}, but with another limit for the wait. */
	public long assertNothingIsLeft(Duration grace) {
		long deadlineNanos = System.nanoTime() + grace.toNanos();
		this.jvms.forEach((jvm) -> jvm.awaitIdle(deadlineNanos));
		return this.jvms.stream().mapToLong((jvm) -> jvm.idleBytes - jvm.initialBytes).max().orElseThrow();
	}

	/**
	 * Checks that the servers count what connected clients make them keep. The live heap
	 * is compared with its size at the last time that nothing was left.
	 * @param factor how many bytes of heap each counted byte may stand for
	 * @param slackBytes the growth that needs no count, for pools and caches
	 * @return the figures, for a log
	 */
	public List<String> assertHeapIsCounted(int factor, long slackBytes) {
		return this.jvms.stream().map((jvm) -> jvm.assertHeapIsCounted(factor, slackBytes)).toList();
	}

	/** The bytes of the share {@code open}, with those that no loop has reported yet. */
	private static long openBytes(HeapDump dump) {
		return sum(dump, LIMITER, "all", "bytes", "value") + sum(dump, LIMITER + "$Loop", "allBytes");
	}

	private static long sum(HeapDump dump, String type, String... fields) {
		return dump.instancesOf(type).stream().mapToLong((each) -> HeapDump.number(each, fields)).sum();
	}

	/** A process with servers. */
	private static final class Jvm {

		private final long pid;

		private final Usage initial;

		private final long initialBytes;

		private long idleBytes;

		Jvm(long pid) {
			this.pid = pid;
			try (HeapDump dump = HeapDump.of(pid)) {
				this.initial = Usage.of(dump);
				this.initialBytes = dump.liveBytes();
				this.idleBytes = this.initialBytes;
			}
		}

		void awaitIdle(long deadlineNanos) {
			while (true) {
				boolean last = System.nanoTime() - deadlineNanos >= 0;
				try (HeapDump dump = HeapDump.of(this.pid)) {
					List<Item> left = Usage.of(dump).beyond(this.initial);
					if (left.isEmpty()) {
						this.idleBytes = dump.liveBytes();
						return;
					}
					if (last) {
						throw new AssertionError(left.stream()
							.map((item) -> item.describe(dump))
							.collect(Collectors.joining("\n", "The clients have gone, but have left behind:\n", "")));
					}
				}
				Waiting.pause(PAUSE);
			}
		}

		/**
		 * Only an excess that stays is a fault. A dump can contain garbage, since the JVM
		 * skips its collection while native code holds an array.
		 */
		String assertHeapIsCounted(int factor, long slackBytes) {
			for (int dumps = 1;; dumps++) {
				try (HeapDump dump = HeapDump.of(this.pid)) {
					long counted = sum(dump, BUDGET, "bytes", "value") + openBytes(dump);
					long growth = dump.liveBytes() - this.idleBytes;
					String figures = "The heap has grown by %d KB, and %d KB are counted".formatted(growth >> 10,
							counted >> 10);
					if (growth <= factor * counted + slackBytes) {
						return figures;
					}
					if (dumps == MAX_DUMPS) {
						throw new AssertionError(figures + ". " + dump.largestClasses());
					}
				}
			}
		}

	}

	/**
	 * Something that is in use.
	 *
	 * @param name what it is
	 * @param amount how much of it is in use
	 * @param objects the objects that explain it; only valid while their dump is open
	 */
	private record Item(String name, long amount, List<Instance> objects) {

		String describe(HeapDump dump) {
			return "  " + this.name + ": " + this.amount
					+ this.objects.stream()
						.skip(Math.max(0, this.objects.size() - 2))
						.map((each) -> "\n    " + dump.pathToRoot(each))
						.collect(Collectors.joining());
		}

	}

	/**
	 * What the servers of a JVM use at one moment.
	 *
	 * @param items the objects, and the bytes of accounts and budgets
	 * @param permits the free permits of the semaphores, by the names of their fields
	 */
	private record Usage(List<Item> items, Map<String, List<Long>> permits) {

		static Usage of(HeapDump dump) {
			List<Item> items = new ArrayList<>();
			for (String name : CLIENT_CLASSES) {
				List<Instance> objects = dump.instancesOf(name);
				items.add(new Item("objects of " + name.substring(name.lastIndexOf('.') + 1), objects.size(), objects));
			}
			items.add(nonZero(dump, "bytes in budgets", BUDGET, (each) -> HeapDump.number(each, "bytes", "value")));
			items.add(nonZero(dump, "bytes of pending evictions", LIMITER + "$Share",
					(each) -> HeapDump.number(each, "ordered", "value")));
			String connection = LIMITER + "$Connection";
			items.add(new Item("bytes that are counted without a connection",
					Math.abs(openBytes(dump) - sum(dump, connection, "account", "allBytes")), List.of()));
			items.add(new Item("bytes of unauthenticated callers that are counted without a connection",
					Math.abs(sum(dump, LIMITER, "unauthenticatedShare", "bytes", "value")
							+ sum(dump, LIMITER + "$Loop", "unauthenticatedBytes")
							- sum(dump, connection, "account", "unauthenticatedBytes")),
					List.of()));
			return new Usage(items, permits(dump));
		}

		/** A negative counter, which was released too often, is a fault as well. */
		private static Item nonZero(HeapDump dump, String name, String type, ToLongFunction<Instance> value) {
			List<Instance> used = dump.instancesOf(type)
				.stream()
				.filter((each) -> value.applyAsLong(each) != 0)
				.toList();
			return new Item(name, used.stream().mapToLong(value).map(Math::abs).sum(), used);
		}

		/**
		 * A dump has no types of fields, so the first object of each class is examined.
		 */
		private static Map<String, List<Long>> permits(HeapDump dump) {
			Map<String, List<Long>> permits = new TreeMap<>();
			for (JavaClass type : dump.classesIn("dev.kvserver.")) {
				if (type.isArray() || type.getInstancesCount() == 0) {
					continue;
				}
				for (ObjectFieldValue field : HeapDump.references((Instance) type.getInstancesIterator().next())) {
					if (field.getInstance().getJavaClass().getName().equals("java.util.concurrent.Semaphore")) {
						String name = field.getField().getName();
						permits.put(HeapDump.name(type) + "." + name,
								HeapDump.instances(type)
									.stream()
									.map((each) -> HeapDump.number(each, name, "sync", "state"))
									.sorted()
									.toList());
					}
				}
			}
			return permits;
		}

		/** The initial permits of a server that has started since then are unknown. */
		List<Item> beyond(Usage initial) {
			List<Item> left = new ArrayList<>();
			for (int i = 0; i < this.items.size(); i++) {
				Item item = this.items.get(i);
				long more = item.amount() - initial.items.get(i).amount();
				if (more > 0) {
					left.add(new Item(item.name(), more, item.objects()));
				}
			}
			this.permits.forEach((name, free) -> {
				List<Long> before = initial.permits.get(name);
				if (before != null && before.size() == free.size() && !before.equals(free)) {
					left.add(new Item("permits of " + name, total(before) - total(free), List.of()));
				}
			});
			return left;
		}

		private static long total(List<Long> numbers) {
			return numbers.stream().mapToLong(Long::longValue).sum();
		}

	}

}
