package com.example.costs;

import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

import dev.kvserver.api.Clock;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.connection.KvClientCustomizer;
import dev.kvserver.testing.Postgres;
import jakarta.servlet.Filter;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/**
 * A web application with its store in PostgreSQL, which counts what its operations cost.
 * All test classes share it. The components of this package, such as {@link Titles}, are
 * its beans. The cache {@code shared} is shared, and all others are local.
 * <p>
 * Time stands still, so nothing happens in the background unless a test calls
 * {@link #advance}. An operation must therefore not wait for a timeout or a backoff.
 */
final class CountedApplication implements AutoCloseable {

	private final Postgres postgres = Postgres.create("fsync=off");

	private final String database = this.postgres.createDatabase();

	private final ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class).run(
			"--spring.application.name=costs", "--spring.main.web-application-type=servlet",
			"--spring.main.register-shutdown-hook=false", "--spring.security.user.password=pw",
			"--spring.datasource.url=" + this.postgres.url(this.database),
			"--spring.datasource.username=" + Postgres.USER, "--spring.datasource.password=" + Postgres.PASSWORD,
			"--kv.encryption.secret=q3Jx0m7Zp1vK8sT2yWb5Hn9cR4eLd6UfGa0iOoXkVMY=", "--kv.client.request-timeout=60s",
			"--kv.cache.caches.shared.shared=true");

	private final Activity activity = bean(Application.class).activity;

	private final SteppedTimer timer = bean(Application.class).timer;

	<T> T bean(Class<T> type) {
		return this.context.getBean(type);
	}

	URI uri(String path) {
		return URI.create("http://127.0.0.1:" + this.context.getEnvironment().getProperty("local.server.port") + path);
	}

	Connection connect() throws SQLException {
		return this.postgres.connect(this.database);
	}

	/**
	 * Runs an operation, and returns its cost. That includes the calls that it does not
	 * wait for, but not those that a watch event causes later.
	 */
	Cost count(Operation operation) throws Exception {
		this.activity.awaitIdle();
		bean(CountingStore.class).take();
		operation.run();
		this.activity.awaitIdle();
		return bean(CountingStore.class).take();
	}

	/** Moves the time of day, by which sessions and values expire. Runs no task. */
	void moveWallClock(Duration time) {
		this.timer.moveWallClock(time);
	}

	/** Moves the client's time, and runs the tasks that are due, each to its end. */
	void advance(Duration time) throws InterruptedException {
		long untilNanos = this.timer.nanoTime() + time.toNanos();
		do {
			this.activity.awaitIdle();
		}
		while (this.timer.runNext(untilNanos));
	}

	@Override
	public void close() {
		try (this.postgres) {
			this.context.close();
		}
	}

	interface Operation {

		void run() throws Exception;

	}

	/** Passes the application to a test's constructor, and closes it after all tests. */
	static final class Shared extends TypeBasedParameterResolver<CountedApplication> {

		@Override
		public CountedApplication resolveParameter(ParameterContext parameter, ExtensionContext context) {
			return context.getRoot()
				.getStore(ExtensionContext.Namespace.GLOBAL)
				.computeIfAbsent(CountedApplication.class);
		}

	}

	@EnableCaching
	@SpringBootApplication(proxyBeanMethods = false)
	static class Application {

		private final Activity activity = new Activity();

		private final SteppedTimer timer = new SteppedTimer();

		/** The server's clock, by which no lease expires. */
		@Bean
		Clock serverClock() {
			return () -> 0;
		}

		@Bean
		CountingStore countingStore(KvServer server) {
			return new CountingStore(server.store(), this.activity);
		}

		@Bean
		KvClientCustomizer observedClient() {
			return (client) -> ClientInternals.withTimer(client, this.timer).executor((task) -> {
				this.activity.begin();
				Thread.ofPlatform().daemon().start(() -> this.activity.endAfter(task));
			});
		}

		/** A session can be saved after the response has been sent. */
		@Bean
		FilterRegistrationBean<Filter> observedRequests() {
			FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>((request, response, chain) -> {
				this.activity.begin();
				try {
					chain.doFilter(request, response);
				}
				finally {
					this.activity.end();
				}
			});
			filter.setOrder(Ordered.HIGHEST_PRECEDENCE);
			return filter;
		}

	}

}
