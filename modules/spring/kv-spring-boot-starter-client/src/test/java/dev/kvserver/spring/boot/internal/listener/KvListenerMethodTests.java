package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchListener;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.spring.boot.listener.KvValueConverter;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

class KvListenerMethodTests {

	private final CompletableFuture<Void> stopped = new CompletableFuture<>();

	private final List<String> received = new ArrayList<>();

	@Test
	void remainingEventsAreNotDeliveredAfterTheStop() throws NoSuchMethodException {
		KvWatchListener listener = listener("changed", KvEvent.class);
		listener.onEvents(List.of(event("a"), event("stop"), event("b"), event("c")));
		listener.onEvents(List.of(event("d")));
		assertThat(this.received).containsExactly("a", "stop");
	}

	@Test
	void noListIsDeliveredAfterTheStop() throws NoSuchMethodException {
		KvWatchListener listener = listener("allChanged", List.class);
		listener.onEvents(List.of(event("a"), event("stop"), event("b")));
		listener.onEvents(List.of(event("c")));
		assertThat(this.received).containsExactly("a", "stop", "b");
	}

	@Test
	void deletionsNeedAValueThatCanBeNull() throws NoSuchMethodException {
		Method method = Listener.class.getDeclaredMethod("limitChanged", int.class);
		KvWatchRequest all = KvWatchRequest.prefix("");
		assertThatIllegalStateException()
			.isThrownBy(() -> new KvListenerMethod(new Listener(), "bean", method, all, false, null))
			.withMessageContaining("use Integer instead of int");
		assertThat(new KvListenerMethod(new Listener(), "bean", method, all.onlyPuts(), false, null).invoker().name())
			.isNotEmpty();
	}

	private KvWatchListener listener(String method, Class<?> parameter) throws NoSuchMethodException {
		Listener bean = new Listener();
		return new KvListenerMethod(bean, "bean", Listener.class.getDeclaredMethod(method, parameter),
				KvWatchRequest.prefix(""), false, null)
			.listener(this.stopped, new NoValues(), null, (event) -> {
			});
	}

	private static KvEvent event(String key) {
		return KvEvent.of(KvEvent.Type.PUT, KvEntry.of(ByteString.copyFromUtf8(key), ByteString.EMPTY, 1, 1, 1, 0),
				null);
	}

	/** Not used, since the methods only have events. */
	private static final class NoValues implements KvValueConverter {

		@Override
		public boolean supports(Type type) {
			return false;
		}

		@Override
		public Object convert(ByteString value, Type type) {
			throw new AssertionError(type);
		}

	}

	/** Stops the listeners when it receives a certain event. */
	final class Listener {

		void changed(KvEvent event) {
			KvListenerMethodTests.this.received.add(event.keyText());
			if (event.keyText().equals("stop")) {
				KvListenerMethodTests.this.stopped.complete(null);
			}
		}

		void limitChanged(int limit) {
			KvListenerMethodTests.this.received.add(Integer.toString(limit));
		}

		void allChanged(List<KvEvent> events) {
			events.forEach(this::changed);
		}

	}

}
