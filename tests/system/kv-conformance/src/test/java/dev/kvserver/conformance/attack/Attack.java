package dev.kvserver.conformance.attack;

import java.io.IOException;

/** An attack on a server, which must not affect its other clients. */
@FunctionalInterface
interface Attack {

	/**
	 * Runs the attack until the target is off, or only once. Most attackers are
	 * disconnected, which is not a failure.
	 * @param target the server
	 * @throws IOException if the server has closed the connection; the attack is repeated
	 * @throws InterruptedException if the thread is interrupted
	 */
	void on(Target target) throws IOException, InterruptedException;

}
