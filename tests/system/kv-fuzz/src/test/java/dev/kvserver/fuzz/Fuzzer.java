package dev.kvserver.fuzz;

import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;

import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The methods that Jazzer calls. Its extension for JUnit is not used, since the build
 * then succeeds despite a finding.
 */
public final class Fuzzer {

	private static @Nullable FuzzTarget target;

	private Fuzzer() {
	}

	/** Takes the class of a target, and the directory to which it adds its seeds. */
	public static void fuzzerInitialize(String[] arguments) throws Exception {
		Constructor<? extends FuzzTarget> constructor = Class.forName(arguments[0])
			.asSubclass(FuzzTarget.class)
			.getDeclaredConstructor();
		constructor.setAccessible(true);
		target = constructor.newInstance();
		int number = 0;
		for (byte[] seed : target.seeds()) {
			Files.write(Path.of(arguments[1], "seed-" + number++), seed);
		}
	}

	public static void fuzzerTestOneInput(byte[] input) throws Exception {
		requireNonNull(target).check(input);
	}

	public static void fuzzerTearDown() {
		try {
			requireNonNull(target).end();
		}
		catch (RuntimeException | Error ex) {
			// This is a shutdown hook, in which Jazzer's own exit would never return.
			ex.printStackTrace();
			Runtime.getRuntime().halt(1);
		}
	}

}
