package dev.kvserver.server.internal.engine.supervision;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.report.MetricFamily;
import dev.kvserver.server.internal.shared.report.MetricSample;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Changes the values in the metrics of a real server, so their names have to exist. */
class MetricWarningsTests {

	private final Map<String, MetricFamily> families = new TreeMap<>();

	private final MetricWarnings warnings = new MetricWarnings(() -> new ArrayList<>(this.families.values()));

	@BeforeEach
	void read() {
		try (KvServer server = KvServer.open(KvServerOptions.builder().build())) {
			ServerInternals.of(server).metrics().forEach((family) -> this.families.put(family.name(), family));
		}
		this.warnings.check();
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			etcd_disk_wal_fsync_duration_seconds, syncs of the log
			etcd_disk_backend_commit_duration_seconds, writes to the store
			etcd_network_peer_round_trip_time_seconds, round trips to member a1
			etcd_server_request_duration_seconds, requests of the type Put
			""")
	void warnsIfMoreThanOnePercentIsSlow(String name, String what) {
		set(name, bucket("0.128", 99), bucket("0.512", 99), bucket("+Inf", 100));
		assertThat(this.warnings.check()).isEmpty();
		set(name, bucket("0.128", 197), bucket("0.512", 198), bucket("+Inf", 200));
		assertThat(this.warnings.check())
			.containsExactly("In the last five minutes, 2 of 100 " + what + " took longer than 128 ms");
		assertThat(this.warnings.check()).isEmpty();
	}

	@Test
	void failuresCountOnceForEachEngine() {
		set("grpc_server_handled_total", calls("OK", 90), calls("NotFound", 8), calls("Unavailable", 2));
		set("etcd_server_proposals_failed_total", 1501);
		List<String> expected = List.of("In the last five minutes, 2 of 100 calls of KV/Put failed: {Unavailable=2}",
				"In the last five minutes, 1501 writes failed or timed out");
		assertThat(this.warnings.check()).isEqualTo(expected);
		assertThat(this.warnings.check()).isEmpty();
		this.families.replaceAll((name, old) -> new MetricFamily(name, old.type(), "", old.samples(), Instant.MAX));
		assertThat(this.warnings.check()).isEqualTo(expected);
	}

	@Test
	void liveDataReachesHalfOfTheCapacity() {
		set("kvserver_store_live_ratio", 0.49);
		assertThat(this.warnings.check()).isEmpty();
		set("kvserver_store_live_ratio", 0.5);
		assertThat(this.warnings.check()).singleElement().asString().startsWith("Live data takes 50%");
	}

	@Test
	void resourcesRunOut() {
		set("etcd_server_quota_backend_bytes", 1e9);
		set("etcd_mvcc_db_total_size_in_bytes", 2e7);
		assertThat(this.warnings.check()).isEmpty();
		set("etcd_mvcc_db_total_size_in_bytes", 5e7);
		assertThat(this.warnings.check()).singleElement().asString().endsWith("within four hours");
		set("etcd_mvcc_db_total_size_in_bytes", 9.6e8);
		set("etcd_mvcc_db_total_size_in_use_in_bytes", 2.4e8);
		set("etcd_debugging_server_alarms", new MetricSample("", List.of("alarm_type", "NOSPACE"), 1),
				new MetricSample("", List.of("alarm_type", "CORRUPT"), 0));
		assertThat(this.warnings.check()).containsExactly("The alarm NOSPACE is active",
				"The store uses 96% of its quota",
				"Only 25% of the store is live data. 'etcdctl defrag' frees the rest");
	}

	@Test
	@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no limit of file descriptors")
	void fileDescriptorsRunOut() {
		set("process_open_fds", 81);
		set("process_max_fds", 100);
		assertThat(this.warnings.check()).containsExactly("The process uses 81 of its 100 file descriptors");
	}

	private static MetricSample bucket(String bound, double count) {
		return new MetricSample("_bucket", List.of("To", "a1", "type", "Put", "le", bound), count);
	}

	private static MetricSample calls(String code, double count) {
		return new MetricSample("", List.of("grpc_code", code, "grpc_method", "Put", "grpc_service", "KV"), count);
	}

	private void set(String name, double value) {
		set(name, new MetricSample("", List.of(), value));
	}

	private void set(String name, MetricSample... samples) {
		MetricFamily old = requireNonNull(this.families.get(name), name);
		this.families.put(name, new MetricFamily(name, old.type(), "", List.of(samples), old.since()));
	}

}
