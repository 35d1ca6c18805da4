package dev.kvserver.spring.config.internal;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.boot.autoconfigure.KvClientEndpointAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.internal.actuator.KvClientEndpoint;
import dev.kvserver.spring.boot.internal.config.KvConfigRefusal;
import dev.kvserver.spring.config.KvConfig;
import dev.kvserver.spring.config.KvConfigChangedEvent;
import dev.kvserver.spring.config.KvConfigs;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Applications whose configuration in the store is hostile or wrong. */
@ExtendWith(OutputCaptureExtension.class)
class KvConfigRefusalTests {

	private final RemoteServer server = new RemoteServer(null);

	@AfterEach
	void stop() {
		this.server.close();
	}

	private long put(String name, String value) {
		return put(name, ByteString.copyFromUtf8(value));
	}

	private long put(String name, ByteString value) {
		return this.server.server().store().put("config/orders/" + name, value, Duration.ofSeconds(30));
	}

	private ConfigurableApplicationContext run(String... properties) {
		return ImportingApplication
			.run(Stream
				.concat(Stream.of("spring.config.import=kv:", "kv.server.mode=external",
						"kv.client.endpoints=" + this.server.endpoint()), Stream.of(properties))
				.toArray(String[]::new));
	}

	private static String with(Class<?> source) {
		return "spring.main.sources=" + source.getName();
	}

	private static List<KvConfigRefusal> refusals(ConfigurableApplicationContext context) {
		return context.getBean(KvConfigWatch.class).refusals();
	}

	@Test
	void valuesAreNotEvaluatedAndRefusalsAreReportedWithoutThem(@TempDir Path directory, CapturedOutput output) {
		Path marker = directory.resolve("marker");
		String code = "{new java.io.File('" + marker + "').createNewFile()}";
		put("whole", "#" + code);
		put("head", "#");
		put("tail", code);
		put("copy", "${secret}");
		put("logging/config", "http://127.0.0.1:1/hidden.xml");
		put("logging/level/orders", "hidden");
		long revision = put("spring/config/import", "file:" + directory.resolve("hidden.properties"));
		try (ConfigurableApplicationContext context = run(with(Texts.class), "kv.config.allow=whole,head,tail,copy",
				"secret=hunter2", "management.endpoints.web.exposure.include=kv")) {
			assertThat(marker).doesNotExist();
			assertThat(context.getBean(Texts.class).text).isEqualTo("none # none");
			List<KvConfigRefusal> refused = context.getBean(KvClientEndpoint.class).kv().refusedConfiguration();
			assertThat(refused).extracting(KvConfigRefusal::property)
				.containsExactly("copy", "logging.config", "logging.level.orders", "spring.config.import", "tail",
						"whole");
			assertThat(refused).contains(new KvConfigRefusal("config/orders/spring/config/import", revision,
					"spring.config.import", "the store cannot decide what is imported"));
			assertThat(refused + output.getAll()).doesNotContain("hidden", "createNewFile", "hunter2");
			assertThat(output)
				.containsOnlyOnce("'logging.config' in the key 'config/orders/logging/config' is refused");
		}
	}

	@Test
	void valueThatNamesABeanInAnExpressionDoesNotFailTheStart() {
		put("queue", "orders");
		try (ConfigurableApplicationContext context = run(with(Expressions.class), "kv.config.allow=queue")) {
			assertThat(context.getEnvironment().getProperty("queue")).isEqualTo("orders");
			assertThat(context.getBean("label")).isEqualTo("tea");
		}
	}

	@Test
	void ignoredKeyIsLoggedWithTheLineThatAllowsIt(@TempDir Path directory, CapturedOutput output) throws IOException {
		put("limit", "1");
		put("mail/smtpHosts[0]", "a");
		put("mail/smtpHosts[1]", "b");
		Path file = Files.writeString(directory.resolve("application.properties"), "kv.config.allow=limit\n");
		String values = "${limit:-} ${mail.smtp-hosts[0]:-} ${mail.smtp-hosts[1]:-}";
		try (ConfigurableApplicationContext context = run("spring.config.location=file:" + file)) {
			assertThat(context.getEnvironment().resolvePlaceholders(values)).isEqualTo("1 - -");
		}
		Matcher advice = Pattern.compile("'config/orders/mail/smtpHosts\\[0]' is refused: .* set '(.*)'")
			.matcher(output);
		assertThat(advice.find()).isTrue();
		Files.writeString(file, advice.group(1));
		try (ConfigurableApplicationContext context = run("spring.config.location=file:" + file)) {
			assertThat(context.getEnvironment().resolvePlaceholders(values)).isEqualTo("1 a b");
			assertThat(refusals(context)).isEmpty();
		}
	}

