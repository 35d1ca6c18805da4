package dev.kvserver.etcd.internal.flags;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import dev.kvserver.server.internal.shared.flags.FlagException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class ConfigFileTests {

	private static final String GO = "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal ";

	private static Object read(String key, Object content) throws FlagException {
		Map<String, Object> map = Map.of(key, content);
		for (int point = key.lastIndexOf('.'); point > 0; point = key.lastIndexOf('.')) {
			map = Map.of(key.substring(0, point), Map.of(key.substring(point + 1), map.values().iterator().next()));
			key = key.substring(0, point);
		}
		return ConfigFile.settings(map).get(0).read();
	}

	private static void assertRejected(String key, Object content, String message) {
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> read(key, content)).withMessage(message);
	}

	@Test
	void valuesHaveTypes() throws FlagException {
		assertThat(read("max-txn-ops", 5)).isEqualTo(5L);
		assertThat(read("max-txn-ops", 1e3)).isEqualTo(1000L);
		assertThat(read("grpc-keepalive-min-time", 7_000_000_000L)).isEqualTo(Duration.ofSeconds(7));
		assertThat(read("log-outputs", List.of("b", "a"))).isEqualTo(List.of("b", "a"));
		assertThat(read("host-whitelist", "b,a")).isEqualTo(List.of("a", "b"));
		assertThat(read("enable-pprof", true)).isEqualTo(true);
		assertThat(read("listen-client-urls", "http://a:1")).hasToString("[http://a:1]");
		assertThat(read("initial-cluster-state", "anything")).isEqualTo("anything");
	}

	@Test
	void keysOfSectionsHaveTheirFlags() throws FlagException {
		List<ConfigFile.Setting> settings = ConfigFile
			.settings(Map.of("client-transport-security", Map.of("cert-file", "/c")));
		assertThat(settings).singleElement().extracting(ConfigFile.Setting::flag).isEqualTo(EtcdFlag.CERT_FILE);
		assertThat(flagOf("client-transport-security", "allowed-cn")).isEqualTo(EtcdFlag.CLIENT_CERT_ALLOWED_CN);
		assertThat(flagOf("client-transport-security", "name")).isNull();
		assertThat(flagOf("peer-transport-security", "client-cert-auth")).isEqualTo(EtcdFlag.PEER_CLIENT_CERT_AUTH);
		assertThat(flagOf("peer-transport-security", "allowed-cn")).isEqualTo(EtcdFlag.PEER_CERT_ALLOWED_CN);
		assertThat(flagOf("socket-options", "reuse-port")).isEqualTo(EtcdFlag.SOCKET_REUSE_PORT);
		assertThat(flagOf("discovery-config", "token")).isEqualTo(EtcdFlag.DISCOVERY_TOKEN);
	}

	private static @Nullable EtcdFlag flagOf(String section, String key) throws FlagException {
		return ConfigFile.settings(Map.of(section, Map.of(key, "x"))).get(0).flag();
	}

	@Test
	void ignoredKeysHaveNoFlag() throws FlagException {
		assertThat(ConfigFile.settings(Map.of("cert-file", "/c")).get(0).flag()).isNull();
		assertThat(ConfigFile.settings(Map.of("proxy", "off")).get(0).flag()).isNull();
		assertThat(ConfigFile.settings(null)).isEmpty();
	}

	@Test
	void wrongTypesAreRejectedWithGosMessage() {
		assertRejected("max-txn-ops", "x",
				GO + "string into Go struct field configYAML.Config.max-txn-ops of type uint");
		assertRejected("max-txn-ops", -1,
				GO + "number -1 into Go struct field configYAML.Config.max-txn-ops of type uint");
		assertRejected("name", 5, GO + "number into Go struct field configYAML.Config.name of type string");
		assertRejected("enable-pprof", "true",
				GO + "string into Go struct field configYAML.Config.enable-pprof of type bool");
		assertRejected("log-outputs", "stderr",
				GO + "string into Go struct field configYAML.Config.log-outputs of type []string");
		assertRejected("log-outputs", List.of(5),
				GO + "number into Go struct field configYAML.Config.log-outputs of type string");
		assertRejected("listen-client-urls", List.of("http://a:1"),
				GO + "array into Go struct field configYAML.configJSON.listen-client-urls of type string");
		assertRejected("client-transport-security.cert-file", 5,
				GO + "number into Go struct field securityConfig.configJSON.client-transport-security.cert-file"
						+ " of type string");
		assertRejected("socket-options.reuse-port", "x",
				GO + "string into Go struct field SocketOpts.Config.socket-options.reuse-port of type bool");
		assertRejected("peer-transport-security", "x",
				GO + "string into Go struct field configYAML.configJSON.peer-transport-security"
						+ " of type embed.securityConfig");
		assertRejected("listen-client-urls", "foo",
				"unexpected error setting up listen-client-urls: URL scheme must be http, https, unix, or unixs: foo");
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> ConfigFile.settings("a b"))
			.withMessage(GO + "string into Go value of type embed.configYAML");
	}

}
