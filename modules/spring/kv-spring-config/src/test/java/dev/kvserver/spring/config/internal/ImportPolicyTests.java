package dev.kvserver.spring.config.internal;

import java.util.List;

import dev.kvserver.spring.config.KvConfigProperties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The names and values that the store may set. */
class ImportPolicyTests {

	private final KvConfigProperties properties = new KvConfigProperties();

	/** Returns the reason of the refusal, or an empty string. */
	private String refusal(String name, Object value) {
		String reason = new ImportPolicy(this.properties).refusal(name, value);
		return (reason != null) ? reason : "";
	}

	@ParameterizedTest
	@ValueSource(strings = { "limit", "mail.host", "Mail.HOST", "servers[0]", "hosts[a:80]", "hosts[a,b.c].port",
			"hosts[größe]", "größe", "spring.datasource.url", "logging.config", "logging.level", "logging.level.!",
			"logging.levels.a", "s-e_r ver.port", "[server][port]", ".server..port", "!.0", "日本.server.port",
			"\u212Av.server.name", "DB_URL", "limits-x", "limits_max", "app.limits" })
	void propertyIsRefusedUntilTheAdviceIsFollowed(String name) {
		this.properties.setAllow(List.of("limits"));
		String entries = refusal(name, "info").replaceAll(".*'kv.config.allow=(.*)'", "$1");
		assertThat(entries.split(",")).hasSize(2).startsWith("limits");
		this.properties.setAllow(List.of(entries.split(",")));
		assertThat(refusal(name, "info")).isEmpty();
		assertThat(refusal("other", "info")).isNotEmpty();
	}

	@Test
	void adviceForAnElementAllowsTheWholeList() {
		assertThat(List.of("mail.servers[1].host", "mail.servers.1"))
			.allSatisfy((name) -> assertThat(refusal(name, "a")).endsWith("'kv.config.allow=mail.servers'"));
	}

	@ParameterizedTest
	@ValueSource(strings = { "app.pool-size", "app.poolSize", "APP.POOL_SIZE", "app[pool-size]", "app.pool-size[0]",
			"app.poolSize.0.max", "app.pool-size[a.b:80]", "logging.level.root", "Logging.Level[a.B$C]" })
	void allowedPropertyAndLogLevelAreImportedInEachSpelling(String name) {
		this.properties.setAllow(List.of("app.pool-size"));
		assertThat(refusal(name, "info")).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "a.${secret}", "a[#{1}]", "a\nb", "error.path:/error", "PORT:8080", "a[0]:b", "*" })
	void nameWithCodeOrADefaultIsRefused(String name) {
		assertThat(refusal(name, "1")).isEqualTo("its name is not valid");
	}

	@Test
	void longNameIsRefused() {
		assertThat(refusal("a.".repeat(500) + "a", "1")).isEqualTo("its name is not valid");
	}

	@ParameterizedTest
	@ValueSource(strings = { "/error#{1}", "${DB_PASSWORD}", "\\${a}", "${${a}}", "a\n#{1}", "#{", "{T(a).b()}",
			" {DB_PASSWORD}", "{cipher}00", "{\"a\".length()}", "{\"a\"\":\".length()}", "{\"a\":#}{1}", "a#$" })
	void expressionOrPartOfOneNeedsItsNameAllowed(String value) {
		this.properties.setAllow(List.of("app"));
		assertThat(refusal("app.text", value)).contains("'kv.config.allow-expressions'").doesNotContain(value);
		this.properties.setAllowExpressions(List.of("app.text", "server"));
		assertThat(refusal("app.text", value)).isEmpty();
		assertThat(refusal("app.texts", value)).isNotEmpty();
		assertThat(refusal("server.port", value)).isNotEmpty();
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "", "pa$$word", "#ff0000", "C#", "^a{2}$", "/users/{id}", "{}", "{ \"a\": {\"b\": \"#1\"} }" })
	void textThatOnlyLooksLikeCodeIsImported(String value) {
		this.properties.setAllow(List.of("app"));
		assertThat(refusal("app.text", value)).isEmpty();
	}

	@Test
	void logLevelMustBeOne() {
		assertThat(refusal("logging.level.a", "abc")).isEqualTo("its value is not a log level");
		assertThat(refusal("logging.level.a", "Debug\n")).isEmpty();
		assertThat(refusal("logging.level.a", false)).isEmpty();
	}

	@Test
	void allowedNameIncludesOnlyThePropertiesBelowIt() {
		this.properties.setAllow(List.of("server.tomcat.threads", "DB_URL", ""));
		assertThat(refusal("server.tomcat.threads.minSpare", 1)).isEmpty();
		assertThat(refusal("DB_URL", 1)).isEmpty();
		assertThat(refusal("server.tomcat.threads-x", 1)).isNotEmpty();
		assertThat(refusal("server.tomcat", 1)).isNotEmpty();
		assertThat(refusal("server.port", 1)).isNotEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.config.allow", "KV.config.allow_expressions[0]", "spring.config.import",
			"spring[config]import[0]", "spring.profiles.include", "spring.application.json" })
	void storeNeverDecidesWhatIsImported(String name) {
		this.properties.setAllow(List.of("kv", "spring", name));
		assertThat(refusal(name, "a")).isEqualTo("the store cannot decide what is imported");
	}

	@Test
	void wildcardIsRejected() {
		this.properties.setAllow(List.of("*"));
		assertThatExceptionOfType(InvalidConfigurationPropertyValueException.class)
			.isThrownBy(() -> new ImportPolicy(this.properties))
			.withMessageContainingAll("kv.config.allow", "List names");
	}

}
