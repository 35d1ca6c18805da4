package dev.kvserver.conformance.metrics;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

import dev.kvserver.conformance.process.Candidates;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.EtcdProcess;
import dev.kvserver.conformance.process.ServerUnderTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

/**
 * Sends the same requests to a real etcd and to the candidate, and compares the metrics
 * after each part.
 */
@Tag("real-etcd")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MetricsCasesTests {

	/** Metrics that depend only on the requests, and not on time, disk or process. */
	private static final Pattern COUNTED = Pattern.compile("grpc_server_(started|handled|msg_received|msg_sent)_total"
			+ "|etcd_mvcc_(put|range|delete|txn)_total|etcd_mvcc_hash(_rev)?_duration_seconds"
			+ "|etcd_debugging_mvcc_(keys|events|pending_events|slow_watcher|watch_stream|watcher|db_compaction_keys)"
			+ "_total|etcd_debugging_mvcc_(total_put_size_in_bytes|current_revision|compact_revision)"
			+ "|etcd_debugging_mvcc_(db|index)_compaction_(total|pause)_duration_milliseconds"
			+ "|etcd_debugging_(lease_\\w+|server_lease_expired_total|server_alarms|auth_revision|store_\\w+)"
			+ "|etcd_debugging_server_watch_send_loop_\\w+"
			+ "|etcd_server_(apply|request|range)_duration_seconds|etcd_server_client_requests_total"
			+ "|etcd_server_(health_success|health_failures|healthcheck|healthchecks_total)"
			+ "|etcd_server_proposals_(failed_total|pending)|etcd_server_(has_leader|is_leader|is_learner|id)"
			+ "|etcd_server_(feature_enabled|quota_backend_bytes|leader_changes_seen_total|read_indexes_failed_total)"
			+ "|etcd_disk_(backend_defrag_duration_seconds|defrag_inflight)"
			+ "|etcd_network_(client_grpc_received_bytes_total|server_stream_failures_total|known_peers)"
			+ "|etcd_grpc_proxy_\\w+|etcd_cluster_version");

	/**
	 * When etcd starts, it logs its own attributes. Its health service of gRPC has a
	 * method that this server does not support.
	 */
	private static final Pattern ETCD_ONLY = Pattern
		.compile(".*Cluster(MemberAttr|Version)Set.*|.*grpc_method=List,.*");

	/** Depends on the peer URL. */
	private static final Pattern MEMBER = Pattern.compile("(server_id|Local|Remote)=[0-9a-f]{15,16}\\b");

	/** Metrics of Go's memory management. */
	private static final Set<String> GO_ONLY = Set.of("go_gc_gogc_percent", "go_memstats_buck_hash_sys_bytes",
			"go_memstats_frees_total", "go_memstats_gc_sys_bytes", "go_memstats_heap_objects",
			"go_memstats_heap_released_bytes", "go_memstats_mallocs_total", "go_memstats_mcache_inuse_bytes",
			"go_memstats_mcache_sys_bytes", "go_memstats_mspan_inuse_bytes", "go_memstats_mspan_sys_bytes",
			"go_memstats_next_gc_bytes", "go_memstats_stack_inuse_bytes", "go_memstats_stack_sys_bytes");

	private static final String RENEWED = "etcd_debugging_lease_renewed_total";

	private final ServerUnderTest reference = EtcdProcess.startFast(EtcdBinary.reference());

	private final ServerUnderTest candidate = Candidates.start(true);

	/** Whether etcd may have renewed a lease without a request. */
	private boolean renewsByChance;

	private Scrape freshReference;

	private Scrape freshCandidate;

	@BeforeAll
	void requireTheRulesOfToday() {
		assumeThat(EtcdBinary.reference().isAtLeast(3, 7)).as("older versions count otherwise").isTrue();
		this.freshReference = fresh(this.reference);
		this.freshCandidate = fresh(this.candidate);
	}

	/** Waits for the version of the cluster, which etcd sets shortly after its start. */
	private static Scrape fresh(ServerUnderTest server) {
		return await().until(() -> Scrape.of(server.port()),
				(scrape) -> !scrape.numbers((name) -> name.startsWith("etcd_cluster_version")).isEmpty());
	}

	@AfterAll
	void close() {
		this.reference.close();
		this.candidate.close();
	}

	@Test
	void afterEachPartOfAHistoryTheCountersAreEtcds() {
		try (MetricsHistory left = new MetricsHistory(this.reference.port());
				MetricsHistory right = new MetricsHistory(this.candidate.port())) {
			for (Map.Entry<String, MetricsHistory.Part> part : MetricsHistory.parts().entrySet()) {
				part.getValue().play(left);
				part.getValue().play(right);
				this.renewsByChance = part.getKey().equals(MetricsHistory.LOCKS);
				// The end of a stream is counted with a delay.
				await("after " + part.getKey()).until(this::differences, Map::isEmpty);
			}
		}
	}

	private Map<String, String> differences() {
		Map<String, Double> left = counted(Scrape.of(this.reference.port()));
		Map<String, Double> right = counted(Scrape.of(this.candidate.port()));
		Set<String> names = new TreeSet<>(left.keySet());
		names.addAll(right.keySet());
		Map<String, String> differences = new TreeMap<>();
		for (String name : names) {
			Double one = left.get(name);
			Double other = right.get(name);
			if (one == null || (!one.equals(other) && !isChance(name, one, other))) {
				differences.put(name, one + " | " + other);
			}
		}
		return differences;
	}

	private boolean isChance(String name, double one, @Nullable Double other) {
		return this.renewsByChance && name.startsWith(RENEWED) && other != null && one == other + 1;
	}

	private static Map<String, Double> counted(Scrape scrape) {
		Map<String, Double> numbers = new TreeMap<>();
		scrape.numbers((name) -> COUNTED.matcher(name).matches()).forEach((name, number) -> {
			if (!ETCD_ONLY.matcher(name).matches()) {
				numbers.put(MEMBER.matcher(name).replaceAll("$1=SELF"), number);
			}
		});
		return numbers;
	}

	@Test
	void newServerHasTheSameMetrics() {
		assertThat(counted(this.freshCandidate)).isEqualTo(counted(this.freshReference));
		Set<String> missing = new TreeSet<>(this.freshReference.families().keySet());
		missing.removeAll(this.freshCandidate.families().keySet());
		missing.removeAll(GO_ONLY);
		assertThat(missing).containsExactly("etcd_server_request_duration_seconds");
		Set<String> added = new TreeSet<>(this.freshCandidate.families().keySet());
		added.removeAll(this.freshReference.families().keySet());
		assertThat(added).filteredOn((name) -> !name.startsWith("jvm_"))
			.containsOnly("kvserver_build", "kvserver_format_level", "kvserver_store_live_ratio",
					"kvserver_watchers_compacted_total");
	}

	@Test
	void typesAndHelpAreEtcds() {
		this.freshReference.families().forEach((name, family) -> {
			var ours = this.freshCandidate.families().get(name);
			if (ours != null) {
				assertThat(ours.getType()).as(name).isEqualTo(family.getType());
				assertThat(ours.getHelp()).as(name).isEqualTo(family.getHelp());
			}
		});
	}

}
