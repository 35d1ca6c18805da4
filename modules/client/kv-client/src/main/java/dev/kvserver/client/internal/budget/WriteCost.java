package dev.kvserver.client.internal.budget;

/**
 * The cost of a write to a budget.
 *
 * @param newKeys the number of keys that it creates
 * @param bytes the size of its keys and values
 * @param replacedBytes the size of the keys and values that it replaces
 */
public record WriteCost(long newKeys, long bytes, long replacedBytes) {

	public static final WriteCost NONE = new WriteCost(0, 0, 0);

	/** Returns the cost of one new key. */
	public static WriteCost ofNewKey(long bytes) {
		return new WriteCost(1, bytes, 0);
	}

	WriteCost max(WriteCost other) {
		return (other.growthBytes() > growthBytes()) ? other : this;
	}

	long growthBytes() {
		return this.bytes - this.replacedBytes;
	}

}
