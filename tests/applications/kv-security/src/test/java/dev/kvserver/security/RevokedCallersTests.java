package dev.kvserver.security;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.grpc.server.security.AuthenticationProcessInterceptor;
import org.springframework.grpc.server.security.GrpcSecurity;
import org.springframework.security.authentication.AuthenticationServiceException;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.config.Customizer;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.core.userdetails.UsernameNotFoundException;
import org.springframework.security.oauth2.jwt.JwtTimestampValidator;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

import static dev.kvserver.security.Applications.as;
import static dev.kvserver.security.Applications.put;
import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** What becomes of open streams when Spring Security changes its mind about a caller. */
@Timeout(300)
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
class RevokedCallersTests {

	private static final String KEY = "config";

	private static final String UNCHECKED = "cannot ask again about open streams";

	private static final SecretKey SIGNING_KEY = new SecretKeySpec(new byte[32], "HmacSHA256");

	private final ConfigurableApplicationContext context = Applications.start(Secured.class, Applications.OPEN,
			Applications.EXPOSE);

	private final Directory directory = this.context.getBean(Directory.class);

	@AfterAll
	void close() {
		this.context.close();
	}

	@ParameterizedTest
	@EnumSource
	void streamEndsIfItsCallerIsRefusedOrHasOtherAuthorities(WayIn way, CapturedOutput output) throws IOException {
		try (OpenWatch kept = watch(way, "kept");
				OpenWatch deleted = watch(way, "deleted");
				OpenWatch demoted = watch(way, "demoted");
				OpenWatch guarded = watch(way, "guarded")) {
			int calls = this.directory.plainInterceptions.get();
			this.directory.users.remove("deleted");
			this.directory.add("demoted", "GUEST");
			this.directory.banned.add("guarded");
			awaitCutOff(this.context, deleted, demoted, guarded);
			awaitRounds(this.context, this.directory.lookupsOfKept);
			assertReceivesEvent(this.context, kept);
			assertThat(this.directory.plainInterceptions).hasValue(calls);
			assertThat(way.call(this.context, KVGrpc.getPutMethod(), put("a"), as("deleted")))
				.startsWith("UNAUTHENTICATED");
			assertThat(output).doesNotContain(UNCHECKED);
		}
	}

	@ParameterizedTest
	@EnumSource(names = { "CLIENT_PORT", "APPLICATION_SERVER" })
	void outageOfTheDirectoryEndsNoStream(WayIn way, CapturedOutput output) throws IOException {
		try (OpenWatch kept = watch(way, "kept")) {
			this.directory.users.put("kept", () -> {
				throw new IllegalStateException("The directory is down");
			});
			awaitRounds(this.context, this.directory.lookupsOfKept);
			assertReceivesEvent(this.context, kept);
			assertThat(output).contains("could not be checked again, and stay open", "The directory is down");
		}
	}

	@Test
	void guardGetsThePrincipalButNoUser() {
		this.directory.add("alice", "AGENT");
		WayIn.CLIENT_PORT.call(this.context, KVGrpc.getPutMethod(), put("named"), as("alice"));
		WayIn.CLIENT_PORT.call(this.context, KVGrpc.getPutMethod(), put("named"), Map.of());
		assertThat(this.directory.named).containsExactly("principal=alice user=", "principal= user=");
	}

	@Test
	void streamEndsWhenItsJwtExpires() throws IOException, JOSEException {
		try (ConfigurableApplicationContext server = Applications.start(ResourceServer.class, Applications.OPEN);
				OpenWatch brief = new OpenWatch(server, WayIn.CLIENT_PORT, bearer(Duration.ofHours(1)), KEY);
				OpenWatch lasting = new OpenWatch(server, WayIn.CLIENT_PORT, bearer(Duration.ofDays(1)), KEY)) {
			server.getBean(JwtTimestampValidator.class)
				.setClock(java.time.Clock.fixed(Instant.now().plus(Duration.ofHours(2)), ZoneOffset.UTC));
			awaitCutOff(server, brief);
			assertReceivesEvent(server, lasting);
		}
	}

