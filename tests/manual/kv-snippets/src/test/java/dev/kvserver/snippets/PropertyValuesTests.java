package dev.kvserver.snippets;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import com.google.common.base.Throwables;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.CompactionPolicy;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.internal.settings.KvBindHandler;
import dev.kvserver.spring.boot.internal.settings.SecretProperties;
import dev.kvserver.spring.boot.internal.settings.ServerMode;
import dev.kvserver.spring.boot.internal.support.InvalidPropertiesException;
import dev.kvserver.spring.boot.internal.support.KvPropertyGroup;
import dev.kvserver.spring.boot.properties.KvClientProperties;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import dev.kvserver.spring.boot.server.properties.KvClusterProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import dev.kvserver.spring.cache.KvCacheProperties;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The rules for values in docs/reference/properties.md hold for every property. */
class PropertyValuesTests {

	private static final List<KvPropertyGroup> GROUPS = SpringFactoriesLoader.loadFactories(KvPropertyGroup.class,
			null);

	/** The metadata has no names below a map or a list of objects. */
	private static final Map<String, String> NESTED = Map.of("kv.cache.caches.prices.time-to-live", "7s",
			"kv.cache.caches.prices.shared", "true", "kv.server.auth.users.app.password", "x",
			"kv.server.auth.users.app.roles", "x", "kv.server.auth.roles.app.write", "x",
			"kv.server.auth.principals[0].user", "x", "kv.registration.metadata.zone", "x");

