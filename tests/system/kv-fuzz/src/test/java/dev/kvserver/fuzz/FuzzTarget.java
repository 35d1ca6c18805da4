package dev.kvserver.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.server.FileTrees;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Code that {@link Fuzzer} runs with mutations of valid inputs. An input must not cause
 * an undeclared exception, one of the {@link Faults} or a hang, and must not exhaust the
 * heap. JUnit only runs the seeds.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class FuzzTarget {

	protected final Path directory = temporaryDirectory();

	private final Faults faults = Faults.watch();

	/** Generates valid inputs. */
	protected abstract List<byte[]> seeds() throws Exception;

	/** Passes any bytes to the product, and only catches its declared exceptions. */
	protected abstract void read(byte[] input) throws Exception;

	/** Stops what the target has started. */
	protected void stop() {
	}

	@Test
	protected final void seedsCauseNoFault() throws Exception {
		for (byte[] seed : seeds()) {
			check(seed);
		}
	}

	final void check(byte[] input) throws Exception {
		try {
			read(input);
		}
		finally {
			// The fault of another thread explains more than the timeout that follows it.
			this.faults.assertNone();
		}
	}

	@AfterAll
	protected final void end() {
		stop();
		FileTrees.delete(this.directory);
		this.faults.close();
	}

	private static Path temporaryDirectory() {
		try {
			return Files.createTempDirectory("kv-fuzz");
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

}
