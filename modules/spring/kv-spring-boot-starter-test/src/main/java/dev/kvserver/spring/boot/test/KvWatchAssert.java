package dev.kvserver.spring.boot.test;

import java.time.Duration;
import java.util.List;

import org.assertj.core.api.Assertions;

/**
 * Assertions for changes, in their order. Each assertion continues after the changes of
 * the previous one. Not thread-safe.
 */
public final class KvWatchAssert {

	private final TestKv kv;

	private final EventLog log;

	private final String prefix;

	private Duration timeout = TestKv.TIMEOUT;

	private int position;

	KvWatchAssert(TestKv kv, String prefix) {
		this.kv = kv;
		this.log = kv.events();
		this.prefix = prefix;
	}

	/**
	 * Sets the maximum time that {@link #emits} waits.
	 * @param time the timeout, 30 seconds by default
	 * @return this
	 */
	public KvWatchAssert within(Duration time) {
		this.timeout = time;
		return this;
	}

	/**
	 * Waits for the next changes and verifies them.
	 * @param expected the changes, see {@link KvChange#put} and {@link KvChange#delete}
	 * @return this
	 */
	public KvWatchAssert emits(KvChange... expected) {
		List<KvChange> seen = this.log.await(this.prefix, this.position + expected.length, this.timeout);
		int end = Math.min(seen.size(), this.position + expected.length);
		Assertions.assertThat(seen.subList(this.position, end))
			.as("changes below '%s'", this.prefix)
			.containsExactly(expected);
		this.position = end;
		return this;
	}

	/**
	 * Verifies that there are no other changes so far. Does not wait for later ones.
	 * @return this
	 */
	public KvWatchAssert emitsNothingMore() {
		List<KvChange> seen = this.log.upTo(this.kv.revision(), this.prefix, this.timeout);
		Assertions.assertThat(seen.subList(this.position, seen.size()))
			.as("further changes below '%s'", this.prefix)
			.isEmpty();
		return this;
	}

}
