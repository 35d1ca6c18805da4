package dev.kvserver.raft.internal.snapshot;

import com.alipay.sofa.jraft.Lifecycle;
import org.jspecify.annotations.Nullable;

/** A no-op lifecycle for SOFAJRaft snapshot components that hold no resources. */
interface NothingOpen extends Lifecycle<Void> {

	@Override
	default boolean init(@Nullable Void options) {
		return true;
	}

	@Override
	default void shutdown() {
	}

}
