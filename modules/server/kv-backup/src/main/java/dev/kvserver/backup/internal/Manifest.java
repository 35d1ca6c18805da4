package dev.kvserver.backup.internal;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.base.Splitter;
import com.google.common.collect.Comparators;
import com.google.common.hash.Hashing;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.internal.shared.backup.BackupOwner;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.StorePosition;
import dev.kvserver.server.internal.shared.backup.TimedPosition;
import dev.kvserver.server.internal.shared.backup.TimelineHead;
import dev.kvserver.server.options.ClusterOptions;
import org.jspecify.annotations.Nullable;

/**
 * Describes what a timeline should contain. A timeline is a history without gaps. Its
 * manifest is stored as {@code timelines/NAME}, and is the timeline's only object that is
 * ever overwritten. The manifest is written after the objects that it refers to, so a
 * missing object is detected even if it is the last one.
 *
 * @param name the time at which the timeline began, and a random number
 * @param origin where it comes from
 * @param writer the server that last wrote the manifest
 * @param head where its segments end
 * @param snapshots its snapshots, oldest first
 * @param verified its last verification, {@code null} for none
 */
record Manifest(String name, Origin origin, Writer writer, Head head, List<BackupObject> snapshots,
		@Nullable Verified verified) {

	static final String FOLDER = "timelines/";

	static final String NAME = "\\d{8}T\\d{6}\\.\\d{3}Z-[0-9a-f]{8}";

	/** These lines and the checksum are the same at all format levels. */
	private static final Pattern HEADER = Pattern.compile("format-level=(\\d{1,9})\nversion=(.*)\n");

	private static final String CHECKSUM = "checksum=";

	private static final Comparator<Manifest> RANK = Comparator.comparing((Manifest each) -> !each.isBlank())
		.thenComparing((each) -> !each.history().isUnused())
		.thenComparing(Manifest::name);

	Manifest {
		snapshots = List.copyOf(snapshots);
	}

	/** Returns a new name. Names sort by their start times. */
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
		return Comparators.max(start(), this.writer.time);
	}

	@Nullable BackupObject newestSnapshot() {
		return this.snapshots.isEmpty() ? null : this.snapshots.get(this.snapshots.size() - 1);
	}

	/** Returns the timelines that no other one has taken over, oldest first. */
	static List<Manifest> heads(Collection<Manifest> all) {
		List<Manifest> ends = all.stream()
			.filter((each) -> all.stream().noneMatch((other) -> other.succeeds(each)))
			.sorted(Comparator.comparing(Manifest::name))
			.toList();
		return ends.stream().filter((each) -> ends.stream().noneMatch((other) -> other.outranks(each))).toList();
	}

	/** A timeline to which no client has written does not compete with another one. */
	private boolean outranks(Manifest other) {
		return (other.isBlank() || other.history().isUnused()) && !history().lacksClientWritesOf(other.history())
				&& RANK.compare(this, other) > 0;
	}

	/**
	 * Whether this timeline has taken over from another one: it contains the other
	 * timeline's writes or has accepted their loss, and the other timeline's owner has
	 * shown no sign of still running.
	 */
	boolean succeeds(Manifest other) {
		boolean later = this.name.compareTo(other.name) > 0;
		// Also use the parent link, since a history drops its oldest epochs.
		boolean child = this.origin.parent.equals(other.name) && other.lastUse().isBefore(start());
		if (other.writer.rivals.contains(this.name)) {
			return false;
		}
		// Only a later name can succeed an earlier one, so at least one head remains.
		return (isBlank() != other.isBlank()) ? other.isBlank()
				: later && (child || history().contains(other.history()));
	}

	TimelineHead asHead() {
		return new TimelineHead(this.name, history(), this.head.end.time(), this.writer.sequence,
				this.writer.responseTime, false);
	}

	EpochHistory history() {
		return this.writer.history;
	}

	/** Whether nothing was ever written. */
	boolean isBlank() {
		return history().isBlank();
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
		StringBuilder text = new StringBuilder();
		BiConsumer<String, Object> line = (key, value) -> text.append(key).append('=').append(value).append('\n');
		line.accept("format-level", this.writer.format.level());
		line.accept("version", this.writer.format.version());
		line.accept("epochs", history().encode());
		line.accept("parent", this.origin.parent);
		line.accept("restored", this.origin.restored);
		line.accept("cluster", Long.toHexString(this.writer.clusterId));
		line.accept("token-hash", this.writer.tokenHash);
		line.accept("name-hash", this.writer.nameHash);
		line.accept("rivals", String.join(",", this.writer.rivals));
		line.accept("response-time", this.writer.responseTime);
		line.accept("sequence", this.writer.sequence);
		line.accept("written", this.writer.time);
		line.accept("index", this.head.position().index());
		line.accept("revision", this.head.position().revision());
		line.accept("time", this.head.end.time());
		line.accept("complete", this.head.complete);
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

	/**
	 * Returns {@code null} if the text is damaged, or belongs to another timeline.
	 * @throws UnsupportedFormatException if it is intact, but has another format
	 */
	static @Nullable Manifest parse(String name, String text) {
		String content = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
		if (!text.equals(content + checksumLine(name, content))) {
			return null;
		}
		Matcher header = HEADER.matcher(content);
		if (!header.lookingAt()) {
			throw BackupFormat.missingIn(FOLDER + name);
		}
		BackupFormat format = new BackupFormat(Integer.parseInt(header.group(1)), header.group(2))
			.requireSupport(FOLDER + name);
		try {
			return parse(name, format, content);
		}
		catch (IllegalArgumentException | DateTimeException ex) {
			return null;
		}
	}

	private static Manifest parse(String name, BackupFormat format, String content) {
		Map<String, String> lines = Splitter.on('\n').omitEmptyStrings().withKeyValueSeparator('=').split(content);
		Function<String, String> value = (key) -> required(lines.get(key));
		ToLongFunction<String> number = (key) -> Long.parseLong(value.apply(key));
		List<BackupObject> snapshots = new ArrayList<>();
		while (lines.containsKey("snapshot." + snapshots.size())) {
			snapshots.add(required(BackupObject.parse(value.apply("snapshot." + snapshots.size()))));
		}
		TimedPosition end = new TimedPosition(
				new StorePosition(number.applyAsLong("index"), number.applyAsLong("revision")),
				Instant.parse(value.apply("time")));
		EpochHistory history = EpochHistory.decode(value.apply("epochs"));
		return new Manifest(name, new Origin(value.apply("parent"), Boolean.parseBoolean(value.apply("restored"))),
				new Writer(Long.parseUnsignedLong(value.apply("cluster"), 16), value.apply("token-hash"),
						value.apply("name-hash"), history,
						Splitter.on(',').omitEmptyStrings().splitToList(value.apply("rivals")),
						Duration.parse(value.apply("response-time")), number.applyAsLong("sequence"),
						Instant.parse(value.apply("written")), format),
				new Head(end, Instant.parse(value.apply("complete")), number.applyAsLong("bytes-until-snapshot")),
				snapshots,
				lines.containsKey("verified")
						? new Verified(Instant.parse(value.apply("verified")),
								number.applyAsLong("verified-snapshot-index"), number.applyAsLong("repair-index"))
						: null);
	}

	private static <T> T required(@Nullable T value) {
		if (value == null) {
			throw new IllegalArgumentException("a line is missing or invalid");
		}
		return value;
	}

	/**
	 * Where a timeline comes from.
	 *
	 * @param parent the timeline whose data this one continues; empty for none
	 * @param restored whether the server has restored the parent automatically
	 */
	record Origin(String parent, boolean restored) {

	}

	/**
	 * The server that has written a manifest.
	 *
	 * @param clusterId see {@link BackupOwner#clusterId()}
	 * @param tokenHash the hash of the cluster token
	 * @param nameHash the hash of a single server's name; empty for a cluster
	 * @param history the server's writes at that time; the latest writes may not be
	 * archived yet
	 * @param rivals the competing timelines that the server saw while it was running
	 * @param responseTime see {@link TimelineHead#responseTime()}
	 * @param sequence the number of manifest writes, used to detect a delayed write from
	 * a former leader
	 * @param time the time of the write, but after the start of all timelines that the
	 * writer has seen
	 * @param format its format level and version
	 */
	record Writer(long clusterId, String tokenHash, String nameHash, EpochHistory history, List<String> rivals,
			Duration responseTime, long sequence, Instant time, BackupFormat format) {

		static String hash(String token) {
			return Hashing.sha256().hashString(token, StandardCharsets.UTF_8).toString().substring(0, 16);
		}

		/**
		 * Compares cluster tokens, since the cluster ID changes with the members. With
		 * the default token, compares the cluster ID, and for a single server also the
		 * name.
		 */
		boolean isConfiguredAs(BackupOwner owner) {
			return owner.token().equals(ClusterOptions.DEFAULTS.token())
					? this.clusterId == owner.clusterId()
							&& (this.nameHash.isEmpty() || this.nameHash.equals(hash(owner.name())))
					: this.tokenHash.equals(hash(owner.token()));
		}

	}

	/**
	 * The end of the segments.
	 *
	 * @param end its position and time
	 * @param complete the time up to which the segments are known to contain all changes
	 * @param bytesUntilSnapshot the number of segment bytes remaining until a snapshot is
	 * due, which limits how long a restore takes
	 */
	record Head(TimedPosition end, Instant complete, long bytesUntilSnapshot) {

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
