package dev.kvserver.spring.boot.test;

import dev.kvserver.api.KvStore;
import dev.kvserver.spring.boot.server.autoconfigure.KvServerAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The store of the fixtures wraps that of the server, which is not the application's
 * doing.
 */
@ExtendWith(OutputCaptureExtension.class)
class FixtureStoreTests {

	@Test
	void wrapperIsNotReported(CapturedOutput output) {
		new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(TestKvAutoConfiguration.class, KvServerAutoConfiguration.class))
			.withPropertyValues(TestKvProperties.MEMBERS + "=1")
			.run((context) -> assertThat(context).getBean(KvStore.class).isInstanceOf(ScopedKvStore.class));
		assertThat(output).doesNotContain("only sees the application's own calls");
	}

}
