package dev.kvserver.spring.cache;

import java.io.Serializable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.cache.InterceptorInstaller;
import dev.kvserver.spring.cache.KvCacheManager;
import dev.kvserver.spring.cache.KvCacheProperties;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static java.util.Objects.requireNonNull;

/** A hit in this project's cache and in Spring's {@code CaffeineCache}. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@SuppressWarnings("NullAway.Init") // JMH sets the parameter, and calls the setup
public class CacheHitBenchmark {

	private static final int KEYS = 1024;

	/** {@code kv} with its defaults or with copies, or a specification of Caffeine. */
	@Param({ "kv", "kv-copies", "maximumSize=10000,expireAfterWrite=10m,recordStats", "maximumSize=10000",
			"initialCapacity=16" })
	public String provider;

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final String[] keys = IntStream.range(0, KEYS).mapToObj((i) -> "book-" + i).toArray(String[]::new);

	private Cache cache;

	private Books books;

	private TransactionTemplate transaction;

	private int next;

	@Setup
	public void fill() {
		if (this.provider.startsWith("kv")) {
			KvCacheProperties properties = new KvCacheProperties();
			properties.setCopyValues(this.provider.equals("kv-copies"));
			this.context.registerBean(KvServer.class, () -> KvServer.open(KvServerOptions.builder().build()));
			this.context.registerBean(KvClient.class,
					() -> KvClient.builder(this.context.getBean(KvServer.class).store()).build());
			this.context.registerBean(KvCacheManager.class,
					() -> new KvCacheManager(this.context.getBean(KvClient.class), properties));
			this.context.registerBean(InterceptorInstaller.class, InterceptorInstaller::new);
		}
		else {
			CaffeineCacheManager caffeine = new CaffeineCacheManager();
			caffeine.setCacheSpecification(this.provider);
			this.context.registerBean(CacheManager.class, () -> caffeine);
		}
		this.context.register(Caching.class, Books.class, EmptyTransactions.class);
		this.context.refresh();
		this.cache = requireNonNull(this.context.getBean(CacheManager.class).getCache("books"));
		this.books = this.context.getBean(Books.class);
		this.transaction = new TransactionTemplate(this.context.getBean(EmptyTransactions.class));
		for (String key : this.keys) {
			while (this.cache.get(key) == null) {
				this.books.find(key);
			}
		}
	}

	@TearDown
	public void close() {
		this.context.close();
	}

	/** Fails if it measures a miss. */
	@Benchmark
	public @Nullable Object get() {
		return requireNonNull(this.cache.get(nextKey())).get();
	}

	@Benchmark
	public Book cacheable() {
		return this.books.find(nextKey());
	}

	/** Includes all that the cache adds to the beginning and the end of a transaction. */
	@Benchmark
	public Book onlyHitOfATransaction() {
		return this.transaction.execute((status) -> cacheable());
	}

	private String nextKey() {
		return this.keys[this.next++ & (KEYS - 1)];
	}

	@Configuration(proxyBeanMethods = false)
	@EnableCaching
	static class Caching {

	}

	/** Has no database, whose time would hide that of the cache. */
	@SuppressWarnings("serial")
	static class EmptyTransactions extends AbstractPlatformTransactionManager {

		@Override
		protected Object doGetTransaction() {
			return this;
		}

		@Override
		protected void doBegin(Object transaction, TransactionDefinition definition) {
		}

		@Override
		protected void doCommit(DefaultTransactionStatus status) {
		}

		@Override
		protected void doRollback(DefaultTransactionStatus status) {
		}

	}

	static class Books {

		@Cacheable("books")
		public Book find(String key) {
			return new Book(key, "The title of " + key, 300);
		}

	}

	/** A small value. The cost of a copy grows with the number of objects and classes. */
	public record Book(String id, String title, int pages) implements Serializable {

	}

}
