package dev.kvserver.spring.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.internal.sharing.DeclaredBeans;
import dev.kvserver.spring.boot.internal.sharing.SharedFeature;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.TestKvExtension;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.boot.webflux.autoconfigure.WebSessionIdResolverAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.session.IndexResolver;
import org.springframework.session.MapSession;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.ReactiveMapSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.web.http.SessionRepositoryFilter;
import org.springframework.test.web.reactive.server.ExchangeResult;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class SessionConfigurationTests {

	@RegisterExtension
	static final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	private static final AutoConfigurations SESSIONS = AutoConfigurations.of(KvSessionAutoConfiguration.class,
			SessionAutoConfiguration.class);

	private final WebApplicationContextRunner servlet = new WebApplicationContextRunner().withConfiguration(SESSIONS)
		.withBean(KvClient.class, server::client, (bean) -> bean.setDestroyMethodName(""));

	private final ReactiveWebApplicationContextRunner reactive = new ReactiveWebApplicationContextRunner()
		.withConfiguration(SESSIONS)
		.withConfiguration(AutoConfigurations.of(WebSessionIdResolverAutoConfiguration.class))
		.withBean(KvClient.class, server::client, (bean) -> bean.setDestroyMethodName(""));

	@Test
	void filterThatCannotBeReplacedFailsTheStart() {
		BeanFactoryPostProcessor otherClass = (beans) -> {
			BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beans;
			registry.removeBeanDefinition("springSessionRepositoryFilter");
			registry.registerBeanDefinition("springSessionRepositoryFilter", new RootBeanDefinition(OtherFilter.class));
		};
		this.servlet.withBean(BeanFactoryPostProcessor.class, () -> otherClass)
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContainingAll("must replace", OtherFilter.class.getName()));
	}

	@Test
	void sessionsAreASharedFeature() {
		ContextConsumer<ConfigurableApplicationContext> declared = (
				context) -> assertThat(context.getBean("kvSessionFeature", SharedFeature.class).declared())
					.accepts(new DeclaredBeans(context.getBeanFactory()));
		this.servlet.run(declared);
		this.reactive.run(declared);
	}

	@ParameterizedTest
	@CsvSource({ "spring.application.name=shop, sessions/shop/", "spring.application.name=a/b, sessions/a%2Fb/",
			"spring.application.name=, sessions/com.example.shop/", "kv.session.prefix=web, web/" })
	void eachApplicationHasItsOwnKeys(String property, String prefix) {
		this.servlet.withPropertyValues(property)
			.withInitializer((context) -> AutoConfigurationPackages
				.register((BeanDefinitionRegistry) context.getBeanFactory(), "com.example.shop"))
			.run((context) -> {
				KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
				sessions.save(sessions.createSession());
				assertThat(server.kv().dump().keySet()).allMatch((key) -> key.startsWith(prefix))
					.anyMatch((key) -> key.startsWith(prefix + "data/"));
			});
	}

	@ParameterizedTest
	@CsvSource({ "spring.session.timeout=5m, 300", "spring.session.timeout=-1, -1", "other=0, 1800" })
	void timeoutIsThatOfSpringBoot(String property, long seconds) {
		this.servlet.withPropertyValues(property)
			.run((context) -> assertThat(
					context.getBean(KvSessionRepository.class).createSession().getMaxInactiveInterval())
				.hasSeconds(seconds));
	}

	@ParameterizedTest
	@CsvSource({ "other=0, 5", "kv.session.save-mode=on-set-attribute, 0" })
	void objectThatIsChangedInPlaceIsSavedByDefault(String property, int items) {
		this.servlet.withPropertyValues(property).run((context) -> {
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			KvSession created = sessions.createSession();
			created.setAttribute("cart", new ArrayList<String>());
			sessions.save(created);
			for (int request = 0; request < 5; request++) {
				KvSession session = requireNonNull(sessions.findById(created.getId()));
				session.<List<String>>getRequiredAttribute("cart").add("tea");
				sessions.save(session);
			}
			assertThat(requireNonNull(sessions.findById(created.getId())).<List<String>>getAttribute("cart"))
				.hasSize(items);
		});
	}

	/** Each decoded copy of the set has another order, and so other bytes. */
	@Test
	void sessionThatIsOnlyReadIsNotWritten() {
		this.servlet.run((context) -> {
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			KvSession created = sessions.createSession();
			created.setAttribute("map", new HashMap<>(Map.of("tea", 1)));
			created.setAttribute("set", new HashSet<>(IntStream.range(0, 50).mapToObj(AtomicInteger::new).toList()));
			sessions.save(created);
			List<KvEntry> before = server.client().getAll("");
			KvSession session = requireNonNull(sessions.findById(created.getId()));
			assertThat(session.getAttributeNames()).allMatch((name) -> session.getAttribute(name) != null);
			sessions.save(session);
			assertThat(server.client().getAll("")).isEqualTo(before);
		});
	}

	@Test
	void beansAndPropertiesReplaceTheDefaults() {
		this.servlet.withUserConfiguration(Replacements.class)
			.withPropertyValues("kv.session.flush-mode=immediate", "kv.session.save-mode=always")
			.run((context) -> {
				KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
				sessions.createSession().setAttribute("tenant", new StringJoiner("").add("a"));
				KvSession session = requireNonNull(sessions.findById("fixed"));
				session.<StringJoiner>getRequiredAttribute("tenant").add("cme");
				sessions.save(session);
				assertThat(sessions.findByIndexNameAndIndexValue("tenant", "acme")).containsOnlyKeys("fixed");
				assertThat(
						requireNonNull(context.getBean(SessionStore.class).find("fixed").join()).content().attributes())
					.containsEntry("tenant", ByteString.copyFromUtf8("acme"));
			});
	}

	@Test
	void applicationDoesNotGetJavaSerializationAsItsCodec() {
		record Orders(Optional<KvCodec<Object>> codec) {
		}
		this.servlet.withBean(Orders.class)
			.run((context) -> assertThat(context.getBean(Orders.class).codec()).isEmpty());
	}

	@Test
	void mistakesFailTheStart() {
		new WebApplicationContextRunner().withConfiguration(SESSIONS)
			.withConfiguration(AutoConfigurations.of(KvClientAutoConfiguration.class))
			.withPropertyValues("kv.client.endpoints=127.0.0.1:1")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("kv.encryption.secret"));
		this.reactive.withPropertyValues("kv.session.flush-mode=immediate")
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("kv.session.flush-mode"));
	}

	@Test
	void metersCountSessions() {
		this.servlet.withPropertyValues("kv.session.created-events=true").run((context) -> {
			MeterRegistry registry = new SimpleMeterRegistry();
			context.getBean(SessionMeters.class).bindTo(registry);
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			List<KvSession> created = Stream.generate(sessions::createSession).limit(3).toList();
			created.forEach(sessions::save);
			created.get(1).changeSessionId();
			sessions.save(created.get(1));
			sessions.deleteById(created.get(0).getId());
			await("the gauge").until(() -> registry.get("kv.session.active").gauge().value() == 2);
			assertThat(registry.get("kv.session.evicted.logins").functionCounter().count()).isZero();
			server.kv().advance(Duration.ofMinutes(31));
			context.getBean(SessionStore.class).cleanup().sweep().join();
			Map.of("created", 3, "deleted", 1, "expired", 2)
				.forEach((type, count) -> await(type).until(
						() -> registry.get("kv.session.events").tag("type", type).functionCounter().count() == count));
		});
	}

	@Test
	void timeoutOfZeroFailsTheStart() {
		this.servlet.withPropertyValues("spring.session.timeout=0")
			.run((context) -> assertThat(context).getFailure()
				.hasMessageContaining("Set 'spring.session.timeout' to -1"));
	}

	@Test
	void newSessionIsOneWrite() {
		this.servlet.run((context) -> {
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			long before = server.kv().revision();
			sessions.save(sessions.createSession());
			assertThat(server.kv().revision()).isEqualTo(before + 1);
			assertThat(server.kv().dump().keySet()).map((key) -> key.split("/", -1)[2])
				.containsExactly("access", "data");
		});
	}

	@Test
	void backsOff() {
		this.servlet.withPropertyValues("kv.session.enabled=false")
			.run((context) -> assertThat(context).doesNotHaveBean(SessionStore.class)
				.doesNotHaveBean(SessionRepositoryFilter.class));
		this.reactive.withBean(ReactiveMapSessionRepository.class, () -> new ReactiveMapSessionRepository(Map.of()))
			.run((context) -> assertThat(context).doesNotHaveBean(SessionStore.class));
		new ApplicationContextRunner().withConfiguration(SESSIONS)
			.withBean(KvClient.class, server::client, (bean) -> bean.setDestroyMethodName(""))
			.run((context) -> assertThat(context).doesNotHaveBean(SessionStore.class));
	}

	@Test
	void reactiveApplicationKeepsItsSessionsInTheStore() {
		RouterFunction<ServerResponse> visits = RouterFunctions.route()
			.GET("/",
					(request) -> request.session()
						.mapNotNull(
								(session) -> session.getAttributes().merge("visits", 1, (a, b) -> (int) a + (int) b))
						.flatMap((count) -> ServerResponse.ok().bodyValue(count.toString())))
			.build();
		this.reactive.withConfiguration(AutoConfigurations.of(WebFluxAutoConfiguration.class))
			.withBean(RouterFunction.class, () -> visits)
			.withPropertyValues("server.reactive.session.timeout=10s", "server.reactive.session.cookie.name=SID")
			.run((context) -> {
				WebTestClient web = WebTestClient.bindToApplicationContext(context)
					.configureClient()
					.responseTimeout(Duration.ofMinutes(2))
					.build();
				ExchangeResult first = web.get().uri("/").exchange().expectStatus().isOk().returnResult(String.class);
				String id = requireNonNull(first.getResponseCookies().getFirst("SID"), first::toString).getValue();
				web.get().uri("/").cookie("SID", id).exchange().expectBody(String.class).isEqualTo("2");
				server.kv().advance(Duration.ofSeconds(11));
				web.get().uri("/").cookie("SID", id).exchange().expectBody(String.class).isEqualTo("1");
			});
	}

	/** Not a {@code @Configuration}, so that other tests do not find it. */
	static class Replacements {

		@Bean
		SessionIdGenerator ids() {
			return () -> "fixed";
		}

		@Bean
		KvCodec<Object> kvSessionCodec() {
			return KvCodec.of((value) -> ByteString.copyFromUtf8(value.toString()),
					(bytes) -> new StringJoiner("").add(bytes.toStringUtf8()));
		}

		@Bean
		IndexResolver<Session> tenants() {
			return (session) -> Map.of("tenant", String.valueOf(session.<Object>getAttribute("tenant")));
		}

	}

	static class OtherFilter extends SessionRepositoryFilter<MapSession> {

		OtherFilter() {
			super(new MapSessionRepository(new HashMap<>()));
		}

	}

}
