package dev.kvserver.spring.cache;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.jspecify.annotations.Nullable;

import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static java.util.Objects.requireNonNull;

/** One instance of the application that generated programs use. */
final class CachedTable implements AutoCloseable {

	private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

	private final CacheManager manager;

	CachedTable(CacheManager manager, DataSource database) {
		this.manager = manager;
		this.context.register(Application.class);
		this.context.registerBean(InterceptorInstaller.class, InterceptorInstaller::new);
		this.context.getBeanFactory().registerSingleton("cacheManager", manager);
		this.context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database));
		this.context.registerBean(Methods.class, Methods::new);
		this.context.refresh();
	}

	Cache cache() {
		return requireNonNull(this.manager.getCache("rows"));
	}

	Methods methods() {
		return this.context.getBean(Methods.class);
	}

	JdbcTransactionManager transactions() {
		return this.context.getBean(JdbcTransactionManager.class);
	}

	/** Runs an action as a request with {@code open-in-view}. */
	@SuppressWarnings("NullAway") // the filter only passes the request on
	void handle(Runnable request) {
		try {
			new CacheRequestFilter(this.context.getBeanProvider(KvCacheManager.class), true).doFilter(null, null,
					(in, out) -> request.run());
		}
		catch (Exception ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Waits for the changes that an asynchronous method has left to the background. */
	void awaitOwnChanges() {
		if (cache() instanceof CoherentCache cache) {
			IntStream.range(0, CacheProgram.KEYS)
				.forEach((key) -> cache.parts().writer().settled(CacheKeys.id(key)).join());
		}
	}

	/** Waits for the changes of the other instance, which may otherwise arrive later. */
	void catchUp() {
		if (cache() instanceof CoherentCache cache) {
			ChangeFeed feed = cache.parts().feed();
			feed.catchUp(feed.position().epoch()).join();
		}
	}

	@Override
	public void close() {
		this.context.close();
	}

	@EnableCaching
	static class Application {

	}

	/** The callers supply the bodies of these methods. */
	@CacheConfig("rows")
	static class Methods {

		@Cacheable(key = "#key")
		public @Nullable Object load(int key, Supplier<@Nullable Object> body) {
			return body.get();
		}

		@Cacheable(key = "#key", sync = true)
		public @Nullable Object loadOnce(int key, Supplier<@Nullable Object> body) {
			return body.get();
		}

		@Cacheable(key = "#key", unless = "true")
		public @Nullable Object loadUnless(int key, Supplier<@Nullable Object> body) {
			return body.get();
		}

		@Cacheable(key = "#key")
		public CompletableFuture<@Nullable Object> loadLater(int key, Supplier<@Nullable Object> body) {
			return CompletableFuture.<@Nullable Object>completedFuture(body.get());
		}

		@CachePut(key = "#key")
		public @Nullable Object put(int key, Supplier<@Nullable Object> body) {
			return body.get();
		}

		@CachePut(key = "#key")
		public CompletableFuture<@Nullable Object> putLater(int key, Supplier<@Nullable Object> body) {
			return CompletableFuture.<@Nullable Object>completedFuture(body.get());
		}

		@CacheEvict(allEntries = true, beforeInvocation = true)
		@CachePut(key = "#key")
		public @Nullable Object clearAndPut(int key, Supplier<@Nullable Object> body) {
			return body.get();
		}

		@CacheEvict(key = "#key")
		public void evict(int key, Runnable body) {
			body.run();
		}

		@CacheEvict(key = "#key", beforeInvocation = true)
		public void evictBefore(int key, Runnable body) {
			body.run();
		}

		@CacheEvict(allEntries = true)
		public void clear(Runnable body) {
			body.run();
		}

		@Caching(put = { @CachePut(key = "#key", condition = "false"), @CachePut(key = "#key", unless = "true") },
				evict = @CacheEvict(key = "#key", condition = "false"))
		public Object changeNothing(int key) {
			return "never cached";
		}

	}

}
