package dev.kvserver.spring.boot.internal.listener;

import java.time.Duration;
import java.time.Month;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.fixture.InMemoryServer;
import dev.kvserver.spring.boot.listener.KvListener;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Listener methods with values instead of events. */
class KvListenerValueTests {

	private final ApplicationContextRunner contextRunner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(InMemoryServer.class, KvClientAutoConfiguration.class,
				KvListenerAutoConfiguration.class));

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void valuesAreConvertedByTheApplicationsConverters(CapturedOutput output) {
		this.contextRunner.withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration.class))
			.withBean(Values.class)
			.run((context) -> {
				BlockingQueue<String> received = context.getBean(Values.class).received;
				KvClient client = started(context);
				client.put("timeout", "5s");
				assertThat(next(received)).isEqualTo("timeout PT5S");
				client.put("order", "{\"customer\":\"a\",\"items\":[1,2]}");
				assertThat(next(received)).isEqualTo("order a [1, 2]");
				client.put("order", "no json");
				client.delete("order");
				assertThat(next(received)).isEqualTo("order is gone");
				client.put("prices", "{\"a\":1}");
				assertThat(next(received)).isEqualTo("{a=1}");
				assertThat(output).contains("is not called for PUT of 'order'")
					.doesNotContain("customer\":\"a\"")
					.doesNotContain("Unrecognized token");
			});
	}

	@Test
	void inheritedMethodReceivesTheTypeThatTheSubclassNames() {
		this.contextRunner.withBean(JsonMapper.class, JsonMapper::shared).withBean(Orders.class).run((context) -> {
			BlockingQueue<String> received = context.getBean(Orders.class).received;
			KvClient client = started(context);
			client.put("one", "{\"customer\":\"a\"}");
			assertThat(next(received)).isEqualTo("Order[customer=a, items=null]");
			client.put("many", "[{\"customer\":\"b\"}]");
			assertThat(next(received)).isEqualTo("many [Order[customer=b, items=null]]");
			client.put("array", "[{\"customer\":\"c\"}]");
			assertThat(next(received)).isEqualTo("[Order[customer=c, items=null]]");
			client.put("nested", "{\"x\":[{\"customer\":\"d\"}]}");
			assertThat(next(received)).isEqualTo("{x=[Order[customer=d, items=null]]}");
		});
	}

	@Test
	void enumIsReadFromItsNumberInJsonOrFromItsName() {
		this.contextRunner.withBean(JsonMapper.class, JsonMapper::shared).withBean(Months.class).run((context) -> {
			BlockingQueue<String> received = context.getBean(Months.class).received;
			KvClient client = started(context);
			List.of("5", "13", "null", "june").forEach((text) -> client.put("one", text));
			assertThat(next(received)).isEqualTo("MAY");
			assertThat(next(received)).isEqualTo("JUNE");
		});
	}

	@Test
	void applicationWithoutJsonListenersCanHaveSeveralMappers() {
		this.contextRunner.withBean("a", JsonMapper.class, JsonMapper::shared)
			.withBean("b", JsonMapper.class, JsonMapper::shared)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void typeThatNothingConvertsFailsTheStart() {
		this.contextRunner.withBean(Values.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("need a JsonMapper, or a KvValueConverter"));
	}

	@Test
	void methodsAreCalledOnVirtualThreadsIfTheApplicationHasThem() {
		this.contextRunner.withPropertyValues("spring.threads.virtual.enabled=true")
			.withBean(Threads.class)
			.run((context) -> {
				started(context).put("a", "1");
				assertThat(next(context.getBean(Threads.class).names)).startsWith("VirtualThread");
			});
	}

	private static KvClient started(ApplicationContext context) throws Exception {
		for (KvWatch watch : context.getBean(KvListenerLifecycle.class).watches()) {
			watch.started().get(30, TimeUnit.SECONDS);
		}
		return context.getBean(KvClient.class);
	}

	private static String next(BlockingQueue<String> queue) throws InterruptedException {
		return requireNonNull(queue.poll(30, TimeUnit.SECONDS), "nothing was received");
	}

	record Order(String customer, List<Integer> items) {

	}

	static class Values {

		private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		@KvListener(key = "timeout")
		void timeout(Duration timeout, KvEvent event) {
			this.received.add(event.keyText() + " " + timeout);
		}

		@KvListener(key = "order")
		void order(@Nullable Order order) {
			this.received.add((order != null) ? "order " + order.customer() + " " + order.items() : "order is gone");
		}

		@KvListener(key = "prices")
		void prices(Map<String, Integer> prices) {
			this.received.add(prices.toString());
		}

	}

	abstract static class Receiver<T> {

		final BlockingQueue<String> received = new LinkedBlockingQueue<>();

		@KvListener(key = "one")
		void one(T value) {
			this.received.add(String.valueOf(value));
		}

		@KvListener(key = "many")
		void many(List<T> values, KvEvent event) {
			this.received.add(event.keyText() + " " + values);
		}

		@KvListener(key = "array")
		void array(T[] values) {
			this.received.add(List.of(values).toString());
		}

		@KvListener(key = "nested")
		void nested(Map<String, ? extends List<? extends T>> values) {
			this.received.add(values.toString());
		}

	}

	static class Orders extends Receiver<Order> {

	}

	static class Months extends Receiver<Month> {

	}

	static class Threads {

		private final BlockingQueue<String> names = new LinkedBlockingQueue<>();

		@KvListener(key = "a")
		void changed(String value) {
			this.names.add(Thread.currentThread().toString());
		}

	}

}
