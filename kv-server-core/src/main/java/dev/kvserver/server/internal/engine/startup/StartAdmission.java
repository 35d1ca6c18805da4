package dev.kvserver.server.internal.engine.startup;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.backup.TimelineHead;

/**
 * The result of checking local data against the backup location, which happens at every
 * start. A server must not serve if the backups contain client writes that it lacks, and
 * must not replace an owner that is still running.
 */
public sealed interface StartAdmission {

	/** How messages name the option for the backup location. */
	String LOCATION = "'kv.backup.location' (etcd: --backup-location)";

	/** How messages name the option that decides between two histories. */
	static String discardOption(String branch) {
		return "'kv.server.store.discard-history=" + branch + "' (etcd: --discard-history)";
	}

	/**
	 * Whether the operator has agreed to discard exactly the writes of {@code history}
	 * that {@code kept} lacks. The match has to be exact, since keeping data that is
	 * further behind would lose more writes than the operator has accepted.
	 */
	static boolean discards(Collection<String> branches, EpochHistory history, EpochHistory kept) {
		return !branches.isEmpty() && !kept.contains(history) && branches.contains(history.branch(kept));
	}

	/**
	 * Checks the local history against the backup location.
	 * @param own the history of the local data
	 * @param lastWrite the time of the last local write; {@link Instant#EPOCH} if unknown
	 * @param recovering whether the data was forced or restored, and needs a recovery
	 * @param discarded the branches whose loss the operator has accepted
	 * @param location what is known of the location
	 */
	static StartAdmission of(EpochHistory own, Instant lastWrite, boolean recovering, Collection<String> discarded,
			BackupLocationView location) {
		List<TimelineHead> heads = location.owners().stream().map(BackupLocationView.Owner::head).toList();
		if (recovering || heads.stream()
			.map(TimelineHead::history)
			.noneMatch((each) -> each.id() == own.id() && own.contains(each))) {
			// This server and a live owner would both acknowledge writes to the same
			// store.
			StartAdmission takeOver = ofTakeOver(location);
			boolean yields = recovering || own.isBlank()
					|| !heads.stream().allMatch((each) -> each.history().isBlank());
			if (takeOver instanceof Pending || (takeOver instanceof Refused && yields)) {
				return takeOver;
			}
		}
		List<EpochHistory> replaced = new ArrayList<>();
		// If timelines compete, it suffices to be up to date with one of them. The
		// backups report the conflict.
		boolean current = heads.isEmpty();
		boolean loss = recovering;
		for (TimelineHead head : heads) {
			boolean ahead = head.isAheadOf(own);
			boolean givenUp = ahead && discards(discarded, head.history(), own);
			// Clients may have read the revisions of a timeline to which they never
			// wrote.
			if (givenUp || !(ahead || head.damaged() || own.contains(head.history()))) {
				replaced.add(head.history());
			}
			current |= givenUp || !ahead;
			loss |= givenUp;
		}
		if (!current) {
			return behind(own, lastWrite, location.owners().get(heads.size() - 1));
		}
		long known = heads.stream().mapToLong((each) -> each.history().revision()).max().orElse(0);
		return (recovering || !replaced.isEmpty()) ? new Recovery(replaced, known, loss) : new Granted();
	}

	/**
	 * Decides whether a server without data may start, either empty or from a snapshot
	 * file. Only the location can tell whether the store has later writes, so it has to
	 * be read first.
	 */
	static StartAdmission withoutData(BackupLocationView location) {
		if (location.unreachable()) {
			return new Pending("This server has not served yet, and waits until its backup location can be read. "
					+ "To start without the backups, remove " + LOCATION);
		}
		return location.pending() ? new Pending("Reading the backup location") : new Granted();
	}

	/** Decides whether a new history may begin at a location. */
	static StartAdmission ofTakeOver(BackupLocationView location) {
		for (BackupLocationView.Owner owner : location.owners()) {
			if (owner.presence() == BackupLocationView.Presence.ALIVE) {
				return new Refused(
						"Another server or cluster is running, or was when this one started. It writes "
								+ owner.describe() + " to the backup location",
						"To keep both, give this one its own " + LOCATION + ". To start with a copy of the other's "
								+ "data, start empty with 'kv.backup.restore=read-only' (etcd: --backup-restore). "
								+ "To replace the other one, stop it, and then restart this one");
			}
			if (owner.presence() == BackupLocationView.Presence.UNKNOWN) {
				return new Pending("Waiting to learn whether the owner of the timeline " + owner.head().name()
						+ " at the backup location still runs");
			}
		}
		return location.pending() ? new Pending("Reading the backup location") : new Granted();
	}

	private static StartAdmission behind(EpochHistory own, Instant lastWrite, BackupLocationView.Owner owner) {
		EpochHistory theirs = owner.head().history();
		String lacked = "The backup has writes that this server lacks: " + owner.describe();
		String here = "data here " + own.describe(lastWrite, "not serving");
		String problem = lacked + (own.isBlank() ? ", and this server has no data" : " is ahead of the " + here);
		String restore = "move the data directories of all members away, remove the options that force a cluster or "
				+ "restore a file, and set 'kv.backup.restore=if-empty' (etcd: --backup-restore)";
		String discard = ". To give up the writes of the backup, set " + discardOption(theirs.branch(own));
		String keepBoth = "To keep both, give this server its own " + LOCATION;
		if (owner.head().damaged()) {
			return new Refused(problem + ". Its manifest is missing, damaged, or from another release",
					keepBoth + ". To continue with the backup, restore that timeline by hand" + discard);
		}
		if (theirs.lacksClientWritesOf(own)) {
			// A file in etcd's format does not record which writes it contains.
			return new Refused(
					lacked + ". The " + here + " is not known to be a part of that backup: it has other writes, "
							+ "or it comes from a snapshot file",
					keepBoth + ". To give up the data here, " + restore + discard);
		}
		return new Refused(problem, "To continue with the backup, which loses nothing, " + restore + discard);
	}

	/** The data may be served. */
	record Granted() implements StartAdmission {
	}

	/**
	 * The location has to be read again.
	 *
	 * @param reason what the server is waiting for
	 */
	record Pending(String reason) implements StartAdmission {
	}

	/**
	 * The operator has to decide.
	 *
	 * @param problem why the data is not served
	 * @param action what can be done
	 */
	record Refused(String problem, String action) implements StartAdmission {

		public String message() {
			return this.problem + ". " + this.action;
		}

	}

	/**
	 * The data may be served once its revision is raised above all known revisions.
	 *
	 * @param replaced the histories whose loss was accepted
	 * @param knownRevision the highest revision of any other history
	 * @param loss whether the data may lack writes of clients
	 */
	record Recovery(List<EpochHistory> replaced, long knownRevision, boolean loss) implements StartAdmission {

		/** Only skips the revisions that a later state of the data may have issued. */
		public static final Recovery SKIP = new Recovery(List.of(EpochHistory.BLANK), 0, false);

		/** Returns the log entry that begins a new epoch with the given random id. */
		public RecoveryRequest request(EpochHistory own, long id, Instant now) {
			return RecoveryRequest.newBuilder()
				.setPreviousId(own.id())
				.setId(id)
				.setRevision(EpochHistory.safeRevision(Math.max(own.revision(), this.knownRevision), now))
				.addAllReplaced(this.replaced.stream().map(EpochHistory::encode).toList())
				.build();
		}

	}

}
