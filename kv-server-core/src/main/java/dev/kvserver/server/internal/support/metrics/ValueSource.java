package dev.kvserver.server.internal.support.metrics;

import java.util.function.LongConsumer;

import org.jspecify.annotations.Nullable;

/**
 * A metric whose individual values a {@link ValueFeed} can pass to listeners.
 */
abstract class ValueSource {

	private volatile @Nullable LongConsumer recorder;

	final void setRecorder(@Nullable LongConsumer recorder) {
		this.recorder = recorder;
	}

	final void publish(long value, long times) {
		LongConsumer current = this.recorder;
		if (current != null) {
			for (long i = 0; i < times; i++) {
				current.accept(value);
			}
		}
	}

}
