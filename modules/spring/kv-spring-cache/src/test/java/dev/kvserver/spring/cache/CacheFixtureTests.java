package dev.kvserver.spring.cache;

import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.local.CacheChange;
import dev.kvserver.testing.FormatFixtures;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The frozen keys of a shared cache. An eviction needs the same text for each key. */
class CacheFixtureTests {

	private static final String NAME = "best sellers";

	private static final List<Object> KEYS = List.of(42L, "a \"b\"", "long".repeat(100),
			new SimpleKey('c', LocalDate.EPOCH, DayOfWeek.MONDAY, Locale.UK, String.class, new int[] { 1 }),
			List.of(Set.of(1, 2), Map.of("a", true), Optional.empty(), new Isbn("3")));

	@Test
	void sharedCache() throws Exception {
		Instances.SkippingTimer timer = new Instances.SkippingTimer();
		timer.advance(Duration.between(Instant.now(), Instant.parse("2030-01-01T00:00:00Z")));
		KvCacheProperties properties = new KvCacheProperties();
		properties.setShared(true);
		properties.setMaxStaleness(Instances.STALENESS);
		properties.setTimeToLive(Instances.TIME_TO_LIVE);
		try (KvServer server = KvServer.open(KvServerOptions.builder().build());
				KvClient client = ClientInternals.withTimer(KvClient.builder(server.store()), timer)
					.requestTimeout(Duration.ofMinutes(1))
					.secrets(() -> List.of(FormatFixtures.SECRET))
					.build()) {
			try (KvCacheManager manager = new KvCacheManager(client, properties)) {
				Cache cache = manager.getCache(NAME);
				KEYS.forEach((key) -> cache.put(key, "Emma"));
				cache.put("null", null);
				cache.evict(7);
				assertThat(cache.get("missing")).isNull();
			}
			FormatFixtures.checkKeys("cache", server.store(), (entry) -> describe(KvEntry.of(entry), client), () -> {
				try (KvCacheManager manager = new KvCacheManager(client, properties)) {
					Cache cache = manager.getCache(NAME);
					assertThat(KEYS).allMatch((key) -> "Emma".equals(cache.get(key, String.class)));
					assertThat(cache.get("null", () -> "loaded")).isNull();
				}
				assertThat(CacheChange.parse(requireNonNull(client.get("caches/changes")).text()))
					.isEqualTo(new CacheChange(true, "best+sellers", CacheKeys.id(7)));
			});
		}
	}

	private static String describe(KvEntry entry, KvClient client) {
		ByteString value = entry.keyText().startsWith("caches/values/")
				? requireNonNull(ClientInternals.of(client).encryption().decrypt(entry)).value() : entry.value();
		HexFormat hex = HexFormat.of();
		return entry.keyText() + " "
				+ hex.formatHex(value.toByteArray()).replace(hex.toHexDigits(entry.lease()), "<lease>");
	}

	record Isbn(String digits) {
	}

}
