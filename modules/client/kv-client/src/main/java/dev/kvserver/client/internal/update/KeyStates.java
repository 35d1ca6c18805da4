package dev.kvserver.client.internal.update;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;

import static java.util.Objects.requireNonNull;

/**
 * What a client keeps for each key that is being updated, and for those that were updated
 * last. Thread-safe.
 *
 * @param <S> the state of one key
 */
final class KeyStates<S> {

	private static final int IDLE_MAX = 4_096;

	private static final int IDLE_KEY_BYTES_MAX = 1_024;

	private final Function<S, Runnable> suspend;

	private final Map<ByteString, Used<S>> active = new HashMap<>();

	private final Map<ByteString, S> idle = new LinkedHashMap<>();

	/**
	 * Creates it without any state.
	 * @param suspend called under a lock when the last user of a state leaves. Its result
	 * is run outside of the lock
	 */
	KeyStates(Function<S, Runnable> suspend) {
		this.suspend = suspend;
	}

	/** Returns the state of a key, which stays the same until {@link #leave}. */
	synchronized S enter(ByteString key, Supplier<S> factory) {
		Used<S> used = this.active.computeIfAbsent(key,
				(any) -> new Used<>(Objects.requireNonNullElseGet(this.idle.remove(key), factory)));
		used.users++;
		return used.state;
	}

	void leave(ByteString key) {
		Runnable release;
		synchronized (this) {
			Used<S> used = requireNonNull(this.active.get(key));
			if (--used.users > 0) {
				return;
			}
			release = this.suspend.apply(used.state);
			this.active.remove(key);
			if (key.size() <= IDLE_KEY_BYTES_MAX) {
				this.idle.put(key, used.state);
			}
			if (this.idle.size() > IDLE_MAX) {
				this.idle.remove(this.idle.keySet().iterator().next());
			}
		}
		release.run();
	}

	/** A state, and how many have entered and not left. */
	private static final class Used<S> {

		private final S state;

		private int users;

		Used(S state) {
			this.state = state;
		}

	}

}
