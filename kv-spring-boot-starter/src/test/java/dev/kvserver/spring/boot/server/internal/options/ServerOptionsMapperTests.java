package dev.kvserver.spring.boot.server.internal.options;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.server.options.FailurePolicy;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.MetricsLevel;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.PortTransport;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.SyncPolicy;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.autoconfigure.MetadataJson;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ServerOptionsMapperTests {

	/**
	 * Properties without an option of the server, or that need an SSL bundle, which other
	 * tests cover.
	 */
	private static final Set<String> TESTED_ELSEWHERE = Set.of("kv.server.mode", "kv.server.listen.enabled",
			"kv.server.devtools.keep-store", "kv.server.grpc.expose-on-application-server", "kv.server.grpc.services",
			"kv.server.allow-less-protected-ports", "kv.server.auth.principals", "management.endpoint.kv.access",
			"management.endpoint.kv.cache.time-to-live", "management.info.kv.enabled", "kv.server.store.type",
			"management.health.kv.enabled", "kv.server.tls.enabled", "kv.server.tls.bundle", "kv.server.tls.provider",
			"kv.server.tls.client-auth", "kv.server.tls.allowed-common-names", "kv.server.tls.allowed-hostnames",
			"kv.server.tls.crl", "kv.server.tls.plaintext-on-same-port", "kv.server.tls.min-version",
			"kv.server.tls.max-version", "kv.server.tls.ciphers", "kv.cluster.start-timeout",
			"kv.cluster.discovery-srv", "kv.cluster.discovery-srv-name", "kv.cluster.secret",
			"kv.cluster.previous-secret", "kv.cluster.insecure", "kv.cluster.tls.skip-client-san-verification",
			"kv.server.auth.enabled", "kv.server.auth.users", "kv.server.auth.roles", "kv.server.v2.enabled",
			"kv.server.v2.prefix", "kv.server.store.prefix-quotas", "management.endpoint.kvjobs.access",
			"management.endpoint.kvjobs.cache.time-to-live");

	/** Members have the same TLS properties as clients. */
	private static final String TLS = "kv.server.tls.";

	static List<Case> cases() {
		return Stream.of(portCases(), clusterCases(), httpCases(), storeCases()).flatMap(List::stream).toList();
	}

	private static List<Case> clusterCases() {
		Map<String, String> others = Map.of("name", "a", "store.data-dir", "d", "cluster.members",
				"a=http://127.0.0.1:1,b=http://b:1");
		return List.of(
				new Case("cluster.members", "default=http://127.0.0.1:2,x=http://a:2,x=http://a:1",
						Map.of("default", List.of("http://127.0.0.1:2"), "x", List.of("http://a:1", "http://a:2")),
						peers(PeerOptions::initialMembers), Map.of("store.data-dir", "d")),
				new Case("cluster.service", "app",
						Map.of("app-0", List.of("http://app-0.app:2380"), "app-1", List.of("http://app-1.app:2380"),
								"app-2", List.of("http://app-2.app:2380")),
						peers(PeerOptions::initialMembers),
						Map.of("name", "app-1", "store.data-dir", "d", "cluster.insecure", "true")),
				new Case("cluster.size", "2", 2, peers((peers) -> peers.initialMembers().size()),
						Map.of("cluster.service", "app", "name", "app-1", "store.data-dir", "d", "cluster.insecure",
								"true")),
				new Case("cluster.state", "existing", true, peers(PeerOptions::existing), others),
				new Case("cluster.election-timeout", "2s", Duration.ofSeconds(2), peers(PeerOptions::electionTimeout),
						others),
				new Case("cluster.heartbeat-interval", "50ms", Duration.ofMillis(50),
						peers(PeerOptions::heartbeatInterval), others),
				new Case("cluster.start-with-majority", "true", true, peers(PeerOptions::startWithMajority),
						Map.of("name", "a", "store.data-dir", "d", "cluster.members",
								"a=http://127.0.0.1:1,b=http://b:1", "cluster.autopilot", "false")),
				new Case("cluster.corrupt-check-interval", "1m", Duration.ofMinutes(1),
						peers(PeerOptions::corruptCheckInterval), others),
				new Case("cluster.catch-up-entries", "5000", 5_000, peers(PeerOptions::catchUpEntries), others),
				new Case("cluster.tls.auto", "true", true, (options) -> options.cluster().port().tls() != null,
						Map.of("name", "a", "store.data-dir", "d", "cluster.members",
								"a=https://127.0.0.1:1,b=https://b:1")),
				new Case("cluster.autopilot", "false", true, peers((peers) -> peers.autopilot() == null), others),
				new Case("cluster.force-new-cluster", "b", AutopilotOptions.builder().forcedMember("b").build(),
						(options) -> options.cluster().autopilot(), others));
	}

	private static Function<KvServerOptions, @Nullable Object> peers(Function<PeerOptions, Object> option) {
		return (options) -> {
			PeerOptions peers = options.cluster().peers();
			return (peers != null) ? option.apply(peers) : null;
		};
	}

	private static InetSocketAddress loopback(int port) {
		return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
	}

	private static List<Case> portCases() {
		return List.of(new Case("name", "m1", "m1", KvServerOptions::name),
				new Case("version", "3.6.1", "3.6.1", KvServerOptions::version),
				new Case("cluster.peer-urls", "https://a:1,http://b:2", List.of("http://b:2", "https://a:1"),
						(options) -> options.cluster().peerUrls()),
				new Case("cluster.listen-addresses", "127.0.0.1:2380", List.of(loopback(2380)),
						(options) -> options.cluster().port().addresses()),
				new Case("store.name", "blue", "blue", (options) -> options.cluster().token()),
				new Case("listen.addresses", "127.0.0.1:1,*:2", List.of(loopback(1), new InetSocketAddress(2)),
						port(PortOptions::addresses)),
				new Case("listen.advertise", "http://kv:1", List.of("http://kv:1"), KvServerOptions::advertisedUrls),
				new Case("listen.http-addresses", "http://127.0.0.1:3", List.of(loopback(3)),
						port((options) -> addresses(options, Serves.HTTP))),
				new Case("listen.metrics-addresses", "127.0.0.1:4", List.of(loopback(4)),
						port((options) -> addresses(options, Serves.METRICS))),
				new Case("in-process.enabled", "true", "kv", KvServerOptions::inProcessName),
				new Case("in-process.name", "flags", "flags", KvServerOptions::inProcessName,
						Map.of("in-process.enabled", "true")),
				new Case("grpc.max-request-size", "2MB", 2_097_152, port((port) -> port.maxRequestBytes())),
				new Case("grpc.max-metadata-size", "8KB", 8_192, port((port) -> port.maxMetadataBytes())),
				new Case("grpc.max-concurrent-streams", "7", 7, port((port) -> port.maxConcurrentStreams())),
				new Case("max-format-level", "2", 2, KvServerOptions::maxFormatLevel),
				new Case("grpc.max-txn-ops", "9", 9, KvServerOptions::maxTxnOps),
				new Case("grpc.max-resets", "8", 8, port((port) -> port.maxResets())),
				new Case("listen.max-connections", "6", 6, port((port) -> port.maxConnections())),
				new Case("grpc.transport", "nio", PortTransport.NIO, port((port) -> port.transport())),
				new Case("grpc.event-loop-threads", "3", 3, port((port) -> port.eventLoopThreads())),
				new Case("grpc.reflection", "true", true, port(PortOptions::reflection)),
				new Case("grpc.keepalive.permit.time", "1s", Duration.ofSeconds(1),
						port((port) -> port.keepalive().permitTime())),
				new Case("grpc.keepalive.permit.without-calls", "false", false,
						port((port) -> port.keepalive().permitWithoutCalls())),
				new Case("grpc.keepalive.connection.max-age", "7m", Duration.ofMinutes(7),
						port((port) -> port.keepalive().connectionMaxAge())),
				new Case("grpc.keepalive.connection.grace-period", "7m", Duration.ofMinutes(7),
						port((port) -> port.keepalive().connectionGracePeriod())),
				new Case("grpc.keepalive.connection.max-idle-time", "7m", Duration.ofMinutes(7),
						port((port) -> port.keepalive().connectionMaxIdleTime())),
				new Case("grpc.keepalive.time", "60s", Duration.ofMinutes(1), port((port) -> port.keepalive().time())),
				new Case("grpc.keepalive.timeout", "9s", Duration.ofSeconds(9),
						port((port) -> port.keepalive().timeout())));
	}

	private static List<Case> httpCases() {
		return List.of(new Case("http.enabled", "false", false, port(PortOptions::http)),
				new Case("http.gateway", "false", false, (options) -> options.endpoints().gateway()),
				new Case("http.version-endpoint", "false", false, (options) -> options.endpoints().version()),
				new Case("http.health-endpoint", "false", false, (options) -> options.endpoints().health()),
				new Case("http.metrics-endpoint", "false", false, (options) -> options.endpoints().metrics()),
				new Case("http.metrics-level", "extensive", MetricsLevel.EXTENSIVE,
						(options) -> options.endpoints().metricsLevel()),
				new Case("http.debug-vars", "false", false, (options) -> options.endpoints().debugVars()),
				new Case("http.allowed-origins", "http://a:1,http://b:2", Set.of("http://a:1", "http://b:2"),
						port((options) -> options.httpAccess().origins())),
				new Case("http.allowed-hosts", "kv,localhost", Set.of("kv", "localhost"),
						port((options) -> options.httpAccess().hosts())));
	}

	private static List<Case> storeCases() {
		return List.of(new Case("tls.auto", "true", true, (options) -> options.port().tls() != null),
				new Case("auth.token", "jwt,sign-method=HS256,priv-key=pom.xml",
						"jwt,sign-method=HS256,priv-key=pom.xml", (options) -> options.auth().token()),
				new Case("auth.token-time-to-live", "30s", Duration.ofSeconds(30),
						(options) -> options.auth().tokenTimeToLive()),
				new Case("auth.bcrypt-cost", "12", 12, (options) -> options.auth().bcryptCost()),
				new Case("auth.recheck-interval", "1m", Duration.ofMinutes(1),
						(options) -> options.auth().recheckInterval()),
				new Case("store.data-dir", "d", Path.of("d"), (options) -> options.store().dataDirectory()),
				new Case("store.wal-dir", "w", Path.of("w"), (options) -> options.store().walDirectory(),
						Map.of("store.data-dir", "d")),
				new Case("store.restore-from", "f", RestoreOptions.of(Path.of("f")),
						(options) -> options.store().restore(), Map.of("store.data-dir", "d")),
				new Case("store.continue-revisions", "false", false, KvServerOptions::continueRevisions),
				new Case("store.continue-revisions", "true", false, KvServerOptions::keepSmallRevisions),
				new Case("store.restore-bump-revision", "9",
						RestoreOptions.builder(Path.of("f")).bumpRevision(9).build(),
						(options) -> options.store().restore(),
						Map.of("store.data-dir", "d", "store.restore-from", "f")),
				new Case("memory", "100MB", 104_857_600L, KvServerOptions::memoryBytes),
				new Case("store.block-cache-size", "6MB", 6_291_456L, (options) -> options.store().blockCacheBytes()),
				new Case("store.discard-history", "5f3a9c01d2e4b687-29", List.of("5f3a9c01d2e4b687-29"),
						(options) -> options.store().discardedBranches()),
				new Case("store.quota", "7MB", 7_340_032L, (options) -> options.store().quotaBytes()),
				new Case("snapshot.count", "100", 100, KvServerOptions::maxLogEntries),
				new Case("compaction.mode", "revision", new CompactionPolicy.Revisions(30),
						(options) -> options.compactionPolicy(), Map.of("compaction.retention", "30")),
				new Case("compaction.retention", "30m", new CompactionPolicy.Periodic(Duration.ofMinutes(30)),
						(options) -> options.compactionPolicy()),
				new Case("watch.progress-notify-interval", "2s", Duration.ofSeconds(2),
						KvServerOptions::watchProgressNotifyInterval),
				new Case("store.fsync", "never", SyncPolicy.NEVER, (options) -> options.sync()),
				new Case("store.fsync-interval", "7ms", new SyncPolicy.Interval(Duration.ofMillis(7), 10_000),
						(options) -> options.sync(), Map.of("store.fsync", "interval")),
				new Case("lease.checkpoint", "false", false, KvServerOptions::leaseCheckpoint),
				new Case("election.enabled", "false", false, (options) -> options.electionService()),
				new Case("lock.enabled", "false", false, (options) -> options.lockService()),
				new Case("warnings.apply-duration", "7ms", Duration.ofMillis(7), (options) -> options.slowApply()),
				new Case("warnings.request-duration", "7ms", Duration.ofMillis(7), (options) -> options.slowCall()),
				new Case("on-failure", "stay", FailurePolicy.STAY, KvServerOptions::onFailure),
				new Case("lifecycle.recovery-timeout", "7s", Duration.ofSeconds(7), KvServerOptions::recoveryTimeout),
				new Case("lifecycle.shutdown-grace", "1s", Duration.ofSeconds(1), KvServerOptions::shutdownGrace));
	}

	@ParameterizedTest
	@MethodSource("cases")
	void propertyActsOnItsOption(Case tested) {
		assertThat(tested.read(options(Map.of()))).isNotEqualTo(tested.expected());
		assertThat(tested.read(options(tested.properties()))).isEqualTo(tested.expected());
	}

	@Test
	void defaultsOfThePropertiesAreThoseOfTheOptions() {
		assertThat(options(Map.of("compaction.retention", "0", "lease.checkpoint", "false")))
			.isEqualTo(KvServerOptions.builder().continueRevisions(true).keepSmallRevisions(true).build());
	}

	@Test
	void historyIsCompactedAndLeasesHaveCheckpointsByDefault() {
		KvServerOptions options = options(Map.of());
		assertThat(options.compactionPolicy()).isEqualTo(new CompactionPolicy.Periodic(Duration.ofHours(1), 16 << 20));
		assertThat(options.earlyCompaction()).isTrue();
		assertThat(options.compactionPause()).isZero();
		assertThat(options.leaseCheckpoint()).isTrue();
	}

	@Test
	void everyPropertyIsTested() {
		Set<String> tested = new TreeSet<>(TESTED_ELSEWHERE);
		cases().forEach((each) -> tested.add(fullName(each.property())));
		Set<String> ofTheServer = new TreeSet<>(MetadataJson.properties().keySet());
		ofTheServer.removeIf((name) -> name.startsWith("kv.") && !name.matches("kv\\.(server|cluster)\\..*"));
		ofTheServer.removeIf((name) -> name.startsWith("kv.server.interceptors."));
		// Their tests are in kv-spring-boot-starter-jdbc.
		ofTheServer.removeIf((name) -> name.startsWith("kv.server.store.jdbc."));
		TESTED_ELSEWHERE.stream()
			.filter((name) -> name.startsWith(TLS))
			.forEach((name) -> tested.add(name.replace(TLS, "kv.cluster.tls.")));
		assertThat(tested).isEqualTo(ofTheServer);
	}

	@ParameterizedTest
	@CsvSource({ "version, 3.7", "cluster.peer-urls, a:2380", "cluster.election-timeout, 100ms",
			"cluster.catch-up-entries, -1", "cluster.heartbeat-interval, 0ms", "cluster.corrupt-check-interval, -1s",
			"grpc.max-request-size, 0B", "grpc.max-request-size, 4GB", "grpc.max-metadata-size, 0B",
			"grpc.max-metadata-size, 2GB", "grpc.max-concurrent-streams, -1", "grpc.max-txn-ops, 0",
			"grpc.event-loop-threads, -1", "grpc.keepalive.permit.time, -1s", "grpc.keepalive.time, -1s",
			"grpc.keepalive.timeout, 0s", "store.wal-dir, w", "store.restore-from, f", "store.block-cache-size, -1B",
			"compaction.retention, x", "compaction.retention, 1ms", "compaction.retention, 999999999999999999",
			"compaction.retention, 876001", "store.fsync-interval, 0ms", "store.fsync-interval, 2h",
			"snapshot.count, -1", "watch.progress-notify-interval, 0s", "warnings.apply-duration, 0s",
			"warnings.request-duration, 0s", "lifecycle.shutdown-grace, -1s", "lifecycle.recovery-timeout, 0s" })
	void invalidValueIsReportedWithTheNameOfItsProperty(String property, String value) {
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of(property, value)))
			.satisfies((ex) -> {
				assertThat(ex.getName()).isEqualTo(fullName(property));
				assertThat(ex.getReason()).isNotBlank().endsWith(".");
			});
	}

	@Test
	void restoreWithoutADirectoryNamesTheMissingProperty() {
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of("store.restore-from", "f")))
			.withMessageContaining("Set 'kv.server.store.data-dir'")
			.withMessageNotContaining("RestoreOptions");
	}

	@Test
	void contradictoryValuesAreReported() {
		Map<String, Map<String, String>> invalid = Map.of("store.restore-bump-revision",
				Map.of("store.data-dir", "d", "store.restore-from", "f", "store.restore-bump-revision", "-8"),
				"http.enabled", Map.of("http.enabled", "false", "listen.http-addresses", "127.0.0.1:0"));
		invalid.forEach(
				(property, properties) -> assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
					.isThrownBy(() -> options(properties))
					.satisfies((ex) -> assertThat(ex.getName()).isEqualTo(fullName(property))));
	}

	@Test
	void failedDiscoveryIsReported() {
		// There is no DNS server at this port.
		System.setProperty("java.naming.provider.url", "dns://127.0.0.1:1");
		try {
			assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
				.isThrownBy(() -> options(
						Map.of("cluster.discovery-srv", "example.test", "cluster.discovery-srv-name", "blue")))
				.satisfies((ex) -> {
					assertThat(ex.getName()).isEqualTo("kv.cluster.discovery-srv");
					assertThat(ex.getReason()).contains("lookup _etcd-server-blue._tcp.example.test: ");
				});
		}
		finally {
			System.clearProperty("java.naming.provider.url");
		}
	}

	@Test
	void urlAndPortOfAMemberAreSelectedByItsName() {
		KvServerOptions options = options(Map.of("name", "b", "store.data-dir", "d", "cluster.members",
				"a=http://a:2380,b=http://127.0.0.1:2381,c=http://c:2380"));
		assertThat(options.cluster().peerUrls()).containsExactly("http://127.0.0.1:2381");
		assertThat(options.cluster().port().addresses()).containsExactly(loopback(2381));
		assertThat(options(Map.of("cluster.members", "default=http://localhost:2380")).cluster().peers()).isNull();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			a=http://a:1,b=http://b:1 | d | 'kv.server.name'
			default=http://a:1,b=http://b:1 | | 'kv.server.store.data-dir'
			http://a:1 | d | 'name=URL'
			default=ftp://a:1 | d | URL scheme must be http
			""")
	void invalidMembersAreReported(String members, @Nullable String directory, String reason) {
		Map<String, String> properties = new HashMap<>(Map.of("cluster.members", members));
		if (directory != null) {
			properties.put("store.data-dir", directory);
		}
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(properties))
			.satisfies((ex) -> {
				assertThat(ex.getName()).isEqualTo("kv.cluster.members");
				assertThat(ex.getReason()).contains(reason);
			});
	}

	@Test
	void onlyTheInProcessServerAndTheMetricsAreUsedWithoutThePort() {
		KvServerOptions options = options(Map.of("in-process.enabled", "true", "listen.enabled", "false",
				"listen.http-addresses", "127.0.0.1:0", "listen.metrics-addresses", "127.0.0.1:0"));
		assertThat(options.port().listenAddresses()).extracting(PortAddress::serves).containsExactly(Serves.METRICS);
		assertThat(options(Map.of("in-process.enabled", "true", "listen.enabled", "false")).port().listenAddresses())
			.isEmpty();
	}

	@Test
	void invalidAddressIsReportedWithItsIndex() {
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of("listen.addresses", "127.0.0.1:0,ftp://localhost:1")))
			.satisfies((ex) -> {
				assertThat(ex.getName()).isEqualTo("kv.server.listen.addresses[1]");
				assertThat(ex.getValue()).isEqualTo("ftp://localhost:1");
			});
	}

	private static List<SocketAddress> addresses(PortOptions options, Serves serves) {
		return options.listenAddresses(serves).stream().map(PortAddress::address).toList();
	}

	@Test
	void addressWithoutAHostGetsTheSpellingsToUse() {
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of("listen.addresses", ":2379")))
			.withMessageContainingAll("'*:2379' for all interfaces", "'localhost:2379' for this machine");
	}

	@Test
	void secretThatIsNotUtf8IsRefused() {
		assertThatExceptionOfType(InvalidPropertiesException.class)
			.isThrownBy(() -> options(Map.of("cluster.secret", "0123456789abcdef0123456789abcde\uFFFD")))
			.withMessageContaining("'kv.cluster.secret' is not UTF-8");
	}

	@Test
	void schemeDecidesWhetherAnAddressUsesTls() {
		KvServerOptions options = options(
				Map.of("listen.addresses", "HTTP://127.0.0.1:1,Unix:/run/kv.sock,unix://a:1,127.0.0.1:2"));
		assertThat(options.port().listenAddresses()).extracting(PortAddress::address)
			.containsExactly(loopback(1), UnixDomainSocketAddress.of("/run/kv.sock"), UnixDomainSocketAddress.of("a:1"),
					loopback(2));
		assertThat(options.port().listenAddresses()).noneMatch(options.port()::acceptsTls);
		PortOptions port = options(Map.of("tls.auto", "true", "listen.addresses",
				"https://127.0.0.1:1,http://127.0.0.1:2,127.0.0.1:3,unixs:a,unix:b", "listen.metrics-addresses",
				"http://127.0.0.1:4"))
			.port();
		assertThat(port.listenAddresses().stream().map(port::acceptsTls)).containsExactly(true, false, true, true,
				false, false);
		for (Map<String, String> wrong : List.of(Map.of("listen.addresses", "https://127.0.0.1:1"),
				Map.of("listen.addresses", "unixs:a"), Map.of("listen.addresses", "unix:"))) {
			assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class).isThrownBy(() -> options(wrong))
				.satisfies((ex) -> assertThat(ex.getName()).isEqualTo("kv.server.listen.addresses[0]"));
		}
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of("listen.http-addresses", "unix:a")))
			.satisfies((ex) -> assertThat(ex.getName()).isEqualTo("kv.server.listen.http-addresses[0]"));
	}

	@Test
	void aRetentionWithoutAUnitIsInHoursOrRevisions() {
		assertThat(options(Map.of("compaction.retention", "2")).compactionPolicy())
			.isEqualTo(new CompactionPolicy.Periodic(Duration.ofHours(2)));
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of("compaction.mode", "revision", "compaction.retention", "30m")))
			.satisfies((ex) -> assertThat(ex.getName()).isEqualTo("kv.server.compaction.retention"));
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of("compaction.mode", "revision")))
			.satisfies((ex) -> assertThat(ex.getName()).isEqualTo("kv.server.compaction.retention"));
	}

	@Test
	void memoryStoreIgnoresTheDirectories() {
		KvServerOptions options = options(
				Map.of("store.type", "memory", "store.data-dir", "d", "store.wal-dir", "w", "store.restore-from", "f"));
		assertThat(options.store().dataDirectory()).isNull();
		assertThat(options.store().restore()).isNull();
		assertThat(options.store().walDirectory()).isNull();
	}

	@Test
	void rocksDbStoreNeedsADirectory() {
		assertThat(options(Map.of("store.type", "rocksdb", "store.data-dir", "d")).store().dataDirectory())
			.isEqualTo(Path.of("d"));
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(Map.of("store.type", "rocksdb")))
			.satisfies((ex) -> assertThat(ex.getName()).isEqualTo("kv.server.store.data-dir"));
	}

	private static KvServerOptions options(Map<String, String> properties) {
		Map<String, String> prefixed = new HashMap<>();
		properties.forEach((name, value) -> prefixed.put(fullName(name), value));
		Binder binder = new Binder(new MapConfigurationPropertySource(prefixed));
		return MappedOptions.of(KvBindHandler.bindOrCreate(binder, "kv.server", KvServerProperties.class),
				KvBindHandler.bindOrCreate(binder, "kv.cluster", KvClusterProperties.class), null);
	}

	private static String fullName(String property) {
		return (property.startsWith("cluster.") ? "kv." : "kv.server.") + property;
	}

	private static Function<KvServerOptions, @Nullable Object> port(Function<PortOptions, Object> option) {
		return (options) -> option.apply(options.port());
	}

	/**
	 * A value other than the default, the expected option, and other required properties.
	 */
	record Case(String property, String value, Object expected, Function<KvServerOptions, @Nullable Object> option,
			Map<String, String> others) {

		Case(String property, String value, Object expected, Function<KvServerOptions, @Nullable Object> option) {
			this(property, value, expected, option, Map.of());
		}

		@Nullable Object read(KvServerOptions options) {
			return this.option.apply(options);
		}

		Map<String, String> properties() {
			Map<String, String> properties = new HashMap<>(this.others);
			properties.put(this.property, this.value);
			return properties;
		}

		@Override
		public String toString() {
			return this.property + "=" + this.value;
		}

	}

}
