package dev.kvserver.spring.boot.server.internal.options;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** What one template of properties means for each replica. */
class ReplicaPropertiesTests {

	private static final String SERVICE = "app.default.svc.cluster.local";

	private static final String LIST = "cluster.members=c=http://127.0.0.1:3,a=http://127.0.0.1:1,b=http://127.0.0.1:2";

	private static final String DATA = "server.store.data-dir=target/no-data";

	@TempDir
	private Path directory;

	@Test
	void firstOfTheListVoteAndOthersNeedNoDataDirectory() {
		KvServerOptions options = options("machine", LIST, "cluster.size=2", "server.name=b");
		assertThat(peers(options).initialMembers()).containsOnlyKeys("c", "a");
		assertThat(autopilot(options).spares()).containsOnlyKeys("b");
		assertThat(options.cluster().port().addresses()).hasSize(1);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void propertiesThatDoNotReachTheServerAreReported(CapturedOutput output) {
		options("machine", LIST, DATA, "server.name=a", "cluster.size=3", "cluster.force-new-cluster=b");
		assertThat(output).doesNotContain("has no effect");
		options("machine", LIST, DATA, "server.name=a", "cluster.autopilot=false", "cluster.force-new-cluster=b");
		options("machine", "cluster.size=3", "server.store.type=memory", "server.store.restore-from=a.db");
		assertThat(output).contains("force-new-cluster' has no effect now, since it names another member",
				"size' has no effect now, since this server forms no cluster",
				"restore-from' has no effect now, since the store is in memory");
	}

	@Test
	void replicaThatIsNotListedIsAClientWithoutAPeerPort() {
		KvServerOptions options = options("machine", LIST, "cluster.size=3", "server.name=other");
		assertThat(peers(options).initialMembers()).containsOnlyKeys("a", "b", "c");
		assertThat(autopilot(options).spares()).isEmpty();
		assertThat(options.cluster().port().addresses()).isEmpty();
	}

	@Test
	void replicaWithDataDoesNotBecomeAClientByATypoInItsName() {
		String data = "server.store.data-dir=" + this.directory.resolve("data");
		KvServer.open(options("machine", data)).close();
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options("machine", LIST, data, "cluster.size=3", "server.name=aa"))
			.withMessageContaining("They do not contain 'aa', which has data");
	}

	@ParameterizedTest
	@ValueSource(strings = { "app-3", "app-49" })
	void podBeyondTheSizeIsAClientWithoutAVolume(String pod) {
		KvServerOptions options = options(pod + "." + SERVICE);
		assertThat(options.store().dataDirectory()).isNull();
		assertThat(peers(options).initialMembers()).containsOnlyKeys("app-0", "app-1", "app-2");
		assertThat(autopilot(options).spares()).containsKey(pod);
	}

	@ParameterizedTest
	@ValueSource(strings = { "web-7d9f8b6c5-x2x4z", "web-7d9f8b6c5-24567", "web-0.web.default.svc.cluster.local",
			"app-0.app.other.svc.cluster.local" })
	void podOfADeploymentOrAnotherStatefulSetIsAClient(String host) {
		KvServerOptions options = options(host, "cluster.service=" + SERVICE, "server.listen.addresses=*:2379");
		assertThat(peers(options).initialMembers()).doesNotContainKey(options.name())
			.containsKeys(SERVICE, "app-0." + SERVICE);
		assertThat(autopilot(options).spares()).isEmpty();
		assertThat(options.cluster().port().addresses()).isEmpty();
		assertThat(options.advertisedUrls()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "app-0", "app-1", "app-7" })
	void eachPodKnowsTheForcedMember(String pod) {
		KvServerOptions options = options(pod + "." + SERVICE, DATA, "cluster.force-new-cluster=app-1");
		assertThat(autopilot(options).forcedMember()).isEqualTo("app-1");
		assertThat(peers(options).forceNewCluster()).isFalse();
	}

	@ParameterizedTest
	@CsvSource({ "a, a, true", "b, a, false", "a, false, false" })
	void onlyTheNamedMemberIsForcedWithoutAutopilot(String name, String forced, boolean expected) {
		String data = "server.store.data-dir=" + this.directory.resolve("data");
		KvServer.open(options("machine", data)).close();
		assertThat(peers(options("machine", LIST, data, "cluster.autopilot=false", "server.name=" + name,
				"cluster.force-new-cluster=" + forced))
			.forceNewCluster()).isEqualTo(expected);
	}

