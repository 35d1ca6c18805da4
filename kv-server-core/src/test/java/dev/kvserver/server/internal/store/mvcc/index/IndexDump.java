package dev.kvserver.server.internal.store.mvcc.index;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import dev.kvserver.server.internal.store.key.Bytes;

/** The content of an index, for comparisons. */
public final class IndexDump {

	private IndexDump() {
	}

	static long[] olderPairs(KeyIndex key) {
		return IntStream.range(0, 2 * key.olderCount()).mapToLong(key::older).toArray();
	}

	public static List<KeyIndex> states(TreeIndex tree) {
		List<KeyIndex> states = new ArrayList<>();
		TreeIndex.Cursor cursor = tree.cursor(new byte[0]);
		for (KeyIndex key = cursor.next(); key != null; key = cursor.next()) {
			states.add(key);
		}
		return states;
	}

	/**
	 * All states after a compaction, so that the progress of the removal does not matter.
	 */
	public static List<String> compacted(TreeIndex tree, long revision) {
		List<String> texts = new ArrayList<>();
		for (KeyIndex key : states(tree)) {
			KeyIndex left = key.compact(revision);
			if (left != null) {
				texts.add(text(left));
			}
		}
		return texts;
	}

	public static String text(KeyIndex key) {
		StringBuilder text = new StringBuilder(Bytes.toText(key.key()));
		for (long number : olderPairs(key)) {
			text.append(' ').append(number);
		}
		return text.append(" now ")
			.append(key.modRevision())
			.append('/')
			.append(key.sub())
			.append(" create ")
			.append(key.createRevision())
			.append(" version ")
			.append(key.version())
			.append(" lease ")
			.append(key.lease())
			.append(" data ")
			.append(key.dataBytes())
			.toString();
	}

}
