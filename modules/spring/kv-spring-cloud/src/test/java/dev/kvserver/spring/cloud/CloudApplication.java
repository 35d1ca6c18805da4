package dev.kvserver.spring.cloud;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

import static java.util.Objects.requireNonNull;

/** An application named 'orders' with an embedded server and Spring Cloud. */
@SpringBootApplication
@RestController
class CloudApplication {

	private final BlockingQueue<Set<String>> refreshes = new LinkedBlockingQueue<>();

	private volatile Set<String> changed = Set.of();

	static ConfigurableApplicationContext run(String... properties) {
		List<String> arguments = new ArrayList<>(List.of("--spring.application.name=orders", "--server.port=0",
				"--server.address=127.0.0.1", "--kv.server.listen.addresses=127.0.0.1:0",
				"--kv.registration.drain-delay=0", "--kv.config.allow=limit,other,pool"));
		for (String property : properties) {
			String name = "--" + property.substring(0, property.indexOf('=') + 1);
			arguments.removeIf((argument) -> argument.startsWith(name));
			arguments.add("--" + property);
		}
		return new SpringApplicationBuilder(CloudApplication.class).bannerMode(Banner.Mode.OFF)
			.logStartupInfo(false)
			.properties("kv.client.request-timeout=30s", "kv.server.mode=standalone")
			.run(arguments.toArray(String[]::new));
	}

	@GetMapping("/hello")
	String hello() {
		return "hello";
	}

	@Bean
	@LoadBalanced
	RestClient.Builder restClient() {
		return RestClient.builder();
	}

	@Bean
	@RefreshScope
	Limit limit(@Value("${limit:0}") int value) {
		return new Limit(value);
	}

	/**
	 * Changes the configuration after it was imported, and before the application is
	 * ready.
	 */
	@Bean
	ApplicationRunner runner(KvClient client, Environment environment) {
		return (arguments) -> {
			if (environment.containsProperty("raised")) {
				client.put("config/orders/limit", environment.getRequiredProperty("raised"));
			}
		};
	}

	@EventListener
	void changed(EnvironmentChangeEvent event) {
		this.changed = event.getKeys();
	}

	/** Published after the environment has changed. */
	@EventListener
	void refreshed(RefreshScopeRefreshedEvent event) {
		if (!this.changed.isEmpty()) {
			this.refreshes.add(this.changed);
		}
	}

	/** Waits for the next refresh with changes. */
	Set<String> nextRefresh() throws InterruptedException {
		return requireNonNull(this.refreshes.poll(30, TimeUnit.SECONDS), "nothing was refreshed");
	}

	int refreshes() {
		return this.refreshes.size();
	}

	/** A bean with the value of a property. */
	static class Limit {

		private final int value;

		Limit(int value) {
			this.value = value;
		}

		int value() {
			return this.value;
		}

	}

}