	@Test
	void memberWithoutAListCanBeForcedAsInEtcd() {
		String data = "server.store.data-dir=" + this.directory.resolve("data");
		KvServer.open(options("machine", data)).close();
		assertThat(peers(options("machine", data, "cluster.force-new-cluster=true")).forceNewCluster()).isTrue();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			app-0 | size=0                      | size              | from 1 to 9
			app-0 | size=10                     | size              | from 1 to 9
			app-0 | force-new-cluster=true      | force-new-cluster | the name of the one member
			app-0 | force-new-cluster=ap-1      | force-new-cluster | the name of the one member
			app-0 | start-timeout=-1s           | start-timeout     | negative
			app-3 | autopilot=false             | service           | 'kv.cluster.autopilot'
			""")
	void mistakeInThePodsIsReported(String pod, String mistake, String property, String reason) {
		assertInvalid(property, reason, pod + "." + SERVICE, DATA, "cluster." + mistake);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			a  | size=0                 | size              | from 1 to 3
			a  | size=4                 | size              | from 1 to 3
			a  | force-new-cluster=true | force-new-cluster | the name of the one member
			a  | force-new-cluster=d    | force-new-cluster | the name of the one member
			aa | autopilot=true         | members           | do not contain this member
			""")
	void mistakeInAListIsReported(String name, String mistake, String property, String reason) {
		assertInvalid(property, reason, "machine", LIST, DATA, "server.name=" + name, "cluster." + mistake);
	}

	@Test
	void nameThatNoPodHasIsReported() {
		assertInvalid("service", "such as 'app-0'", "app-0." + SERVICE, DATA, "server.name=app");
	}

	@Test
	void memberWithoutDataIsNotForcedWithoutAutopilot() {
		assertInvalid("force-new-cluster", "no data", "machine", DATA, "cluster.force-new-cluster=true");
	}

	@Test
	void majorityDoesNotFormAClusterForTheAutopilot() {
		assertInvalid("start-with-majority", "'kv.cluster.autopilot=false'", "machine", LIST, DATA, "server.name=a",
				"cluster.start-with-majority=true");
	}

	@Test
	void voterNeedsADataDirectory() {
		assertInvalid("service", "'kv.server.store.data-dir'", "app-2." + SERVICE);
	}

	@Test
	void podOfADeploymentNeedsTheAutopilot() {
		assertInvalid("service", "'kv.cluster.autopilot'", "web-7d9f8b6c5-x2x4z", "cluster.service=" + SERVICE,
				"cluster.autopilot=false");
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			*:2379                | server.tls.auto=false                   | http://%s:2379
			localhost:1,*:2379    | server.tls.auto=true                    | https://%s:2379
			http://*:2379         | server.tls.auto=true                    | http://%s:2379
			*:2379                | server.listen.advertise=http://other:80 | http://other:80
			""")
	void podAdvertisesItsName(String addresses, String more, String url) {
		String host = "app-1." + SERVICE;
		assertThat(options(host, DATA, "server.listen.addresses=" + addresses, more).advertisedUrls())
			.containsExactly(url.formatted(host));
	}

	private void assertInvalid(String property, String reason, String host, String... properties) {
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> options(host, properties))
			.satisfies((ex) -> {
				assertThat(ex.getName()).isEqualTo("kv.cluster." + property);
				assertThat(ex.getReason()).contains(reason);
			});
	}

	private static PeerOptions peers(KvServerOptions options) {
		return requireNonNull(options.cluster().peers());
	}

	private static AutopilotOptions autopilot(KvServerOptions options) {
		return requireNonNull(peers(options).autopilot());
	}

	/** Returns the options in a pod without a volume. */
	private KvServerOptions options(String host, String... properties) {
		Map<String, String> all = new HashMap<>(Map.of("kv.cluster.insecure", "true"));
		for (String property : properties) {
			String[] parts = property.split("=", 2);
			all.put("kv." + parts[0], parts[1]);
		}
		Binder binder = new Binder(new MapConfigurationPropertySource(all));
		KvServerProperties server = binder.bindOrCreate("kv.server", KvServerProperties.class);
		KvClusterProperties cluster = binder.bindOrCreate("kv.cluster", KvClusterProperties.class);
		PodDefaults pod = new PodDefaults(true, () -> true, () -> host, this.directory.resolve("volume"));
		pod.complete(server, cluster, pod.store(server.getStore()));
		return MappedOptions.of(server, cluster, null);
	}

}
