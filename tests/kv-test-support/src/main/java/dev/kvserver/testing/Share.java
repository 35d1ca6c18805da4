package dev.kvserver.testing;

/**
 * How many of its cases a long loop checks, such as seeds or positions in a file. Such a
 * loop has two tests: one without a tag checks a small share, and one with a tag and the
 * suffix {@code InFull} checks all.
 */
public enum Share {

	/** Every eleventh case. A prime does not fall in step with sectors or bits. */
	SMALL(11),

	/** All cases. */
	FULL(1);

	private final int step;

	Share(int step) {
		this.step = step;
	}

	/**
	 * Returns the distance between the cases that are checked.
	 * @return 1 for all cases
	 */
	public int step() {
		return this.step;
	}

	/**
	 * Returns this share of a number, rounded up.
	 * @param count the number of all cases
	 * @return the number of those that are checked
	 */
	public int of(int count) {
		return (count + this.step - 1) / this.step;
	}

}
