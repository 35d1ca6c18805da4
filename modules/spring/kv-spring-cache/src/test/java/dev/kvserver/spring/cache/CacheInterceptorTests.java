package dev.kvserver.spring.cache;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import dev.kvserver.api.KvException;
import dev.kvserver.spring.cache.FaultyConnection.State;
import dev.kvserver.spring.cache.Instances.Instance;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperationInvocationContext;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.support.GenericApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Annotated methods with several changes, and interceptors of the application. */
class CacheInterceptorTests {

	private static final List<String> CACHES = List.of("a", "b", "c");

	@AutoClose
	private final Instances instances = new Instances(true);

	private final Instance one = this.instances.start();

	private final Instance other = this.instances.start();

	@AutoClose
	private final GenericApplicationContext context = new GenericApplicationContext();

	@Test
	void outageSkipsNoCacheOfAnEviction() {
		Shop shop = shop(new CacheInterceptor());
		evictsAllInAnOutage(() -> assertThatExceptionOfType(KvException.class).isThrownBy(() -> shop.evict(1)));
	}

	@Test
	void outageSkipsNoOperation() {
		Shop shop = shop(new CacheInterceptor());
		evictsAllInAnOutage(() -> assertThatExceptionOfType(KvException.class).isThrownBy(() -> shop.update(1)));
	}

	@Test
	void outageSkipsNoEarlyEvictionButTheMethod() {
		Shop shop = shop(new CacheInterceptor());
		AtomicBoolean called = new AtomicBoolean();
		evictsAllInAnOutage(
				() -> assertThatExceptionOfType(KvException.class).isThrownBy(() -> shop.evictFirst(1, called)));
		assertThat(called).isFalse();
	}

	@Test
	void outageSkipsNoOperationOfAReactiveMethod() {
		Shop shop = shop(new CacheInterceptor());
		evictsAllInAnOutage(() -> assertThat(shop.updateLater(1).block()).isEqualTo("new"));
	}

