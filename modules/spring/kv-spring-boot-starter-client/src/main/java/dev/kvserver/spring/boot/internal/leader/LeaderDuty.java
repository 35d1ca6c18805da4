package dev.kvserver.spring.boot.internal.leader;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.client.lease.KvOwnership;

/**
 * Continuous work of a leader, whose progress the next leader takes over. No method
 * blocks, and no returned future fails.
 */
public interface LeaderDuty {

	/** Begins the work. */
	void begin(KvOwnership leadership);

	/**
	 * Completes the current step of the work, and begins no further one. Called before an
	 * orderly hand-over, while this instance still leads.
	 * @return completes when the step has ended
	 */
	CompletableFuture<?> finishStep();

	/**
	 * Ends the work, since the leadership was lost or is about to be released.
	 * @return completes when the next leader may begin
	 */
	CompletableFuture<?> end();

}
