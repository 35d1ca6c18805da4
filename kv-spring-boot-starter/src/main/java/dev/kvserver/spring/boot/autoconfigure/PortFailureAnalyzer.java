package dev.kvserver.spring.boot.autoconfigure;

import dev.kvserver.server.failure.PortException;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * Failure analyzer for a port that cannot be opened.
 */
class PortFailureAnalyzer extends AbstractFailureAnalyzer<PortException> {

	private static final String PROPERTY = "'kv.server.listen.addresses'";

	@Override
	protected FailureAnalysis analyze(Throwable rootFailure, PortException cause) {
		String message = String.valueOf(cause.getMessage());
		return new FailureAnalysis("The KV server could not open its port: " + message + ".", cause.isForMembers()
				? actionForMembers() : message.contains("in use") ? actionWhenInUse() : actionOtherwise(), cause);
	}

	private static String actionForMembers() {
		return "If another member on this machine uses the port, set 'kv.cluster.name' to the name of a member that is "
				+ "not running. Each member has its own name and port in 'kv.cluster.members'. Otherwise set "
				+ "'kv.cluster.listen-addresses' to an address of this machine with a free port.";
	}

	private static String actionWhenInUse() {
		return "If another instance of this application uses the port, set 'kv.server.mode' to 'auto' to share its "
				+ "server. With another port, each instance would have its own data, locks and leader. "
				+ "If another program uses the port, stop it, or set " + PROPERTY
				+ " to another port. Port 0 selects a free one. "
				+ "Tests with 'kv-spring-boot-starter-test' on their class path have a separate server.";
	}

	private static String actionOtherwise() {
		return "Set " + PROPERTY + " to an address of this machine, or '*' for all interfaces, "
				+ "and to a port that this user may open. "
				+ "The transport 'kv.server.grpc.transport=auto' is supported on every machine.";
	}

}
