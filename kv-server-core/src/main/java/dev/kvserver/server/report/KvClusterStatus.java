package dev.kvserver.server.report;

import java.util.List;

/**
 * The status of a cluster with autopilot, as last seen by one of its instances. The
 * status is about a second old.
 */
public interface KvClusterStatus {

	/** What this instance does. */
	Role role();

	/** The id of the cluster, 0 if it is not known. */
	long clusterId();

	/** The id of the leader; 0 if the cluster has no majority. */
	long leaderId();

	/** The members in the order of their names; empty if no member responds. */
	List<MemberStatus> members();

	/**
	 * How many more voting members can fail before the majority is lost; -1 if it is
	 * already lost.
	 */
	int failuresTolerated();

	/**
	 * Whether the cluster is complete. This requires that every instance configured to
	 * vote is a voting member and has caught up, and that no other member is missing.
	 */
	boolean complete();

	/**
	 * Whether the autopilot has stopped because its next step could lose writes. The
	 * {@link #warnings()} explain the decision that the operator has to make.
	 */
	boolean decisionNeeded();

	/** What needs attention, and what to do; empty if all is well. */
	List<String> warnings();

	/** What an instance does. */
	enum Role {

		/** It is a voting member. */
		VOTER,

		/**
		 * It is configured to vote, but is still waiting for the cluster or receiving the
		 * cluster's data.
		 */
		JOINING,

		/**
		 * It does not count toward the majority, and forwards its calls to the members.
		 */
		CLIENT

	}

	/**
	 * A member.
	 */
	interface MemberStatus {

		/** Its id. */
		long id();

		/** Its name; empty until the member has started for the first time. */
		String name();

		/** Its peer URLs. */
		List<String> peerUrls();

		/** Its client URLs. */
		List<String> clientUrls();

		/** Whether the member is a learner, which does not vote yet. */
		boolean learner();

		/** Whether it responds, and has caught up with the leader. */
		boolean healthy();

		/** The last entry that it has applied, 0 if it does not respond. */
		long appliedIndex();

		/** The revision of its data, 0 if that is not known. */
		long revision();

	}

}
