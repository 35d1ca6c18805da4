package dev.kvserver.conformance.programs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.testing.ChildProcess;
import org.jspecify.annotations.Nullable;

import dev.kvserver.conformance.process.CommandLine;
import dev.kvserver.conformance.process.EtcdBinary;
import dev.kvserver.conformance.process.ProgramProcess;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** CoreDNS, whose records etcdctl writes. One is on a lease, which etcdctl renews. */
final class CoreDnsProgram implements Program {

	private static final String LEASED_NAME = "leased";

	private static final String LEASED_ADDRESS = "192.0.2.100";

	private final ProgramProcess server = new ProgramProcess(List.of("coredns"), "CoreDNS-");

	private final String etcdctl = EtcdBinary.newestEtcdctl().orElseThrow().path().toString();

	/** On 127.0.0.1, the reservation of a port occupies it for UDP. */
	private final String host = Ports.reserveNetwork() + 1;

	private final List<String> endpoints;

	private final List<String> addresses = new ArrayList<>();

	private @Nullable ChildProcess holder;

	CoreDnsProgram(List<String> endpoints) {
		this.endpoints = endpoints;
		this.server.write("Corefile", """
				test:%d {
				  bind %s
				  errors
				  etcd {
				    endpoint http://%s
				  }
				}
				""".formatted(this.server.port(), this.host, String.join(" http://", endpoints)));
	}

	@Override
	public void start() {
		this.server.start();
		register();
	}

	private void register() {
		String lease = run(etcdctl("lease", "grant", "20")).split(" ", 3)[1];
		this.holder = CommandLine.start(etcdctl("lease", "keep-alive", lease));
		put(LEASED_NAME, LEASED_ADDRESS, lease);
		assertThat(resolve(LEASED_NAME)).containsExactly(LEASED_ADDRESS);
	}

	@Override
	public void verifyService() {
		int number = this.addresses.size() + 1;
		String address = "192.0.2." + number;
		put("shop/" + number, address, "0");
		this.addresses.add(address);
		assertThat(resolve("shop")).containsExactlyInAnyOrderElementsOf(this.addresses);
	}

	@Override
	public void verifyLeaseWasKept() {
		assertThat(resolve(LEASED_NAME)).containsExactly(LEASED_ADDRESS);
	}

	@Override
	public void awaitOutage() {
		awaitStatus("SERVFAIL");
	}

	/** Go's client gives up a lease that it could not renew for its time to live. */
	@Override
	public void awaitRecovery() {
		killHolder();
		register();
	}

	@Override
	public void killHolder() {
		if (this.holder != null) {
			this.holder.close();
		}
	}

	@Override
	public void awaitExpiry() {
		awaitStatus("NXDOMAIN");
	}

	private void awaitStatus(String status) {
		await(status).pollInterval(Duration.ofMillis(500))
			.untilAsserted(() -> assertThat(dig(LEASED_NAME, "+comments")).contains("status: " + status));
	}

	private void put(String path, String address, String lease) {
		run(etcdctl("put", "--lease=" + lease, "/skydns/test/" + path, "{\"host\":\"" + address + "\"}"));
	}

	private List<String> resolve(String name) {
		return dig(name, "+short").lines().toList();
	}

	private String dig(String name, String format) {
		return run(List.of("dig", "@" + this.host, "-p" + this.server.port(), "+timeout=15", format, name + ".test"));
	}

	private List<String> etcdctl(String... arguments) {
		List<String> command = new ArrayList<>(List.of(this.etcdctl, "--dial-timeout=30s", "--command-timeout=30s",
				"--endpoints=" + String.join(",", this.endpoints)));
		command.addAll(List.of(arguments));
		return command;
	}

	private static String run(List<String> command) {
		ChildProcess.Result result = CommandLine.run(command, "");
		assertThat(result.exit()).as("%s: %s", command, result).isZero();
		return result.output();
	}

	@Override
	public String output() {
		return "CoreDNS:\n" + String.join("\n", this.server.output());
	}

	@Override
	public void close() {
		killHolder();
		this.server.close();
	}

}
