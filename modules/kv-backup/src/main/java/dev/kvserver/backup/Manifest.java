package dev.kvserver.backup;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.backup.BackupOwner;
import dev.kvserver.server.backup.BackupSource;
import dev.kvserver.server.backup.StoreMoment;
import dev.kvserver.server.backup.StorePosition;

import static java.util.Objects.requireNonNull;

/**
 * What a timeline should contain. A timeline is a history without gaps. Its manifest is
 * the object {@code timelines/NAME}, the only one that is replaced. It is written after
 * the objects that it names, so a missing one is noticed, also the last.
 *
 * @param name the time at which the timeline has begun, and a random number
 * @param origin where it comes from
 * @param writer who has last written it
 * @param head where its segments end
 * @param snapshots its snapshots, oldest first
 * @param verified its last verification, {@code null} for none
 */
record Manifest(String name, Origin origin, Writer writer, Head head, List<BackupObject> snapshots,
		@Nullable Verified verified) {

	static final String FOLDER = "timelines/";

	static final String NAME = "\\d{8}T\\d{6}\\.\\d{3}Z-[0-9a-f]{8}";

	/** A timeline that was not used for so much longer than another one was given up. */
	private static final Duration ABANDONED = Duration.ofDays(1);

	private static final String FORMAT = "format=1\n";

	private static final String CHECKSUM = "checksum=";

	Manifest {
		snapshots = List.copyOf(snapshots);
	}

	/** Returns a new name. Names are in the order of their times. */
	static String newName(Instant start) {
		return BackupObject.TIME.format(start) + "-" + HexFormat.of().toHexDigits(new SecureRandom().nextInt());
	}

	static Instant start(String name) {
		return BackupObject.TIME.parse(name.substring(0, name.indexOf('-')), Instant::from);
	}

	Instant start() {
		return start(this.name);
	}

	/** Returns when a server is last known to have run with this data. */
	Instant lastUse() {
		return Collections.max(List.of(start(), this.writer.time));
	}

	@Nullable BackupObject newestSnapshot() {
		return this.snapshots.isEmpty() ? null : this.snapshots.get(this.snapshots.size() - 1);
	}

	/**
	 * Whether a restore cannot tell if this timeline or another one has the right data:
	 * both were in use at the same time, or the later one lacks what the earlier one has.
	 */
	boolean competesWith(Manifest other) {
		if (this.name.compareTo(other.name) > 0) {
			return other.competesWith(this);
		}
		return this.origin.history != other.origin.history && !other.replaces(this)
				&& (lastUse().isAfter(other.start()) || other.origin.revision < this.head.position().revision());
	}

	/** Whether this timeline competes with another one, and was not given up for it. */
	boolean isRivalOf(Manifest other) {
		return competesWith(other) && lastUse().plus(ABANDONED).isAfter(other.lastUse());
	}

	/**
	 * Whether this is the timeline of a single server that makes that of another stop.
	 */
	boolean replaces(Manifest other) {
		return this.origin.restored && this.origin.parent.equals(other.name) && this.writer.single
				&& other.writer.single;
	}

	/** Whether no key was ever written. */
	boolean isBlank() {
		return this.head.position().revision() <= 1;
	}

	Manifest with(Writer next) {
		return new Manifest(this.name, this.origin, next, this.head, this.snapshots, this.verified);
	}

	Manifest with(Head next) {
		return new Manifest(this.name, this.origin, this.writer, next, this.snapshots, this.verified);
	}

	Manifest with(List<BackupObject> next) {
		return new Manifest(this.name, this.origin, this.writer, this.head, next, this.verified);
	}

	Manifest with(Verified next) {
		return new Manifest(this.name, this.origin, this.writer, this.head, this.snapshots, next);
	}

	String toText() {
		StringBuilder text = new StringBuilder(FORMAT);
		BiConsumer<String, Object> line = (key, value) -> text.append(key).append('=').append(value).append('\n');
		line.accept("history", this.origin.history);
		line.accept("parent", this.origin.parent);
		line.accept("restored", this.origin.restored);
		line.accept("first-revision", this.origin.revision);
		line.accept("cluster", Long.toHexString(this.writer.clusterId));
		line.accept("token-hash", this.writer.tokenHash);
		line.accept("single", this.writer.single);
		line.accept("sequence", this.writer.sequence);
		line.accept("written", this.writer.time);
		line.accept("index", this.head.position().index());
		line.accept("revision", this.head.position().revision());
		line.accept("time", this.head.end.time());
		line.accept("fingerprint", this.head.fingerprint);
		line.accept("bytes-until-snapshot", this.head.bytesUntilSnapshot);
		if (this.verified != null) {
			line.accept("verified", this.verified.time);
			line.accept("verified-snapshot-index", this.verified.snapshotIndex);
			line.accept("repair-index", this.verified.repairIndex);
		}
		for (int i = 0; i < this.snapshots.size(); i++) {
			line.accept("snapshot." + i, this.snapshots.get(i).name());
		}
		return text + checksumLine(this.name, text.toString());
	}

	private static String checksumLine(String name, String text) {
		return CHECKSUM + Hashing.sha256().hashString(name + text, StandardCharsets.UTF_8) + "\n";
	}

	/** Returns {@code null} if the text is damaged, or belongs to another timeline. */
	static @Nullable Manifest parse(String name, String text) {
		String content = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
		if (!text.equals(content + checksumLine(name, content))) {
			return null;
		}
		if (!content.startsWith(FORMAT)) {
			throw BackupException
				.invalid("The timeline %s was written by a later version of the server".formatted(name));
		}
		Map<String, String> lines = Splitter.on('\n').omitEmptyStrings().withKeyValueSeparator('=').split(content);
		Function<String, String> value = (key) -> requireNonNull(lines.get(key), key);
		ToLongFunction<String> number = (key) -> Long.parseLong(value.apply(key));
		List<BackupObject> snapshots = new ArrayList<>();
		while (lines.containsKey("snapshot." + snapshots.size())) {
			snapshots.add(requireNonNull(BackupObject.parse(value.apply("snapshot." + snapshots.size()))));
		}
		StoreMoment end = new StoreMoment(
				new StorePosition(number.applyAsLong("index"), number.applyAsLong("revision")),
				Instant.parse(value.apply("time")));
		return new Manifest(name,
				new Origin(number.applyAsLong("history"), value.apply("parent"),
						Boolean.parseBoolean(value.apply("restored")), number.applyAsLong("first-revision")),
				new Writer(Long.parseUnsignedLong(value.apply("cluster"), 16), value.apply("token-hash"),
						Boolean.parseBoolean(value.apply("single")), number.applyAsLong("sequence"),
						Instant.parse(value.apply("written"))),
				new Head(end, (int) number.applyAsLong("fingerprint"), number.applyAsLong("bytes-until-snapshot")),
				snapshots,
				lines.containsKey("verified")
						? new Verified(Instant.parse(value.apply("verified")),
								number.applyAsLong("verified-snapshot-index"), number.applyAsLong("repair-index"))
						: null);
	}

	/**
	 * Where a timeline comes from.
	 *
	 * @param history see {@link BackupSource#history()}
	 * @param parent the timeline whose data this one continues; empty for none
	 * @param restored whether the server has restored the parent by itself
	 * @param revision the revision at which it has begun
	 */
	record Origin(long history, String parent, boolean restored, long revision) {

	}

	/**
	 * Who has written a manifest.
	 *
	 * @param clusterId see {@link BackupOwner#clusterId()}
	 * @param tokenHash stands for the token of the cluster
	 * @param single whether it is a single server
	 * @param sequence the number of writes, by which a late one of a former leader is
	 * known
	 * @param time the time of the write, but after the start of all timelines that the
	 * writer has seen
	 */
	record Writer(long clusterId, String tokenHash, boolean single, long sequence, Instant time) {

		static Writer of(BackupOwner owner, long sequence, Instant time) {
			String hash = Hashing.sha256().hashString(owner.token(), StandardCharsets.UTF_8).toString();
			return new Writer(owner.clusterId(), hash.substring(0, 16), owner.single(), sequence, time);
		}

	}

	/**
	 * The end of the segments.
	 *
	 * @param end its position and time
	 * @param fingerprint see {@link BackupSource#fingerprint}
	 * @param bytesUntilSnapshot how many more bytes of segments make a snapshot due,
	 * which limits the time of a restore
	 */
	record Head(StoreMoment end, int fingerprint, long bytesUntilSnapshot) {

		StorePosition position() {
			return this.end.position();
		}

	}

	/**
	 * A verification that has passed.
	 *
	 * @param time when the live data was read for it
	 * @param snapshotIndex the index of the snapshot that was restored
	 * @param repairIndex the index of the last snapshot that was taken because of damage,
	 * 0 for none
	 */
	record Verified(Instant time, long snapshotIndex, long repairIndex) {

	}

}
