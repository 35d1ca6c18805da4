package dev.kvserver.spring.cache;

import java.io.File;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.spring.cache.internal.entry.CacheKeys;
import dev.kvserver.spring.cache.internal.entry.EntryId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.cache.interceptor.SimpleKey;

import static org.assertj.core.api.Assertions.assertThat;

class CacheKeysTests {

	record Seat(String row, int number) {
	}

	record Holder(Object content) {
	}

	@SuppressWarnings("serial")
	static final class TenantList extends ArrayList<String> {

		@Override
		public boolean equals(@Nullable Object other) {
			return other == this;
		}

		@Override
		public int hashCode() {
			return System.identityHashCode(this);
		}

	}

	/** Has its own equality, and one hash code for all instances, as many entities do. */
	record Name(String text) {

		@Override
		public final boolean equals(@Nullable Object other) {
			return other instanceof Name name && this.text.equalsIgnoreCase(name.text);
		}

		@Override
		public int hashCode() {
			return 1;
		}

	}

	@Test
	void keysThatAreNotEqualHaveDifferentTexts() {
		assertThat(Stream.of(1, 1L, (short) 1, 1.0, "1", '1', "Integer:1", new BigDecimal("1"), new BigDecimal("1.0"),
				"", "*", "null", "\ud800", "\ud801", "?", "\\ud800", SimpleKey.EMPTY, new SimpleKey((Object) null),
				new SimpleKey("null"), new SimpleKey("a", "b"), new SimpleKey("a, b"), new SimpleKey("a\",\"b"),
				new SimpleKey(1, 2), new SimpleKey(1L, 2), new SimpleKey(new int[] { 1 }),
				new SimpleKey((Object) new Integer[] { 1 }), List.of(), List.of(""), List.of(1), Set.of(1),
				Optional.of(1), Map.of(1, 2), Map.of(2, 1), new Seat("a", 1), new Seat("a", 2), DayOfWeek.MONDAY,
				"MONDAY", LocalDate.EPOCH, Locale.GERMANY, String.class, "x".repeat(999) + "a", "x".repeat(999) + "b")
			.map(CacheKeys::id)
			.map(EntryId::text)
			.map(ByteString::copyFromUtf8)).doesNotHaveDuplicates()
			.doesNotContain(ByteString.copyFromUtf8(EntryId.ALL.text()));
	}

	@Test
	void equalKeysHaveTheSameText() {
		assertThat(CacheKeys.id(new LinkedHashSet<>(List.of(2, 1)))).isEqualTo(CacheKeys.id(Set.of(1, 2)));
		assertThat(CacheKeys.id(new ArrayList<>(List.of(1)))).isEqualTo(CacheKeys.id(List.of(1)));
		assertThat(CacheKeys.id(new SimpleKey(new String[] { "a" }, 1)))
			.isEqualTo(CacheKeys.id(new SimpleKey(new Object[] { "a" }, 1)));
	}

	@Test
	void keysWithSeveralSpellingsHaveTheSameTextExactlyIfTheyAreEqual() throws Exception {
		List<Object> keys = new ArrayList<>(List.of(new File("a"), new File("a/"), Path.of("a"), Path.of("b"),
				Date.from(Instant.EPOCH), new java.sql.Date(0), Date.from(Instant.ofEpochMilli(1)),
				Timestamp.from(Instant.ofEpochSecond(1, 1)), Timestamp.from(Instant.ofEpochSecond(1, 2)),
				InetAddress.getByAddress("a", new byte[4]), InetAddress.getByAddress("b", new byte[4]),
				InetAddress.getByAddress(new byte[16]), StandardCharsets.UTF_8, OptionalInt.of(1)));
		Stream.of("http://a/%c3", "HTTP://A/%C3", "http://a:/%c3", "http://a:80/b", "http://a:080/b", "http://a/B",
				"http://a/b", "http://a/b?", "http://a/b#", "http://u@a/b", "http://U@a/b", "http://a_b", "http://A_b",
				"file:/a", "file:///a", "file://a", "file:////a", "file:a", "a", "//a", "urn:a:%c3", "URN:a:%C3")
			.map(URI::create)
			.forEach(keys::add);
		assertThat(keys).noneMatch((key) -> CacheKeys.id(key).isLocal())
			.allSatisfy((key) -> assertThat(keys)
				.allMatch((other) -> CacheKeys.id(key).equals(CacheKeys.id(other)) == key.equals(other)));
	}

	/** Instances with different versions of this module must agree. */
	@Test
	void textsAreStable() {
		assertThat(CacheKeys.id(new SimpleKey("a\n", 42L, null, new Seat("b", 1))))
			.hasToString("(\"a\\u000a\",Long:42,null,dev.kvserver.spring.cache.CacheKeysTests$Seat(\"b\",Integer:1))");
		assertThat(CacheKeys.id(List.of(URI.create("HTTP://a:1/%c3?b"), Date.from(Instant.EPOCH), Path.of("a"))))
			.hasToString("[URI(\"http\",\"a:1\",\"/%C3\",\"b\",null),Date:0,Path:\"a\"]");
		assertThat(CacheKeys.id("x".repeat(2_000_000)).text()).startsWith("sha256:").hasSize(71);
	}

	@Test
	void keysWithoutAKnownTextAreLocal() {
		for (Object key : List.of(new Object(), new byte[1], new AtomicLong(), new SimpleKey(1, new Object()),
				List.of(new Object()), new Holder(new int[1]), new Name("a"), new TenantList())) {
			assertThat(CacheKeys.id(key).localKey()).isSameAs(key);
		}
	}

}
