package com.example.caches;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportResource;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.security.authentication.ProviderManager;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.authentication.dao.DaoAuthenticationProvider;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.crypto.bcrypt.BCryptPasswordEncoder;
import org.springframework.security.crypto.password.PasswordEncoder;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * What applications expect of Redis's caches. Redis can store a value after its method
 * has returned, so the tests wait for their first hit.
 */
@SpringBootTest(webEnvironment = WebEnvironment.NONE,
		properties = { "spring.cache.type=${shared.cache.type:}", "spring.cache.redis.time-to-live=10m",
				"kv.cache.shared=true", "kv.cache.caches.local.shared=false", "kv.cache.caches.users.shared=false",
				"kv.cache.caches.users.copy-values=false" })
class CachesControlTests {

	private static final PasswordEncoder PASSWORDS = new BCryptPasswordEncoder(4);

	private final String id = UUID.randomUUID().toString();

	@Autowired
	private Service service;

	@Test
	void cachedUserLogsInRepeatedly() {
		assertLogsInRepeatedly(this.service);
	}

	@Test
	void usersInCachedCollectionsLogInRepeatedly(@Autowired CacheManager caches) {
		assertLogsInRepeatedly((name) -> this.service.users(name).getFirst());
		assertLogsInRepeatedly((name) -> this.service.pageOfUsers(name).getContent().getFirst());
		assertLogsInRepeatedly((name) -> this.service.usersByRole(name).values().iterator().next()[0]);
		// Redis cannot serialize an unpaged page.
		if (!isRedis(caches)) {
			assertLogsInRepeatedly((name) -> this.service.allUsers(name).getContent().getFirst());
			Page<UserDetails> page = this.service.allUsers(this.id);
			assertThat(requireNonNull(caches.getCache("users")).get("all " + this.id, Object.class)).isEqualTo(page)
				.isNotSameAs(page);
		}
	}

	@Test
	void usersInACollectionThatCannotBeCopiedAreRefused(@Autowired CacheManager caches) {
		Cache users = requireNonNull(caches.getCache("users"));
		Collection<UserDetails> view = new HashMap<>(Map.of(this.id, this.service.loadUserByUsername(this.id)))
			.values();
		assertThatException().isThrownBy(() -> users.put("view " + this.id, view))
			.withStackTraceContaining(isRedis(caches) ? "Cannot serialize" : "NotSerializableException");
		users.put("view " + this.id, new ArrayList<>(view));
		repeatUntil((attempt) -> users.get("view " + this.id) != null);
	}

	/** Each run has the classes of only one product. */
	private static boolean isRedis(CacheManager caches) {
		return caches.getClass().getSimpleName().equals("RedisCacheManager");
	}

	private void assertLogsInRepeatedly(UserDetailsService users) {
		DaoAuthenticationProvider provider = new DaoAuthenticationProvider(users);
		provider.setPasswordEncoder(PASSWORDS);
		ProviderManager logins = new ProviderManager(provider);
		for (int i = 0; i < 3; i++) {
			assertThat(logins.authenticate(UsernamePasswordAuthenticationToken.unauthenticated(this.id, "secret"))
				.isAuthenticated()).isTrue();
		}
	}

	@Test
	void tenantInTheKeySeparatesTheirValues() {
		awaitHit((value) -> this.service.invoice("acme", this.id, value));
		assertThat(this.service.invoice("globex", this.id, "other")).isEqualTo("other");
	}

	@Test
	void settingsForRedisGiveCopies() {
		awaitHit((value) -> this.service.list(this.id, value).get(0));
		this.service.list(this.id, "unused").clear();
		assertThat(this.service.list(this.id, "unused")).hasSize(1);
	}

	@Test
	void uriIsAKey() {
		awaitHit((value) -> this.service.page(URI.create("https://example.com/" + this.id), value));
		assertThat(this.service.page(URI.create("https://example.org/" + this.id), "other")).isEqualTo("other");
	}

	@Test
	void methodOnANonBlockingThreadHasReactorsContext() {
		assertThat(onNonBlockingThread(() -> this.service.tenant(this.id + "-first"), "acme")).containsExactly("acme");
		awaitHit((value) -> onNonBlockingThread(() -> this.service.tenant(this.id).flux(), value).get(0));
		awaitHit((value) -> onNonBlockingThread(() -> this.service.tenants(this.id), value).get(1));
	}

	@Test
	void adviceInXmlNamesACacheManager(@Autowired Advised advised) {
		awaitHit((value) -> advised.find(this.id, value));
		advised.replace(this.id, "replaced");
		repeatUntil((attempt) -> advised.find(this.id, "loaded").equals("replaced"));
		advised.remove(this.id);
		repeatUntil((attempt) -> advised.find(this.id, "loaded").equals("loaded"));
	}

	/** Calls a method with new values until it returns an earlier one. */
	private static void awaitHit(UnaryOperator<String> method) {
		repeatUntil((attempt) -> !method.apply("call " + attempt).equals("call " + attempt));
	}

	private static void repeatUntil(IntPredicate attempt) {
		assertThat(IntStream.range(0, 10_000).anyMatch(attempt)).isTrue();
	}

	private static List<String> onNonBlockingThread(Supplier<Publisher<String>> method, String tenant) {
		return Flux.defer(method)
			.subscribeOn(Schedulers.parallel())
			.contextWrite((context) -> context.put("tenant", tenant))
			.collectList()
			.blockOptional()
			.orElseThrow();
	}

	@SpringBootConfiguration
	@EnableAutoConfiguration(excludeName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
	@EnableCaching
	@Import(Service.class)
	@ImportResource("classpath:cache-advice.xml")
	static class Application {

	}

	static class Service implements UserDetailsService {

		@Override
		@Cacheable("users")
		public UserDetails loadUserByUsername(String name) {
			return User.withUsername(name).password(PASSWORDS.encode("secret")).build();
		}

		@Cacheable(cacheNames = "users", key = "'list ' + #name")
		public List<UserDetails> users(String name) {
			return List.of(loadUserByUsername(name));
		}

		@Cacheable(cacheNames = "users", key = "'page ' + #name")
		public Page<UserDetails> pageOfUsers(String name) {
			return new PageImpl<>(users(name), PageRequest.ofSize(1), 1);
		}

		@Cacheable(cacheNames = "users", key = "'all ' + #name")
		public Page<UserDetails> allUsers(String name) {
			return new PageImpl<>(users(name));
		}

		@Cacheable(cacheNames = "users", key = "'roles ' + #name")
		public Map<String, UserDetails[]> usersByRole(String name) {
			return Map.of("admin", new UserDetails[] { loadUserByUsername(name) });
		}

		@Cacheable(cacheNames = "local", key = "#id")
		public List<String> list(String id, String value) {
			return new ArrayList<>(List.of(value));
		}

		@Cacheable(cacheNames = "invoices", key = "{#tenant, #id}")
		public String invoice(String tenant, String id, String value) {
			return value;
		}

		@Cacheable(cacheNames = "pages", key = "#uri")
		public String page(URI uri, String value) {
			return value;
		}

		@Cacheable({ "tenant", "local" })
		public Mono<String> tenant(String id) {
			return Mono.deferContextual((context) -> Mono.just(context.get("tenant")));
		}

		@Cacheable("tenants")
		public Flux<String> tenants(String id) {
			return Flux.deferContextual((context) -> Flux.just("public", context.<String>get("tenant")));
		}

	}

	static class Advised {

		public String find(String id, String value) {
			return value;
		}

		public String replace(String id, String value) {
			return value;
		}

		public void remove(String id) {
		}

	}

}
