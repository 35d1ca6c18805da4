package dev.kvserver.server.internal.support.metrics;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.lang.management.ThreadMXBean;
import java.util.function.ToLongFunction;

import com.sun.management.GcInfo;
import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * Metrics of the runtime: the Go metrics that have a JVM equivalent, and the usual Java
 * metrics.
 */
final class JvmMetrics {

	private static final double MILLIS_PER_SECOND = 1e3;

	private JvmMetrics() {
	}

	static void register(MetricRegistry registry) {
		go(registry);
		goMemory(registry);
		goSystem(registry);
		memory(registry);
		threads(registry);
		collections(registry);
		info(registry);
	}

	private static void go(MetricRegistry registry) {
		registry.gauge("go_goroutines", "Number of goroutines that currently exist.",
				() -> ManagementFactory.getThreadMXBean().getThreadCount());
		registry.addIfKnown("go_threads", MetricType.GAUGE, "Number of OS threads created.", ProcessFiles::threads);
		registry.add("go_info", MetricType.GAUGE, "Information about the Go environment.",
				(sink) -> sink.add(1, "version", "java" + Runtime.version()));
		registry.gauge("go_sched_gomaxprocs_threads",
				"The current runtime.GOMAXPROCS setting, or the number of operating system threads that can execute "
						+ "user-level Go code simultaneously. Sourced from /sched/gomaxprocs:threads.",
				() -> Runtime.getRuntime().availableProcessors());
		registry.add("go_gc_duration_seconds", MetricType.SUMMARY,
				"A summary of the wall-time pause (stop-the-world) duration in garbage collection cycles.",
				(sink) -> sink.addSum(
						(double) collections(GarbageCollectorMXBean::getCollectionTime) / MILLIS_PER_SECOND,
						collections(GarbageCollectorMXBean::getCollectionCount)));
	}

