package dev.kvserver.spring.boot.internal.observation;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import brave.handler.MutableSpan;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.ObservationPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.spi.KvTracer;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.spring.boot.observation.DefaultKvClientObservationConvention;
import dev.kvserver.spring.boot.observation.KvClientObservationContext;
import dev.kvserver.spring.boot.observation.KvClientObservationConvention;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The requests of a client in the traces of a real tracer. */
@Timeout(300)
class ClientTracesTests {

	private final Traces traces = new Traces();

	@Test
	void requestWithoutAResponseEndsWithItsTimeoutOrCancellation() {
		this.traces.embedded().run((context) -> {
			List<CompletableFuture<?>> requests = new ArrayList<>();
			KvStore silent = (KvStore) Proxy.newProxyInstance(getClass().getClassLoader(),
					new Class<?>[] { KvStore.class }, (proxy, method, arguments) -> {
						requests.add(new CompletableFuture<>());
						return requests.get(requests.size() - 1);
					});
			try (KvClient client = KvClient.builder(silent)
				.tracer(context.getBean(KvTracer.class))
				.requestTimeout(Duration.ofMillis(1))
				.build()) {
				assertThatExceptionOfType(KvTimeoutException.class).isThrownBy(() -> client.put("a", "1"));
				client.store().range(RangeRequest.getDefaultInstance()).cancel(true);
			}
			MutableSpan put = this.traces.only("etcdserverpb.KV/Put");
			assertThat(put.tags()).containsEntry("rpc.grpc.status_code", "DEADLINE_EXCEEDED");
			assertThat(put.error()).isInstanceOf(KvTimeoutException.class);
			assertThat(this.traces.only("etcdserverpb.KV/Range").tags()).containsEntry("rpc.grpc.status_code",
					"CANCELLED");
			assertThat(requests.get(1)).isCancelled();
		});
	}

	@Test
	void combinedWritesAndTheirDependentStagesStayInTheTracesOfTheirCallers() {
		this.traces.embedded().run((context) -> {
			CompletableFuture<Boolean> open = new CompletableFuture<>();
			try (KvClient client = KvClient.builder(context.getBean(KvStore.class))
				.tracer(context.getBean(KvTracer.class))
				.requestTimeout(Duration.ofSeconds(60))
				.startAfter(open)
				.build()) {
				KvValues<String> values = KvValues.of(client, "", KvCodec.text());
				List<CompletableFuture<?>> chains = new ArrayList<>();
				Runnable chain = () -> chains
					.add(values.updateAsync("a", (value) -> value + "+").thenCompose((sum) -> client.deleteAsync("b")));
				List<MutableSpan> callers = new ArrayList<>();
				for (String name : List.of("alone", "first", "second")) {
					callers.add(this.traces.trace(context, name, chain::run));
				}
				chain.run();
				open.complete(true);
				chains.forEach(Futures::await);
				assertThat(callers.stream().map(this.traces::below)).containsExactly(
						List.of("Range", "Txn", "DeleteRange"), List.of("Txn", "DeleteRange"), List.of("DeleteRange"));
			}
		});
	}

	@Test
	void classThatNeedsTheClientCanConfigureObservations() {
		this.traces.embedded().withUserConfiguration(OwnConvention.class).run((context) -> {
			context.getBean(KvClient.class).put("a", "1");
			assertThat(this.traces.only("etcdserverpb.KV/Put").tags()).containsEntry("key", "a");
		});
	}

	@Configuration(proxyBeanMethods = false)
	static class OwnConvention {

		OwnConvention(KvClient client) {
			ClientInternals.of(client).reader().background().rangeAsync(Requests.range(Keys.of("early"))).join();
		}

		@Bean
		ObservationPredicate all() {
			return (name, context) -> true;
		}

		@Bean
		KvClientObservationConvention withKeys() {
			return new DefaultKvClientObservationConvention() {

				@Override
				public KeyValues getHighCardinalityKeyValues(KvClientObservationContext context) {
					return (context.getRequest() instanceof PutRequest put)
							? KeyValues.of("key", put.getKey().toStringUtf8()) : KeyValues.empty();
				}

			};
		}

	}

}
