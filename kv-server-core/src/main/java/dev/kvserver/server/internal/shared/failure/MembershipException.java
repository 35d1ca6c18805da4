package dev.kvserver.server.internal.shared.failure;

import java.util.Collection;

import dev.kvserver.api.internal.ActionableException;

/**
 * Thrown when a member cannot take part in its cluster, for example because it was
 * removed. Its data is not changed.
 */
public final class MembershipException extends ActionableException {

	private static final long serialVersionUID = 1L;

	/** What to do with a member that has to join an existing cluster. */
	public static final String JOIN = "Run 'etcdctl member add' for this member, and start it with an empty data "
			+ "directory and 'kv.cluster.state=existing' (etcd: --initial-cluster-state=existing)";

	private static final String REMOVED = "the member has been permanently removed from the cluster";

	private final boolean replaceable;

	/**
	 * Creates an exception. The message contains both texts.
	 * @param problem the reason, without a period at the end
	 * @param action what to do about it, without a period at the end
	 */
	public MembershipException(String problem, String action) {
		this(problem, action, false);
	}

	/**
	 * Creates an exception. The message contains both texts.
	 * @param problem the reason, without a period at the end
	 * @param action what to do about it, without a period at the end
	 * @param replaceable see {@link #isReplaceable()}
	 */
	public MembershipException(String problem, String action, boolean replaceable) {
		super(problem, ". ", action);
		this.replaceable = replaceable;
	}

	/**
	 * Creates the exception for a member that was removed from its cluster.
	 * @return the exception
	 */
	public static MembershipException ofRemoved() {
		return new MembershipException(REMOVED, JOIN, true);
	}

	/**
	 * Creates the exception for a member that has lost its data. It must not vote, since
	 * it does not know which entries it has acknowledged.
	 * @param memberId the id of the member
	 * @return the exception
	 */
	public static MembershipException ofLostData(long memberId) {
		return new MembershipException(
				"member %x has already been bootstrapped, and its data is gone".formatted(memberId),
				"Run 'etcdctl member remove %x'. %s".formatted(memberId, JOIN), true);
	}

	/**
	 * Creates the exception for a member whose data the leader would overwrite. The
	 * member's data may be the last copy.
	 * @param problem how the data differs, without a period at the end
	 * @return the exception
	 */
	public static MembershipException ofOtherHistory(String problem) {
		return new MembershipException(problem,
				"The data of this member is kept. To continue with it, stop the others, start this member with "
						+ "'kv.cluster.force-new-cluster' (etcd: --force-new-cluster), and add the others with "
						+ "empty data directories. To discard it, run 'etcdctl member remove' for this member. " + JOIN,
				true);
	}

	/**
	 * Creates the exception for a member that has found its store damaged.
	 * @param memberId the id of the member
	 * @param problem what is damaged, without a period at the end
	 * @return the exception
	 */
	public static MembershipException ofDamage(long memberId, String problem) {
		return new MembershipException(problem,
				"Run 'etcdctl member remove %x'. %s. If no other member has the data, restore a backup"
					.formatted(memberId, JOIN),
				true);
	}

	/**
	 * Creates the exception for a member that another process already runs.
	 * @param name the name of the member
	 * @param peerUrls the URLs at which the other process responds
	 * @return the exception
	 */
	public static MembershipException ofDuplicate(String name, Collection<String> peerUrls) {
		return new MembershipException(
				"another process already runs as member '%s' at %s".formatted(name, String.join(", ", peerUrls)),
				"Set 'kv.server.name' (etcd: --name) of each member to its own name in the list of members. If the "
						+ "data directory was copied from the other member, use an empty one");
	}

	/**
	 * Whether the member was removed from its cluster.
	 * @return {@code false} for all other reasons
	 */
	public boolean isRemoval() {
		return problem().equals(REMOVED);
	}

	/**
	 * Whether a new member with an empty data directory can take the place of this one.
	 * @return {@code false} if the configuration is wrong
	 */
	public boolean isReplaceable() {
		return this.replaceable;
	}

}
