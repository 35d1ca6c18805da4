package dev.kvserver.spring.cache;

import java.time.Duration;
import java.util.Collections;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.call.HeapLimit;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.cache.Instances.Instance;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.entry.EncodedValue;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.local.FeedEpoch;
import dev.kvserver.spring.cache.internal.local.NearCache;
import dev.kvserver.spring.cache.internal.store.CacheEvictor;
import org.springframework.cache.Cache;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Visitors cause more shared values than a small store can hold. */
class CacheBudgetTests {

	private static final int QUOTA_BYTES = 1_000_000;

	private static final String VALUE = "x".repeat(20_000);

	@AutoClose
	private final KvServer server = KvServer.open(KvServerOptions.builder()
		.store(StoreOptions.builder().quotaBytes(QUOTA_BYTES).build())
		.earlyCompaction(true)
		.build());

	private final Instances instances = new Instances(true);

	@AfterEach
	void storeWasNeverFull() {
		this.instances.close();
		assertThat(ServerInternals.of(this.server).controls().hasAlarm(AlarmType.NOSPACE)).isFalse();
	}

	@Test
	void oldestValuesAreEvictedAndNewOnesAreShared() {
		Instance one = start();
		int last = 2 * QUOTA_BYTES / VALUE.length();
		for (int key = 0; key <= last; key++) {
			one.cache().get(key, () -> VALUE);
		}
		Cache other = start().cache();
		assertThat(other.get(0)).isNull();
		assertThat(other.get(last, String.class)).isEqualTo(VALUE);
		assertThat(one.client().getAll(this.instances.properties().getPrefix() + "values/")).hasSizeBetween(6, 10);
		one.client().put("values/a", ByteString.copyFrom(new byte[QUOTA_BYTES / 3 * 2]));
	}

	@Test
	void evictionFitsALowLimitOfOperations() {
		try (KvServer strict = KvServer.open(KvServerOptions.builder().maxTxnOps(8).build());
				KvClient client = KvClient.builder(strict.store()).build()) {
			IntStream.range(0, 32).forEach((key) -> client.put("values/a/" + key, ""));
			ClientParts parts = ClientInternals.of(client);
			Budget.Shortage shortage = new Budget.Shortage(SpaceLimit.getDefaultInstance(), QUOTA_BYTES, true);
			assertThat(new CacheEvictor(parts.reader(), parts.writer(), "").evict(shortage).join()).isEqualTo(4);
		}
	}

	@Test
	void slowLoadDoesNotReplaceANewerValueThatWasEvicted() {
		Cache slow = start().cache();
		Cache other = start().cache();
		slow.get("a", () -> {
			other.put("a", "new");
			IntStream.range(0, QUOTA_BYTES / VALUE.length()).forEach((key) -> other.put(key, VALUE));
			return "old";
		});
		assertThat(start().cache().get("a")).isNull();
	}

	@Test
	void withoutRoomValuesStayLocalAndOldOnesAreNotServed() {
		Instance one = start();
		one.cache().put("a", "old");
		one.client().put("values/a", ByteString.copyFrom(new byte[QUOTA_BYTES / 100 * 92]));
		Budget budget = ClientInternals.of(one.client()).budgets().all().get(0);
		await("a measurement").until(() -> {
			one.cache().put("filler", VALUE.substring(10_000));
			return !budget.hasRoom();
		});

		one.cache().put("a", "new");
		assertThat(one.cache().get("b", () -> "loaded")).isEqualTo("loaded");
		assertThat(one.client().getAll(this.instances.properties().getPrefix() + "values/"))
			.allMatch((entry) -> entry.keyText().contains("filler"));
		assertThat(one.cache().get("a", String.class)).isIn("new", null);
	}

	@Test
	void largeValuesCountAsSeveralLocalEntries() {
		long maxBytes = HeapLimit.BYTES / 4;
		Instance one = start();
		ChangeFeed feed = new ChangeFeed(ClientInternals.of(one.client()).reader(),
				ClientInternals.of(one.client()).scheduler(), ClientInternals.of(one.client()).lifecycle(), "other/",
				Instances.STALENESS);
		FeedEpoch epoch = feed.confirm().join();
		NearCache copy = new NearCache(feed, one.timer(), 10_000, Instances.TIME_TO_LIVE);
		// The parts of a concatenation take no further memory.
		ByteString bytes = ByteString.copyFrom(new byte[1 << 16]);
		EncodedValue value = new EncodedValue(KvCodec.of((any) -> bytes, (same) -> same),
				ByteString.copyFrom(Collections.nCopies((int) (maxBytes / 10 / bytes.size()) + 1, bytes)));
		for (int key = 0; key < 100; key++) {
			copy.store(copy.miss(key, CacheKeys.id(key), epoch), value);
		}
		await("the eviction").until(() -> copy.size() > 0 && copy.size() <= 10);
		feed.close();
	}

	private Instance start() {
		return this.instances.start(this.server.store(), Duration.ofMinutes(1), () -> {
		});
	}

}
