package dev.kvserver.spring.cache;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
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

	/** Instances with different versions of this module must agree. */
	@Test
	void textsAreStable() {
		assertThat(CacheKeys.id(new SimpleKey("a\n", 42L, null, new Seat("b", 1))))
			.hasToString("(\"a\\u000a\",Long:42,null,dev.kvserver.spring.cache.CacheKeysTests$Seat(\"b\",Integer:1))");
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
