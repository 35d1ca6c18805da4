package dev.kvserver.server.report;

import java.util.List;

/**
 * A cluster with autopilot, as one of its replicas has last seen it. About a second old.
 */
public interface KvClusterStatus {

	/** What this replica does. */
	Role role();

	/** The id of the cluster, 0 if it is not known. */
	long clusterId();

	/** The id of the leader, 0 without a majority. */
	long leaderId();

	/** The members in the order of their names; empty if no member responds. */
	List<MemberStatus> members();

	/**
	 * How many more voting members can fail before the majority is lost; -1 without a
	 * majority.
	 */
	int failuresTolerated();

	/**
	 * Whether all replicas that should vote do so and have caught up, and no other member
	 * is missing.
	 */
	boolean complete();

	/**
	 * Whether the autopilot has stopped, since its next step could lose writes. The
	 * warnings say how to decide.
	 */
	boolean decisionNeeded();

	/** What needs attention, and what to do; empty if all is well. */
	List<String> warnings();

	/** What a replica does. */
	enum Role {

		/** It is a voting member. */
		VOTER,

		/** It should vote, and waits for the cluster or receives its data. */
		JOINING,

		/** It has no part in the majority, and passes its calls to the members. */
		CLIENT

	}

	/**
	 * A member.
	 */
	interface MemberStatus {

		/** Its id. */
		long id();

		/** Its name; empty until it has run. */
		String name();

		/** Its peer URLs. */
		List<String> peerUrls();

		/** Its client URLs. */
		List<String> clientUrls();

		/** Whether it does not vote yet. */
		boolean learner();

		/** Whether it responds, and has caught up with the leader. */
		boolean healthy();

		/** The last entry that it has applied, 0 if it does not respond. */
		long appliedIndex();

		/** The revision of its data, 0 if that is not known. */
		long revision();

	}

}
