package dev.kvserver.server.internal.store.storage;

import java.nio.charset.StandardCharsets;

/** The keys of {@code Bucket.META} that belong to the store. */
public final class MetaKeys {

	public static final byte[] CONSISTENT_INDEX = name("consistent_index");

	public static final byte[] TERM = name("term");

	public static final byte[] SCHEDULED_COMPACT_REV = name("scheduledCompactRev");

	public static final byte[] FINISHED_COMPACT_REV = name("finishedCompactRev");

	/** The only key that etcd does not have. Snapshot files omit it. */
	public static final byte[] SKIPPED_REVISIONS = name("skippedRevisions");

	private MetaKeys() {
	}

	private static byte[] name(String name) {
		return name.getBytes(StandardCharsets.US_ASCII);
	}

}
