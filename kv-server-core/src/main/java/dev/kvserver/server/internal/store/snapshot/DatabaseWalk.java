package dev.kvserver.server.internal.store.snapshot;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.server.internal.store.bolt.BoltWriter;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.Storage;

/**
 * Writes a pinned store as etcd's database, entry by entry. Most buckets are copied. The
 * buckets that describe the cluster and its members are generated, since the store keeps
 * that data in a different form.
 * <p>
 * Names of users and roles that are too long for bbolt are left out, since etcd panics on
 * them.
 */
final class DatabaseWalk implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(DatabaseWalk.class);

	private static final DatabaseBucket[] BUCKETS = DatabaseBucket.values();

	private final Storage.Pinned pin;

	private final SnapshotMember member;

	private final BoltWriter writer;

	private int bucket = -1;

	private Storage.@Nullable Scan scan;

	DatabaseWalk(Storage.Pinned pin, SnapshotMember member, BoltWriter writer) {
		this.pin = pin;
		this.member = member;
		this.writer = writer;
	}

	/** Writes the next entry, or a generated bucket. Returns false after the last one. */
	boolean next() {
		if (this.scan == null) {
			this.bucket++;
			if (this.bucket == BUCKETS.length) {
				return false;
			}
			begin(BUCKETS[this.bucket]);
			return true;
		}
		if (this.scan.next()) {
			put(this.scan.key(), this.scan.borrowValue());
		}
		else {
			close();
			this.writer.endBucket();
		}
		return true;
	}

	/** Whether the writer is in the bucket of the keys. */
	boolean isInKeyBucket() {
		return this.scan != null && BUCKETS[this.bucket] == DatabaseBucket.KEY;
	}

	private void put(byte[] key, ByteBuffer value) {
		if (BoltWriter.isKey(key)) {
			this.writer.put(key, value);
		}
		else {
			logger.warn("The snapshot lacks a name of {} bytes in {}, since etcd cannot store it", key.length,
					BUCKETS[this.bucket]);
		}
	}

	private void begin(DatabaseBucket bucket) {
		this.writer.beginBucket(bucket.bytes());
		Bucket stored = bucket.copyOf();
		if (stored != null) {
			this.scan = this.pin.scan(stored);
			return;
		}
		generate(bucket).forEach((name, value) -> this.writer.put(bytes(name), value));
		this.writer.endBucket();
	}

	private SortedMap<String, byte[]> generate(DatabaseBucket bucket) {
		SortedMap<String, byte[]> entries = new TreeMap<>();
		if (bucket == DatabaseBucket.CLUSTER) {
			entries.put("clusterVersion", bytes(this.member.clusterVersion()));
		}
		else if (bucket == DatabaseBucket.MEMBERS) {
			entries.put(Long.toHexString(this.member.id()), bytes(MemberJson.member(this.member)));
			pinned().others()
				.forEach((other) -> entries.put(Long.toHexString(other.getID()), bytes(MemberJson.unstarted(other))));
		}
		else if (bucket == DatabaseBucket.MEMBERS_REMOVED) {
			pinned().removed().forEach((id) -> entries.put(Long.toHexString(id), bytes("removed")));
		}
		else if (bucket == DatabaseBucket.META) {
			copyMeta(entries);
			entries.putIfAbsent(FormatLevel.NAME, bytes(Integer.toString(this.member.build().minLevel())));
			entries.put(MetaNames.WRITER, bytes(this.member.build().version()));
			entries.put(MetaNames.CONF_STATE, bytes(MemberJson.confState(this.member, pinned().others())));
			if (!this.member.storageVersion().isEmpty()) {
				entries.put(MetaNames.STORAGE_VERSION, bytes(this.member.storageVersion()));
			}
		}
		return entries;
	}

	private PinnedMembers pinned() {
		return PinnedMembers.of(this.pin, this.member.id());
	}

	private void copyMeta(SortedMap<String, byte[]> entries) {
		try (Storage.Scan meta = this.pin.scan(Bucket.META)) {
			while (meta.next()) {
				String name = new String(meta.key(), StandardCharsets.ISO_8859_1);
				if (MetaNames.STORED.contains(name)) {
					entries.put(name, meta.value());
				}
			}
		}
	}

	private static byte[] bytes(String text) {
		return text.getBytes(StandardCharsets.UTF_8);
	}

	@Override
	public void close() {
		if (this.scan != null) {
			this.scan.close();
			this.scan = null;
		}
	}

}
