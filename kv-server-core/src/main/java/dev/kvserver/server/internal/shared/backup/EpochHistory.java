package dev.kvserver.server.internal.shared.backup;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.proto.replicapb.Epoch;
import dev.kvserver.proto.replicapb.Epochs;

/**
 * Records which writes a copy of the data contains. Used to compare members and backups.
 * <p>
 * Revisions and terms are not enough for this comparison, since two copies that continue
 * separately use the same numbers for different writes. So the writes of each term form
 * an epoch with a random id, and a history lists where its epochs end, like Kafka's
 * leader epochs:
 *
 * <pre>
 *   a:10 b:27          an old volume
 *   a:10 b:37          contains it
 *   a:10 b:27 c:40     contains it, too, but has diverged from the second
 * </pre>
 *
 * A recovery also lists the epochs that it replaces: their loss was accepted. Changes of
 * keys, leases, users and roles count as writes, and so does a recovery itself. Only the
 * last 500 epochs are kept. A copy of the same history that is older than all of these
 * epochs counts as contained in it, since nothing shows that the copy has different
 * writes. Immutable.
 *
 * @param epochs the content
 */
public record EpochHistory(Epochs epochs) {

	/** The history of data without any write. Every history contains it. */
	public static final EpochHistory BLANK = new EpochHistory(Epochs.getDefaultInstance());

	/** The form of a {@linkplain #branch name of a branch}. */
	public static final Pattern BRANCH = Pattern.compile("([0-9a-f]{16})-(\\d{1,18})");

	/** Exceeds the number of revisions by which a cluster's lost members can be ahead. */
	public static final long REVISION_MARGIN = 1_000_000_000;

	/**
	 * How fast {@link #safeRevision} grows. At this rate, it keeps the 14 digits that
	 * Lua's JSON can write until April 2047.
	 */
	public static final long REVISIONS_PER_MILLI = 100;

	private static final Pattern DESCRIPTION = Pattern.compile("\\(revision [^)]*\\)");

	private static final int MAX_EPOCHS = 500;

	private static final Epoch BEGINNING = Epoch.newBuilder().setRevision(1).build();

	private static final Instant CLOCK_START = Instant.parse("2027-01-01T00:00:00Z");

	/** Stores have revisions from this clock, so it must never be set back. */
	private static final long CLOCK_START_REVISION = 36_000_000_000_000L;

	/** The first revision with 14 digits, which no store reaches by counting writes. */
	private static final long MIN_CLOCK_REVISION = 10_000_000_000_000L;

	/**
	 * Reads the result of {@link #encode()}.
	 * @throws IllegalArgumentException if the text is something else
	 */
	public static EpochHistory decode(String text) {
		try {
			return new EpochHistory(Epochs.parseFrom(Base64.getUrlDecoder().decode(text)));
		}
		catch (InvalidProtocolBufferException ex) {
			throw new IllegalArgumentException("not a history: " + text, ex);
		}
	}

	/**
	 * Returns a revision that is higher than any revision a client can have seen. The
	 * result is derived from the time, so it also exceeds the revisions of unknown stores
	 * and recoveries, unless their writes have outrun {@link #REVISIONS_PER_MILLI}.
	 * @param known the highest revision that is known
	 * @param now the current time
	 */
	public static long safeRevision(long known, Instant now) {
		long clock = revisionAt(now);
		return (clock > known) ? clock : known + REVISION_MARGIN;
	}

	/** Whether a store with this revision has ever taken one from the clock. */
	public static boolean isFromClock(long revision) {
		return revision >= MIN_CLOCK_REVISION;
	}

	/** Returns the revision that stands for a time. */
	public static long revisionAt(Instant time) {
		return CLOCK_START_REVISION + Duration.between(CLOCK_START, time).toMillis() * REVISIONS_PER_MILLI;
	}

	/**
	 * Whether a recovery states that it gives up nothing, by replacing only the
	 * {@link #BLANK} history. The revisions before it then stay valid for clients.
	 */
	public static boolean keepsHistory(RecoveryRequest recovery) {
		return recovery.getReplacedList().equals(List.of(BLANK.encode()));
	}

	/** Encodes this history as a string of letters, digits, hyphens and underscores. */
	public String encode() {
		return Base64.getUrlEncoder().withoutPadding().encodeToString(this.epochs.toByteArray());
	}

	/**
	 * Returns a random number that changes with each recovery; 0 before the first
	 * startup.
	 */
	public long id() {
		return this.epochs.getId();
	}

	/** Whether nothing was written, although the first revision may have been raised. */
	public boolean isBlank() {
		return isEmpty() || (this.epochs.getOwnCount() == 1 && last().getOtherWrites() == 0
				&& this.epochs.getReplacedCount() == 0 && this.epochs.getLastClientWrite().equals(BEGINNING));
	}

