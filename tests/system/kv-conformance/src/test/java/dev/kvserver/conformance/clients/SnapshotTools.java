package dev.kvserver.conformance.clients;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.testing.ChildProcess;

/**
 * etcd's tools for snapshots. etcdctl saves them. Their status is shown, and they are
 * restored, by etcdctl or, since 3.6, etcdutl.
 *
 * @param saving saves snapshots
 * @param restoring shows their status and restores them
 */
record SnapshotTools(EtcdBinary saving, EtcdBinary restoring) {

	/** Returns those of the distribution and the newest ones, if they were built. */
	static Stream<SnapshotTools> all() {
		EtcdBinary shipped = EtcdBinary.etcdctl();
		Stream<SnapshotTools> newest = EtcdBinary.newestEtcdctl()
			.flatMap((saving) -> EtcdBinary.newestEtcdutl().map((restoring) -> new SnapshotTools(saving, restoring)))
			.stream();
		return Stream.concat(Stream.of(new SnapshotTools(shipped, shipped)), newest);
	}

	/** Returns those with the version of the reference. */
	static SnapshotTools newest() {
		return all().reduce((older, newer) -> newer).orElseThrow();
	}

	void save(int port, Path file) {
		run(this.saving, "--endpoints=127.0.0.1:" + port, "snapshot", "save", file.toString());
	}

	/** Returns the output of {@code snapshot status} as JSON. */
	String status(Path file) {
		return run(this.restoring, "snapshot", "status", file.toString(), "-w", "json").output();
	}

	/** Creates the data directory of a member from a snapshot. */
	void restore(Path file, Path dataDirectory, String... flags) {
		List<String> command = new ArrayList<>(List.of("snapshot", "restore", file.toString(),
				"--data-dir=" + dataDirectory, "--name=default", "--initial-cluster=default=http://127.0.0.1:2380",
				"--initial-advertise-peer-urls=http://127.0.0.1:2380"));
		command.addAll(List.of(flags));
		run(this.restoring, command.toArray(String[]::new));
	}

	ChildProcess.Result etcdctl(int port, String... arguments) {
		List<String> command = new ArrayList<>(List.of("--endpoints=127.0.0.1:" + port));
		command.addAll(List.of(arguments));
		return run(this.saving, command.toArray(String[]::new));
	}

	private static ChildProcess.Result run(EtcdBinary binary, String... arguments) {
		List<String> command = new ArrayList<>(List.of(binary.path().toString()));
		command.addAll(List.of(arguments));
		ChildProcess.Result result = CommandLine.run(command, "");
		if (result.exit() != 0) {
			throw new AssertionError(command + ": " + result);
		}
		return result;
	}

	@Override
	public String toString() {
		return "etcdctl " + this.saving.version();
	}

}
