package dev.kvserver.server.internal.support.metrics;

import java.lang.management.ManagementFactory;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.kvserver.server.internal.shared.report.MetricType;

/**
 * Metrics of the process, which includes the application.
 */
final class ProcessMetrics {

	private static final double NANOS_PER_SECOND = 1e9;

	private static final double MILLIS_PER_SECOND = 1e3;

	private ProcessMetrics() {
	}

	static void register(MetricRegistry registry) {
		if (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system) {
			registry.addIfKnown("process_cpu_seconds_total", MetricType.COUNTER,
					"Total user and system CPU time spent in seconds.",
					() -> (double) system.getProcessCpuTime() / NANOS_PER_SECOND);
		}
		double start = (double) ManagementFactory.getRuntimeMXBean().getStartTime() / MILLIS_PER_SECOND;
		registry.addIfKnown("process_start_time_seconds", MetricType.GAUGE,
				"Start time of the process since unix epoch in seconds.", () -> start);

		registry.addIfKnown("process_resident_memory_bytes", MetricType.GAUGE, "Resident memory size in bytes.",
				() -> ProcessFiles.statusBytes("VmRSS"));
		registry.addIfKnown("process_virtual_memory_bytes", MetricType.GAUGE, "Virtual memory size in bytes.",
				() -> ProcessFiles.statusBytes("VmSize"));
		registry.addIfKnown("process_virtual_memory_max_bytes", MetricType.GAUGE,
				"Maximum amount of virtual memory available in bytes.", ProcessFiles::maxAddressSpace);

		registry.addIfKnown("process_network_receive_bytes_total", MetricType.COUNTER,
				"Number of bytes received by the process over the network.", () -> ProcessFiles.network("InOctets"));
		registry.addIfKnown("process_network_transmit_bytes_total", MetricType.COUNTER,
				"Number of bytes sent by the process over the network.", () -> ProcessFiles.network("OutOctets"));

		if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
			registry.gauge("process_open_fds", "Number of open file descriptors.", system::getOpenFileDescriptorCount);
			registry.gauge("process_max_fds", "Maximum number of open file descriptors.",
					system::getMaxFileDescriptorCount);
			registry.gauge("os_fd_used", "The number of used file descriptors.", system::getOpenFileDescriptorCount);
			registry.gauge("os_fd_limit", "The file descriptor limit.", system::getMaxFileDescriptorCount);
		}
	}

}
