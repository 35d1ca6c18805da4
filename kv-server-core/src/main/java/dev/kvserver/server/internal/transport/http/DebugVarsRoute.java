package dev.kvserver.server.internal.transport.http;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.kvserver.server.extension.KvHttpResponse;

/**
 * {@code GET /debug/vars} (etcd-contract section 4.4): the command line, the memory and
 * the state of the log. Of Go's memory statistics, only the ones with a JVM equivalent
 * are included.
 */
public final class DebugVarsRoute {

	private DebugVarsRoute() {
	}

	/**
	 * Creates the route.
	 * @param raftStatus returns the state of the log as a JSON object; called for each
	 * request, must not block
	 * @return the route
	 */
	public static HttpRoute of(Supplier<String> raftStatus) {
		return HttpRoute.get("/debug/vars",
				(query) -> CompletableFuture
					.completedFuture(new KvHttpResponse(200, Map.of("Content-Type", "application/json; charset=utf-8"),
							ByteString.copyFromUtf8(variables(raftStatus.get())))));
	}

	private static String variables(String raftStatus) {
		List<String> words = PublicCommandLine.ofThisProcess();
		String commandLine = words.stream().map(Json::quote).collect(Collectors.joining(",", "[", "]"));
		return "{\n\"cmdline\": " + commandLine + ",\n\"file_descriptor_limit\": " + descriptorLimit()
				+ ",\n\"memstats\": " + memory() + ",\n\"raft.status\": " + raftStatus + "\n}\n";
	}

	private static long descriptorLimit() {
		return (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system)
				? system.getMaxFileDescriptorCount() : 0;
	}

	private static String memory() {
		MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
		MemoryUsage other = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
		long collections = 0;
		long pauseMillis = 0;
		for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
			collections += Math.max(0, collector.getCollectionCount());
			pauseMillis += Math.max(0, collector.getCollectionTime());
		}
		JsonObject numbers = new JsonObject();
		numbers.addProperty("Alloc", heap.getUsed());
		numbers.addProperty("Sys", heap.getCommitted() + other.getCommitted());
		numbers.addProperty("HeapAlloc", heap.getUsed());
		numbers.addProperty("HeapSys", heap.getCommitted());
		numbers.addProperty("HeapIdle", heap.getCommitted() - heap.getUsed());
		numbers.addProperty("HeapInuse", heap.getUsed());
		numbers.addProperty("OtherSys", other.getCommitted());
		numbers.addProperty("PauseTotalNs", TimeUnit.MILLISECONDS.toNanos(pauseMillis));
		numbers.addProperty("NumGC", collections);
		numbers.addProperty("EnableGC", true);
		return numbers.toString();
	}

}
