package dev.kvserver.raft;

import java.lang.reflect.Method;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents SOFAJRaft from handling the signal SIGUSR2. It installs a handler when its
 * class is loaded, which writes reports to the working directory. But the JVM uses that
 * signal itself, for example for its flight recorder.
 */
final class JRaftSignals {

	private static final Logger logger = LoggerFactory.getLogger(JRaftSignals.class);

	private JRaftSignals() {
	}

	/** Loads the class of SOFAJRaft, and restores the previous signal handler. */
	static void load(String node) {
		ClassLoader loader = JRaftSignals.class.getClassLoader();
		try {
			// By reflection, since the compiler's warnings about these types cannot be
			// suppressed.
			Class<?> signals = Class.forName("sun.misc.Signal", true, loader);
			Class<?> handlers = Class.forName("sun.misc.SignalHandler", true, loader);
			Method handle = signals.getMethod("handle", signals, handlers);
			Object signal = signals.getConstructor(String.class).newInstance("USR2");
			Object before = handle.invoke(null, signal, handlers.getField("SIG_IGN").get(null));
			try {
				Class.forName(node, true, loader);
			}
			finally {
				handle.invoke(null, signal, before);
			}
		}
		catch (ReflectiveOperationException ex) {
			logger.debug("There is no signal SIGUSR2 here", ex);
		}
	}

}
