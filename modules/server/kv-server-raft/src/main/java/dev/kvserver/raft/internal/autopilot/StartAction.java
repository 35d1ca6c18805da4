package dev.kvserver.raft.internal.autopilot;

import java.util.List;

import dev.kvserver.proto.etcdserverpb.Member;

/** What a replica does next with its member. {@link StartPolicy} chooses it. */
sealed interface StartAction {

	/** No action is needed. */
	StartAction NONE = new Wait("", false);

	/** Returns why, as a text for the operator. */
	String reason();

	/**
	 * Does nothing, since the situation changes by itself.
	 *
	 * @param reason what the replica is waiting for; may be empty
	 * @param forLocation whether the backup location has to be read
	 */
	record Wait(String reason, boolean forLocation) implements StartAction {
	}

	/**
	 * Does nothing, since every step could lose writes.
	 *
	 * @param reason why writes could be lost, and how the operator can resolve that
	 * @param forLocation whether the backup location has to be read again
	 */
	record Refuse(String reason, boolean forLocation) implements StartAction {
	}

	/** Forms a new cluster with the other voters, empty or from the configured file. */
	record Form(String reason) implements StartAction {
	}

	/**
	 * Restores the newest backup as the only member, or forms a new cluster if there is
	 * no backup.
	 */
	record Restore(String reason) implements StartAction {
	}

	/** Starts the member that the leader has added. */
	record Join(String reason, List<Member> members) implements StartAction {
	}

	/**
	 * Starts the member with its data.
	 *
	 * @param reason why
	 * @param admitted whether its cluster is serving already
	 */
	record Resume(String reason, boolean admitted) implements StartAction {
	}

	/** Forces a new single-member cluster from the local data. */
	record Force(String reason) implements StartAction {
	}

	/** Closes the member, whose data cannot be used in the cluster. The data is kept. */
	record Leave(String reason) implements StartAction {
	}

	/** Offers to discard the local history, as the operator has configured. */
	record Yield(String reason) implements StartAction {
	}

	/** Lets the leader remove the member. */
	record Release(String reason) implements StartAction {
	}

	/**
	 * Moves the data away, so that the replica can join again.
	 *
	 * @param reason why
	 * @param loss whether it has writes that the cluster has given up
	 */
	record SetAside(String reason, boolean loss) implements StartAction {
	}

}
