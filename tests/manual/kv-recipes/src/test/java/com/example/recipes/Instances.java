package com.example.recipes;

import dev.kvserver.spring.boot.test.TestKvExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Starts instances of an application that share a server. */
final class Instances {

	private Instances() {
	}

	/** The configuration is the name of a file with the properties of the recipe. */
	static ConfigurableApplicationContext start(TestKvExtension server, Class<?> recipe, String configuration,
			String... properties) {
		return new SpringApplicationBuilder(Application.class, recipe)
			.properties("spring.config.name=" + configuration, "spring.application.name=recipe",
					"server.address=127.0.0.1", "server.port=0", "kv.server.mode=external",
					"kv.client.endpoints=" + server.endpoint(), "kv.client.request-timeout=60s",
					"kv.rate-limit.secret=of the test")
			.properties(properties)
			.run();
	}

	@EnableAutoConfiguration
	@EnableScheduling
	static class Application {

	}

}
