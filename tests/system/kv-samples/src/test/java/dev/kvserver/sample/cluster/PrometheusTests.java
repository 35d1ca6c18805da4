package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.DatabaseServer;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.Postgres;
import dev.kvserver.testing.Promtool;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** The alerts and the dashboard, with a Prometheus that scrapes three instances. */
@Tag("spring")
class PrometheusTests {

	/** A name with an underscore that is not a function or a variable of Grafana. */
	private static final Pattern METRIC = Pattern.compile("\\b[a-z]+(_[a-z]+)++(?!\\()");

	/** The alerts about members. Others depend on the speed of this machine. */
	private static final List<String> STATES = List.of("KvNoLeader", "KvNoMajority", "KvClusterSilent", "KvMemberDown",
			"KvPeerUnreachable", "KvAlarm", "KvDatabaseUnavailable", "KvHistogramsMissing");

	/** The part of a name that only instances with a database have. */
	private static final String DATABASE = "_database_";

	/** The start of a name that only an application with a scheduled job has. */
	private static final String JOB = "kv_job_";

	private final HttpClient http = HttpClient.newHttpClient();

	private final List<ConfigurableApplicationContext> members = new ArrayList<>();

	private final List<ChildProcess> processes = new ArrayList<>();

	private String prometheus = "";

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@AfterEach
	void stop() {
		this.processes.forEach(ChildProcess::close);
		this.members.forEach(ConfigurableApplicationContext::close);
	}

	@Test
	void dashboardAndAlertsShowTheCluster() throws Exception {
		assumeTrue(MonitoringFiles.isInstalled("prometheus"), "Prometheus is not installed");
		startMembers();
		startPrometheus();
		awaitAlerts();
		eachQueryOfTheDashboardHasValues(false);
		await().ignoreExceptions().untilAsserted(() -> alarm(true));
		awaitAlerts("KvAlarm");
		eachNameIsExported(false);
		promtoolAcceptsTheMeters();
		await().ignoreExceptions().untilAsserted(() -> alarm(false));
		// A member that is cut off keeps the alarms that it knows.
		await().until(() -> !ServerInternals.of(server(2)).controls().hasAlarm(AlarmType.NOSPACE));
		ServerInternals.of(server(2)).controls().isolate(true);
		awaitAlerts("KvNoLeader", "KvPeerUnreachable");
		// The application still responds to Prometheus.
		server(2).close();
		awaitAlerts("KvNoLeader", "KvMemberDown");
		this.members.get(2).close();
		this.members.get(1).close();
		awaitAlerts("KvNoLeader", "KvMemberDown", "KvNoMajority");
		this.members.get(0).close();
		awaitAlerts("KvClusterSilent");
	}

	@Test
	void alertForJobsUsesExportedNames() throws IOException {
		start("--spring.main.sources=" + Nightly.class.getName(), "--kv.server.mode=standalone",
				"--kv.server.store.data-dir=" + this.directory);
		String scraped = this.members.getFirst().getBean(PrometheusMeterRegistry.class).scrape();
		assertThat(METRIC.matcher(String.join(" ", MonitoringFiles.alerts().values())).results())
			.filteredOn((name) -> name.group().startsWith(JOB))
			.hasSize(4)
			.allMatch((name) -> scraped.contains("\n" + name.group() + "{"));
		assertThat(Promtool.complaints(scraped)).noneMatch((complaint) -> complaint.startsWith(JOB));
	}

	@Test
	void dashboardAndAlertsShowTheDatabase() throws Exception {
		assumeTrue(MonitoringFiles.isInstalled("prometheus"), "Prometheus is not installed");
		try (Postgres postgres = Postgres.create("fsync=off")) {
			String url = postgres.url(postgres.createDatabase());
			for (int i = 0; i < 3; i++) {
				start("--spring.profiles.active=jdbc", "--spring.datasource.url=" + url,
						"--spring.datasource.username=" + DatabaseServer.USER,
						"--spring.datasource.password=" + DatabaseServer.PASSWORD);
			}
			startPrometheus();
			await().until(() -> query("kv_peers_known == 1").size() == 9);
			awaitAlerts();
			eachQueryOfTheDashboardHasValues(true);
			eachNameIsExported(true);
			promtoolAcceptsTheMeters();
			postgres.crash();
			// They cannot leave, so the first one still lists them.
			this.members.get(2).close();
			this.members.get(1).close();
			await().until(() -> query("kv_member_id").size() == 1);
			awaitAlerts("KvDatabaseUnavailable");
			postgres.start();
			awaitAlerts();
		}
	}

	private void eachQueryOfTheDashboardHasValues(boolean ofDatabase) {
		List<String> queries = MonitoringFiles.queries()
			.stream()
			.filter((query) -> query.contains(DATABASE) == ofDatabase)
			.toList();
		assertThat(queries).isNotEmpty();
		for (String query : queries) {
			awaitResults(query.replace("$job", "sample").replace("$__rate_interval", "5m"), 1);
		}
	}

	private void promtoolAcceptsTheMeters() throws Exception {
		for (ConfigurableApplicationContext member : this.members) {
			assertThat(Promtool.complaints(member.getBean(PrometheusMeterRegistry.class).scrape()))
				.noneMatch((complaint) -> complaint.startsWith("kv_"));
		}
	}