	@Test
	void refusedChangeKeepsThePreviousValue(CapturedOutput output) throws InterruptedException {
		put("text", "plain");
		put("refused-at-start", "${java.home}");
		try (ConfigurableApplicationContext context = run("kv.config.allow=text,other,refused-at-start")) {
			ImportingApplication application = context.getBean(ImportingApplication.class);
			put("kv/config/allow", "server");
			put("server/port", "1");
			put("forged\nline", "1");
			put("text", "Hello ${java.home}");
			put("other", "1");
			assertThat(application.nextChange()).containsExactly("other");
			assertThat(context.getEnvironment().getProperty("text")).isEqualTo("plain");
			assertThat(context.getEnvironment().getProperty("server.port")).isNull();
			assertThat(refusals(context)).extracting(KvConfigRefusal::key).contains("config/orders/text");
			put("text", "Hello");
			assertThat(application.nextChange()).containsExactly("text");
			assertThat(refusals(context)).extracting(KvConfigRefusal::property)
				.containsExactly("forged\\x0aline", "kv.config.allow", "refused-at-start", "server.port");
			assertThat(output).containsOnlyOnce("'config/orders/server/port' is refused")
				.contains("forged\\x0aline")
				.doesNotContain("Hello");
		}
	}

	/** Spring Boot reads the file of a profile after the import. */
	@Test
	void allFilesDecideWhatIsAllowedButTheStoreDoesNot(@TempDir Path directory, CapturedOutput output)
			throws IOException {
		Files.writeString(directory.resolve("application-prod.properties"), """
				kv.config.allow=server.port,url,more,${more:}
				kv.config.allow-expressions=url
				""");
		put("server/port", "1");
		put("url", "http://a:${server.port}");
		put("admin", "me");
		put("more", "management");
		put("management/server/port", "2");
		try (ConfigurableApplicationContext context = run("spring.config.location=file:" + directory + "/",
				"spring.profiles.active=prod")) {
			assertThat(context.getEnvironment().getProperty("url")).isEqualTo("http://a:1");
			assertThat(context.getEnvironment().getProperty("admin")).isNull();
			assertThat(refusals(context)).extracting(KvConfigRefusal::property)
				.containsExactly("admin", "management.server.port");
			assertThat(output).doesNotContain("'server.port' in the key");
		}
	}

	@Test
	void escapesAliasesAndTagsOfYamlHideNothing() {
		put("data", """
				base: &base {port: 1}
				server: {<<: *base}
				escaped: "\\x23{1}"
				pairs: !!pairs [a: "#{1}"]
				binary: !!binary I3sxfQ==
				---
				"\\x73pring": {profiles.include: admin}
				""");
		try (ConfigurableApplicationContext context = run("kv.config.format=yaml",
				"kv.config.allow=base,escaped,pairs,binary,spring")) {
			assertThat(refusals(context)).extracting(KvConfigRefusal::property)
				.containsExactly("server.port", "escaped", "pairs[0]", "binary", "spring.profiles.include");
			assertThat(context.getEnvironment().getProperty("base.port")).isEqualTo("1");
		}
	}

	@Test
	void documentThatFillsTheHeapOrTheStackIsRejected() {
		String doubling = IntStream.range(0, 40)
			.mapToObj((i) -> "a%d: &a%d [*a%d, *a%d]\n".formatted(i + 1, i + 1, i, i))
			.collect(Collectors.joining("", "a0: &a0 [1]\n", ""));
		String profiles = "spring.config.activate.on-profile: " + "(".repeat(100_000);
		put("data", "limit: 1");
		try (ConfigurableApplicationContext context = run("kv.config.format=yaml", "kv.config.allow=limit")) {
			for (String document : List.of(doubling, "a: &a {b: *a}", profiles)) {
				long revision = put("data", document);
				await().until(() -> refusals(context).stream().anyMatch((refusal) -> refusal.revision() == revision));
				assertThat(context.getEnvironment().getProperty("limit")).isEqualTo("1");
			}
		}
	}

	@Test
	void propertiesAreReadAsUtf8AndTheirEscapesHideNothing() {
		put("data", "text=Grüße 日本\nescaped=\\u0023{1}\njoined=$\\\n  {a}\n#---\nser\\ver.port=1");
		try (ConfigurableApplicationContext context = run("kv.config.format=properties",
				"kv.config.allow=text,escaped,joined")) {
			assertThat(context.getEnvironment().getProperty("text")).isEqualTo("Grüße 日本");
			assertThat(refusals(context)).extracting(KvConfigRefusal::property)
				.containsExactly("escaped", "joined", "server.port");
			put("data", ByteString.copyFrom("\ntext=北京", Charset.forName("GBK")));
			await().until(() -> refusals(context).stream()
				.anyMatch((refusal) -> refusal.reason().contains("not UTF-8 in line 2")));
			assertThat(context.getEnvironment().getProperty("text")).isEqualTo("Grüße 日本");
		}
	}

