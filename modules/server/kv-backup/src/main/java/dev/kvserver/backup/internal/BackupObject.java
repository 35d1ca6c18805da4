package dev.kvserver.backup.internal;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import dev.kvserver.backup.BackupKeys;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot or a segment of changes. Its name contains everything needed to plan a
 * restore:
 *
 * <pre>
 *   TIMELINE/snapshots/TIME_rREVISION_AFTER-INDEX_KEY_CHECKSUM.db.zst
 *   TIMELINE/changes/TIME_rREVISION_AFTER-INDEX_KEY_CHECKSUM.zst
 * </pre>
 *
 * Encrypted objects end with {@code .enc}.
 *
 * @param timeline the name of its timeline
 * @param snapshot whether it is a snapshot
 * @param afterIndex the index after which a segment begins. For a snapshot, its own
 * index, or 0 if it {@linkplain #isUnused() is unused}
 * @param end the position and time of a snapshot, or of the end of a segment
 * @param keyId the id of its key
 * @param checksum the hash of its {@link #label()} and its stored bytes
 */
record BackupObject(String timeline, boolean snapshot, long afterIndex, TimedPosition end, String keyId,
		String checksum) {

	static final String SNAPSHOTS = "/snapshots/";

	static final String SEGMENTS = "/changes/";

	static final Comparator<BackupObject> BY_INDEX = Comparator.comparingLong(BackupObject::index)
		.thenComparing(BackupObject::name);

	static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'")
		.withZone(ZoneOffset.UTC);

	private static final Pattern NAME = Pattern.compile("(" + Manifest.NAME + ")/(snapshots|changes)/([0-9T.]+Z)"
			+ "_r(\\d{1,18})_(\\d{1,18})-(\\d{1,18})_(\\w+)_([0-9a-f]+)\\.[a-z.]+");

	/** Returns {@code null} if the name does not denote a snapshot or a segment. */
	static @Nullable BackupObject parse(String name) {
		Matcher parts = NAME.matcher(name);
		try {
			if (!parts.matches()) {
				return null;
			}
			StorePosition position = new StorePosition(Long.parseLong(parts.group(6)), Long.parseLong(parts.group(4)));
			BackupObject object = new BackupObject(parts.group(1), parts.group(2).equals("snapshots"),
					Long.parseLong(parts.group(5)),
					new TimedPosition(position, TIME.parse(parts.group(3), Instant::from)), parts.group(7),
					parts.group(8));
			return object.name().equals(name) ? object : null;
		}
		catch (DateTimeParseException ex) {
			return null;
		}
	}

	/** Rounds up, so that a time is never before the changes that it stands for. */
	static TimedPosition inMillis(TimedPosition timedPosition) {
		return new TimedPosition(timedPosition.position(),
				timedPosition.time().plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS));
	}

	long index() {
		return this.end.position().index();
	}

	long revision() {
		return this.end.position().revision();
	}

	/**
	 * Whether this is a snapshot of restored data without a client write that earlier
	 * timelines lack. The name preserves that fact if the manifest is lost.
	 */
	boolean isUnused() {
		return this.snapshot && this.afterIndex < index();
	}

	/** Returns the name without the checksum. */
	String label() {
		return this.timeline + (this.snapshot ? SNAPSHOTS : SEGMENTS) + TIME.format(this.end.time()) + "_r" + revision()
				+ "_" + this.afterIndex + "-" + index() + "_" + this.keyId;
	}

	String name() {
		return label() + "_" + this.checksum + (this.snapshot ? ".db.zst" : ".zst")
				+ (this.keyId.equals(BackupKeys.PLAIN) ? "" : ".enc");
	}

	BackupObject withChecksum(String value) {
		return new BackupObject(this.timeline, this.snapshot, this.afterIndex, this.end, this.keyId, value);
	}

}
