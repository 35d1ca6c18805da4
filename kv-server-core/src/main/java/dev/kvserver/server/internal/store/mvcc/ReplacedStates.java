package dev.kvserver.server.internal.store.mvcc;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The states of keys that have been replaced since the last commit. Their cached values
 * are dropped after the commit, since readers need them until the new view is published.
 * Apply thread.
 */
final class ReplacedStates {

	private final ValueCache cache;

	private List<KeyIndex> states = new ArrayList<>();

	/** For each state, the one that now represents the same change, if any. */
	private List<@Nullable KeyIndex> successors = new ArrayList<>();

	ReplacedStates(ValueCache cache) {
		this.cache = cache;
	}

	void add(KeyIndex state, @Nullable KeyIndex successor) {
		this.states.add(state);
		this.successors.add(successor);
	}

	void retire() {
		for (int i = 0; i < this.states.size(); i++) {
			KeyIndex successor = this.successors.get(i);
			if (successor != null) {
				this.cache.move(this.states.get(i), successor);
			}
			else {
				this.cache.retire(this.states.get(i));
			}
		}
		if (!this.states.isEmpty()) {
			// Not cleared, since a large batch would leave large arrays.
			this.states = new ArrayList<>();
			this.successors = new ArrayList<>();
		}
	}

}
