package dev.kvserver.server.report;

/**
 * The health of a server.
 */
public interface KvServerHealth {

	/**
	 * Whether the server is up. After a thread or the disk has failed, this is
	 * {@code false} and all writes are rejected until the server has been reopened. It is
	 * also {@code false} while a disk write or the apply thread hangs.
	 */
	boolean up();

	/**
	 * Whether the server can serve reads. It still can if only the disk has failed.
	 */
	boolean readable();

	/**
	 * Whether the server is live. This is {@code false} if the server has been down for
	 * longer than its {@code FailurePolicy} allows. The application should then be
	 * restarted.
	 */
	boolean live();

	/**
	 * A description of the failure. If the server is up but its cluster has no leader,
	 * the text names the members that the server is waiting for. The text is also
	 * non-empty while a member catches up after startup.
	 */
	String reason();

	/**
	 * The health of a server that serves reads and writes.
	 * @param reason see {@link #reason()}
	 * @return the health
	 */
	static KvServerHealth running(String reason) {
		return new Health(true, true, true, reason);
	}

	/**
	 * The health of a server whose disk has failed.
	 * @param live see {@link #live()}
	 * @param reason the failure
	 * @return the health
	 */
	static KvServerHealth readOnly(boolean live, String reason) {
		return new Health(false, true, live, reason);
	}

	/**
	 * The health of a server that serves no calls.
	 * @param live see {@link #live()}
	 * @param reason the failure
	 * @return the health
	 */
	static KvServerHealth down(boolean live, String reason) {
		return new Health(false, false, live, reason);
	}

}
