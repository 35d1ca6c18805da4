package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.annotation.ReflectiveRuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.EventListener;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

@ExtendWith(OutputCaptureExtension.class)
class KvListenerTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class))
		.withPropertyValues("prefix.of.flags=flags/");

	@Test
	void methodsReceiveEvents() {
		this.contextRunner.withBean(Listeners.class).run((context) -> {
			Listeners listeners = context.getBean(Listeners.class);
			KvClient client = started(context);
			client.put("flags/a", "1");
			client.put("other", "2");
			client.delete("flags/a");
			KvEvent put = next(listeners.events);
			assertThat(put.keyText()).isEqualTo("flags/a");
			assertThat(put.isDelete()).isFalse();
			KvEvent deletion = next(listeners.events);
			assertThat(deletion.isDelete()).isTrue();
			assertThat(requireNonNull(deletion.previous()).text()).isEqualTo("1");
			assertThat(next(listeners.deletions)).containsExactly(deletion);
			assertThat(next(listeners.ofKey).text()).isEqualTo("2");
		});
	}

	@Test
	void listenersOfAChildContextReceiveEvents() {
		this.contextRunner.run((parent) -> new ApplicationContextRunner().withParent(parent)
			.withConfiguration(
					AutoConfigurations.of(KvClientAutoConfiguration.class, KvListenerAutoConfiguration.class))
			.withPropertyValues("prefix.of.flags=flags/")
			.withBean(Listeners.class)
			.run((child) -> {
				started(child).put("flags/a", "1");
				assertThat(next(child.getBean(Listeners.class).events).text()).isEqualTo("1");
			}));
	}

	@Test
	void initialValuesComeFirst() {
		this.contextRunner.withUserConfiguration(Seed.class)
			.withBean(InitialListener.class)
			.run((context) -> assertThat(next(context.getBean(InitialListener.class).events).text()).isEqualTo("seed"));
	}

	@Test
	void exceptionIsLoggedOnceAndTheNextEventComes(CapturedOutput output) {
		this.contextRunner.withBean(FailingListener.class).run((context) -> {
			KvClient client = started(context);
			client.put("a", "secret");
			client.put("b", "2");
			assertThat(next(context.getBean(FailingListener.class).events).keyText()).isEqualTo("b");
			assertThat(output.getOut().lines().filter((line) -> line.contains("has failed with PUT of 'a'")))
				.hasSize(1);
			assertThat(output).contains("on purpose").doesNotContain("secret");
		});
	}

	@Test
	void listenersLiveAsLongAsTheContextRuns() {
		this.contextRunner.withBean(Listeners.class).run((context) -> {
			KvListenerLifecycle lifecycle = context.getBean(KvListenerLifecycle.class);
			List<KvWatch> watches = lifecycle.watches();
			assertThat(watches).hasSize(3).allMatch(KvWatch::isRunning);
			context.getSourceApplicationContext().stop();
			assertThat(watches).noneMatch(KvWatch::isRunning);
			context.getSourceApplicationContext().start();
			started(context).put("flags/a", "1");
			assertThat(next(context.getBean(Listeners.class).events).text()).isEqualTo("1");
		});
	}

	@Test
	void listenersOfRemoteServersSurviveARestartOfThePort() {
		try (RemoteServer remote = new RemoteServer(null)) {
			KvServer server = remote.server();
			this.contextRunner.withBean(Listeners.class)
				.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + remote.endpoint())
				.run((context) -> {
					started(context);
					server.drain();
					server.stopListening();
					server.store().put("flags/a", ByteString.copyFromUtf8("while away"), Duration.ofSeconds(30));
					server.listen();
					assertThat(next(context.getBean(Listeners.class).events).text()).isEqualTo("while away");
				});
		}
	}

	@Test
	void listenerBehindACompactionGetsTheKeysAndIsToldOfDeletions() {
		try (RemoteServer remote = new RemoteServer(null)) {
			KvServer server = remote.server();
			this.contextRunner.withBean(GapListener.class)
				.withPropertyValues("kv.server.mode=external", "kv.client.endpoints=" + remote.endpoint())
				.run((context) -> {
					started(context);
					server.drain();
					server.stopListening();
					server.store().put("flags/a", ByteString.copyFromUtf8("while away"), Duration.ofSeconds(30));
					long revision = server.store().put("other", ByteString.EMPTY, Duration.ofSeconds(30));
					server.store().compact(CompactionRequest.newBuilder().setRevision(revision).build()).get();
					server.listen();
					GapListener listener = context.getBean(GapListener.class);
					KvDeletionsMissedEvent missed = next(listener.missed);
					assertThat(missed.listener()).endsWith("GapListener.changed");
					assertThat(missed.revision()).isEqualTo(revision);
					assertThat(next(listener.values)).isEqualTo("while away");
					assertThat(next(listener.puts)).isEqualTo("while away");
					assertThat(listener.missed).isEmpty();
				});
		}
	}

	@Test
	void keyCannotForgeALineOfTheLog(CapturedOutput output) {
		this.contextRunner.withBean(FailingListener.class).run((context) -> {
			KvClient client = started(context);
			client.put("a\nINFO forged", "secret");
			client.put("b", "2");
			next(context.getBean(FailingListener.class).events);
			assertThat(output).contains("PUT of 'a\\x0aINFO forged'").doesNotContain("\nINFO forged");
		});
	}

	@Test
	void lazyBeanReceivesEventsAfterItsCreation() {
		this.contextRunner.withUserConfiguration(LazyListener.class).run((context) -> {
			assertThat(context.getBean(KvListenerLifecycle.class).watches()).isEmpty();
			InitialListener listener = context.getBean(InitialListener.class);
			started(context).put("seed", "later");
			assertThat(next(listener.events).text()).isEqualTo("later");
		});
	}

	@Test
	void listenersAreCalledInAnApplicationThatInitializesLazily() {
		this.contextRunner
			.withInitializer(
					(context) -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
			.withBean(InitialListener.class)
			.run((context) -> {
				assertThat(context.getBean(KvListenerLifecycle.class).watches()).hasSize(1);
				context.getBean(KvClient.class).put("seed", "later");
				assertThat(next(context.getBean(InitialListener.class).events).text()).isEqualTo("later");
			});
	}

	@Test
	void methodThatTakesSomethingElseFailsTheStart() {
		this.contextRunner.withBean("wrong", WrongListener.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.isInstanceOf(IllegalStateException.class)
				.hasMessageContaining("WrongListener.changed(dev.kvserver.client.watch.KvEvent,java.lang.String)")
				.hasMessageContaining("'wrong'")
				.hasMessageContaining("one List<KvEvent>, or a value"));
	}

	@Test
	void keyTogetherWithAPrefixFailsTheStart() {
		this.contextRunner.withBean(ContradictoryListener.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("A key and a prefix cannot be used together"));
	}

	@Test
	void prototypeFailsWithAClearMessage() {
		this.contextRunner.withUserConfiguration(PrototypeListener.class)
			.run((context) -> assertThatException().isThrownBy(() -> context.getBean(Listeners.class))
				.havingRootCause()
				.withMessageContaining("must be a singleton"));
	}

	@Test
	void infrastructureIsMarkedAsSuch() {
		this.contextRunner.run((context) -> {
			for (String name : List.of("kvListenerBeanPostProcessor", "kvListenerLifecycle")) {
				assertThat(context.getBeanFactory().getBeanDefinition(name).getRole())
					.isEqualTo(BeanDefinition.ROLE_INFRASTRUCTURE);
			}
		});
	}

	@Test
	void withoutAClientThereAreNoListeners() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(KvListenerAutoConfiguration.class))
			.run((context) -> assertThat(context).doesNotHaveBean(KvListenerLifecycle.class)
				.doesNotHaveBean(KvListenerBeanPostProcessor.class));
	}

	@Test
	void initialValuesAreDeliveredAgainAfterARestart() {
		this.contextRunner.withBean(RestartingListener.class).withUserConfiguration(Seed.class).run((context) -> {
			BlockingQueue<String> received = context.getBean(RestartingListener.class).received;
			for (String key : List.of("seed", "seed", "seed2", "seed3")) {
				assertThat(next(received)).isEqualTo(key);
			}
			started(context).put("seed4", "");
			assertThat(next(received)).isEqualTo("seed4");
		});
	}

	@Test
	void listenersWithSeveralClientsFailTheStart() {
		this.contextRunner.withUserConfiguration(TwoClients.class).run((context) -> assertThat(context).hasNotFailed());
		this.contextRunner.withUserConfiguration(TwoClients.class)
			.withBean("initial", InitialListener.class)
			.run((context) -> assertThat(context).getFailure()
				.isInstanceOf(ApplicationContextException.class)
				.cause()
				.isInstanceOf(IllegalStateException.class)
				.hasMessageContaining("InitialListener.changed")
				.hasMessageContaining("'initial'")
				.hasMessageContaining("one, other"));
	}

	@Test
	void methodsCanBeCalledInANativeImage() throws NoSuchMethodException {
		RuntimeHints hints = new RuntimeHints();
		new ReflectiveRuntimeHintsRegistrar().registerRuntimeHints(hints, Listeners.class);
		Method method = Listeners.class.getDeclaredMethod("flagChanged", KvEvent.class);
		assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(method)).accepts(hints);
	}

	/** Waits until all listeners receive events. */
	private static KvClient started(ApplicationContext context) throws Exception {
		for (KvWatch watch : context.getBean(KvListenerLifecycle.class).watches()) {
			watch.started().get(30, TimeUnit.SECONDS);
		}
		return context.getBean(KvClient.class);
	}

	private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
		return requireNonNull(queue.poll(30, TimeUnit.SECONDS), "nothing was received");
	}

	static class Listeners {

		private final BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();

		private final BlockingQueue<List<KvEvent>> deletions = new LinkedBlockingQueue<>();

		private final BlockingQueue<KvEvent> ofKey = new LinkedBlockingQueue<>();

		@KvListener(prefix = "${prefix.of.flags}", previousValues = true)
		void flagChanged(KvEvent event) {
			this.events.add(event);
		}

		@KvListener(prefix = "flags/", types = KvEvent.Type.DELETE, previousValues = true)
		public void flagsDeleted(List<KvEvent> deleted) {
			this.deletions.add(deleted);
		}

		@KvListener(key = "other")
		@SuppressWarnings("UnusedMethod") // private methods are called, too
		private void otherChanged(KvEvent event) {
			this.ofKey.add(event);
		}

	}

	static class InitialListener {

		private final BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();

		@KvListener(key = "seed", initialValues = true)
		void changed(KvEvent event) {
			this.events.add(event);
		}

	}

	static class RestartingListener {

		private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		private final AtomicBoolean restarted = new AtomicBoolean();

		private final ObjectProvider<KvListenerLifecycle> lifecycle;

		RestartingListener(ObjectProvider<KvListenerLifecycle> lifecycle) {
			this.lifecycle = lifecycle;
		}

		@KvListener(prefix = "seed", initialValues = true)
		void changed(KvEvent event) {
			this.received.add(event.keyText());
			if (this.restarted.compareAndSet(false, true)) {
				this.lifecycle.getObject().stop();
				this.lifecycle.getObject().start();
			}
		}

	}

	static class GapListener {

		final BlockingQueue<String> values = new LinkedBlockingQueue<>();

		final BlockingQueue<String> puts = new LinkedBlockingQueue<>();

		final BlockingQueue<KvDeletionsMissedEvent> missed = new LinkedBlockingQueue<>();

		@KvListener(prefix = "flags/")
		void changed(String value) {
			this.values.add(value);
		}

		@KvListener(prefix = "flags/", types = KvEvent.Type.PUT)
		void put(String value) {
			this.puts.add(value);
		}

		@EventListener
		void missed(KvDeletionsMissedEvent event) {
			this.missed.add(event);
		}

	}

	static class FailingListener {

		private final BlockingQueue<KvEvent> events = new LinkedBlockingQueue<>();

		@KvListener
		void changed(KvEvent event) {
			if (event.keyText().startsWith("a")) {
				throw new IllegalArgumentException("on purpose");
			}
			this.events.add(event);
		}

	}

	static class WrongListener {

		@KvListener(prefix = "a/")
		void changed(KvEvent event, String key) {
			throw new AssertionError(event + key);
		}

	}

	static class ContradictoryListener {

		@KvListener(prefix = "a/", key = "b")
		void changed(KvEvent event) {
			throw new AssertionError(event);
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class Seed {

		@Bean
		Object seed(KvClient client) {
			client.put("seed3", "");
			client.put("seed2", "");
			return client.put("seed", "seed");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class TwoClients {

		@Bean
		KvClient one(KvStore store) {
			return KvClient.builder(store).build();
		}

		@Bean
		KvClient other(KvStore store) {
			return KvClient.builder(store).build();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class LazyListener {

		@Bean
		@Lazy
		InitialListener listener() {
			return new InitialListener();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class PrototypeListener {

		@Bean
		@Scope("prototype")
		Listeners listeners() {
			return new Listeners();
		}

	}

}
