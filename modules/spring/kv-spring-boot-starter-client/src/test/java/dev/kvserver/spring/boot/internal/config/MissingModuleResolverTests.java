package dev.kvserver.spring.boot.internal.config;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

import static org.assertj.core.api.Assertions.assertThatException;

class MissingModuleResolverTests {

	@ParameterizedTest
	@ValueSource(strings = { "kv:", "optional:kv:", "kv:shared/mail/" })
	void importWithoutTheModuleNamesTheDependency(String location) {
		SpringApplicationBuilder application = new SpringApplicationBuilder(Object.class).web(WebApplicationType.NONE);
		assertThatException().isThrownBy(() -> application.run("--spring.config.import=" + location).close())
			.withMessageContainingAll("spring.config.import", location, "dev.kvserver:kv-spring-config");
	}

}