	private static long collections(ToLongFunction<GarbageCollectorMXBean> number) {
		long sum = 0;
		for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
			sum += Math.max(0, number.applyAsLong(collector));
		}
		return sum;
	}

	private static void goMemory(MetricRegistry registry) {
		goMemory(registry, "alloc_bytes", "Number of bytes allocated in heap and currently in use. Equals to "
				+ "/memory/classes/heap/objects:bytes.", MemoryUsage::getUsed);
		goMemory(registry, "heap_alloc_bytes",
				"Number of heap bytes allocated and currently in use, same as "
						+ "go_memstats_alloc_bytes. Equals to /memory/classes/heap/objects:bytes.",
				MemoryUsage::getUsed);
		goMemory(registry, "heap_inuse_bytes",
				"Number of heap bytes that are in use. Equals to "
						+ "/memory/classes/heap/objects:bytes + /memory/classes/heap/unused:bytes",
				MemoryUsage::getUsed);
		goMemory(registry, "heap_idle_bytes",
				"Number of heap bytes waiting to be used. Equals to "
						+ "/memory/classes/heap/released:bytes + /memory/classes/heap/free:bytes.",
				(usage) -> usage.getCommitted() - usage.getUsed());
		goMemory(registry, "heap_sys_bytes",
				"Number of heap bytes obtained from system. Equals to "
						+ "/memory/classes/heap/objects:bytes + /memory/classes/heap/unused:bytes + "
						+ "/memory/classes/heap/released:bytes + /memory/classes/heap/free:bytes.",
				MemoryUsage::getCommitted);
	}

	private static void goMemory(MetricRegistry registry, String name, String help,
			ToLongFunction<MemoryUsage> number) {
		registry.gauge("go_memstats_" + name, help,
				() -> number.applyAsLong(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage()));
	}

	private static void goSystem(MetricRegistry registry) {
		registry.gauge("go_gc_gomemlimit_bytes",
				"Go runtime memory limit configured by the user, otherwise math.MaxInt64. This value is set by the "
						+ "GOMEMLIMIT environment variable, and the runtime/debug.SetMemoryLimit function. "
						+ "Sourced from /gc/gomemlimit:bytes.",
				() -> Runtime.getRuntime().maxMemory());
		registry.gauge("go_memstats_other_sys_bytes",
				"Number of bytes used for other system allocations. Equals to /memory/classes/other:bytes.",
				() -> ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage().getCommitted());
		registry.gauge("go_memstats_sys_bytes",
				"Number of bytes obtained from system. Equals to /memory/classes/total:byte.",
				() -> ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getCommitted()
						+ ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage().getCommitted());
		registry.add("go_memstats_last_gc_time_seconds", MetricType.GAUGE,
				"Number of seconds since 1970 of last garbage collection.",
				(sink) -> sink.add((double) lastCollectionMillis() / MILLIS_PER_SECOND));
		registry.add("go_memstats_alloc_bytes_total", MetricType.COUNTER,
				"Total number of bytes allocated in heap "
						+ "until now, even if released already. Equals to /gc/heap/allocs:bytes.",
				JvmMetrics::allocated);
	}

	/** The time of the last collection since 1970, or 0 if there was none. */
	private static long lastCollectionMillis() {
		long last = 0;
		for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
			if (collector instanceof com.sun.management.GarbageCollectorMXBean known) {
				GcInfo info = known.getLastGcInfo();
				last = (info != null) ? Math.max(last, info.getEndTime()) : last;
			}
		}
		return (last > 0) ? ManagementFactory.getRuntimeMXBean().getStartTime() + last : 0;
	}

	private static void allocated(SampleSink sink) {
		if (ManagementFactory.getThreadMXBean() instanceof com.sun.management.ThreadMXBean threads
				&& threads.isThreadAllocatedMemorySupported()) {
			sink.add(threads.getTotalThreadAllocatedBytes());
		}
	}

	private static void memory(MetricRegistry registry) {
		memory(registry, "jvm_memory_used_bytes", "Used bytes of a given JVM memory area.", MemoryUsage::getUsed);
		memory(registry, "jvm_memory_committed_bytes", "Committed (bytes) of a given JVM memory area.",
				MemoryUsage::getCommitted);
		memory(registry, "jvm_memory_max_bytes", "Max (bytes) of a given JVM memory area.", MemoryUsage::getMax);
		registry.add("jvm_buffer_pool_used_bytes", MetricType.GAUGE, "Used bytes of a given JVM buffer pool.",
				(sink) -> {
					for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
						sink.add(pool.getMemoryUsed(), "pool", pool.getName());
					}
				});
	}

	private static void memory(MetricRegistry registry, String name, String help, ToLongFunction<MemoryUsage> number) {
		registry.add(name, MetricType.GAUGE, help, (sink) -> {
			sink.add(number.applyAsLong(ManagementFactory.getMemoryMXBean().getHeapMemoryUsage()), "area", "heap");
			sink.add(number.applyAsLong(ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage()), "area",
					"nonheap");
		});
	}

	private static void threads(MetricRegistry registry) {
		ThreadMXBean threads = ManagementFactory.getThreadMXBean();
		registry.gauge("jvm_threads_current", "Current thread count of a JVM", threads::getThreadCount);
		registry.gauge("jvm_threads_daemon", "Daemon thread count of a JVM", threads::getDaemonThreadCount);
		registry.gauge("jvm_threads_peak", "Peak thread count of a JVM", threads::getPeakThreadCount);
		registry.counter("jvm_threads_started_total", "Started thread count of a JVM",
				threads::getTotalStartedThreadCount);
	}

	private static void collections(MetricRegistry registry) {
		registry.add("jvm_gc_collection_seconds", MetricType.SUMMARY,
				"Time spent in a given JVM garbage collector in seconds.", (sink) -> {
					for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
						sink.addSum((double) Math.max(0, collector.getCollectionTime()) / MILLIS_PER_SECOND,
								Math.max(0, collector.getCollectionCount()), "gc", collector.getName());
					}
				});
	}

	private static void info(MetricRegistry registry) {
		registry.gauge("jvm_classes_currently_loaded", "The number of classes that are currently loaded in the JVM",
				() -> ManagementFactory.getClassLoadingMXBean().getLoadedClassCount());
		registry.add("jvm_info", MetricType.GAUGE, "VM version info",
				(sink) -> sink.add(1, "runtime", property("java.runtime.name"), "vendor", property("java.vm.vendor"),
						"version", property("java.runtime.version")));
	}

	private static String property(String name) {
		return System.getProperty(name, "unknown");
	}

}
