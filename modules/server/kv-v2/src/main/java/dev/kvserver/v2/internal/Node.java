package dev.kvserver.v2.internal;

import java.time.Instant;

import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * A file or a directory.
 *
 * @param path its path
 * @param dir whether it is a directory
 * @param stored its key; that of a directory which is only implied is empty
 * @param meta describes its last change, {@code null} for a plain set
 * @param lease the lease of the file, or of the timer of the directory; 0 for none
 * @param expiration the end of its time to live, {@code null} for none
 */
record Node(String path, boolean dir, KeyValue stored, @Nullable NodeMetadata meta, long lease,
		@Nullable Instant expiration) {

	String key() {
		return this.dir ? this.path + '/' : this.path;
	}

	long createdIndex() {
		return (this.meta != null && this.meta.createdIndex() != 0) ? this.meta.createdIndex()
				: this.stored.getModRevision();
	}

	/** As in etcd, an update of a directory only shows in its event. */
	long modifiedIndex() {
		return this.dir ? createdIndex() : this.stored.getModRevision();
	}

}
