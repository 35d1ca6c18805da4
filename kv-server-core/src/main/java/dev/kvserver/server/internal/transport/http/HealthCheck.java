package dev.kvserver.server.internal.transport.http;

import java.util.List;
import java.util.concurrent.CompletionStage;

import dev.kvserver.proto.etcdserverpb.AlarmType;

/**
 * The state behind {@code GET /health}, {@code /livez} and {@code /readyz}. Called on an
 * event loop: no method may block.
 */
public interface HealthCheck {

	/**
	 * The active alarms.
	 * @return the alarms in the order of their activation, empty if there is none
	 */
	List<AlarmType> alarms();

	/**
	 * Whether the cluster has a leader.
	 * @return {@code true} if there is one
	 */
	boolean hasLeader();

	/** Returns why a store in a database has no leader; empty for any other store. */
	default String databaseOutage() {
		return "";
	}

	/** Whether this member is a learner. */
	boolean isLearner();

	/** Whether the application of an embedded server is still starting. */
	boolean isStarting();

	/**
	 * Returns why the server does not serve, or an empty string if no reason is known.
	 */
	String reason();

	/**
	 * Tries to read a key, giving up before the server's request timeout.
	 * @param serializable whether the read may return stale data
	 * @return the text of the error, empty if the read has succeeded
	 */
	CompletionStage<String> readError(boolean serializable);

}
