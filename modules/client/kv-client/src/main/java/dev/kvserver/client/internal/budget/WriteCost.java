package dev.kvserver.client.internal.budget;

/**
 * What a write takes of a budget.
 *
 * @param newKeys the number of keys that it creates
 * @param bytes the size of its keys and values
 * @param replacedBytes the size of those that it replaces
 * @param limitShare the part of the limit that it may fill, up to 1
 */
public record WriteCost(long newKeys, long bytes, long replacedBytes, double limitShare) {

	public static final WriteCost NONE = new WriteCost(0, 0, 0);

	/** Creates the cost of a write that may fill the whole limit. */
	public WriteCost(long newKeys, long bytes, long replacedBytes) {
		this(newKeys, bytes, replacedBytes, 1);
	}

	/** Returns the cost of one new key. */
	public static WriteCost ofNewKey(long bytes) {
		return new WriteCost(1, bytes, 0);
	}

	/** Returns this cost for a write that leaves the rest of the limit to others. */
	public WriteCost upTo(double share) {
		return new WriteCost(this.newKeys, this.bytes, this.replacedBytes, share);
	}

	WriteCost max(WriteCost other) {
		return (other.growthBytes() > growthBytes()) ? other : this;
	}

	long growthBytes() {
		return this.bytes - this.replacedBytes;
	}

}
