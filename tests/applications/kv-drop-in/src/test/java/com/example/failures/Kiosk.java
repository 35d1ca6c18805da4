package com.example.failures;

import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import jakarta.servlet.http.HttpSession;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;

/** An application with sessions and shared caches, which knows no provider. */
@EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
@EnableCaching
@RestController
class Kiosk {

	/** Spring Boot cannot set up the logging for two applications at the same time. */
	private static final Semaphore logging = new Semaphore(1);

	/** Starts an instance. Its timeout allows for an election on a busy machine. */
	static ConfigurableApplicationContext start(String... properties) {
		logging.acquireUninterruptibly();
		return new SpringApplicationBuilder(Kiosk.class).initializers((context) -> logging.release())
			.properties("kv.server.mode=standalone", "server.port=0", "kv.server.listen.enabled=false",
					"kv.cache.shared=true", "kv.client.request-timeout=10s",
					"kv.encryption.secret=a secret that all of the instances share")
			.run(Stream.of(properties).map("--"::concat).toArray(String[]::new));
	}

	@Bean
	static SecurityFilterChain open(HttpSecurity http) {
		return http.build();
	}

	@GetMapping("/visit")
	public int visit(HttpSession session) {
		int visits = (session.getAttribute("visits") instanceof Integer before) ? before + 1 : 1;
		session.setAttribute("visits", visits);
		return visits;
	}

	/** Returns the value of an earlier call if it is in one of the caches. */
	@GetMapping("/find")
	@Cacheable(cacheNames = { "a", "b" }, key = "#id")
	public String find(String id, String value) {
		return value;
	}

	@GetMapping("/evict")
	@CacheEvict({ "a", "b" })
	public void evict(String id) {
	}

	@Cacheable("a")
	public Mono<String> findLater(String id) {
		return Mono.just(id);
	}

}
