package dev.kvserver.server.internal.engine.startup;

import java.time.Instant;
import java.util.Collection;
import java.util.List;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.RecoveryRequest;
import dev.kvserver.server.backup.EpochHistory;

/**
 * The result of checking local data against the backup location, which happens at every
 * start. A server must not serve data that is older than its backups, nor take over a
 * location whose owner is still running.
 */
public sealed interface StartAdmission {

	/** How messages name the option that decides between two histories. */
	static String discardOption(String branch) {
		return "'kv.server.store.discard-history=" + branch + "' (etcd: --discard-history)";
	}

	/**
	 * Whether the operator has named exactly the writes that another history lacks. Data
	 * that is further behind would give up more than that.
	 */
	static boolean discards(Collection<String> branches, EpochHistory history, EpochHistory kept) {
		return !branches.isEmpty() && !kept.contains(history) && branches.contains(history.branch(kept));
	}

	/**
	 * Checks the local history against the backup location.
	 * @param own the writes of the data
	 * @param recovering whether the data was forced or restored, and needs a recovery
	 * @param discarded the branches whose loss the operator has accepted
	 * @param location what is known of the location
	 */
	static StartAdmission of(EpochHistory own, boolean recovering, Collection<String> discarded,
			BackupLocationView location) {
		List<BackupLocationView.Owner> owners = location.owners();
		List<EpochHistory> histories = owners.stream().map(BackupLocationView.Owner::history).toList();
		boolean newcomer = recovering
				|| histories.stream().noneMatch((each) -> each.id() == own.id() && own.contains(each));
		StartAdmission takeOver = (newcomer || location.pending()) ? ofTakeOver(location) : new Granted();
		if (!(takeOver instanceof Granted)) {
			return takeOver;
		}
		List<EpochHistory> replaced = histories.stream().filter((each) -> discards(discarded, each, own)).toList();
		// With competing timelines, containing one suffices. Backups report the conflict.
		if (!owners.isEmpty() && replaced.isEmpty() && histories.stream().noneMatch(own::contains)) {
			return behind(own, owners.get(owners.size() - 1));
		}
		long known = histories.stream().mapToLong(EpochHistory::revision).max().orElse(0);
		return (recovering || !replaced.isEmpty()) ? new Recovery(replaced, known) : new Granted();
	}

	/** Decides whether a new history may begin at a location. */
	static StartAdmission ofTakeOver(BackupLocationView location) {
		UnsupportedFormatException unsupported = location.unsupported();
		if (unsupported != null) {
			return new Refused(unsupported.problem() + " It may have writes that this server lacks",
					unsupported.remedy() + " To go on without that backup, set another 'kv.backup.location' "
							+ "(etcd: --backup-location)");
		}
		for (BackupLocationView.Owner owner : location.owners()) {
			if (owner.presence() == BackupLocationView.Presence.ALIVE) {
				return new Refused(
						"Another server or cluster is running, and writes the timeline " + owner.timeline()
								+ " to the backup location",
						"To start with a copy of its data, set 'kv.backup.restore=read-only' (etcd: --backup-restore). "
								+ "Otherwise, give this one its own 'kv.backup.location' (etcd: --backup-location). "
								+ "If it is to replace the other one, stop that first");
			}
			if (owner.presence() == BackupLocationView.Presence.UNKNOWN) {
				return new Pending("Waiting to learn whether the owner of the timeline " + owner.timeline()
						+ " at the backup location still runs");
			}
		}
		return location.pending() ? new Pending("Reading the backup location") : new Granted();
	}

	private static StartAdmission behind(EpochHistory own, BackupLocationView.Owner owner) {
		if (owner.damaged()) {
			return new Refused(
					("The data at revision %d cannot be compared with the backup at revision %d, since the "
							+ "manifest of the timeline %s is missing or damaged")
						.formatted(own.revision(), owner.history().revision(), owner.timeline()),
					"If this is the current data, set " + discardOption(owner.history().branch(own))
							+ ". Otherwise, restore that timeline by hand");
		}
		String problem = "The backup has writes that this server lacks: the timeline " + owner.timeline()
				+ " ends at revision " + owner.history().revision() + (own.isBlank() ? ", and this server has no data"
						: ", and the data here at revision " + own.revision());
		if (!owner.history().contains(own)) {
			problem += ". The backup lacks writes of this server, too";
		}
		return new Refused(problem,
				"To continue with the backup, move the data directories of all members away, remove "
						+ "the options that force a cluster or restore a file, and set 'kv.backup.restore=if-empty' "
						+ "(etcd: --backup-restore). To give those writes up, set "
						+ discardOption(owner.history().branch(own)));
	}

	/** The data may be served. */
	record Granted() implements StartAdmission {
	}

	/**
	 * The location has to be read again.
	 *
	 * @param reason what is waited for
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
	 */
	record Recovery(List<EpochHistory> replaced, long knownRevision) implements StartAdmission {

		/** Returns the entry of the log, which begins the epoch with a random id. */
		public RecoveryRequest request(EpochHistory own, boolean forced, long id, Instant now) {
			return RecoveryRequest.newBuilder()
				.setPreviousId(own.id())
				.setId(id)
				.setRevision(EpochHistory.safeRevision(Math.max(own.revision(), this.knownRevision), now))
				.setForcedMillis(forced ? now.toEpochMilli() : 0)
				.addAllReplaced(this.replaced.stream().map(EpochHistory::encode).toList())
				.build();
		}

	}

}
