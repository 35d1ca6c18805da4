package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * Terminates the process with a signal, as etcd does. Otherwise, the JVM would exit with
 * code 143 after SIGTERM, which systemd considers a failure.
 */
final class ProcessExit {

	/** The suffix in the name of the JDK's signal handler thread. */
	private static final String HANDLER = " handler";

	private static final int MAX_SECONDS = 5;

	private ProcessExit() {
	}

	/**
	 * Returns the signal that is stopping the JVM.
	 * @return its name without {@code SIG}, {@code null} if the JVM is stopping for
	 * another reason, or is not stopping
	 */
	static @Nullable String signal() {
		for (Thread thread : Thread.getAllStackTraces().keySet()) {
			String name = thread.getName();
			if (name.startsWith("SIG") && name.endsWith(HANDLER)) {
				return name.substring("SIG".length(), name.length() - HANDLER.length());
			}
		}
		return null;
	}

	/**
	 * Terminates the process with a signal. If that fails, this method returns, and the
	 * JVM exits with its usual exit code. Must be called by the last shutdown hook.
	 * @param signal the signal's name without {@code SIG}
	 */
	static void endBy(String signal) {
		long pid = ProcessHandle.current().pid();
		if (pid == 1) {
			// The kernel protects the first process of a container from its own signals.
			Runtime.getRuntime().halt(0);
		}
		try {
			restore(signal);
			new ProcessBuilder("/bin/sh", "-c", "kill -" + signal + " " + pid).start()
				.waitFor(MAX_SECONDS, TimeUnit.SECONDS);
		}
		catch (IOException | ReflectiveOperationException ex) {
			// The JVM ends with its exit code.
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Restores the default action of a signal. Uses reflection, since the compiler warns
	 * about these classes of the JDK.
	 */
	private static void restore(String signal) throws ReflectiveOperationException {
		Class<?> type = Class.forName("sun.misc.Signal");
		Class<?> handler = Class.forName("sun.misc.SignalHandler");
		Object byDefault = handler.getField("SIG_DFL").get(null);
		type.getMethod("handle", type, handler)
			.invoke(null, type.getConstructor(String.class).newInstance(signal), byDefault);
	}

}
