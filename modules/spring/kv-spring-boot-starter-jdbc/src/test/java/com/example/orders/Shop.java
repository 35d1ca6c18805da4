package com.example.orders;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.lock.KvRequestLock;
import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.cache.KvCacheAutoConfiguration;
import dev.kvserver.testing.DatabaseServer;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.context.request.ServletWebRequest;

import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Two instances of the application, with one database and one store. JPA is configured as
 * Spring Boot would do it, whose module for that would affect all other tests here.
 */
final class Shop implements AutoCloseable {

	static final int POOL_SIZE = 8;

	private static final String SECRET = "q3Jx0m7Zp1vK8sT2yWb5Hn9cR4eLd6UfGa0iOoXkVMY=";

	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.port(PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.build())
		.build());

	final Instance first;

	final Instance second;

	private Shop(String url) {
		this.server.listen();
		this.first = start(url, "create-only");
		this.second = start(url, "none");
	}

	static Shop onH2() {
		return new Shop("jdbc:h2:mem:" + UUID.randomUUID() + ";LOCK_TIMEOUT=60000");
	}

	static Shop on(DatabaseServer database) {
		return new Shop(database.url(database.createDatabase()));
	}

	private Instance start(String url, String schema) {
		AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
		TestPropertyValues
			.of("url=" + url, "schema=" + schema, "kv.server.mode=external",
					"kv.client.endpoints=127.0.0.1:" + this.server.port(), "kv.client.request-timeout=60s",
					"kv.cache.caches.shared.shared=true", "kv.encryption.secret=" + SECRET)
			.applyTo(context);
		context.register(Application.class);
		context.refresh();
		return new Instance(context);
	}

	/**
	 * Adds items without reservations on a shelf of their own, and returns them sorted.
	 */
	List<String> addItems(int count) {
		Shelf shelf = new Shelf();
		shelf.name = UUID.randomUUID().toString();
		List<String> items = new ArrayList<>();
		this.first.transaction(() -> {
			this.first.entities().persist(shelf);
			for (int i = 0; i < count; i++) {
				Stock stock = new Stock();
				stock.item = "%s-%04d".formatted(shelf.name, i);
				stock.shelf = shelf;
				this.first.entities().persist(stock);
				items.add(stock.item);
			}
		});
		return items;
	}

	int reserved(String item) {
		return this.second.stocks().reserved(item);
	}

	@Override
	public void close() {
		Stream.of(this.first, this.second).forEach((instance) -> instance.context().close());
		this.server.close();
	}

	record Instance(AnnotationConfigApplicationContext context) {

		<T> T bean(Class<T> type) {
			return this.context.getBean(type);
		}

		Locked locked() {
			return bean(Locked.class);
		}

		KvLocks locks() {
			return bean(KvLocks.class);
		}

		Stocks stocks() {
			return bean(Stocks.class);
		}

		JdbcClient jdbc() {
			return bean(JdbcClient.class);
		}

		EntityManager entities() {
			return SharedEntityManagerCreator.createSharedEntityManager(bean(EntityManagerFactory.class));
		}

		TransactionTemplate transactions() {
			return new TransactionTemplate(bean(PlatformTransactionManager.class));
		}

		void transaction(Runnable work) {
			transactions().executeWithoutResult((status) -> work.run());
		}

		void transaction(Propagation propagation, Runnable work) {
			TransactionTemplate transaction = transactions();
			transaction.setPropagationBehavior(propagation.value());
			transaction.executeWithoutResult((status) -> work.run());
		}

		/** Runs a web request with {@code open-in-view}. */
		void request(Runnable work) {
			OpenEntityManagerInViewInterceptor view = new OpenEntityManagerInViewInterceptor();
			view.setEntityManagerFactory(bean(EntityManagerFactory.class));
			ServletWebRequest request = new ServletWebRequest(new MockHttpServletRequest());
			view.preHandle(request);
			try {
				work.run();
			}
			finally {
				view.afterCompletion(request, null);
			}
		}

		/** Runs a web request with {@code open-in-view} and the lock of an item. */
		void lockedRequest(String item, Runnable work) {
			KvRequestLock lock = new KvRequestLock(locks(), "/stock/{item}", "stock/{item}", String.class);
			MockHttpServletRequest request = new MockHttpServletRequest("POST", "/stock/" + item);
			MockHttpServletResponse response = new MockHttpServletResponse();
			request(() -> {
				lock.preHandle(request, response, work);
				try {
					work.run();
					lock.postHandle(request, response, work, null);
				}
				finally {
					lock.afterCompletion(request, response, work, null);
				}
			});
		}

		/**
		 * Runs a listener when Spring would run a {@code @TransactionalEventListener},
		 * and throws the failure that Spring would only log.
		 */
		void afterTransaction(TransactionTemplate transactions, Runnable work, Runnable listener) {
			AtomicReference<Throwable> failure = new AtomicReference<>();
			transactions.executeWithoutResult((status) -> {
				work.run();
				TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					@Override
					public void afterCompletion(int outcome) {
						failure.set(catchThrowable(listener::run));
					}

				});
			});
			if (failure.get() != null) {
				ReflectionUtils.rethrowRuntimeException(failure.get());
			}
		}

		void reserveWithJpa(String item) {
			stocks().findById(item).orElseThrow().reserve();
		}

		void reserveWithJdbc(String item) {
			int reserved = jdbc().sql("SELECT reserved FROM Stock WHERE item = ?")
				.param(item)
				.query(int.class)
				.single();
			jdbc().sql("UPDATE Stock SET reserved = ? WHERE item = ?").params(reserved + 1, item).update();
			jdbc().sql("INSERT INTO Stock_tickets (Stock_item, tickets) VALUES (?, ?)").params(item, reserved).update();
		}

	}

	@EnableCaching
	@EnableJpaRepositories
	@EnableTransactionManagement(proxyTargetClass = true)
	@Import({ Locked.class, Counts.class })
	@ImportAutoConfiguration({ KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class,
			KvCacheAutoConfiguration.class })
	static class Application {

		@Bean
		HikariDataSource dataSource(Environment environment) {
			HikariDataSource pool = new HikariDataSource();
			pool.setJdbcUrl(environment.getProperty("url"));
			pool.setUsername(DatabaseServer.USER);
			pool.setPassword(DatabaseServer.PASSWORD);
			pool.setMaximumPoolSize(POOL_SIZE);
			return pool;
		}

		@Bean
		LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource pool, Environment environment) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(pool);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes
				.of(Stream.concat(Stream.of(Stock.class, Shelf.class), Mappings.TYPES.stream())
					.map(Class::getName)
					.toArray(String[]::new)));
			factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", environment.getRequiredProperty("schema"),
					"hibernate.cache.region.factory_class", new LocalRegions()));
			return factory;
		}

		@Bean
		JpaTransactionManager transactionManager(EntityManagerFactory factory) {
			return new JpaTransactionManager(factory);
		}

		@Bean
		JdbcClient jdbcClient(DataSource pool) {
			return JdbcClient.create(pool);
		}

	}

}
