package dev.kvserver.v2.internal;

import java.time.Instant;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * What the v3 store does not know about a change. It is stored as JSON, and only
 * describes the revision that has written it. Its expiration holds while the key keeps
 * its lease. It states no format level, since only servers read it, and those refuse an
 * active level that they do not support.
 *
 * @param action the action
 * @param time when it was requested
 * @param ttl the time to live from then on in seconds, negative for none
 * @param createdIndex the index that has created the node, 0 if this change has
 * @param refresh whether watchers are not told
 */
record NodeMetadata(Action action, Instant time, long ttl, long createdIndex, boolean refresh) {

	/** Returns {@code null} unless the key has a valid value of this revision. */
	static @Nullable NodeMetadata read(@Nullable KeyValue stored, long revision) {
		if (stored == null || stored.getModRevision() != revision) {
			return null;
		}
		try {
			JsonObject json = JsonParser.parseString(stored.getValue().toStringUtf8()).getAsJsonObject();
			return new NodeMetadata(Action.valueOf(json.get("action").getAsString()),
					Instant.ofEpochMilli(json.get("time").getAsLong()),
					Math.min(json.get("ttl").getAsLong(), KeysRequest.MAX_TTL), json.get("createdIndex").getAsLong(),
					json.get("refresh").getAsBoolean());
		}
		catch (RuntimeException ex) {
			// The value is not valid metadata, so a v3 client must have written it.
			return null;
		}
	}

	String json() {
		return "{\"action\":\"%s\",\"time\":%s,\"ttl\":%s,\"createdIndex\":%s,\"refresh\":%s}".formatted(this.action,
				this.time.toEpochMilli(), this.ttl, this.createdIndex, this.refresh);
	}

	@Nullable Instant expiration() {
		return (this.ttl >= 0) ? this.time.plusSeconds(this.ttl) : null;
	}

}
