package dev.kvserver.conformance.process;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Starts the servers that are compared with the reference. */
public final class Candidates {

	/** For cases with progress notifications, which would disturb the others. */
	private static final Duration SHORT_INTERVAL = Duration.ofMillis(100);

	private static final Duration LONG_INTERVAL = Duration.ofMinutes(10);

	private Candidates() {
	}

	/**
	 * Returns whether a second reference takes the place of this server.
	 * @return {@code true} with {@code -Dkv.candidate=etcd}
	 */
	public static boolean areEtcd() {
		return System.getProperty("kv.candidate", "ours").equals("etcd");
	}

	/**
	 * Whether {@code -Dkv.candidate=spring} sends the clients to Spring's gRPC server.
	 */
	private static boolean areOnSpringsServer() {
		return "spring".equals(System.getProperty("kv.candidate"));
	}

	/**
	 * Starts an empty server: this one, or a second reference with {@code
	 * -Dkv.candidate=etcd}, which shows whether a case is valid. With {@code
	 * -Dkv.candidate=spring}, it is an application that serves on Spring's gRPC server.
	 * @param durable whether this server stores its data in a directory
	 * @return the running server
	 */
	public static ServerUnderTest start(boolean durable) {
		if (areEtcd()) {
			return EtcdProcess.startFast(EtcdBinary.reference());
		}
		if (areOnSpringsServer()) {
			ServerUnderTest application = sampleApp();
			application.start();
			return application;
		}
		return startOurs(durable, LONG_INTERVAL);
	}

	/**
	 * Starts the same server with frequent progress notifications.
	 * @return the running server
	 */
	public static ServerUnderTest startNotifying() {
		if (areEtcd()) {
			return EtcdProcess.startFast(EtcdBinary.reference(), progressFlag());
		}
		return startOurs(true, SHORT_INTERVAL);
	}

	/**
	 * Starts a server in memory with a type of token.
	 * @param token the value of the flag {@code --auth-token}
	 * @return the running server
	 */
	public static ServerUnderTest startWithTokens(String token) {
		if (areEtcd()) {
			return EtcdProcess.startFast(EtcdBinary.reference(), "--auth-token=" + token);
		}
		OursProcess ours = new OursProcess(false, LONG_INTERVAL, token);
		ours.start();
		return ours;
	}

	/**
	 * Prepares a member of a cluster to be compared, without starting it.
	 * @param name the name of the member
	 * @param host its address for other members
	 * @param initialCluster the members, in the form of {@code --initial-cluster}
	 * @param joining whether it joins an existing cluster
	 * @return the member
	 */
	public static ServerUnderTest member(String name, String host, String initialCluster, boolean joining) {
		if (areEtcd()) {
			return EtcdProcess.member(name, host, initialCluster, joining);
		}
		MemberProcess ours = new MemberProcess(name, host, initialCluster, "127.0.0.1 localhost\n");
		if (joining) {
			ours.join();
		}
		return ours;
	}

	/**
	 * Starts the sample application with etcd's services on Spring's gRPC server.
	 * @param notifying whether it sends frequent progress notifications
	 * @return the running application, with the port of that server
	 */
	public static ServerUnderTest startOnSpringsServer(boolean notifying) {
		SampleAppProcess application = SampleAppProcess.onSpringsServer(notifying ? SHORT_INTERVAL : LONG_INTERVAL);
		application.start();
		return application;
	}

	private static ServerUnderTest startOurs(boolean durable, Duration progressInterval) {
		OursProcess ours = new OursProcess(durable, progressInterval, "simple");
		// With less, a watcher catches up on megabytes in smaller steps than on etcd.
		ours.withHeap("2g").start();
		return ours;
	}

	/**
	 * Creates the sample application for real clients, or a second reference with {@code
	 * -Dkv.candidate=etcd}.
	 * @param arguments further arguments for the application
	 * @return the server, not started
	 */
	public static ServerUnderTest sampleApp(String... arguments) {
		if (areEtcd()) {
			return new EtcdProcess(EtcdBinary.reference());
		}
		if (areOnSpringsServer()) {
			// With the client port, the member would have two client URLs, unlike etcd.
			Stream<String> all = Stream.concat(Stream.of("--kv.server.listen.enabled=false"), Stream.of(arguments));
			return SampleAppProcess.onSpringsServer(LONG_INTERVAL, all.toArray(String[]::new));
		}
		return new SampleAppProcess(arguments);
	}

	/**
	 * Creates the sample application, or a second reference with the same configuration.
	 * @param flags the flags for the reference
	 * @param arguments further arguments for the application
	 * @return the server, not started
	 */
	public static ServerUnderTest sampleApp(List<String> flags, List<String> arguments) {
		if (areEtcd()) {
			return new EtcdProcess(EtcdBinary.reference(), flags.toArray(String[]::new));
		}
		return new SampleAppProcess(arguments.toArray(String[]::new));
	}

	/**
	 * Returns the flag with which the reference sends progress notifications as often as
	 * the candidate.
	 * @return the flag
	 */
	public static String progressFlag() {
		return "--watch-progress-notify-interval=" + SHORT_INTERVAL.toMillis() + "ms";
	}

}