	/** Whether nothing was written, and the revision is still 1. */
	public boolean isEmpty() {
		return this.epochs.getOwnCount() == 0;
	}

	/** Returns the revision after the last write, at least 1. */
	public long revision() {
		return last().getRevision();
	}

	private Epoch last() {
		return isEmpty() ? BEGINNING : this.epochs.getOwn(this.epochs.getOwnCount() - 1);
	}

	/** Whether this is the same history as another one, or a later state of it. */
	public boolean continues(EpochHistory other) {
		return other.isBlank() || (reaches(this.epochs.getOwnList(), other.last()) && hasEarlierEpochsOf(other))
				|| continuesUnrecorded(other) || hasForgotten(other);
	}

	/** Whether another copy of this history is older than all epochs that are kept. */
	public boolean hasForgotten(EpochHistory other) {
		if (this.epochs.getOwnCount() < MAX_EPOCHS || other.isBlank() || other.id() != id()) {
			return false;
		}
		Epoch oldest = this.epochs.getOwn(0);
		return other.revision() <= oldest.getRevision() && end(other.epochs.getOwnList(), oldest.getId()) < 0;
	}

	/** Compares the earlier epochs, which can differ even if a later one is shared. */
	private boolean hasEarlierEpochsOf(EpochHistory other) {
		int mine = this.epochs.getOwnCount() - 1;
		while (this.epochs.getOwn(mine).getId() != other.last().getId()) {
			mine--;
		}
		for (int theirs = other.epochs.getOwnCount() - 1; mine > 0 && theirs > 0; mine--, theirs--) {
			Epoch own = this.epochs.getOwn(mine - 1);
			Epoch another = other.epochs.getOwn(theirs - 1);
			if (own.getId() != 0 && another.getId() != 0
					&& (own.getId() != another.getId() || end(own) != end(another))) {
				return false;
			}
		}
		return true;
	}

	/** Compares data that was written before epochs were recorded, using its revision. */
	private boolean continuesUnrecorded(EpochHistory other) {
		return !isEmpty() && this.epochs.getOwn(0).getId() == 0 && other.epochs.getOwn(0).getId() == 0
				&& ((other.last().getId() == 0) ? last() : this.epochs.getOwn(0)).getRevision() >= other.revision();
	}

	/**
	 * Whether this history has every write of another history, or has accepted the loss
	 * of those that it lacks.
	 */
	public boolean contains(EpochHistory other) {
		return continues(other) || reaches(this.epochs.getReplacedList(), other.last());
	}

	/**
	 * Whether another history has client writes that this history does not contain.
	 * Missing client writes are the only reason to keep a server with data from serving.
	 */
	public boolean lacksClientWritesOf(EpochHistory other) {
		Epoch written = other.epochs.getLastClientWrite();
		return !contains(other) && !(other.isUnused() && (written.equals(BEGINNING)
				|| reaches(this.epochs.getOwnList(), written) || reaches(this.epochs.getReplacedList(), written)));
	}

	/** Whether no client has written since a recovery or a restore. */
	public boolean isUnused() {
		return this.epochs.hasLastClientWrite();
	}

	/**
	 * Returns a copy that {@linkplain #isUnused is unused} and takes its last client
	 * write from an earlier history.
	 */
	public EpochHistory unusedAfter(EpochHistory earlier) {
		return new EpochHistory(this.epochs.toBuilder()
			.setLastClientWrite(earlier.isUnused() ? earlier.epochs.getLastClientWrite() : earlier.last())
			.build());
	}

	/**
	 * Describes this history for an operator who must choose between two histories.
	 * @param lastWrite the time of the last write; {@link Instant#EPOCH} if it is unknown
	 * @param activity whether the owner of this history is serving, such as "not serving"
	 */
	public String describe(Instant lastWrite, String activity) {
		return describe(lastWrite, "last write at or after " + lastWrite.truncatedTo(ChronoUnit.SECONDS), activity);
	}

	/**
	 * Describes this history by what its backup knows. That is only a bound for the last
	 * write: a change that was replayed after a crash is archived with the time of the
	 * restart, and a timeline without changes has the time at which it began.
	 * @param end the time of the backup's end; {@link Instant#EPOCH} if it is unknown
	 * @param activity whether the owner of this history is serving, such as "not serving"
	 */
	public String describeArchived(Instant end, String activity) {
		Instant bound = end.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
		return describe(end, "last write in the backup at some time before " + bound, activity);
	}

	private String describe(Instant time, String lastWrite, String activity) {
		return "(revision %d, %s, %s)".formatted(revision(), describeWrites(time, lastWrite), activity);
	}

	private String describeWrites(Instant time, String lastWrite) {
		if (isUnused() && !isBlank()) {
			return "no client has written since its recovery";
		}
		return (isBlank() || time.equals(Instant.EPOCH)) ? "no known write" : lastWrite;
	}

