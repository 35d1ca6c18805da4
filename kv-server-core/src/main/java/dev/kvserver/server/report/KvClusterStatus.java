package dev.kvserver.server.report;

import java.util.List;

/**
 * A cluster with autopilot, as one of its replicas has last seen it. About a second old.
 *
 * @param role what this replica does
 * @param clusterId the id of the cluster, 0 if it is not known
 * @param leaderId the id of the leader, 0 without a majority
 * @param members the members in the order of their names; empty if no member responds
 * @param failuresTolerated how many more voting members can fail before the majority is
 * lost; -1 without a majority
 * @param complete whether all replicas that should vote do so and have caught up, and no
 * other member is missing
 * @param decisionNeeded whether the autopilot has stopped, since its next step could lose
 * writes. The warnings say how to decide
 * @param warnings what needs attention, and what to do; empty if all is well
 */
public record KvClusterStatus(Role role, long clusterId, long leaderId, List<MemberStatus> members,
		int failuresTolerated, boolean complete, boolean decisionNeeded, List<String> warnings) {

	/**
	 * Copies the lists.
	 */
	public KvClusterStatus {
		members = List.copyOf(members);
		warnings = List.copyOf(warnings);
	}

	/** What a replica does. */
	public enum Role {

		/** It is a voting member. */
		VOTER,

		/** It should vote, and waits for the cluster or receives its data. */
		JOINING,

		/** It has no part in the majority, and passes its calls to the members. */
		CLIENT

	}

	/**
	 * A member.
	 *
	 * @param id its id
	 * @param name its name; empty until it has run
	 * @param peerUrls its peer URLs
	 * @param clientUrls its client URLs
	 * @param learner whether it does not vote yet
	 * @param healthy whether it responds, and has caught up with the leader
	 * @param appliedIndex the last entry that it has applied, 0 if it does not respond
	 * @param revision the revision of its data, 0 if that is not known
	 */
	public record MemberStatus(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner,
			boolean healthy, long appliedIndex, long revision) {

		/**
		 * Copies the lists.
		 */
		public MemberStatus {
			peerUrls = List.copyOf(peerUrls);
			clientUrls = List.copyOf(clientUrls);
		}

	}

}
