package dev.kvserver.server.internal.store.mvcc.index;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Compares {@link TreeIndex} with a sorted map. */
class TreeIndexTests {

	@Test
	void anEmptyTreeHasNothing() {
		TreeIndex tree = TreeIndex.empty();
		assertThat(tree.live()).isZero();
		assertThat(tree.get(key("a"))).isNull();
		assertThat(tree.cursor(new byte[0]).next()).isNull();
		assertThat(tree.count(key("a"), null)).isZero();
	}

	/** The example in the Javadoc. */
	@Test
	void deletedKeysAreFoundButNotCounted() {
		TreeIndex.Editor editor = TreeIndex.empty().edit();
		for (String name : List.of("a", "c", "e", "g", "m", "p")) {
			editor.put(live(key(name), 2));
		}
		editor.put(live(key("c"), 2).delete(3, 0));
		TreeIndex tree = editor.snapshot();
		assertThat(tree.below(key("m")).keys()).isEqualTo(3);
		assertThat(tree.below(key("p")).keys()).isEqualTo(4);
		assertThat(tree.live()).isEqualTo(5);
		assertThat(tree.get(key("c"))).isNotNull().satisfies((key) -> assertThat(key.isLive()).isFalse());
	}

	@Test
	void anOlderTreeKeepsItsState() {
		TreeIndex.Editor editor = TreeIndex.empty().edit();
		editor.put(live(key("a"), 2));
		TreeIndex before = editor.snapshot();
		for (int i = 0; i < 1_000; i++) {
			editor.put(live(key("b" + i), 3));
		}
		editor.remove(key("a"));
		assertThat(before.live()).isOne();
		assertThat(before.get(key("a"))).isNotNull();
		assertThat(editor.snapshot().live()).isEqualTo(1_000);
	}

