package dev.kvserver.conformance.protocol;

import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.ServerServiceDefinition;
import io.grpc.services.CallMetricRecorder;
import io.grpc.services.MetricRecorder;
import io.grpc.xds.orca.OrcaServiceImpl;

/**
 * ORCA load reports with the values that the interoperability tests send, in the trailers
 * of a call and through gRPC's service for load reports.
 */
final class InteropLoad {

	private static final MetricRecorder SERVER = MetricRecorder.newInstance();

	private static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor((task) -> {
		Thread thread = new Thread(task, "load-reports");
		thread.setDaemon(true);
		return thread;
	});

	private InteropLoad() {
	}

	static ServerServiceDefinition service() {
		return OrcaServiceImpl.createService(TIMER, SERVER, 1, TimeUnit.SECONDS).bindService();
	}

	/**
	 * Reports the load of the current call.
	 * @param report a TestOrcaReport
	 */
	static void reportCall(UnknownFieldSet report) {
		CallMetricRecorder call = CallMetricRecorder.getCurrent();
		call.recordCpuUtilizationMetric(number(report, 1));
		call.recordMemoryUtilizationMetric(number(report, 2));
		numbers(report, 3).forEach(call::recordRequestCostMetric);
		numbers(report, 4).forEach(call::recordUtilizationMetric);
	}

	/**
	 * Reports the load of the server.
	 * @param report a TestOrcaReport
	 */
	static void reportServer(UnknownFieldSet report) {
		SERVER.setCpuUtilizationMetric(number(report, 1));
		SERVER.setMemoryUtilizationMetric(number(report, 2));
		SERVER.setAllUtilizationMetrics(numbers(report, 4));
	}

	private static double number(UnknownFieldSet message, int field) {
		return Double.longBitsToDouble(message.getField(field).getFixed64List().get(0));
	}

	private static Map<String, Double> numbers(UnknownFieldSet message, int field) {
		return message.getField(field)
			.getLengthDelimitedList()
			.stream()
			.map(InteropService::fields)
			.collect(Collectors.toMap((entry) -> entry.getField(1).getLengthDelimitedList().get(0).toStringUtf8(),
					(entry) -> number(entry, 2)));
	}

}
