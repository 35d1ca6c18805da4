package dev.kvserver.flood;

import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.time.Duration;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.spring.boot.data.KvTemplate;
import dev.kvserver.spring.boot.leader.KvLeadership;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import jakarta.servlet.http.HttpSession;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The application that is flooded. Any name can log in with the password "secret". */
@SpringBootApplication(proxyBeanMethods = false)
@EnableCaching
class ShopApplication {

	public static void main(String[] args) {
		// The input ends with the JVM of the test, even if that is killed.
		Thread orphaned = new Thread(ShopApplication::haltAtEndOfInput);
		orphaned.setDaemon(true);
		orphaned.start();
		SpringApplication.run(ShopApplication.class, args);
	}

	private static void haltAtEndOfInput() {
		if (!new Scanner(System.in, StandardCharsets.UTF_8).hasNext()) {
			Runtime.getRuntime().halt(1);
		}
	}

	@Bean
	SecurityFilterChain security(HttpSecurity http) {
		return http
			.authorizeHttpRequests(
					(requests) -> requests.requestMatchers("/account").authenticated().anyRequest().permitAll())
			.csrf((csrf) -> csrf.ignoringRequestMatchers("/chores/**"))
			.formLogin(Customizer.withDefaults())
			.build();
	}

	@Bean
	UserDetailsService users() {
		return (name) -> User.withUsername(name).password("{noop}secret").build();
	}

	/** The pages with which visitors create sessions, cache values and rate limits. */
	@RestController
	static class Pages {

		private static final BucketConfiguration LIMIT = BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(1_000_000).refillIntervally(1_000_000, Duration.ofDays(1)))
			.build();

		private final Pictures pictures;

		private final ProxyManager<String> buckets;

		Pages(Pictures pictures, ProxyManager<String> buckets) {
			this.pictures = pictures;
			this.buckets = buckets;
		}

		@GetMapping("/account")
		String account(Principal user) {
			return user.getName();
		}

		/** Adds an item, and returns how many there are. */
		@GetMapping("/cart")
		String cart(HttpSession session) {
			int items = (session.getAttribute("items") instanceof Integer before) ? before + 1 : 1;
			session.setAttribute("items", items);
			return Integer.toString(items);
		}

		@GetMapping("/pictures/{name}")
		String picture(@PathVariable String name) {
			return Integer.toString(this.pictures.render(name).length);
		}

		@GetMapping("/posters/{name}")
		String poster(@PathVariable String name) {
			return Integer.toString(this.pictures.renderOnce(name).length);
		}

		/** Takes a token, and returns how many are left. */
		@GetMapping("/limits/{name}")
		String limit(@PathVariable String name) {
			return Long.toString(
					this.buckets.getProxy(name, () -> LIMIT).tryConsumeAndReturnRemaining(1).getRemainingTokens());
		}

	}

	/** Large values of two shared caches. */
	@Component
	static class Pictures {

		@Cacheable("pictures")
		byte[] render(String name) {
			return noise();
		}

		@Cacheable(cacheNames = "posters", sync = true)
		byte[] renderOnce(String name) {
			return noise();
		}

		private static byte[] noise() {
			byte[] picture = new byte[200_000];
			ThreadLocalRandom.current().nextBytes(picture);
			return picture;
		}

	}

	/** What the application itself needs the store for. Each request can be repeated. */
	@RestController
	@RequestMapping("/chores")
	static class Work {

		private static final String ROLE = "jobs";

		private final KvLocks locks;

		private final KvLeadership leadership;

		private final KvValues<Long> counters;

		private final KvValues<String> articles;

		private final Map<String, CompletableFuture<KvOwnership>> holders = new ConcurrentHashMap<>();

		Work(KvLocks locks, KvLeadership leadership, KvTemplate kv) {
			this.locks = locks;
			this.leadership = leadership;
			this.counters = kv.values("counters/", Long.class);
			this.articles = kv.values("articles/", String.class);
		}

		/** Asks for the lock, and returns its token, or 0 while the holder waits. */
		@PostMapping("/acquire/{holder}")
		String acquire(@PathVariable String holder) {
			CompletableFuture<KvOwnership> lock = this.holders.computeIfAbsent(holder,
					(name) -> this.locks.acquireAsync("stock"));
			if (lock.isCompletedExceptionally()) {
				this.holders.remove(holder);
			}
			return Long.toString(lock.isDone() ? lock.join().token() : 0);
		}

		@PostMapping("/release/{holder}")
		void release(@PathVariable String holder) {
			CompletableFuture<KvOwnership> lock = this.holders.remove(holder);
			if (lock != null) {
				lock.join().close();
			}
		}

		@PostMapping("/count")
		String count() {
			return String.valueOf(this.counters.update("rounds", (count) -> (count != null) ? count + 1 : 1));
		}

		@PostMapping("/import/{bytes}")
		void importArticles(@PathVariable int bytes) {
			String text = "x".repeat(100_000);
			IntStream.range(0, bytes / text.length()).forEach((id) -> this.articles.put(Integer.toString(id), text));
		}

		/** Makes this instance a candidate, and returns whether it leads. */
		@PostMapping("/lead")
		String lead() {
			return Boolean.toString(this.leadership.leadership(ROLE) != null);
		}

		@PostMapping("/step-down")
		void stepDown() {
			this.leadership.stepDown(ROLE).join();
		}

	}

}
