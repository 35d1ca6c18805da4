package dev.kvserver.spring.boot.server.properties;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;

import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.server.autoconfigure.KvClientPortAutoConfiguration;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class KvConsolePropertiesTests {

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class, KvClientPortAutoConfiguration.class))
		.withPropertyValues("kv.server.listen.addresses=localhost:0");

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			kv.server.name=m1                                      | 200 | ''
			kv.console.read-only=true                              | 200 | ' (read-only)'
			kv.console.enabled=false                               | 404 | ''
			kv.server.listen.addresses=*:0                         | 404 | ''
			kv.server.listen.addresses=*:0 kv.console.enabled=true | 200 | ' (read-only)'
			""")
	void consoleIsServedAndAnnounced(String properties, int status, String suffix, CapturedOutput output) {
		this.contextRunner.withPropertyValues(properties.split(" ", -1)).run((context) -> {
			assertThat(status(context)).isEqualTo(status);
			assertThat(output.getOut().lines().filter((line) -> line.contains("KV console")))
				.hasSize((status == 200) ? 1 : 0)
				.allSatisfy((line) -> assertThat(line).endsWith("KV console at " + url(context) + suffix));
		});
	}

	@Test
	void consoleIsServedAgainAfterARestartOfTheContext() {
		this.contextRunner.run((context) -> {
			context.stop();
			context.start();
			assertThat(status(context)).isEqualTo(200);
		});
	}

	@Test
	void applicationCanExcludeTheModule() {
		ApplicationContextRunner without = this.contextRunner.withClassLoader(new FilteredClassLoader(KvConsole.class));
		without.run((context) -> assertThat(status(context)).isEqualTo(404));
		without.withPropertyValues("kv.console.enabled=true")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("kv.console.enabled", "Add the dependency 'dev.kvserver:kv-console'"));
	}

	@Test
	void enabledConsoleNeedsHttp() {
		ApplicationContextRunner without = this.contextRunner.withPropertyValues("kv.server.http.enabled=false");
		without.run((context) -> assertThat(context).hasNotFailed());
		without.withPropertyValues("kv.console.enabled=true")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContainingAll("kv.console.enabled", "kv.server.http.enabled"));
	}

	private static int status(AssertableApplicationContext context) throws Exception {
		return HTTP.send(HttpRequest.newBuilder(URI.create(url(context))).build(), BodyHandlers.discarding())
			.statusCode();
	}

	private static String url(AssertableApplicationContext context) {
		return "http://localhost:" + context.getBean(KvServer.class).port() + "/console/";
	}

}
