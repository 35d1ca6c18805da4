package dev.kvserver.server.internal.store.mvcc;

import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.kvserver.server.Simulations;
import dev.kvserver.server.internal.store.mvcc.checkpoint.Checkpoints;
import dev.kvserver.server.internal.store.mvcc.checkpoint.IndexLoader;
import dev.kvserver.testing.Share;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Compares {@link MvccStore}, used as in the server, with {@link ReferenceStore}.
 */
class ModelTests {

	private static final int STEPS = 20;

	private static final List<Logger> NOISY = List.of(logger(IndexLoader.class), logger(Checkpoints.class));

	private static Logger logger(Class<?> type) {
		return (Logger) LoggerFactory.getLogger(type);
	}

	/** Unusable checkpoints are expected here. */
	@BeforeAll
	static void disableLogs() {
		NOISY.forEach((logger) -> logger.setLevel(Level.ERROR));
	}

	@AfterAll
	static void enableLogs() {
		NOISY.forEach((logger) -> logger.setLevel(null));
	}

	@Test
	void agreesWithTheReference() {
		agreesWithTheReference(Share.SMALL);
	}

	@Test
	@Tag("more-integration")
	void agreesWithTheReferenceInFull() {
		agreesWithTheReference(Share.FULL);
	}

	private void agreesWithTheReference(Share share) {
		Simulations.run(share, 150, (seed) -> new ModelRun(seed).run(STEPS));
	}

}
