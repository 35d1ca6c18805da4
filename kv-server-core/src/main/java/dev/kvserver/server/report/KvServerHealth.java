package dev.kvserver.server.report;

import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.options.FailurePolicy;

/**
 * The health of a server.
 */
public interface KvServerHealth {

	/**
	 * {@code false} after a failure of a thread or the disk, until the server was
	 * reopened; all writes are rejected meanwhile. Also while a write to the disk or the
	 * apply thread hangs.
	 */
	boolean up();

	/**
	 * Whether reads are possible, which is also the case if only the disk has failed.
	 */
	boolean readable();

	/**
	 * {@code false} if the server has been down for longer than its {@link FailurePolicy}
	 * allows, so that the application should be restarted.
	 */
	boolean live();

	/**
	 * The failure. If the server is up, but its cluster has no leader, the members that
	 * it waits for. Also not empty while a member catches up after its start.
	 */
	String reason();

	/**
	 * The health of a server that serves reads and writes.
	 * @param reason see {@link #reason()}
	 * @return the health
	 */
	static KvServerHealth running(String reason) {
		return new Reports.KvServerHealth(true, true, true, reason);
	}

	/**
	 * The health of a server whose disk has failed.
	 * @param live see {@link #live()}
	 * @param reason the failure
	 * @return the health
	 */
	static KvServerHealth readOnly(boolean live, String reason) {
		return new Reports.KvServerHealth(false, true, live, reason);
	}

	/**
	 * The health of a server that serves no calls.
	 * @param live see {@link #live()}
	 * @param reason the failure
	 * @return the health
	 */
	static KvServerHealth down(boolean live, String reason) {
		return new Reports.KvServerHealth(false, false, live, reason);
	}

}
