package dev.kvserver.client.value;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.api.KvStore;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TwoInstances;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** No result depends on the local copy of an embedded store, which can be behind. */
class LocalReadTests {

	private static final KvCodec<Integer> NUMBERS = KvCodec.of((number) -> KvCodec.text().encode(number.toString()),
			(bytes) -> Integer.valueOf(bytes.toStringUtf8()));

	@AutoClose
	private final TwoInstances instances = new TwoInstances();

	private final LaggingStore store = new LaggingStore(this.instances.store);

	private final VirtualTimer timer = new VirtualTimer();

	private final KvValues<Integer> values = KvValues.of(
			this.instances.client(this.store, (builder) -> ClientInternals.withTimer(builder, this.timer)), "",
			NUMBERS);

	private final KvClient other = this.instances.far;

	/** Changes the key, while the local copy stays at an earlier value. */
	private void change(@Nullable String stale, @Nullable String current) {
		this.store.localRevision = this.other.put((stale != null) ? "a" : "unrelated", String.valueOf(stale));
		if (current != null) {
			this.other.put("a", current);
		}
		else {
			this.other.delete("a");
		}
	}

	@ParameterizedTest
	@CsvSource({ "1, 5, 6", "1, , ", ", 5, 6", "undecodable, 5, 6", "-1, 5, 6", "100, 5, 6", "1, 100, 100" })
	void updateHasTheOutcomeOfTheCurrentValue(@Nullable String stale, @Nullable String current,
			@Nullable Integer expected) {
		change(stale, current);
		Integer result = this.values.update("a", (value) -> {
			if (value != null && value < 0) {
				throw new IllegalStateException();
			}
			return (value != null) ? Integer.valueOf(Math.min(value + 1, 100)) : null;
		});
		assertThat(result).isEqualTo(expected).isEqualTo(this.values.get("a"));
		assertThat(this.store.localReads).hasValue(1);
	}

	@Test
	void updateReadsLinearizablyAfterAConflict() {
		change("1", "2");
		List<@Nullable Integer> seen = new ArrayList<>();
		for (int next : List.of(3, 4)) {
			this.values.update("a", (value) -> {
				seen.add(value);
				return next;
			});
		}
		assertThat(seen).containsExactly(1, 2, 3);
	}

	@ParameterizedTest
	@CsvSource({ "1, , 7", ", 5, 5", "1, 5, 5" })
	void putIfAbsentHasTheOutcomeOfTheCurrentValue(@Nullable String stale, @Nullable String current, int expected) {
		change(stale, current);
		assertThat(this.values.putIfAbsent("a", 7)).isEqualTo(current == null);
		assertThat(this.values.get("a")).isEqualTo(expected);
	}

	@ParameterizedTest
	@CsvSource({ "1, ", ", 5", "1, 5" })
	void deleteHasTheOutcomeOfTheCurrentValue(@Nullable String stale, @Nullable String current) {
		change(stale, current);
		assertThat(this.values.delete("a")).isEqualTo(current != null);
		assertThat(this.other.get("a")).isNull();
	}

	@Test
	void deleteDoesNotReportAValueThatHasExpiredSinceTheLocalCopy() {
		this.store.localRevision = this.other.put("a", "1");
		this.values.put("a", 2, Duration.ofHours(1));
		this.timer.advance(Duration.ofHours(2));
		assertThat(this.values.delete("a")).isFalse();
	}

	@Test
	void storeThatMayBeExternalIsNotReadLocally() {
		KvValues<Integer> wrapped = KvValues.of(this.instances.client(new ForwardingStore(this.store)), "", NUMBERS);
		assertThat(wrapped.putIfAbsent("a", 1)).isTrue();
		wrapped.put("a", 2);
		assertThat(wrapped.update("a", (value) -> 3)).isEqualTo(3);
		assertThat(wrapped.delete("a")).isTrue();
		assertThat(this.store.localReads).hasValue(0);
	}

	private static final class LaggingStore extends ForwardingStore {

		private final AtomicInteger localReads = new AtomicInteger();

		/** What a serializable read sees; 0 for the current revision. */
		private volatile long localRevision;

		LaggingStore(KvStore store) {
			super(store);
		}

		@Override
		public boolean isEmbedded() {
			return true;
		}

		@Override
		public CompletableFuture<RangeResponse> range(RangeRequest request) {
			if (!request.getSerializable()) {
				return super.range(request);
			}
			this.localReads.incrementAndGet();
			return super.range(request.toBuilder().setRevision(this.localRevision).build());
		}

	}

}
