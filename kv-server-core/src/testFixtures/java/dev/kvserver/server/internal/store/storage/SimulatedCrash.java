package dev.kvserver.server.internal.store.storage;

/**
 * A simulated power failure during a disk call. It is an error, so that it is not handled
 * as a failure of the disk.
 */
public final class SimulatedCrash extends Error {

	private static final long serialVersionUID = 1L;

	SimulatedCrash(String during) {
		super("crash during " + during, null, false, false);
	}

}
