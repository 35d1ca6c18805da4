package dev.kvserver.spring.boot.server.internal.options;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.yaml.snakeyaml.Yaml;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.fail;

/** The pods of the manifest in the documentation must find each other. */
class KubernetesManifestTests {

	private static final String POD = "app-0.app.default.svc.cluster.local";

	private static final Path MANIFESTS = Path.of("..", "docs", "deploy", "kubernetes");

	private final Map<String, Map<String, Object>> specs = specs();

	@TempDir
	private Path volume;

	private static Map<String, Map<String, Object>> specs() {
		try {
			Map<String, Map<String, Object>> specs = new HashMap<>();
			// The last Service is that of the members.
			for (String file : List.of("trusted-clients.yaml", "three-replicas.yaml")) {
				for (Object document : new Yaml().loadAll(Files.readString(MANIFESTS.resolve(file)))) {
					specs.put(get(document, "kind"), get(document, "spec"));
				}
			}
			return specs;
		}
		catch (IOException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** The value at a path of names and indexes. */
	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" }) // the manifest
																		// decides
	private static <T> T get(Object value, Object... path) {
		Object current = value;
		for (Object step : path) {
			current = (step instanceof Integer index) ? ((List<?>) current).get(index)
					: requireNonNull(((Map<?, ?>) current).get(step));
		}
		return (T) current;
	}

	@Test
	void podsOfTheStatefulSetAreTheMembers() {
		Map<String, Object> set = requireNonNull(this.specs.get("StatefulSet"));
		Map<String, Object> container = get(set, "template", "spec", "containers", 0);
		assertThat(container).doesNotContainKeys("args", "command");
		String mountPath = get(container, "volumeMounts", 0, "mountPath");
		assertThat(PodDefaults.VOLUME).isEqualTo(Path.of(mountPath));
		int replicas = get(set, "replicas");
		String service = get(set, "serviceName");
		List<String> pods = IntStream.range(0, replicas).mapToObj((pod) -> "app-" + pod).toList();
		for (String pod : pods) {
			KvServerOptions options = options(pod + "." + service + ".default.svc.cluster.local",
					variables("StatefulSet", Map.of()));
			PeerOptions peers = requireNonNull(options.cluster().peers());
			assertThat(options.name()).isEqualTo(pod);
			assertThat(peers.initialMembers().keySet()).containsExactlyElementsOf(pods);
			assertThat(options.cluster().peerUrls())
				.containsExactly("http://" + pod + "." + service + ".default.svc.cluster.local:2380");
			assertThat(options.cluster().port().addresses()).singleElement()
				.satisfies((address) -> assertThat(address.getAddress().isAnyLocalAddress()).isTrue());
			assertThat(options.store().dataDirectory()).startsWithRaw(this.volume);
			int probed = get(container, "readinessProbe", "httpGet", "port");
			assertThat(options.port().listenAddresses())
				.filteredOn((address) -> ((InetSocketAddress) address.address()).getAddress().isAnyLocalAddress())
				.singleElement()
				.satisfies((address) -> {
					assertThat(address.serves()).isEqualTo(Serves.METRICS);
					assertThat(((InetSocketAddress) address.address()).getPort()).isEqualTo(probed);
				});
		}
	}

	@Test
	void podsOfTheDeploymentAreClientsWithoutAVolume() throws IOException {
		Files.delete(this.volume);
		KvServerOptions options = options("web-7d9f8b6c5-12345", variables("Deployment", Map.of()));
		assertThat(requireNonNull(options.cluster().peers()).initialMembers().values())
			.contains(List.of("http://" + POD + ":2380"));
		assertThat(options.store().dataDirectory()).isNull();
		assertThat(options.port().listenAddresses()).anyMatch((address) -> address.serves() == Serves.METRICS);
	}

	@Test
	void variablesOfTheTasksAreBound() throws IOException {
		Path snapshot = Files.createFile(this.volume.resolve("backup.db"));
		Map<String, String> tasks = Map.of("KV_CLUSTER_SIZE", "5", "KV_CLUSTER_FORCENEWCLUSTER", "app-1",
				"KV_SERVER_STORE_RESTOREFROM", snapshot.toString());
		Path pages = Path.of("..", "docs", "operate");
		assertThat(Files.readString(pages.resolve("deployment.md")) + Files.readString(pages.resolve("recovery.md")))
			.contains(tasks.keySet());
		KvServerOptions options = options(POD, variables("StatefulSet", tasks));
		assertThat(requireNonNull(options.cluster().peers()).initialMembers()).hasSize(5);
		assertThat(requireNonNull(options.cluster().autopilot()).forcedMember()).isEqualTo("app-1");
		assertThat(requireNonNull(options.store().restore()).from()).isEqualTo(snapshot);
	}

	/** Binds the variables of a container. Those without a value are secrets. */
	private Binder variables(String kind, Map<String, String> changed) {
		List<Map<String, Object>> listed = get(requireNonNull(this.specs.get(kind)), "template", "spec", "containers",
				0, "env");
		Map<String, Object> variables = new HashMap<>();
		listed.forEach(
				(each) -> variables.put(get(each, "name"), each.getOrDefault("value", "0123456789abcdef".repeat(2))));
		variables.putAll(changed);
		return new Binder(ConfigurationPropertySources.from(new SystemEnvironmentPropertySource(
				StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables)));
	}

	@ParameterizedTest
	@CsvSource({ "app-7d9f8b6c5-12345, kv.cluster.size, 3", "app-0.example.org, kv.cluster.size, 3",
			POD + ", kv.cluster.service, ''", POD + ", kv.cluster.members, default=http://a:2380",
			POD + ", kv.cluster.peer-urls, http://a:2380" })
	void otherHostsAndPropertiesResultInASingleServer(String host, String property, String value) {
		KvServerOptions options = options(host, Map.of(property, value));
		assertThat(options.cluster().peers()).isNull();
		assertThat(options.store().dataDirectory()).startsWithRaw(this.volume);
		assertThat(options.port().listenAddresses()).noneMatch((address) -> address.serves() == Serves.METRICS);
	}

	@ParameterizedTest
	@CsvSource({ "kv.server.store.type, memory", "kv.server.store.data-dir, ''" })
	@ExtendWith(OutputCaptureExtension.class)
	void serverInMemoryIsNotAMemberAndIgnoresTheVolume(String property, String value, CapturedOutput output)
			throws IOException {
		Files.createDirectory(this.volume.resolve("data"));
		KvServerOptions options = options(POD, Map.of(property, value));
		assertThat(output).contains("data is not used");
		assertThat(options.cluster().peers()).isNull();
		assertThat(options.store().dataDirectory()).isNull();
	}

	@Test
	void existingSingleServerOnlyBecomesAMemberWithASize() {
		KvServer.open(options(POD, Map.of("kv.cluster.service", ""))).close();
		KvServerOptions options = options(POD, Map.of());
		assertThat(options.cluster().peers()).isNull();
		assertThat(options.cluster().port().addresses()).isEmpty();
		options = options(POD, Map.of("kv.cluster.size", "3", "kv.cluster.insecure", "true"));
		assertThat(options.cluster().autopilot()).isNotNull();
	}

	@ParameterizedTest
	@CsvSource({ "false,", "true, ''" })
	void classPathAndHostAreOnlyLookedUpIfTheyMatter(boolean kubernetes, @Nullable String service) {
		KvClusterProperties cluster = new KvClusterProperties();
		cluster.setService(service);
		new PodDefaults(kubernetes, () -> fail("class path"), () -> fail("host"), this.volume)
			.complete(new KvServerProperties(), cluster, StoreOptions.builder().dataDirectory(this.volume).build());
		assertThat(cluster.getService()).isEqualTo(service);
	}

	@Test
	void storeOfTheApplicationDecidesWhetherThePodIsAMember(@TempDir Path own) {
		StoreOptions store = StoreOptions.builder().dataDirectory(own).build();
		assertThat(serviceWith(store)).isNotNull();
		assertThat(serviceWith(StoreOptions.DEFAULTS)).isNull();
		KvServer.open(KvServerOptions.builder().store(store).build()).close();
		assertThat(serviceWith(store)).isNull();
	}

	private @Nullable String serviceWith(StoreOptions store) {
		KvClusterProperties cluster = new KvClusterProperties();
		new PodDefaults(true, () -> true, () -> POD, this.volume).complete(new KvServerProperties(), cluster, store);
		return cluster.getService();
	}

	@Test
	void podWithoutTheSecretDoesNotStart() {
		assertThatExceptionOfType(InvalidPropertiesException.class).isThrownBy(() -> options(POD, Map.of()))
			.withMessageContaining("'kv.cluster.secret'");
	}

	/** The files of the container would be lost with it. */
	@Test
	void podWithoutAVolumeDoesNotStart() throws IOException {
		Files.delete(this.volume);
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(POD, Map.of()))
			.withMessageContaining("'kv.server.store.data-dir'");
	}

	@Test
	void serviceHasTheNamesOfPodsThatAreNotReady() {
		Map<String, Object> service = requireNonNull(this.specs.get("Service"));
		assertThat(service).containsEntry("clusterIP", "None").containsEntry("publishNotReadyAddresses", true);
		Map<String, Object> set = requireNonNull(this.specs.get("StatefulSet"));
		Map<String, Object> labels = get(set, "template", "metadata", "labels");
		assertThat(labels).containsAllEntriesOf(get(service, "selector"));
		assertThat(set).containsEntry("podManagementPolicy", "Parallel");
	}

	private KvServerOptions options(String host, Map<String, String> properties) {
		return options(host, new Binder(new MapConfigurationPropertySource(properties)));
	}

	private KvServerOptions options(String host, Binder binder) {
		KvServerProperties server = binder.bindOrCreate("kv.server", KvServerProperties.class);
		KvClusterProperties cluster = binder.bindOrCreate("kv.cluster", KvClusterProperties.class);
		PodDefaults pod = new PodDefaults(true, () -> true, () -> host, this.volume);
		pod.complete(server, cluster, pod.store(server.getStore()));
		return MappedOptions.of(server, cluster, null);
	}

}
