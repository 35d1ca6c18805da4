package dev.kvserver.spring.session;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.spring.boot.internal.support.GeneratedSecrets;
import dev.kvserver.spring.boot.test.AutoConfigureTestKv.Transport;
import dev.kvserver.spring.boot.test.TestKvExtension;
import io.grpc.MethodDescriptor;
import jakarta.servlet.ServletContext;
import jakarta.servlet.http.HttpSessionEvent;
import jakarta.servlet.http.HttpSessionListener;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.session.autoconfigure.SessionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.EventListener;
import org.springframework.security.context.DelegatingApplicationListener;
import org.springframework.security.web.session.HttpSessionCreatedEvent;
import org.springframework.security.web.session.HttpSessionEventPublisher;
import org.springframework.session.events.AbstractSessionEvent;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;
import org.springframework.session.web.http.SessionEventHttpSessionListenerAdapter;
import org.springframework.web.context.WebApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Events only cost a transfer or a write if somebody listens. */
class SessionListenersTests {

	@RegisterExtension
	static final TestKvExtension server = TestKvExtension.builder().transport(Transport.IN_PROCESS).build();

	private final Queue<WatchCreateRequest> watches = new ConcurrentLinkedQueue<>();

	private final KvStore observed = new ForwardingKvStore() {

		@Override
		protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
				Function<KvStore, CompletableFuture<T>> send) {
			return send.apply(server.client().store());
		}

		@Override
		public Watch watch(WatchCreateRequest request, WatchListener listener) {
			SessionListenersTests.this.watches.add(request);
			return server.client().store().watch(request, listener);
		}

	};

	@AutoClose
	private final KvClient client = KvClient.builder(this.observed)
		.secrets(() -> List.of(GeneratedSecrets.ofProcess()))
		.build();

	private final WebApplicationContextRunner servlet = new WebApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvSessionAutoConfiguration.class, SessionAutoConfiguration.class))
		.withBean(KvClient.class, () -> this.client, (bean) -> bean.setDestroyMethodName(""))
		.withBean(DelegatingApplicationListener.class);

	@Test
	void valuesAreNotRequestedBeforeAListenerIsAdded() {
		this.servlet.run((context) -> {
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			KvSession session = sessions.createSession();
			sessions.save(session);
			assertThat(this.watches).isNotEmpty().noneMatch(WatchCreateRequest::getPrevKv);

			Queue<Object> events = new ConcurrentLinkedQueue<>();
			context.getSourceApplicationContext().addApplicationListener(events::add);
			sessions.deleteById(session.getId());
			await("the event").until(() -> events.stream().anyMatch(SessionDeletedEvent.class::isInstance));
		});
	}

	@ParameterizedTest
	@ValueSource(
			classes = { OfServlets.class, OfOneEvent.class, OfAllEvents.class, LazyLambda.class, OwnAdapter.class })
	void valuesAreRequestedForAListener(Class<?> listener) {
		this.servlet.withUserConfiguration(listener)
			.run((context) -> assertThat(this.watches).anyMatch(WatchCreateRequest::getPrevKv));
	}

	@Test
	void listenerForAttributesAloneHearsTheEndOfASession() {
		this.servlet.withUserConfiguration(HttpSessionTests.Removals.class).run((context) -> {
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			KvSession session = sessions.createSession();
			session.setAttribute("user", "ann");
			sessions.save(session);
			sessions.deleteById(session.getId());
			await("the removal")
				.until(() -> context.getBean(HttpSessionTests.Removals.class).removed.contains("user=ann"));
		});
	}

	@Test
	void valuesAreRequestedForAListenerOfTheParentContext() {
		new ApplicationContextRunner().withUserConfiguration(OfOneEvent.class)
			.run((parent) -> this.servlet.withParent(parent.getSourceApplicationContext())
				.run((context) -> assertThat(this.watches).anyMatch(WatchCreateRequest::getPrevKv)));
	}

	@ParameterizedTest
	@ValueSource(classes = { OfNewServletSessions.class, OfNewSessions.class, OfAllEvents.class,
			LazyLambdaOfNewSessions.class, OfSpringSecurity.class })
	void listenerForNewSessionsGetsThemWithoutASetting(Class<?> listener) {
		this.servlet.withUserConfiguration(listener).run((context) -> {
			// Spring Security's publisher needs what a web server would register.
			context.getBean(ServletContext.class)
				.setAttribute(WebApplicationContext.ROOT_WEB_APPLICATION_CONTEXT_ATTRIBUTE,
						context.getSourceApplicationContext());
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			sessions.save(sessions.createSession());
			await("the event").until(() -> context.getBean(Counter.class).created.get() == 1);
		});
	}

	@ParameterizedTest
	@ValueSource(classes = { OfServlets.class, OfOneEvent.class, LazyLambda.class })
	void newSessionIsOneWriteForOtherListeners(Class<?> listener) {
		this.servlet.withUserConfiguration(listener).run((context) -> {
			KvSessionRepository sessions = context.getBean(KvSessionRepository.class);
			long before = server.kv().revision();
			sessions.save(sessions.createSession());
			assertThat(server.kv().revision()).isEqualTo(before + 1);
		});
	}

	static class Counter {

		final AtomicInteger created = new AtomicInteger();

	}

	static class OfNewServletSessions extends Counter implements HttpSessionListener {

		@Override
		public void sessionCreated(HttpSessionEvent event) {
			this.created.incrementAndGet();
		}

	}

	static class OfNewSessions extends Counter {

		@EventListener(SessionCreatedEvent.class)
		void onCreated() {
			this.created.incrementAndGet();
		}

	}

	static class LazyLambdaOfNewSessions extends Counter {

		@Bean
		@Lazy
		ApplicationListener<AbstractSessionEvent> lazy() {
			return (event) -> this.created.incrementAndGet();
		}

	}

	@Import(HttpSessionEventPublisher.class)
	static class OfSpringSecurity extends Counter {

		@EventListener(HttpSessionCreatedEvent.class)
		void onCreated() {
			this.created.incrementAndGet();
		}

	}

	static class OfServlets implements HttpSessionListener {

	}

	static class OwnAdapter {

		@Bean
		SessionEventHttpSessionListenerAdapter ownAdapter() {
			return new SessionEventHttpSessionListenerAdapter(List.of(new OfServlets()));
		}

	}

	static class OfOneEvent {

		@EventListener(SessionExpiredEvent.class)
		void onExpired() {
		}

	}

	static class OfAllEvents extends Counter {

		@EventListener
		void onAny(Object event) {
			if (event instanceof SessionCreatedEvent) {
				this.created.incrementAndGet();
			}
		}

	}

	static class LazyLambda {

		@Bean
		@Lazy
		ApplicationListener<SessionDeletedEvent> lazy() {
			return (event) -> {
			};
		}

	}

}
