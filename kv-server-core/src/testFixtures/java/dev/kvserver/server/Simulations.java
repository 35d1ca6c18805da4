package dev.kvserver.server;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;

import dev.kvserver.testing.Share;

/**
 * Runs simulations with random seeds. Each build runs the same ones, so that it is
 * repeatable. {@code -Dkv.simulations=N} runs N times as many, and different ones each
 * time; {@code -Dkv.seed=N} repeats a single one.
 */
public final class Simulations {

	/** How many times as many simulations run as in the build. */
	public static final int TIMES = Integer.getInteger("kv.simulations", 1);

	private static final @Nullable Long ONLY = Long.getLong("kv.seed");

	private Simulations() {
	}

	/**
	 * Runs a simulation with several seeds.
	 * @param share how many of them run. A small share always has the same seeds, since
	 * so few random ones might miss the cases that a test has to cover
	 * @param count the number of all seeds in the build
	 * @param simulation is called with each seed
	 * @return the number of seeds
	 * @throws AssertionError if a simulation fails. The message contains the seed
	 */
	public static int run(Share share, int count, LongConsumer simulation) {
		boolean fixed = share == Share.SMALL && ONLY == null;
		long[] seeds = (fixed ? LongStream.rangeClosed(1, share.of(count)) : seeds(count)).toArray();
		for (long seed : seeds) {
			try {
				simulation.accept(seed);
			}
			catch (Throwable ex) {
				throw new AssertionError("With -Dkv.seed=" + seed + ": " + ex.getMessage(), ex);
			}
		}
		return seeds.length;
	}

	/**
	 * Returns the seeds of a test.
	 * @param count the number of seeds in the build
	 * @return the seeds
	 */
	public static LongStream seeds(int count) {
		if (ONLY != null) {
			return LongStream.of(ONLY);
		}
		long first = seed();
		return LongStream.range(first, first + (long) count * TIMES);
	}

	/**
	 * Returns the seed of a test that only needs one.
	 * @return the seed
	 */
	public static long seed() {
		return (ONLY != null) ? ONLY : (TIMES == 1) ? 1 : ThreadLocalRandom.current().nextLong(1L << 40);
	}

}