	@Test
	void valueThatIsNotUtf8IsRefusedAndStopsNothing() {
		put("city", "Bonn\n");
		put("logo", ByteString.fromHex("89504e47"));
		try (ConfigurableApplicationContext context = run("kv.config.allow=city")) {
			put("city", ByteString.copyFrom("Köln", StandardCharsets.ISO_8859_1));
			await()
				.until(() -> refusals(context).stream().anyMatch((refusal) -> refusal.reason().contains("not UTF-8")));
			assertThat(context.getEnvironment().getProperty("city")).isEqualTo("Bonn");
		}
	}

	@Test
	void changeThatTheApplicationCannotUseIsUndoneAndHoldsUpNoOther(CapturedOutput output) {
		put("size", "1");
		try (ConfigurableApplicationContext context = run(with(Pool.class), "kv.config.allow=name,size,other")) {
			Environment environment = context.getEnvironment();
			Pool pool = context.getBean(Pool.class);
			context.getBean(KvClient.class)
				.txn(TxnRequest.newBuilder().addSuccess(putOf("name", "new")).addSuccess(putOf("size", "abc")).build());
			await().until(() -> output.getOut().contains("[config/orders/name, config/orders/size] cannot be used"));
			assertThat(environment.getProperty("size")).isEqualTo("1");
			assertThat(environment.getProperty("name")).isNull();
			assertThat(pool.name).isEqualTo("old");
			put("other", "1");
			await().until(() -> environment.containsProperty("other"));
			assertThat(environment.getProperty("size")).isEqualTo("1");
			assertThat(refusals(context)).extracting(KvConfigRefusal::key)
				.containsExactlyInAnyOrder("config/orders/name", "config/orders/size");
			put("size", "2");
			await().until(() -> pool.size == 2);
			assertThat(pool.name).isEqualTo("new");
			assertThat(refusals(context)).isEmpty();
		}
	}

	@Test
	void forbiddenKeyAndTypedValueAreUndoneWithAChangeThatAListenerRejects(CapturedOutput output) {
		try (ConfigurableApplicationContext context = run(with(Pool.class), "kv.config.allow=name,size,other")) {
			KvConfig<Named> named = context.getBean(KvConfigs.class).get(Named.class);
			context.getBean(KvClient.class)
				.txn(TxnRequest.newBuilder()
					.addSuccess(putOf("server/port", "1"))
					.addSuccess(putOf("name", "new"))
					.addSuccess(putOf("size", "abc"))
					.build());
			await().until(() -> output.getOut().contains("config/orders/size] cannot be used"));
			assertThat(named.get().name()).isEqualTo("old");
			assertThat(refusals(context)).filteredOn((refusal) -> refusal.key().endsWith("server/port"))
				.singleElement()
				.satisfies((refusal) -> assertThat(refusal.reason()).contains("kv.config.allow"));
		}
	}

	private static RequestOp putOf(String name, String value) {
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("config/orders/" + name))
				.setValue(ByteString.copyFromUtf8(value)))
			.build();
	}

	@Test
	void failedStartNamesTheKeyOfAValueThatCannotBeBound(CapturedOutput output) {
		put("kv/client/request-timeout", "abc");
		assertThatException().isThrownBy(() -> run("kv.config.allow=kv.client").close());
		assertThat(output).containsSubsequence("APPLICATION FAILED TO START",
				"in the key 'config/orders/kv/client/request-timeout'", "Action", "--kv.config.enabled=false");
	}

	@Test
	void startThatFailsForAnUnknownReasonNamesTheWayOut(CapturedOutput output) {
		put("size", "-1");
		assertThatException().isThrownBy(() -> run(with(Pool.class), "kv.config.allow=name,size,other").close());
		assertThat(output).contains("If an imported value is the cause", "--kv.config.enabled=false", "negative size");
	}

	/** Spring evaluates the text after it has resolved the placeholders. */
	@ImportAutoConfiguration({ KvCoordinationAutoConfiguration.class, KvClientEndpointAutoConfiguration.class })
	static class Texts {

		private final String text;

		Texts(@Value("${whole:none} ${head:}${tail:} ${copy:none}") String text) {
			this.text = text;
		}

	}

	/** Has an expression that names a bean. */
	static class Expressions {

		@Bean
		Named orders() {
			return new Named("tea");
		}

		@Bean
		String label(@Value("#{orders.name}") String name) {
			return name;
		}

	}

	@ConfigurationProperties
	record Named(@DefaultValue("old") String name) {
	}

	/** Follows two properties, and fails after it has taken the first one. */
	static class Pool {

		private final Environment environment;

		private volatile String name = "old";

		private volatile int size;

		Pool(Environment environment, @Value("${size:0}") int size) {
			if (size < 0) {
				throw new IllegalArgumentException("negative size");
			}
			this.environment = environment;
			this.size = size;
		}

		@EventListener(KvConfigChangedEvent.class)
		void changed() {
			this.name = this.environment.getProperty("name", "old");
			this.size = this.environment.getRequiredProperty("size", Integer.class);
		}

	}

}