	@Test
	void keysInOrderFillTheirLeaves() {
		TreeIndex.Editor editor = TreeIndex.empty().edit();
		for (int i = 0; i < 10_000; i++) {
			editor.put(live(ByteBuffer.allocate(4).putInt(i).array(), 2));
		}
		TreeIndex tree = editor.snapshot();
		assertThat(tree.live()).isEqualTo(10_000);
		assertThat(tree.count(ByteBuffer.allocate(4).putInt(5_000).array(), null)).isEqualTo(5_000);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1, 63, 64, 65, 4_096, 5_000 })
	void aTreeBuiltFromSortedKeysIsTheSame(int size) {
		KeyIndex[] keys = new KeyIndex[size];
		for (int i = 0; i < size; i++) {
			keys[i] = live(ByteBuffer.allocate(4).putInt(i).array(), 2);
		}
		TreeIndex tree = TreeIndex.ofSorted(keys, size);
		assertThat(tree.live()).isEqualTo(size);
		TreeIndex.Cursor cursor = tree.cursor(new byte[0]);
		for (KeyIndex key : keys) {
			assertThat(cursor.next()).isSameAs(key);
		}
		assertThat(cursor.next()).isNull();
	}

	/** A short key, or a long one with a common prefix. */
	private static byte[] key(int number, boolean alike) {
		if (!alike) {
			return ByteBuffer.allocate(4).putInt(number * 0x9E3779B1).array();
		}
		ByteBuffer key = ByteBuffer.allocate(200).put(key("registry/pods/"));
		for (char bit : Integer.toBinaryString(number).toCharArray()) {
			key.put((byte) ((bit == '1') ? -1 : 0)).put((byte) 0).put((byte) 0);
		}
		return Arrays.copyOf(key.array(), key.position());
	}

	@ParameterizedTest
	@ValueSource(longs = { 3, 4, 5, 6, 7, 8 })
	@Tag("more-integration")
	void agreesWithASortedMapWithMoreSeeds(long seed) {
		agreesWithASortedMap(seed);
	}

	@ParameterizedTest
	@ValueSource(longs = { 1, 2 })
	void agreesWithASortedMap(long seed) {
		boolean alike = seed % 2 == 0;
		SplittableRandom random = new SplittableRandom(seed);
		NavigableMap<byte[], KeyIndex> model = new TreeMap<>(Arrays::compareUnsigned);
		TreeIndex.Editor editor = TreeIndex.empty().edit();
		int keys = 1 << random.nextInt(3, 13);
		for (int i = 0; i < 20_000; i++) {
			byte[] key = key(random.nextInt(keys), alike);
			int what = random.nextInt(i < 12_000 ? 10 : 20);
			if (what < 6) {
				KeyIndex entry = live(key, i + 2);
				editor.put(entry);
				model.put(key, entry);
			}
			else if (what < 8) {
				KeyIndex entry = live(key, i + 2).delete(i + 3, 0);
				editor.put(entry);
				model.put(key, entry);
			}
			else {
				editor.remove(key);
				model.remove(key);
			}
			if (random.nextInt(50) == 0) {
				compare(editor.snapshot(), model, random, keys, alike);
			}
		}
		compare(editor.snapshot(), model, random, keys, alike);
	}

	/** Branches split and join while the same revisions are counted. */
	@ParameterizedTest
	@ValueSource(longs = { 1, 2 })
	void earlierRevisionsAndChangesAgreeWithAVisitOfAllKeys(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		TreeIndex.Editor editor = TreeIndex.empty().edit();
		int keys = 40_000;
		long compacted = 1;
		for (int revision = 2; revision < 60_000; revision++) {
			// One seed mostly appends, which splits nodes in another way.
			int number = (seed == 1 || random.nextInt(4) == 0) ? random.nextInt(keys) : revision * 2 / 3;
			byte[] key = ByteBuffer.allocate(4).putInt(number).array();
			KeyIndex before = editor.get(key);
			editor.put((before == null) ? live(key, revision) : (before.isLive() && random.nextBoolean())
					? before.delete(revision, 0) : before.put(revision, 0, 0, 1));
			if (revision % 20_000 == 0) {
				compacted = revision - 10_000L;
				for (KeyIndex each : all(editor.snapshot().cursor(new byte[0]))) {
					if (each.compact(compacted) == null) {
						editor.remove(each.key());
					}
				}
			}
			if (revision % 1_500 == 0) {
				byte[] bound = ByteBuffer.allocate(4).putInt(random.nextInt(keys)).array();
				compareHistory(editor.snapshot(), bound, Math.max(compacted, (revision - 1) / 10_000 * 10_000L));
			}
		}
	}

	private static void compareHistory(TreeIndex tree, byte[] bound, long revision) {
		List<KeyIndex> above = all(tree.cursor(bound));
		List<KeyIndex> below = new ArrayList<>(all(tree.cursor(new byte[0])));
		below.subList(below.size() - above.size(), below.size()).clear();
		assertThat(tree.countAt(bound, null, revision))
			.isEqualTo(above.stream().filter((key) -> key.isLiveAt(revision)).count());
		assertThat(tree.countAt(new byte[0], bound, revision))
			.isEqualTo(below.stream().filter((key) -> key.isLiveAt(revision)).count());
		assertThat(all(tree.changedCursor(bound, revision)))
			.isEqualTo(above.stream().filter((key) -> key.modRevision() >= revision).toList());
		Collections.reverse(below);
		assertThat(all(tree.descendingCursor(bound))).isEqualTo(below);
		assertThat(all(tree.descendingCursor(null))).hasSize(below.size() + above.size());
	}

	private static List<KeyIndex> all(TreeIndex.Cursor cursor) {
		return Stream.generate(cursor::next).takeWhile(Objects::nonNull).toList();
	}

	private static void compare(TreeIndex tree, NavigableMap<byte[], KeyIndex> model, SplittableRandom random, int keys,
			boolean alike) {
		byte[] from = key(random.nextInt(keys), alike);
		byte[] to = key(random.nextInt(keys), alike);
		List<KeyIndex> walked = new ArrayList<>();
		TreeIndex.Cursor cursor = tree.cursor(from);
		for (KeyIndex key = cursor.next(); key != null; key = cursor.next()) {
			walked.add(key);
		}
		assertThat(walked).isEqualTo(List.copyOf(model.tailMap(from, true).values()));
		List<KeyIndex> liveOnly = new ArrayList<>();
		TreeIndex.Cursor live = tree.liveCursor(from);
		for (KeyIndex key = live.next(); key != null; key = live.next()) {
			liveOnly.add(key);
		}
		assertThat(liveOnly).isEqualTo(walked.stream().filter(KeyIndex::isLive).toList());
		assertThat(tree.get(from)).isSameAs(model.get(from));
		boolean ordered = Arrays.compareUnsigned(from, to) <= 0;
		List<KeyIndex> within = ordered
				? model.subMap(from, true, to, false).values().stream().filter(KeyIndex::isLive).toList() : List.of();
		assertThat(tree.count(from, to)).isEqualTo(within.size());
		int maxKeys = random.nextInt(1, keys + 1);
		List<KeyIndex> first = within.subList(0, Math.min(maxKeys, within.size()));
		assertThat(tree.extent(from, to, maxKeys)).isEqualTo(new TreeIndex.Extent(first.size(),
				first.stream().mapToLong((key) -> key.key().length + key.modRevision() % 1_000).sum()));
		assertThat(tree.live()).isEqualTo((int) model.values().stream().filter(KeyIndex::isLive).count());
	}

	private static KeyIndex live(byte[] key, long revision) {
		return KeyIndex.first(key, revision, 0, revision, 1, 0, (int) (revision % 1_000));
	}

	private static byte[] key(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

}
