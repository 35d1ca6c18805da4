package dev.kvserver.spring.cache.internal.local;

import org.jspecify.annotations.Nullable;

/**
 * A point in the sequence of changes. A read of the database that begins afterwards
 * reflects all changes up to it.
 *
 * @param epoch {@code null} if the changes were not being received
 * @param revision a committed revision of that epoch
 */
public record FeedPosition(@Nullable FeedEpoch epoch, long revision) {

	public static final FeedPosition UNKNOWN = new FeedPosition(null, 0);

	/** Returns the point that an epoch has reached. */
	public static FeedPosition of(@Nullable FeedEpoch epoch) {
		return (epoch != null) ? new FeedPosition(epoch, epoch.revision()) : UNKNOWN;
	}

}
