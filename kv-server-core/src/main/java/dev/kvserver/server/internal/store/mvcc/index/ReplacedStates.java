package dev.kvserver.server.internal.store.mvcc.index;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The states of keys that have been replaced since the last commit. Their cached values
 * are dropped after the commit, since readers need them until the new view is published.
 * Apply thread.
 */
public final class ReplacedStates {

	private final ValueCache cache;

	private List<KeyIndex> states = new ArrayList<>();

	/** Pairs of a state and the one that now represents the same change. */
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
			// Not cleared, since a large batch would leave large arrays.
			this.states = new ArrayList<>();
		}
	}

}
