package dev.kvserver.client.internal.budget;

/**
 * What a write takes of a budget.
 *
 * @param newKeys the number of keys that it creates
 * @param bytes the size of its keys and values
 * @param replacedBytes the size of those that it replaces
 */
public record WriteCost(long newKeys, long bytes, long replacedBytes) {

	/** Returns the cost of one new key. */
	public static WriteCost ofNewKey(long bytes) {
		return new WriteCost(1, bytes, 0);
	}

	/** Whether visitors can do much more harm with this write than with a usual one. */
	public boolean isLarge() {
		return this.bytes > 8 << 10;
	}

	long growthBytes() {
		return this.bytes - this.replacedBytes;
	}

}
