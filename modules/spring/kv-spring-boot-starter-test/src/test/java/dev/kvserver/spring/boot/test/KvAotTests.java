package dev.kvserver.spring.boot.test;

import java.util.stream.Stream;

import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.config.KvConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.aot.generate.GeneratedFiles.Kind;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.aot.TestContextAotGenerator;

import static org.assertj.core.api.Assertions.assertThat;

/** Contexts with a test server can be processed ahead of time. */
@Tag("integration")
class KvAotTests {

	@Test
	void contextWithTestServerIsProcessedAheadOfTime() {
		InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
		new TestContextAotGenerator(files).processAheadOfTime(Stream.of(WithTestServer.class));
		assertThat(files.getGeneratedFiles(Kind.SOURCE).keySet())
			.anyMatch((file) -> file.endsWith("/TestKvAutoConfiguration__TestContext001_BeanDefinitions.java"))
			.anyMatch((file) -> file.endsWith("/KvServerAutoConfiguration__TestContext001_BeanDefinitions.java"));
	}

	@Test
	void sliceIsProcessedAheadOfTime() {
		InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
		TestContextAotGenerator generator = new TestContextAotGenerator(files);
		generator.processAheadOfTime(Stream.of(WithSlice.class));
		assertThat(
				RuntimeHintsPredicates.reflection().onConstructorInvocation(Limits.class.getDeclaredConstructors()[0]))
			.accepts(generator.getRuntimeHints());
		assertThat(files.getGeneratedFiles(Kind.SOURCE).keySet())
			.anyMatch((file) -> file.endsWith("/KvClientAutoConfiguration__TestContext001_BeanDefinitions.java"))
			.anyMatch((file) -> file.endsWith("/KvListenerAutoConfiguration__TestContext001_BeanDefinitions.java"));
	}

	@SpringBootTest(classes = Application.class)
	@AutoConfigureTestKv(transport = Transport.RANDOM_PORT)
	static class WithTestServer {

	}

	@KvTest
	@ContextConfiguration(classes = Application.class)
	static class WithSlice {

	}

	@ConfigurationProperties("limits")
	record Limits(int max) {
	}

	@SpringBootConfiguration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Application {

		@Bean
		String limit(KvConfig<Limits> limits) {
			return limits.get().toString();
		}

	}

}
