package dev.kvserver.raft.internal.snapshot;

import com.alipay.sofa.jraft.Lifecycle;
import org.jspecify.annotations.Nullable;

/** The life cycle of a part of SOFAJRaft's snapshots that keeps nothing open. */
interface NothingOpen extends Lifecycle<Void> {

	@Override
	default boolean init(@Nullable Void options) {
		return true;
	}

	@Override
	default void shutdown() {
	}

}
