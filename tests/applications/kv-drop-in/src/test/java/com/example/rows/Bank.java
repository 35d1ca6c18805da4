package com.example.rows;

import java.util.concurrent.atomic.AtomicReference;

import dev.kvserver.testing.DatabaseServer;
import jakarta.persistence.EntityManager;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An application with JPA and {@code open-in-view}, whose requests a test supplies. */
@EnableAutoConfiguration
@EnableCaching
@RestController
class Bank {

	final AtomicReference<Runnable> nextRequest = new AtomicReference<>(() -> {
	});

	static ConfigurableApplicationContext start(String url) {
		return new SpringApplicationBuilder(Bank.class)
			.properties("server.port=0", "kv.server.listen.enabled=false", "kv.server.mode=standalone",
					"kv.cache.caches.shared.shared=true", "spring.jpa.hibernate.ddl-auto=create-only",
					"spring.datasource.url=" + url, "spring.datasource.username=" + DatabaseServer.USER,
					"spring.datasource.password=" + DatabaseServer.PASSWORD)
			.run();
	}

	@Bean
	static SecurityFilterChain open(HttpSecurity http) {
		return http.build();
	}

	@Bean
	static Accounts accounts(EntityManager entities, JdbcTemplate jdbc) {
		return new Accounts(entities, jdbc);
	}

	@GetMapping("/")
	void handle() {
		this.nextRequest.get().run();
	}

}
