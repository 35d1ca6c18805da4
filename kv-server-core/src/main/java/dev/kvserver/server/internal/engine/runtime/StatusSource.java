package dev.kvserver.server.internal.engine.runtime;

import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.report.KvClusterStatus;
import dev.kvserver.server.report.KvServerHealth;
import org.jspecify.annotations.Nullable;

/**
 * What a server reports about itself. {@link LocalStatus} reads it from the local engine.
 * A decorator can add what it knows about other servers. Thread-safe; no method blocks.
 */
public interface StatusSource {

	KvServerHealth health();

	/** Whether the member that serves the calls knows a leader. */
	boolean hasLeader();

	/** Returns why there can be no leader; empty if there is one, or may be one soon. */
	String outage();

	/** Returns why this server can never serve in its cluster; {@code null} if it can. */
	@Nullable RuntimeException exclusion();

	/** Returns the active format level and the builds of the members. */
	KvFormatStatus formats();

	/**
	 * Returns the state of all servers; {@code null} if this server does not collect it.
	 */
	@Nullable KvClusterStatus cluster();

}
