package dev.kvserver.spring.config.internal;

import com.google.protobuf.ByteString;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.spring.boot.internal.config.KvConfigRefusal;
import org.jspecify.annotations.Nullable;

/**
 * A key that keeps its previous value in the environment.
 *
 * @param key the key
 * @param entry the entry in the store, {@code null} if the key was deleted
 * @param reason why the change was rejected
 */
record RejectedKey(ByteString key, @Nullable KvEntry entry, String reason) {

	KvConfigRefusal refusal() {
		return new KvConfigRefusal(this.key.toStringUtf8(), (this.entry != null) ? this.entry.modRevision() : 0, null,
				this.reason);
	}

}