	@Test
	void authenticatorFindsTheCallerAgainAndCanReportAnOutage() throws IOException {
		try (ConfigurableApplicationContext server = Applications.start(Mapped.class, "kv.server.auth.enabled=true",
				"kv.server.auth.users.root.password=secret")) {
			Directory users = server.getBean(Directory.class);
			List.of("kept", "unreachable").forEach((name) -> users.add(name, "AGENT"));
			try (OpenWatch kept = new OpenWatch(server, WayIn.CLIENT_PORT, as("kept"), KEY);
					OpenWatch unreachable = new OpenWatch(server, WayIn.CLIENT_PORT, as("unreachable"), KEY)) {
				users.banned.add("unreachable");
				awaitRounds(server, users.lookupsOfKept);
				assertReceivesEvent(server, kept);
				unreachable.assertReceivesEvent();
			}
		}
	}

	@Test
	void mappedPrincipalDoesNotShowThatTheAuthenticatorWorks() throws IOException {
		try (ConfigurableApplicationContext server = Applications.start(Mapped.class, "kv.server.auth.enabled=true",
				"kv.server.auth.users.root.password=secret", "kv.server.auth.principals[0].name=kept",
				"kv.server.auth.principals[0].user=root")) {
			Directory users = server.getBean(Directory.class);
			List.of("kept", "agent").forEach((name) -> users.add(name, "AGENT"));
			try (OpenWatch operator = new OpenWatch(server, WayIn.CLIENT_PORT, as("kept"), KEY);
					OpenWatch agent = new OpenWatch(server, WayIn.CLIENT_PORT, as("agent"), KEY)) {
				users.failing.add("agent");
				awaitRounds(server, users.lookupsOfKept);
				assertReceivesEvent(server, operator);
				agent.assertReceivesEvent();
			}
		}
	}

	@Test
	void laterGlobalInterceptorMayChangeTheHeadersAndTheCaller() throws IOException {
		try (ConfigurableApplicationContext server = Applications.start(Enriched.class, Applications.OPEN,
				Applications.EXPOSE)) {
			Directory users = server.getBean(Directory.class);
			for (WayIn way : List.of(WayIn.APPLICATION_SERVER, WayIn.CLIENT_PORT)) {
				List.of("kept", "deleted").forEach((name) -> users.add(name, "AGENT"));
				users.plainInterceptions.set(0);
				try (OpenWatch kept = new OpenWatch(server, way, Map.of("login", as("kept").get("authorization")), KEY);
						OpenWatch anonymous = new OpenWatch(server, way, Map.of(), KEY);
						OpenWatch deleted = new OpenWatch(server, way, as("deleted"), KEY)) {
					users.users.remove("deleted");
					awaitCutOff(server, deleted);
					awaitRounds(server, users.lookupsOfKept);
					assertReceivesEvent(server, kept);
					anonymous.assertReceivesEvent();
					assertThat(users.plainInterceptions).as("two interceptors and three calls").hasValue(6);
				}
			}
		}
	}

	@Test
	void wrappedInterceptorCausesAWarningUnlessTheChecksAreOff(CapturedOutput output) throws IOException {
		try (ConfigurableApplicationContext off = Applications.start(Wrapped.class, Applications.OPEN,
				"kv.server.auth.recheck-interval=0")) {
			new OpenWatch(off, WayIn.CLIENT_PORT, as("alice"), KEY).close();
			assertThat(output).doesNotContain(UNCHECKED);
		}
		try (ConfigurableApplicationContext on = Applications.start(Wrapped.class, Applications.OPEN)) {
			new OpenWatch(on, WayIn.CLIENT_PORT, as("alice"), KEY).close();
			new OpenWatch(on, WayIn.CLIENT_PORT, as("alice"), KEY).close();
			assertThat(output).containsOnlyOnce(UNCHECKED);
		}
	}

