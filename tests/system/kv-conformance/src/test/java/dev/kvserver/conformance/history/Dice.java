package dev.kvserver.conformance.history;

import java.util.List;
import java.util.SplittableRandom;

/** Random choices that depend only on a seed. */
public final class Dice {

	private final SplittableRandom random;

	/**
	 * Starts with the first choice of a seed.
	 * @param seed any number
	 */
	public Dice(long seed) {
		this.random = new SplittableRandom(seed);
	}

	/**
	 * Returns true with a probability.
	 * @param percent from 0 to 100
	 * @return the choice
	 */
	public boolean chance(int percent) {
		return this.random.nextInt(100) < percent;
	}

	/**
	 * Returns a number from 0.
	 * @param bound the bound, exclusive
	 * @return the choice
	 */
	public int below(int bound) {
		return this.random.nextInt(bound);
	}

	/**
	 * Returns a number from a range.
	 * @param first the smallest
	 * @param last the largest; the result is {@code first} if this is smaller
	 * @return the choice
	 */
	public long between(long first, long last) {
		return (first >= last) ? first : this.random.nextLong(first, last + 1);
	}

	/**
	 * Returns an element of a list.
	 * @param <T> the type of the elements
	 * @param values not empty
	 * @return the choice
	 */
	public <T> T pick(List<T> values) {
		return values.get(this.random.nextInt(values.size()));
	}

}
