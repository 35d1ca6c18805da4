package dev.kvserver.raft.internal.patches;

import com.alipay.sofa.jraft.Node;
import org.slf4j.Logger;

import dev.kvserver.server.internal.support.metrics.LimitedLogger;

/**
 * Replaces SLF4J's {@code LoggerFactory} for all classes of the jar. SOFAJRaft logs each
 * request that it rejects, so the loggers are rate-limited. It also warns of ordinary
 * steps of Raft, such as a vote that arrives after the election, so its warnings get the
 * level INFO. The server reports failures, unreachable members and a missing leader
 * itself.
 */
public final class JRaftLoggers {

	private JRaftLoggers() {
	}

	/** Creates a logger with the name of a class. */
	public static Logger getLogger(Class<?> type) {
		return getLogger(type.getName());
	}

	public static Logger getLogger(String name) {
		return name.startsWith(Node.class.getPackageName()) ? LimitedLogger.withoutWarnings(name)
				: LimitedLogger.getLogger(name);
	}

}