	@Test
	void rateLimitCountsEachPrincipalSeparately() {
		try (ConfigurableApplicationContext server = Applications.start(Secured.class, Applications.OPEN,
				Applications.EXPOSE, "kv.server.interceptors.rate-limit.calls-per-second=0.0001",
				"kv.server.interceptors.rate-limit.burst=2")) {
			for (WayIn way : WayIn.values()) {
				for (String tenant : List.of("acme-" + way, "globex-" + way)) {
					server.getBean(Directory.class).add(tenant, "AGENT");
					Supplier<String> call = () -> way.call(server, KVGrpc.getPutMethod(), put("a"), as(tenant));
					assertThat(List.of(call.get(), call.get(), call.get())).as(tenant)
						.containsExactly("OK", "OK", "RESOURCE_EXHAUSTED etcdserver: too many requests");
				}
			}
		}
	}

	private OpenWatch watch(WayIn way, String user) throws IOException {
		this.directory.add(user, "AGENT");
		this.directory.banned.remove(user);
		return new OpenWatch(this.context, way, as(user), KEY);
	}

	private static Map<String, String> bearer(Duration life) throws JOSEException {
		SignedJWT token = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256),
				new JWTClaimsSet.Builder().subject("agent")
					.expirationTime(Date.from(Instant.now().plus(life)))
					.build());
		token.sign(new MACSigner(SIGNING_KEY));
		return Map.of("authorization", "Bearer " + token.serialize());
	}

	private static void awaitCutOff(ApplicationContext context, OpenWatch... watches) {
		await("the end of the streams").until(() -> {
			context.getBean(SteppedClock.class).step();
			return List.of(watches).stream().allMatch(OpenWatch::isCutOff);
		});
	}

	/** Waits for more rounds than an authenticator's failure may last. */
	private static void awaitRounds(ApplicationContext context, AtomicInteger lookups) {
		int before = lookups.get();
		await("several rounds").until(() -> {
			context.getBean(SteppedClock.class).step();
			return lookups.get() >= before + 6;
		});
	}

	private static void assertReceivesEvent(ApplicationContext context, OpenWatch watch) {
		context.getBean(KvServer.class).store().put(put(KEY)).join();
		watch.assertReceivesEvent();
	}

	private static AuthenticationProcessInterceptor basic(GrpcSecurity grpc) throws Exception {
		return grpc.authorizeRequests((requests) -> requests.allRequests().permitAll())
			.httpBasic(Customizer.withDefaults())
			.build();
	}

	/** The server's clock, which stands still between its steps. */
	static class SteppedClock implements Clock {

		private final AtomicLong nanos = new AtomicLong();

		private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

		@Override
		public long nanoTime() {
			return this.nanos.get();
		}

		@Override
		public Runnable onMove(Runnable listener) {
			this.listeners.add(listener);
			return () -> this.listeners.remove(listener);
		}

		void step() {
			this.nanos.addAndGet(Duration.ofMinutes(3).toNanos());
			this.listeners.forEach(Runnable::run);
		}

	}

	static class Directory implements UserDetailsService {

		final Map<String, Supplier<UserDetails>> users = new ConcurrentHashMap<>();

		final Set<String> banned = ConcurrentHashMap.newKeySet();

		final Set<String> failing = ConcurrentHashMap.newKeySet();

		final List<String> named = new CopyOnWriteArrayList<>();

		final AtomicInteger lookupsOfKept = new AtomicInteger();

		final AtomicInteger plainInterceptions = new AtomicInteger();

		void add(String name, String role) {
			this.users.put(name, () -> User.withUsername(name).password("{noop}secret").roles(role).build());
		}

		@Override
		public UserDetails loadUserByUsername(String name) {
			if (name.equals("kept")) {
				this.lookupsOfKept.incrementAndGet();
			}
			Supplier<UserDetails> user = this.users.get(name);
			if (user == null) {
				throw new UsernameNotFoundException(name);
			}
			return user.get();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import({ Directory.class, SteppedClock.class })
	static class Secured {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return basic(grpc);
		}

		@Bean
		KvGuard guard(Directory directory) {
			return (effect) -> {
				if (effect.writes("named")) {
					directory.named.add("principal=" + effect.principal() + " user=" + effect.user());
				}
				return !directory.banned.contains(effect.principal());
			};
		}

		/** Keeps the credentials away from what follows. */
		@Bean
		KvServerInterceptor forgetful(Directory directory) {
			return new KvServerInterceptor() {

				@Override
				public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
						ServerCallHandler<Q, A> next) {
					directory.plainInterceptions.incrementAndGet();
					headers.discardAll(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
					return next.startCall(call, headers);
				}

			};
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import({ Directory.class, SteppedClock.class })
	static class Mapped {

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return basic(grpc);
		}

		@Bean
		KvAuthenticator authenticator(Directory directory) {
			return (call, headers) -> {
				String name = requireNonNull(SecurityContextHolder.getContext().getAuthentication()).getName();
				if (directory.banned.contains(name)) {
					throw new AuthenticationServiceException("The directory of this tenant is down");
				}
				if (directory.failing.contains(name)) {
					throw new IllegalStateException("The database is down");
				}
				return "root";
			};
		}

	}

	/** One global interceptor supplies the credentials, and another removes them. */
	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import({ Directory.class, SteppedClock.class })
	static class Enriched {

		private static final Metadata.Key<String> AUTHORIZATION = Metadata.Key.of("authorization",
				Metadata.ASCII_STRING_MARSHALLER);

		@Bean
		@GlobalServerInterceptor
		ServerInterceptor enriching(Directory directory) {
			return changing(directory, (headers) -> {
				headers.discardAll(AUTHORIZATION);
				SecurityContextHolder.getContext()
					.setAuthentication(UsernamePasswordAuthenticationToken.authenticated("tenant", null,
							AuthorityUtils.createAuthorityList("PLAN_GOLD")));
			});
		}

		@Bean
		@GlobalServerInterceptor
		AuthenticationProcessInterceptor security(GrpcSecurity grpc) throws Exception {
			return basic(grpc);
		}

		@Bean
		@Order(-1_000)
		@GlobalServerInterceptor
		ServerInterceptor translating(Directory directory) {
			return changing(directory, (headers) -> {
				String login = headers.get(Metadata.Key.of("login", Metadata.ASCII_STRING_MARSHALLER));
				if (login != null) {
					headers.put(AUTHORIZATION, login);
				}
			});
		}

		private static ServerInterceptor changing(Directory directory, Consumer<Metadata> change) {
			return new ServerInterceptor() {

				@Override
				public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
						ServerCallHandler<Q, A> next) {
					directory.plainInterceptions.incrementAndGet();
					change.accept(headers);
					return next.startCall(call, headers);
				}

			};
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(SteppedClock.class)
	static class ResourceServer {

		@Bean
		JwtTimestampValidator expiry() {
			return new JwtTimestampValidator();
		}

		@Bean
		NimbusJwtDecoder decoder(JwtTimestampValidator expiry) {
			NimbusJwtDecoder decoder = NimbusJwtDecoder.withSecretKey(SIGNING_KEY).build();
			decoder.setJwtValidator(expiry);
			return decoder;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	@Import(Applications.Users.class)
	static class Wrapped {

		@Bean
		@GlobalServerInterceptor
		ServerInterceptor wrapper(GrpcSecurity grpc) throws Exception {
			ServerInterceptor security = basic(grpc);
			return new ServerInterceptor() {

				@Override
				public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
						ServerCallHandler<Q, A> next) {
					return security.interceptCall(call, headers, next);
				}

			};
		}

	}

}
