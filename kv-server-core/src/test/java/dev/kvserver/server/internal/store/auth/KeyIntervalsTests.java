package dev.kvserver.server.internal.store.auth;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeyIntervalsTests {

	@Test
	void theExampleOfTheDocumentationHolds() {
		KeyIntervals union = KeyIntervals
			.of(List.of(range("a", "c"), range("b", "d"), range("d", "f"), range("k", "")));
		assertThat(KeyIntervals.contains(List.of(union), range("c", "e"))).isTrue();
		assertThat(KeyIntervals.contains(List.of(union), range("e", "g"))).isFalse();
		assertThat(KeyIntervals.contains(List.of(union), range("k", ""))).isTrue();
		assertThat(KeyIntervals.contains(List.of(union), range("k", "l"))).isFalse();
		assertThat(KeyIntervals.contains(List.of(union), range("f", ""))).isFalse();
		assertThat(KeyIntervals.contains(List.of(union), range("A", ""))).isFalse();
	}

	@Test
	void onlyAnOpenIntervalContainsAnOpenRange() {
		KeyIntervals closed = KeyIntervals.of(List.of(range("a", "z")));
		assertThat(KeyIntervals.contains(List.of(closed), range("b", "\0"))).isFalse();
		KeyIntervals open = KeyIntervals.of(List.of(range("a", "z"), range("m", "\0")));
		assertThat(KeyIntervals.contains(List.of(open), range("b", "\0"))).isTrue();
		assertThat(KeyIntervals.contains(List.of(open), range("b", "zz"))).isTrue();
		assertThat(KeyIntervals.contains(List.of(open), range("\0", "\0"))).isFalse();
	}

	/** As in etcd. */
	@Test
	void anEmptyRangeIsContainedIfItsStartIs() {
		KeyIntervals union = KeyIntervals.of(List.of(range("b", "c")));
		assertThat(KeyIntervals.contains(List.of(union), range("b", "a"))).isTrue();
		assertThat(KeyIntervals.contains(List.of(union), range("c", "a"))).isFalse();
	}

	@Test
	void anEmptyUnionContainsNothing() {
		assertThat(KeyIntervals.contains(List.of(KeyIntervals.of(List.of())), range("a", ""))).isFalse();
	}

	@Test
	void theResultAgreesWithCheckingEachKey() {
		for (long seed = 0; seed < 3_000; seed++) {
			SplittableRandom random = new SplittableRandom(seed);
			List<KeyRange> granted = new ArrayList<>();
			for (int i = random.nextInt(6); i > 0; i--) {
				granted.add(randomRange(random));
			}
			List<KeyIntervals> roles = Lists.partition(granted, 1 + random.nextInt(5))
				.stream()
				.map(KeyIntervals::of)
				.toList();
			for (int i = 0; i < 10; i++) {
				KeyRange range = randomRange(random);
				assertThat(KeyIntervals.contains(roles, range)).as("seed %s: %s in %s", seed, range, granted)
					.isEqualTo(everyKeyIsIn(range, granted));
			}
		}
	}

	/**
	 * Keys are one letter, or a letter and a zero byte, so that all of them can be
	 * checked.
	 */
	private static boolean everyKeyIsIn(KeyRange range, List<KeyRange> granted) {
		for (char letter = 'a'; letter <= 'r'; letter++) {
			for (String key : List.of("" + letter, letter + "\0")) {
				byte[] bytes = ByteString.copyFromUtf8(key).toByteArray();
				if (range.contains(bytes) && granted.stream().noneMatch((each) -> each.contains(bytes))) {
					return false;
				}
			}
		}
		return range.end() != null || granted.stream().anyMatch((each) -> each.end() == null);
	}

	private static KeyRange randomRange(SplittableRandom random) {
		String start = "" + (char) ('a' + random.nextInt(8));
		return switch (random.nextInt(4)) {
			case 0 -> range(start, "");
			case 1 -> range(start, "\0");
			default -> range(start, "" + (char) (start.charAt(0) + 1 + random.nextInt(9)));
		};
	}

	private static KeyRange range(String key, String end) {
		return KeyRange.of(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(end));
	}

}