	/** A query can have values although one of its names is wrong. */
	private void eachNameIsExported(boolean ofDatabase) throws IOException {
		Set<String> names = Stream
			.concat(MonitoringFiles.alerts().values().stream(), MonitoringFiles.queries().stream())
			.flatMap((query) -> METRIC.matcher(query).results().map(MatchResult::group))
			// The metrics of the command only have another prefix.
			.map((name) -> name.replace("kvserver_", "kv_"))
			.collect(Collectors.toCollection(TreeSet::new));
		assertThat(names).contains("kv_leader", "kv_log_syncs_seconds_bucket", "process_files_max_files",
				"kv_database_losses_total");
		names.removeIf((name) -> name.contains(DATABASE) != ofDatabase || name.startsWith(JOB));
		for (String name : names) {
			awaitResults("count by (instance) (" + name + ")", 3);
		}
	}

	/** Calls the members until a query has this many numbers. */
	private void awaitResults(String query, int count) {
		await(query).until(() -> {
			long numbers = query(query).stream()
				.filter((result) -> !result.path("value").path(1).asString().equals("NaN"))
				.count();
			if (numbers < count) {
				callMembers();
			}
			return numbers >= count;
		});
	}

	/** Waits until the conditions of only these alerts hold. */
	private void awaitAlerts(String... expected) throws IOException {
		Map<String, String> alerts = MonitoringFiles.alerts();
		await().untilAsserted(() -> {
			List<String> holding = new ArrayList<>();
			for (String name : STATES) {
				if (!query(alerts.getOrDefault(name, "")).isEmpty()) {
					holding.add(name);
				}
			}
			assertThat(holding).containsExactlyInAnyOrder(expected);
		});
	}

	/** Makes a put and an invalid call on each member. */
	private void callMembers() throws Exception {
		for (int i = 0; i < this.members.size(); i++) {
			for (String body : List.of("{\"key\":\"YQ==\"}", "{}")) {
				URI put = URI.create("http://127.0.0.1:" + server(i).port() + "/v3/kv/put");
				this.http.send(HttpRequest.newBuilder(put).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
						HttpResponse.BodyHandlers.discarding());
			}
		}
	}

	private void alarm(boolean raised) {
		ServerInternals.of(server(0)).controls().alarm(AlarmType.NOSPACE, raised, Duration.ofSeconds(30));
	}

	private KvServer server(int member) {
		return this.members.get(member).getBean(KvServer.class);
	}

	private List<JsonNode> query(String query) throws Exception {
		String body = get("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8)).body();
		JsonNode response = JsonMapper.shared().readTree(body);
		assertThat(response.path("status").asString()).as(body).isEqualTo("success");
		return List.copyOf(response.path("data").path("result").values());
	}

	private HttpResponse<String> get(String path) throws Exception {
		return this.http.send(HttpRequest.newBuilder(URI.create("http://" + this.prometheus + path)).build(),
				HttpResponse.BodyHandlers.ofString());
	}

	private void startMembers() throws IOException {
		String peers = "a=http://%1$s1:2380,b=http://%1$s2:2380,c=http://%1$s3:2380".formatted(Ports.reserveNetwork());
		Files.createDirectories(this.directory.resolve("backups/timelines"));
		for (String name : List.of("a", "b", "c")) {
			start("--kv.server.name=" + name, "--kv.cluster.members=" + peers,
					"--kv.backup.location=file:" + this.directory.resolve("backups"),
					"--kv.server.store.data-dir=" + this.directory.resolve(name));
		}
	}

	private void start(String... store) {
		Stream<String> common = Stream.of("--server.address=127.0.0.1", "--server.port=0",
				"--kv.server.listen.addresses=127.0.0.1:0", "--kv.config.enabled=false",
				"--sample.coordination.enabled=false", "--kv.encryption.secret=0123456789abcdef0123456789abcdef");
		this.members.add(SpringApplication.run(ClusterSampleApplication.class,
				Stream.concat(common, Stream.of(store)).toArray(String[]::new)));
	}

	private void startPrometheus() throws Exception {
		String targets = this.members.stream()
			.map((member) -> "'127.0.0.1:" + member.getEnvironment().getProperty("local.server.port") + "'")
			.collect(Collectors.joining(", "));
		Path configuration = Files.writeString(this.directory.resolve("prometheus.yml"), """
				scrape_configs:
				  - job_name: sample
				    scrape_interval: 1s
				    metrics_path: /actuator/prometheus
				    static_configs:
				      - targets: [%s]
				""".formatted(targets));
		this.prometheus = "127.0.0.1:" + Ports.reserve();
		this.processes.add(
				ChildProcess
					.of("prometheus", "--config.file=" + configuration,
							"--storage.tsdb.path=" + this.directory.resolve("prometheus"),
							"--web.listen-address=" + this.prometheus)
					.logTo(Path.of("target", "prometheus.log"))
					.start());
		await("Prometheus, see target/prometheus.log").ignoreExceptions()
			.until(() -> get("/-/ready").statusCode() == 200 && query("kv_leader == 1").size() == 3);
	}

	@EnableScheduling
	static class Nightly {

		@KvLeaderOnly
		@Scheduled(cron = "@midnight")
		void run() {
		}

	}

}
