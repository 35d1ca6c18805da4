package dev.kvserver.clientonly;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvPropertiesAutoConfiguration;
import dev.kvserver.spring.boot.connection.KvConnectionDetails;
import dev.kvserver.spring.config.autoconfigure.KvConfigAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** The size of the client starter, and what it says if the server is missing. */
@ExtendWith(OutputCaptureExtension.class)
class ClientStarterTests {

	private static final String ENDPOINTS = "kv.client.endpoints=127.0.0.1:1";

	private static final String FULL_STARTER = "'dev.kvserver:kv-spring-boot-starter'";

	@Test
	void serverIsNotOnTheClassPath() {
		assertThat(ClassUtils.isPresent("dev.kvserver.server.KvServer", null)).isFalse();
	}

	@Test
	void starterAddsAtMostTwentyMegabytes() throws IOException {
		String jars = Files.readString(Path.of("target", "added-jars.txt"));
		assertThat(jars).contains("kv-client", "grpc-netty");
		long bytes = 0;
		for (String jar : jars.split(File.pathSeparator, -1)) {
			bytes += packedBytes(Path.of(jar));
		}
		assertThat(bytes).isLessThanOrEqualTo(20_000_000);
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "kv.server.mode=external", "spring.config.import=kv:", "spring.config.import=optional:kv:" })
	void startWithoutEndpointsNamesBothRemedies(String property, CapturedOutput output) {
		assertThatException().isThrownBy(() -> start(property));
		assertThat(output).containsSubsequence("Action:", "Set 'kv.client.endpoints'", FULL_STARTER);
	}

	@Test
	void connectionDetailsReplaceTheEndpoints() {
		KvConnectionDetails details = () -> List.of("127.0.0.1:1");
		application("spring.config.import=optional:kv:", "kv.client.request-timeout=100ms")
			.initializers((context) -> context.getBeanFactory().registerSingleton("details", details))
			.run()
			.close();
	}

	@ParameterizedTest
	@ValueSource(strings = { "kv.server.store.data-dir", "kv.cluster.members" })
	void settingOfTheServerFailsUnlessTheServerIsTurnedOff(String name, CapturedOutput output) {
		assertThatException().isThrownBy(() -> start(ENDPOINTS, name + "=a"));
		assertThat(output).containsSubsequence(name, "Action:", FULL_STARTER, "'kv.server.mode=external'");
		start(ENDPOINTS, name + "=a", "kv.server.mode=external");
	}

	@Test
	void misspelledPropertyIsReported(CapturedOutput output) {
		assertThatException().isThrownBy(() -> start("kv.client.endpoint=a"));
		assertThat(output).contains("the nearest is 'kv.client.endpoints'");
	}

	private static void start(String... properties) {
		application(properties).run().close();
	}

	private static SpringApplicationBuilder application(String... properties) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).properties(properties);
	}

	/** The modules of this build are directories until they are packed. */
	private static long packedBytes(Path jar) throws IOException {
		if (Files.isRegularFile(jar)) {
			return Files.size(jar);
		}
		ByteArrayOutputStream packed = new ByteArrayOutputStream();
		try (Stream<Path> files = Files.walk(jar); OutputStream out = new DeflaterOutputStream(packed)) {
			for (Path file : files.filter(Files::isRegularFile).toList()) {
				Files.copy(file, out);
			}
		}
		return packed.size();
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ KvPropertiesAutoConfiguration.class, KvClientAutoConfiguration.class,
			KvConfigAutoConfiguration.class })
	static class Application {

	}

}