	private static final Set<String> ONLY_IN_CONDITIONS = Set.of("kv.registration.enabled",
			"kv.server.devtools.keep-store", "kv.server.grpc.expose-on-application-server");

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvPropertiesAutoConfiguration.class))
		.withUserConfiguration(Beans.class);

	@Test
	void emptyValueIsUnsetUnlessItsDescriptionSaysOtherwise() throws Exception {
		for (Map.Entry<String, Map<String, @Nullable Object>> property : PropertiesPageTests.properties().entrySet()) {
			String name = property.getKey();
			if (name.startsWith("kv.") && !String.valueOf(property.getValue().get("description"))
				.matches("(?s).*(An empty value|this value is empty).*")) {
				for (String empty : List.of("", " \n", "${NOT_SET:}")) {
					assertThat(read(name, empty)).as(name).usingRecursiveComparison().isEqualTo(read(name));
				}
			}
		}
	}

	@Test
	void placeholderWithoutAValueIsRefused() throws Exception {
		rightValues().keySet()
			.forEach((name) -> assertThatExceptionOfType(InvalidPropertiesException.class).as(name)
				.isThrownBy(() -> read(name, "${NOT_SET}"))
				.withMessageContainingAll(name, "NOT_SET"));
	}

	@Test
	void whitespaceAroundAValueIsDroppedOrRefused() throws Exception {
		rightValues().forEach((name, right) -> {
			Object clean = read(name, right);
			for (String padded : name.endsWith(".password") ? List.of(right + "\n", right + "\r\n")
					: List.of(" " + right + " ", right + "\n", right + "\r\n")) {
				if (name.matches(".*(\\.prefix|http-prefix|namespace|store\\.name)")) {
					assertThatExceptionOfType(InvalidPropertiesException.class).as(name)
						.isThrownBy(() -> read(name, padded))
						.withMessageContaining(name);
				}
				else {
					// The readers of directories and secrets strip them, and have their
					// own tests.
					assertThat(read(name, padded)).as(name)
						.usingRecursiveComparison()
						.withEqualsForFieldsMatchingRegexes(
								(one, other) -> String.valueOf(one).strip().equals(String.valueOf(other)),
								"store\\.(data|wal)Dir", "secret", "previousSecret")
						.isEqualTo(clean);
				}
			}
		});
	}

	@Test
	void emptyVariableMustNotHideAValue() throws Exception {
		Map<String, String> values = rightValues();
		// This variable replaces the whole list, and Spring refuses its empty element.
		values.remove("kv.server.auth.principals[0].user");
		values.forEach((name, right) -> {
			String variable = name.toUpperCase(Locale.ROOT).replaceAll("[-\\]]", "").replaceAll("[.\\[]", "_");
			assertRefused(name, () -> read(name, variables(Map.of(variable, "")), file(name, right)), variable,
					"file for", "an argument");
		});
	}

	@Test
	@Tag("integration")
	void emptyVariableMustNotHideTheDefaultOfAPlaceholder() throws Exception {
		rightValues().forEach((name, right) -> {
			assertRefused(name, () -> read(name, variables(Map.of("EMPTY", "")), file(name, "${EMPTY:" + right + "}")),
					"EMPTY", "file for", name);
			assertThat(read(name, variables(Map.of("SET", right)), file(name, "${SET:other}"))).as(name)
				.usingRecursiveComparison()
				.isEqualTo(read(name, right));
		});
	}

	@Test
	void emptyVariableThatHidesNothingIsUnset() {
		String name = "kv.server.tls.auto";
		PropertySource<?> empty = variables(Map.of("KV_SERVER_TLS_AUTO", "", "A", "", "B", ""));
		PropertySource<?> argument = new SimpleCommandLinePropertySource("--" + name + "=");
		PropertySource<?> ours = new MapPropertySource("kvTestDefaults", Map.of(name, "true"));
		for (Object properties : List.of(read(name, empty), read(name, empty, file(name, "")),
				read(name, empty, file(name, "${KV_SERVER_TLS_AUTO}")), read(name, empty, file(name, "${A:${B:}}")),
				read(name, file(name, "${A:-}"), empty), read(name, argument, empty, file(name, "true")),
				read(name, empty, ours))) {
			assertThat(properties).usingRecursiveComparison().isEqualTo(read(name));
		}
		assertRefused(name, () -> read(name, file(name, "${A:${B:true}}"), empty), "B is empty");
		assertRefused(name, () -> read(name, empty, file(name, "${KV_SERVER_TLS_AUTO:true}")), "is empty");
		assertRefused(name, () -> read(name, file(name, "${a}"), empty, file("a", "true")), "A is empty");
		assertRefused(name, () -> read("kv.client.endpoints", variables(Map.of("KV_CLIENT_ENDPOINTS", "")),
				file("kv.client.endpoints[0]", "a:1")), "KV_CLIENT_ENDPOINTS is empty");
	}

	@Test
	@Tag("integration")
	void defaultOfAShellIsRefusedWhenItIsUsed() throws Exception {
		rightValues().forEach((name, right) -> {
			String value = "${VARIABLE:-" + right + "}";
			boolean secret = SecretProperties.mayContainSecret(name);
			assertRefused(name, () -> read(name, value), name,
					secret ? "'${VARIABLE:' without" : "'${VARIABLE:" + right + "}'");
			assertThat(read(name, variables(Map.of("VARIABLE", right)), file(name, value))).as(name)
				.usingRecursiveComparison()
				.isEqualTo(read(name, right));
		});
	}

	@Test
	void durationNeedsAUnitUnlessItIsZero() throws Exception {
		Map<String, String> durations = rightValues();
		durations.values().removeIf((right) -> !right.equals("7s"));
		assertThat(durations.remove("kv.backup.retention")).isNotNull();
		assertThat(durations).hasSizeGreaterThan(30);
		for (String name : durations.keySet()) {
			for (Object number : List.of(7, "7", " 7\n", "${NOT_SET:7}")) {
				assertRefused(name, () -> read(name, file(name, number)), name, "without a unit", "'7ms'");
			}
			assertThat(read(name, "0")).as(name).usingRecursiveComparison().isEqualTo(read(name, "0s"));
		}
		assertThat(read("kv.backup.retention", "7")).usingRecursiveComparison()
			.isEqualTo(read("kv.backup.retention", "7d"));
	}

	@Test
	void textThatHasBecomeANumberOrKeepsItsQuotesIsRefused() throws Exception {
		rightValues().forEach((name, right) -> {
			if (right.equals("x") && !name.endsWith(".retention")) {
				assertRefused(name, () -> read(name, file(name, 2024.1)), name, "in quotes");
			}
			// The readers of the store's directories have their own tests.
			if (!SecretProperties.mayContainSecret(name) && !name.matches(".*((data|wal)-dir|metadata.zone)")
					&& right.equals("x")) {
				assertRefused(name, () -> read(name, "\"x\""), name, "has quotes");
				assertRefused(name, () -> read(name, "x # comment"), name, "has a comment");
			}
		});
	}

	private static void assertRefused(String name, ThrowingCallable reading, String... parts) {
		assertThatExceptionOfType(InvalidPropertiesException.class).as(name)
			.isThrownBy(reading)
			.withMessageContainingAll(parts);
	}

	private static PropertySource<?> variables(Map<String, Object> variables) {
		return new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
				variables);
	}

	private static PropertySource<?> file(String name, Object value) {
		return new MapPropertySource("file for " + name, Map.of(name, value));
	}

	private static Map<String, String> rightValues() throws Exception {
		Map<String, String> values = new TreeMap<>(NESTED);
		for (Map.Entry<String, Map<String, @Nullable Object>> property : PropertiesPageTests.properties().entrySet()) {
			String type = String.valueOf(property.getValue().get("type"));
			if (property.getKey().startsWith("kv.") && !type.matches(".*(Map<|PrincipalMapping).*")) {
				values.put(property.getKey(),
						property.getKey().equals(ServerMode.PROPERTY) ? "external" : switch (type) {
							case "java.lang.Boolean" ->
								String.valueOf(!Boolean.TRUE.equals(property.getValue().get("defaultValue")));
							case "java.lang.Integer", "java.lang.Long", "java.lang.Double" -> "7";
							case "java.time.Duration" -> "7s";
							case "org.springframework.util.unit.DataSize" -> "7MB";
							case "java.lang.String", "java.util.List<java.lang.String>" -> "x";
							case "java.util.List<java.lang.Class<?>>" -> "java.lang.String";
							default -> List.of(ClassUtils.forName(type, null).getEnumConstants()).getLast().toString();
						});
			}
		}
		assertThat(values).hasSizeGreaterThan(150);
		return values;
	}

	private static Object read(String name, String value) {
		return read(name, file(name, value));
	}

	/** Returns the object through which the application gets a property. */
	private static Object read(String name, PropertySource<?>... sources) {
		MockEnvironment environment = new MockEnvironment();
		List.of(sources).forEach(environment.getPropertySources()::addLast);
		Binder binder = Binder.get(environment);
		if (name.equals(ServerMode.PROPERTY)) {
			return ServerMode.of(binder);
		}
		if (ONLY_IN_CONDITIONS.contains(name)) {
			return KvBindHandler.bind(binder, name, Boolean.class).map(String::valueOf).orElseGet(() -> "unset");
		}
		Class<?> group = GROUPS.stream()
			.map(Object::getClass)
			.filter((each) -> name.startsWith(prefix(each) + "."))
			.findFirst()
			.orElseThrow();
		return KvBindHandler.bindOrCreate(binder, prefix(group), group);
	}

	private static String prefix(Class<?> group) {
		return requireNonNull(group.getAnnotation(ConfigurationProperties.class)).value();
	}

	@Test
	void serverStartsWithEmptyValuesAndTheSpellingsOfOtherTools() throws IOException {
		with("""
				kv.client:
				kv.cache.caches.prices:
				kv.server:
				  store:
				  tls:
				  memory: 100Mi
				  compaction.retention: ${RETENTION:}
				  watch.progress-notify-interval: 1h30m
				  listen:
				    enabled: ${LISTEN:}
				    addresses: [ "127.0.0.1:0", "${OTHER_ADDRESS:}" ]
				""")
			.withConfiguration(
					AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
			.run((context) -> {
				KvServer server = context.getBean(KvServer.class);
				assertThat(server.port()).isPositive();
				assertThat(server.options().compactionPolicy())
					.isEqualTo(CompactionPolicy.standard(server.options().store()));
				assertThat(server.options().memoryBytes()).isEqualTo(DataSize.ofMegabytes(100).toBytes());
				assertThat(server.options().watchProgressNotifyInterval()).isEqualTo(Duration.ofMinutes(90));
			});
	}

	@Test
	void adviceOfTheMessagesWorks() throws IOException {
		with("""
				kv.client.namespace: \\${TENANT}/
				kv.client.password: "012345 "
				kv.cache.caches: { "[user:permissions]": { time-to-live: 1s } }
				kv.server.auth.users: { "[alice@example.com]": { roles: root }, "007": { roles: root } }
				kv.client.username: '"007" # of 9'
				kv.server.store.quota: "${NOT_SET: -1}"
				kv.server.compaction.retention: 1
				kv.server.listen.advertise: http://localhost:${own.port}
				own.port: 8080
				kv.own.text: " ${NOT_SET} "
				""").run((context) -> {
			assertThat(context.getBean(KvClientProperties.class).getNamespace()).isEqualTo("${TENANT}/");
			assertThat(context.getBean(KvClientProperties.class).getPassword()).isEqualTo("012345 ");
			assertThat(context.getBean(KvCacheProperties.class).getCaches()).containsOnlyKeys("user:permissions");
			assertThat(context.getBean(KvServerProperties.class).getAuth().getUsers())
				.containsOnlyKeys("alice@example.com", "007");
			assertThat(context.getBean(KvClientProperties.class).getUsername()).isEqualTo("\"007\" # of 9");
			assertThat(context.getBean(KvServerProperties.class).getStore().getQuota()).isEqualTo(DataSize.ofBytes(-1));
			assertThat(context.getBean(Own.class).text()).as("not our property").isEqualTo(" ${NOT_SET} ");
		});
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			kv.cache.caches: { "user:rights": { shared: true } } | 'kv.cache.caches[user:rights].shared'
			kv.server.auth.users: { "system:node": { roles: [ a ] } } | 'kv.server.auth.users[system:node].roles[0]'
			kv.server.auth.users: { al@example.com: { roles: a } } | 'kv.server.auth.users[al@example.com].roles'
			kv.server.auth.roles: { 管理: { read: a } } | 'kv.server.auth.roles[管理].read'
			kv.registration.metadata: { app.io/größe: a } | 'kv.registration.metadata[app.io/größe]'
			kv.server.auth.users.app.password: 012345 | Put the value of 'kv.server.auth.users.app.password' in quotes
			kv.client.password: on | 'kv.client.password' was read as a boolean
			{ kv.client.password: "${pin}", pin: 012345 } | Put the value of 'pin' in quotes
			kv.client.endpoints: [ a, "${NOT_SET}" ] | Set the environment variable or the property 'NOT_SET'
			kv.server.tls.allowed-common-names: [ "${NOT_SET:}" ] | 'kv.server.tls.allowed-common-names' only has empty
			kv.server.store.quota: 1G | such as 1536KB or 100MB
			kv.client.request-timeout: 1.5h | such as 500ms or 1h30m
			kv.client.request-timeout: "-" | such as 500ms or 1h30m
			kv.client.request-timeout: ${NOT_SET:-} | Write '${NOT_SET:}'
			kv.server.store.quota: ${NOT_SET:-1MB} | For a negative default, write '${NOT_SET: -1MB}'
			kv.server.store.data-dir: ${NOT_SET:-/var/lib/kv} | kv.server.store.data-dir: '-/var/lib/kv'
			kv.client.password: ${NOT_SET:-5349} | it needs the default exactly as it is written
			{ kv.client.namespace: "${tenant}/", tenant: "${A:${B:-shop}}" } | Write '${A:${B:shop}}'
			kv.cache.time-to-live: 600000 | as in '600000s' (6d22h40m) or '600000ms' (10m).
			kv.cluster.heartbeat-interval: 100 | as in '100s' (1m40s) or '100ms'.
			kv.server.store.name: 2024.10 | kv.server.store.name: '2024.1'
			kv.client.username: 007 | Put the value of 'kv.client.username' in quotes
			{ kv.client.namespace: "${tenant}/", tenant: 007 } | Put the value of 'tenant' in quotes
			kv.server.auth.users: { 007: { roles: a } } | Put that name in quotes
			kv.server.auth.users: { john.doe: { roles: [ a ] } } | 'kv.server.auth.users[john.doe].roles'
			kv.server.store: memory | There is no property 'kv.server.store'
			""")
	void mistakeFailsTheStartWithItsRemedy(String yaml, String message) throws IOException {
		with(yaml)
			.run((context) -> assertThat(Throwables.getStackTraceAsString(requireNonNull(context.getStartupFailure())))
				.contains(message)
				.doesNotContain("5349"));
	}

	@Test
	void fileOfAConfigTreeWithTheNameOfAVariableIsRefusedUnlessItIsUsed(@TempDir Path tree) throws IOException {
		Files.writeString(tree.resolve("KV_CLIENT_NAMESPACE"), "shop/");
		Files.writeString(tree.resolve("KV_OF_THE_APPLICATION"), "x");
		ApplicationContextInitializer<ConfigurableApplicationContext> mounted = (context) -> context.getEnvironment()
			.getPropertySources()
			.addLast(new ConfigTreePropertySource("tree", tree));
		this.runner.withInitializer(mounted)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("'KV_CLIENT_NAMESPACE' in tree has no effect", "'${KV_CLIENT_NAMESPACE}'"));
		with("kv.client.namespace: ${KV_CLIENT_NAMESPACE}").withInitializer(mounted)
			.run((context) -> assertThat(context.getBean(KvClientProperties.class).getNamespace()).isEqualTo("shop/"));
	}

	private ApplicationContextRunner with(String yaml) throws IOException {
		PropertySource<?> file = new YamlPropertySourceLoader()
			.load("file", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
			.getFirst();
		return this.runner.withInitializer((context) -> context.getEnvironment().getPropertySources().addFirst(file));
	}

	@EnableConfigurationProperties({ KvClientProperties.class, KvServerProperties.class, KvCacheProperties.class,
			KvClusterProperties.class, Own.class })
	static class Beans {

	}

	@ConfigurationProperties("kv.own")
	record Own(@Nullable String text) {
	}

}
