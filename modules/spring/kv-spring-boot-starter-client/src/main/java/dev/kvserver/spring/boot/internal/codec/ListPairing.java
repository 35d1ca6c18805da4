package dev.kvserver.spring.boot.internal.codec;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

/**
 * Finds the elements of a list again in a changed version of it. Two elements are the
 * same if they have the same id, or else equal content. Similarity does not count, and
 * neither does an id that occurs twice in a list.
 */
final class ListPairing {

	private final List<?> before;

	private final Function<Object, @Nullable Object> id;

	private final Set<Object> repeatedIds = new HashSet<>();

	private final int[] origins;

	/** The old indexes of the paired elements. */
	private final BitSet kept = new BitSet();

	ListPairing(List<?> before, List<?> after, Function<Object, @Nullable Object> id) {
		this.before = before;
		this.id = id;
		for (List<?> list : List.of(before, after)) {
			Set<Object> seen = new HashSet<>();
			for (Object element : list) {
				if (identity(element) instanceof Id found && !seen.add(found)) {
					this.repeatedIds.add(found.value());
				}
			}
		}
		this.origins = pair(after);
		IntStream.of(this.origins).filter((origin) -> origin >= 0).forEach(this.kept::set);
	}

	/**
	 * Equal elements keep their order, and an unchanged end of the list stays in place.
	 */
	private int[] pair(List<?> after) {
		int[] paired = new int[after.size()];
		Arrays.fill(paired, -1);
		int start = 0;
		int oldEnd = this.before.size();
		int end = after.size();
		for (; start < Math.min(oldEnd, end) && this.before.get(start).equals(after.get(start)); start++) {
			paired[start] = start;
		}
		while (start < Math.min(oldEnd, end) && this.before.get(oldEnd - 1).equals(after.get(end - 1))) {
			paired[--end] = --oldEnd;
		}
		Map<Object, Queue<Integer>> candidates = new HashMap<>();
		for (int index = start; index < oldEnd; index++) {
			candidates.computeIfAbsent(identity(this.before.get(index)), (_) -> new ArrayDeque<>(1)).add(index);
		}
		for (int index = start; index < end; index++) {
			Queue<Integer> same = candidates.get(identity(after.get(index)));
			if (same != null && !same.isEmpty()) {
				paired[index] = same.remove();
			}
		}
		return paired;
	}

	private Object identity(Object element) {
		Object value = this.id.apply(element);
		return (value != null && !this.repeatedIds.contains(value)) ? new Id(value) : element;
	}

	/** Returns the old index of an element of the changed list, or -1 if it is new. */
	int origin(int index) {
		return this.origins[index];
	}

	/** Whether the element at an old index is in the changed list. */
	boolean isKept(int index) {
		return this.kept.get(index);
	}

	/**
	 * Returns the old indexes of the elements that may have been either edited or
	 * removed: they have no id and were not found again, and the list has a new element.
	 */
	IntStream editedOrRemoved() {
		boolean gained = this.kept.cardinality() < this.origins.length;
		return IntStream.range(0, this.before.size())
			.filter((index) -> gained && !isKept(index) && !(identity(this.before.get(index)) instanceof Id));
	}

	private record Id(Object value) {
	}

}
