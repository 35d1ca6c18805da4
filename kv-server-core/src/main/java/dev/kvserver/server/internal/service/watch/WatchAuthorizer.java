package dev.kvserver.server.internal.service.watch;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.internal.store.key.KeyRange;

/**
 * Checks whether the caller of a stream may read a range. Called for each watcher when it
 * is created (etcd-contract section 2.9), and whenever users or roles change.
 */
public interface WatchAuthorizer {

	/** Allows everything. */
	WatchAuthorizer ALLOW_ALL = (range) -> null;

	/**
	 * Checks the permission to read a range. Called on the watch thread; must not block.
	 * @param range the range of the new watcher
	 * @return {@code null} if access is allowed; otherwise the {@code cancel_reason},
	 * which is a full gRPC error text
	 */
	@Nullable String refusal(KeyRange range);

	/**
	 * Whether the caller may still read a range that was allowed. Called on the watch
	 * thread; must not block.
	 * @param range the range of an existing watcher
	 * @return {@code false} if the caller has lost the permission
	 */
	default boolean stillAllows(KeyRange range) {
		return refusal(range) == null;
	}

	/**
	 * Whether a caller who has lost a permission might regain it by logging in, which a
	 * client can only do for a new stream. Called on the watch thread.
	 */
	default boolean needsLogin() {
		return user().isEmpty();
	}

	/**
	 * The user who passed the latest successful permission check. Called on the watch
	 * thread.
	 * @return the name; empty if auth was disabled, and for the embedded store
	 */
	default String user() {
		return "";
	}

}
