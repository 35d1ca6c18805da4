package dev.kvserver.spring.cloud;

import dev.kvserver.spring.config.internal.ConfigBindings;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** The module for configuration only knows Spring Cloud's event by its name. */
class CloudEventTests {

	@Test
	void springCloudWithoutTheEventFailsTheStart() {
		try (GenericApplicationContext context = new GenericApplicationContext()) {
			assertThat(new ConfigBindings(context).supportsEventType(EnvironmentChangeEvent.class)).isTrue();
			context.setClassLoader(new FilteredClassLoader(EnvironmentChangeEvent.class));
			assertThatIllegalStateException().isThrownBy(() -> new ConfigBindings(context))
				.withMessageContaining("would miss its refreshes");
		}
	}

}