	/**
	 * Removes the {@linkplain #describe descriptions} from a message. They change with
	 * every write, and would cause the same message to be logged again.
	 */
	public static String withoutDescriptions(String message) {
		return DESCRIPTION.matcher(message).replaceAll("");
	}

	/** Whether each of two histories has writes that the other one lacks. */
	public boolean divergesFrom(EpochHistory other) {
		return !contains(other) && !other.contains(this);
	}

	/**
	 * Whether neither history continues the other, even if one of them has accepted the
	 * loss of the other's writes.
	 */
	public boolean hasForkedFrom(EpochHistory other) {
		return !continues(other) && !other.continues(this);
	}

	private static boolean reaches(List<Epoch> epochs, Epoch goal) {
		return end(epochs, goal.getId()) >= end(goal);
	}

	/** Returns -1 if there is no such epoch. */
	private static long end(List<Epoch> epochs, long id) {
		for (int i = epochs.size() - 1; i >= 0; i--) {
			if (epochs.get(i).getId() == id) {
				return end(epochs.get(i));
			}
		}
		return -1;
	}

	/** Each write increments either the revision or the count of other writes. */
	private static long end(Epoch epoch) {
		return epoch.getRevision() + epoch.getOtherWrites();
	}

	/**
	 * Returns a name for the writes that another history lacks, based on the first
	 * missing write. The name stays the same while both histories grow.
	 * @param other a history that does not contain this one
	 */
	public String branch(EpochHistory other) {
		int first = firstNotIn(other);
		long id = (first < this.epochs.getOwnCount()) ? this.epochs.getOwn(first).getId()
				: Lists.reverse(this.epochs.getOwnList())
					.stream()
					.filter((each) -> !reaches(other.epochs.getOwnList(), each))
					.findFirst()
					.orElse(last())
					.getId();
		return HexFormat.of().toHexDigits(id) + "-" + (end(other.epochs.getOwnList(), id) + 1);
	}

	private int firstNotIn(EpochHistory other) {
		int first = this.epochs.getOwnCount();
		while (first > 0 && !reaches(other.epochs.getOwnList(), this.epochs.getOwn(first - 1))) {
			first--;
		}
		return first;
	}

	/** Whether this history has the first write of a {@linkplain #branch branch}. */
	public boolean hasBranch(String name) {
		Matcher parts = BRANCH.matcher(name);
		return parts.matches() && end(this.epochs.getOwnList(), HexFormat.fromHexDigitsToLong(parts.group(1))) >= Long
			.parseLong(parts.group(2));
	}

	/** Returns a copy with another {@link #id()}. */
	public EpochHistory withId(long id) {
		return new EpochHistory(this.epochs.toBuilder().setId(id).build());
	}

	/** Appends an epoch. Returns this history if the epoch has no writes. */
	public EpochHistory then(long epochId, long revision, long otherWrites) {
		if (revision == revision() && otherWrites == 0) {
			return this;
		}
		Epoch epoch = Epoch.newBuilder().setId(epochId).setRevision(revision).setOtherWrites(otherWrites).build();
		Epochs.Builder next = this.epochs.toBuilder();
		if (!isEmpty() && last().getId() == epoch.getId()) {
			next.setOwn(next.getOwnCount() - 1, epoch);
		}
		else if (next.addOwn(epoch).getOwnCount() > MAX_EPOCHS) {
			next.removeOwn(0);
		}
		return new EpochHistory(next.build());
	}

	/**
	 * Returns a copy of this history that accepts the loss of another history's writes.
	 */
	public EpochHistory replacing(EpochHistory other) {
		List<Epoch> replaced = new ArrayList<>(this.epochs.getReplacedList());
		for (Epoch epoch : Iterables.concat(other.epochs.getReplacedList(), other.epochs.getOwnList())) {
			if ((epoch.equals(other.last()) || !reaches(this.epochs.getOwnList(), epoch))
					&& !reaches(replaced, epoch)) {
				replaced.add(epoch);
			}
		}
		return new EpochHistory(this.epochs.toBuilder()
			.clearReplaced()
			.addAllReplaced(replaced.subList(Math.max(0, replaced.size() - MAX_EPOCHS), replaced.size()))
			.build());
	}

	/** Applies a recovery. Returns this history if the request is outdated. */
	public EpochHistory after(RecoveryRequest recovery) {
		if (recovery.getPreviousId() != id() || recovery.getRevision() <= revision()) {
			return this;
		}
		EpochHistory next = withId(recovery.getId()).unusedAfter(this)
			.then(recovery.getId(), recovery.getRevision(), 0);
		for (String replaced : recovery.getReplacedList()) {
			next = next.replacing(decode(replaced));
		}
		return next;
	}

}
