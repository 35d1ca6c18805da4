package dev.kvserver.server.internal.store.mvcc.index;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The key states that have been replaced since the last commit. Their cached values are
 * not dropped until after the next commit, since readers need them until the new view is
 * published. Apply thread.
 */
public final class ReplacedStates {

	private final ValueCache cache;

	private List<KeyIndex> states = new ArrayList<>();

	/**
	 * The states that a compaction has replaced. Each is followed by its successor, which
	 * has the same latest change and takes over the cached value.
	 */
	private final List<KeyIndex> moves = new ArrayList<>();

	public ReplacedStates(ValueCache cache) {
		this.cache = cache;
	}

	public void add(KeyIndex state, @Nullable KeyIndex successor) {
		if (successor != null) {
			this.moves.add(state);
			this.moves.add(successor);
		}
		else {
			this.states.add(state);
		}
	}

	public void retire() {
		for (int i = 0; i < this.moves.size(); i += 2) {
			this.cache.move(this.moves.get(i), this.moves.get(i + 1));
		}
		this.moves.clear();
		for (int i = 0; i < this.states.size(); i++) {
			this.cache.retire(this.states.get(i));
		}
		if (!this.states.isEmpty()) {
			// Replace the list, since clear() would retain the large backing array of a
			// large batch.
			this.states = new ArrayList<>();
		}
	}

}
