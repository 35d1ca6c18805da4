package dev.kvserver.spring.boot.internal.lock;

import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvWebAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.i18n.LocaleChangeInterceptor;

import static org.assertj.core.api.Assertions.assertThat;

/** The interceptor in applications that do not use it. */
class ViewInterceptorTests {

	private final WebApplicationContextRunner runner = new WebApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvCoordinationAutoConfiguration.class, KvWebAutoConfiguration.class));

	@Test
	void applicationCanInjectItsOwnInterceptorByType() {
		this.runner.withBean(LocaleChangeInterceptor.class)
			.run((context) -> assertThat(context).hasSingleBean(ViewInterceptor.class)
				.hasSingleBean(HandlerInterceptor.class));
	}

	@ParameterizedTest
	@ValueSource(strings = { "org.springframework.web.servlet", "org.springframework.orm" })
	void isNotAddedWithoutItsLibraries(String missing) {
		this.runner.withClassLoader(new FilteredClassLoader(missing))
			.run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(ViewInterceptor.class));
	}

}
