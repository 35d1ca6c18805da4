package dev.kvserver.spring.boot.internal.observation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

import brave.handler.MutableSpan;
import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.KvMirror;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.spring.boot.listener.KvListener;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import static org.assertj.core.api.Assertions.assertThat;

/** The calls of listeners in the traces of a real tracer. */
@Timeout(300)
class ListenerTracesTests {

	private final Traces traces = new Traces();

	@Test
	void watchListenerIsInTheTraceOfItsOpenerAsLongAsThatRuns() {
		this.traces.embedded().run((context) -> {
			KvClient client = context.getBean(KvClient.class);
			KvStore store = context.getBean(KvStore.class);
			MutableSpan opener = this.traces.trace(context, "opener", () -> {
				client.watch(KvWatchRequest.key("a"), (events) -> {
					client.get("b");
					throw new IllegalStateException("on purpose");
				}).started().get();
				store.put("a", ByteString.EMPTY, Duration.ofMinutes(1));
				this.traces.only("listener ListenerTracesTests");
			});
			store.put("a", ByteString.EMPTY, Duration.ofMinutes(1));
			List<MutableSpan> calls = this.traces.named("listener ListenerTracesTests", 2);
			assertThat(this.traces.children(opener)).containsExactly(calls.get(0));
			assertThat(this.traces.roots()).containsExactly(opener, calls.get(1));
			assertThat(calls).allSatisfy((call) -> {
				assertThat(this.traces.below(call)).containsExactly("Range");
				assertThat(call.error()).hasMessage("on purpose");
			});
		});
	}

	@Test
	void listenerOfACacheHasOneSpan() {
		this.traces.embedded().run((context) -> {
			KvClient client = context.getBean(KvClient.class);
			Traces.untracedClient(context).put("a", "1");
			KvMirror.open(client, "a", (changes) -> client.get("b")).started().get();
			MutableSpan call = this.traces.only("listener ListenerTracesTests");
			assertThat(this.traces.below(call)).containsExactly("Range");
			assertThat(this.traces.roots()).containsExactly(call);
		});
	}

	@Test
	void eachCallOfAnAnnotatedMethodIsATraceUntilItsResultIsDone() {
		this.traces.embedded().withBean("flags", Flags.class).run((context) -> {
			long revision = Traces.untracedClient(context).put("secret", "secret");
			MutableSpan plain = this.traces.only("listener flags.plain");
			assertThat(plain.tags()).containsExactlyInAnyOrderEntriesOf(
					Map.of("kv.listener", "flags.plain", "kv.events", "1", "kv.revision", "" + revision));
			assertThat(this.traces.below(plain)).containsExactly("Range");
			MutableSpan future = this.traces.only("listener flags.future");
			assertThat(this.traces.below(future)).containsExactly("Put", "DeleteRange");
			MutableSpan reactive = this.traces.only("listener flags.reactive");
			assertThat(this.traces.below(reactive)).containsExactly("work");
			assertThat(reactive.error()).hasMessage("on purpose");
			MutableSpan number = this.traces.only("listener flags.number");
			assertThat(number.error()).hasMessageNotContaining("secret").hasNoCause();
			assertThat(this.traces.roots()).containsExactlyInAnyOrder(plain, future, reactive, number);
		});
	}

	static final class Flags {

		private final KvClient client;

		private final ObservationRegistry registry;

		Flags(KvClient client, ObservationRegistry registry) {
			this.client = client;
			this.registry = registry;
		}

		@KvListener(key = "secret", fromRevision = 1)
		void plain(KvEvent event) {
			this.client.get("a");
		}

		@KvListener(key = "secret", fromRevision = 1)
		CompletionStage<?> future(KvEvent event) {
			return this.client.putAsync("a", ByteString.EMPTY).thenCompose((revision) -> this.client.deleteAsync("a"));
		}

		/** Finds its parent on another thread, as {@code WebClient} does. */
		@KvListener(key = "secret", fromRevision = 1)
		Mono<?> reactive(KvEvent event) {
			return Mono.deferContextual((context) -> {
				Observation.createNotStarted("work", this.registry)
					.parentObservation(context.get(ObservationThreadLocalAccessor.KEY))
					.start()
					.stop();
				return Mono.error(new IllegalStateException("on purpose"));
			}).subscribeOn(Schedulers.boundedElastic());
		}

		@KvListener(key = "secret", fromRevision = 1)
		void number(@Nullable Integer value) {
		}

	}

}
