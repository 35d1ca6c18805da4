package dev.kvserver.backup.internal;

import java.util.Map;

import com.google.protobuf.ByteString;

import dev.kvserver.server.internal.shared.backup.SkipReason;

/**
 * The result of a prefix restore.
 *
 * @param state the state from which the keys were taken
 * @param written the number of keys that were reset to their earlier value
 * @param deleted the number of keys that were deleted, since the state does not have them
 * @param unchanged the number of keys that were equal
 * @param skipped the keys that were left alone, in ascending order, each with its reason
 */
public record RestoredPrefix(RestoredState state, long written, long deleted, long unchanged,
		Map<ByteString, SkipReason> skipped) {

}