	private void evictsAllInAnOutage(Runnable call) {
		CACHES.forEach((name) -> this.one.manager().getCache(name).put(1, "old"));
		this.one.connection().set(State.DOWN);
		call.run();
		assertThat(CACHES).allMatch((name) -> !"old".equals(this.one.manager().getCache(name).get(1, String.class)));
		this.one.connection().set(State.UP);
		await("the evictions")
			.until(() -> CACHES.stream().allMatch((name) -> this.other.manager().getCache(name).get(1) == null));
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	@SuppressWarnings("serial")
	void onlyChangesAreAnnounced(boolean subclass) {
		Shop shop = shop(subclass ? new CacheInterceptor() {
		} : new CacheInterceptor());
		String changes = this.instances.properties().getPrefix() + "changes";
		assertThat(shop.find(1, () -> "loaded")).isEqualTo("loaded");
		assertThat(this.one.client().get(changes)).isNull();
		assertThat(CACHES).allMatch((name) -> this.other.manager().getCache(name).get(1) != null);
		shop.rename(1);
		assertThat(this.one.client().get(changes)).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void applicationChoosesTheCacheInEachCall(boolean inResolver) {
		AtomicReference<String> tenant = new AtomicReference<>("a");
		CacheInterceptor interceptor = new CacheInterceptor();
		interceptor.setCacheResolver(inResolver ? new SimpleCacheResolver(this.one.manager()) {

			@Override
			protected Collection<String> getCacheNames(CacheOperationInvocationContext<?> call) {
				return List.of(requireNonNull(tenant.get()));
			}

		} : new SimpleCacheResolver(new NoOpCacheManager() {

			@Override
			public Cache getCache(String name) {
				return CacheInterceptorTests.this.one.manager().getCache(requireNonNull(tenant.get()));
			}

		}));
		Shop shop = shop(interceptor);
		assertThat(shop.findOwn(1, "of a")).isEqualTo("of a");
		tenant.set("b");
		assertThat(shop.findOwn(1, "of b")).isEqualTo("of b");
		tenant.set("a");
		assertThat(shop.findOwn(1, "loaded again")).isEqualTo("of a");
	}

	@Test
	void callsFollowTheResolverToAnotherManager() {
		SimpleCacheResolver resolver = new SimpleCacheResolver(this.one.manager());
		CacheInterceptor interceptor = new CacheInterceptor();
		interceptor.setCacheResolver(resolver);
		Shop shop = shop(interceptor);
		ProxyFactory plain = new ProxyFactory(new Shop());
		plain.addAdvice(interceptor);
		interceptor.afterSingletonsInstantiated();
		Shop control = (Shop) plain.getProxy();
		assertThat(shop.findOwn(1, "cached")).isEqualTo("cached");
		assertThat(control.findOwn(1, "loaded")).isEqualTo("cached");
		resolver.setCacheManager(new NoOpCacheManager());
		assertThat(control.findOwn(1, "loaded")).isEqualTo("loaded");
		assertThat(shop.findOwn(1, "loaded")).isEqualTo("loaded");
	}

	@Test
	void unknownInterceptorOfSpringFailsTheStart() {
		ProxyFactory subclass = new ProxyFactory(new CacheInterceptor());
		subclass.setProxyTargetClass(true);
		assertThatExceptionOfType(IllegalStateException.class)
			.isThrownBy(() -> shop((CacheInterceptor) subclass.getProxy()))
			.withMessageContainingAll("cannot replace", "spring.cache.type");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void interceptorThatHasPassedNoPostProcessorIsReported(CapturedOutput output) {
		CacheInterceptor early = new CacheInterceptor();
		early.setCacheManager(this.one.manager());
		this.context.getBeanFactory().registerSingleton("early", early);
		this.context.registerBean(KvCacheManager.class, this.one::manager);
		this.context.registerBean(InterceptorInstaller.class, InterceptorInstaller::new);
		this.context.refresh();
		assertThat(output).contains("cannot replace Spring's cache interceptor 'early'");
	}

	private Shop shop(CacheInterceptor interceptor) {
		interceptor.setCacheOperationSource(new AnnotationCacheOperationSource(false));
		this.context.registerBean(CacheInterceptor.class, () -> interceptor);
		this.context.registerBean("manager", KvCacheManager.class, this.one::manager);
		this.context.registerBean("resolver", SimpleCacheResolver.class,
				() -> new SimpleCacheResolver(this.one.manager()));
		this.context.registerBean(InterceptorInstaller.class, InterceptorInstaller::new);
		this.context.refresh();
		ProxyFactory proxy = new ProxyFactory(new Shop());
		proxy.addAdvice(this.context.getBean(CacheInterceptor.class));
		return (Shop) proxy.getProxy();
	}

	static class Shop {

		@Caching(cacheable = { @Cacheable(cacheNames = "a", key = "#id"),
				@Cacheable(cacheNames = "b", key = "#id", cacheManager = "manager"),
				@Cacheable(cacheNames = "c", key = "#id", cacheResolver = "resolver") })
		public String find(int id, Supplier<String> database) {
			return database.get();
		}

		@Cacheable(cacheNames = "own", key = "#id")
		public String findOwn(int id, String stored) {
			return stored;
		}

		@CachePut(cacheNames = "a", cacheManager = "manager")
		public String rename(int id) {
			return "new";
		}

		@CacheEvict({ "a", "b", "c" })
		public void evict(int id) {
		}

		@CacheEvict(cacheNames = { "a", "b", "c" }, key = "#id", beforeInvocation = true)
		public void evictFirst(int id, AtomicBoolean called) {
			called.set(true);
		}

		@Caching(put = @CachePut("a"), evict = { @CacheEvict(cacheNames = "b", allEntries = true),
				@CacheEvict(cacheNames = "c", cacheManager = "manager") })
		public String update(int id) {
			return "new";
		}

		@Caching(put = @CachePut("a"), evict = { @CacheEvict(cacheNames = "b", allEntries = true), @CacheEvict("c") })
		public Mono<String> updateLater(int id) {
			return Mono.just("new");
		}

	}

}
