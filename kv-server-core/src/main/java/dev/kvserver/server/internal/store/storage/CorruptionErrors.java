package dev.kvserver.server.internal.store.storage;

import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.MembershipException;

/** The errors for files that are damaged or missing, with the remedy. */
public final class CorruptionErrors {

	private static final String SERVER_ADVICE = "Restore the data directory from a backup, or empty it to start afresh";

	/** Restarting a member from a backup or without data would violate Raft's safety. */
	private static final String MEMBER_ADVICE = "Replace this member: run 'etcdctl member remove' for it. "
			+ MembershipException.JOIN + ". If too few members are left for that, force a new cluster on the one "
			+ "with the highest Raft index in 'etcdctl endpoint status' "
			+ "('kv.cluster.force-new-cluster', etcd: --force-new-cluster)";

	/** The advice if it is unknown whether the store belongs to a cluster member. */
	private static final String STORE_ADVICE = "If this server is a member of a cluster, remove it from the cluster "
			+ "and add it again with an empty data directory. If no other member has the data, restore a backup";

	private CorruptionErrors() {
	}

	static StorageException ofStore(String problem, @Nullable Throwable cause) {
		return new DamagedDataException(problem, STORE_ADVICE, cause);
	}

	/**
	 * Creates the error for a single server.
	 * @param problem the file and what is wrong with it, without a period at the end
	 */
	public static StorageException ofServer(String problem) {
		return new DamagedDataException(problem, SERVER_ADVICE, null);
	}

	/** Like {@link #ofServer}, for the damage at an offset of a file. */
	public static StorageException atOffset(Path file, long offset, String problem) {
		return ofServer("%s is damaged at offset %d: %s".formatted(file, offset, problem));
	}

	/**
	 * Creates the error for a member of a cluster.
	 * @param problem the file and what is wrong with it, without a period at the end
	 */
	public static StorageException ofMember(String problem) {
		// The cause has the problem and the remedy as separate texts.
		MembershipException cause = new MembershipException(problem, MEMBER_ADVICE, true);
		return new DamagedDataException(problem, MEMBER_ADVICE, cause);
	}

	/**
	 * Returns an error's message without the remedy, for callers that only read the files
	 * and do not run a server.
	 */
	public static String problem(StorageException failure) {
		return (failure instanceof DamagedDataException damage) ? damage.problem : String.valueOf(failure.getMessage());
	}

	/**
	 * Adapts an error to a cluster member. Used for errors from code that cannot tell
	 * whether its files belong to a member.
	 * @return the error with the remedy for a member; other errors are not changed
	 */
	public static StorageException inMember(StorageException failure) {
		return (failure instanceof DamagedDataException damage) ? ofMember(damage.problem) : failure;
	}

	/**
	 * Stores the problem separately, since the remedy depends on the component that
	 * reports the error.
	 */
	private static final class DamagedDataException extends StorageException {

		private static final long serialVersionUID = 1L;

		private final String problem;

		DamagedDataException(String problem, String remedy, @Nullable Throwable cause) {
			super(problem + ". " + remedy, cause);
			this.problem = problem;
		}

	}

}
