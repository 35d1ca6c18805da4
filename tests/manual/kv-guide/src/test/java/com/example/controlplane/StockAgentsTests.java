package com.example.controlplane;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import com.example.controlplane.ControlPlane.Server;
import com.example.controlplane.StockAgent.Library;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Agents in Go, Java and Python use the control plane of the guide. Both servers run at
 * the same time, so that they share the waits for the leases and for the outage.
 */
@Tag("real-etcd")
@Timeout(600)
class StockAgentsTests {

	private static final Duration OUTAGE = Duration.ofMinutes(1);

	private final List<ControlPlane> planes = new ArrayList<>();

	private final List<StockAgent> kept = new ArrayList<>();

	private final List<StockAgent> revoked = new ArrayList<>();

	/** What an agent that loses nothing has reported, in any order with "leader". */
	private final List<String> configurations = new ArrayList<>();

	@AfterEach
	void stop() {
		this.kept.forEach(StockAgent::close);
		this.revoked.forEach(StockAgent::close);
		this.planes.forEach(ControlPlane::close);
	}

	@Test
	void revokedAgentsAreCutOffAndTheOthersLoseNothing() throws Exception {
		StockAgent.assumeInstalled();
		startAgents();
		changeTenants();
		assertNothingIsLost();
		revokeKeys();
		assertNothingIsLost();
		assertThat(this.revoked).allSatisfy(
				(agent) -> assertThat(agent.lines()).as("%s", agent).doesNotContain(this.configurations.getLast()));
		failTheCheck();
		assertNothingIsLost();
	}

	private void startAgents() throws Exception {
		for (Server server : Server.values()) {
			this.planes.add(new ControlPlane(server));
		}
		this.planes.forEach((plane) -> plane.tenants.add("acme"));
		configure();
		for (ControlPlane plane : this.planes) {
			for (Library library : Library.values()) {
				String name = library.name().toLowerCase(Locale.ROOT);
				this.kept.add(new StockAgent(plane, library, "acme", "kept-" + name));
				this.revoked.add(new StockAgent(plane, library, "acme", "revoked-" + name));
			}
		}
		for (List<StockAgent> agents : List.of(this.kept, this.revoked)) {
			await("the agents").untilAsserted(() -> assertThat(agents).allSatisfy(this::assertIntact));
		}
	}

	private void changeTenants() {
		for (ControlPlane plane : this.planes) {
			for (int i = 0; i < 3; i++) {
				plane.tenants.add("globex");
				plane.apiKeys.issue("globex", "first");
				plane.tenants.add("acme");
				plane.tenants.remove("globex");
			}
		}
	}

	private void revokeKeys() {
		List<Long> leases = this.revoked.stream().map((agent) -> agent.keys().getFirst().lease()).toList();
		this.revoked.forEach((agent) -> agent.plane.apiKeys.revoke(agent.tenant, agent.name));
		await("the end of the leases").atMost(Duration.ofMinutes(2))
			.pollInterval(Duration.ofMillis(500))
			.untilAsserted(() -> assertThat(this.revoked).allSatisfy((agent) -> {
				assertThat(agent.keys()).as("the registration and the candidacy of %s", agent).isEmpty();
				assertThat(agent.lines()).as("%s", agent).anyMatch((line) -> line.startsWith("watch interrupted"));
				assertThat(agent.status()).as("what the leader's listener says of %s", agent).isEqualTo("offline");
			}));
		for (int i = 0; i < leases.size(); i++) {
			assertThat(this.revoked.get(i).plane.client.revokeAsync(leases.get(i)).join()).as("the lease existed")
				.isFalse();
		}
	}

	private void failTheCheck() {
		this.planes.forEach((plane) -> plane.apiKeys.down = true);
		await("the outage").during(OUTAGE)
			.atMost(OUTAGE.multipliedBy(3))
			.pollInterval(Duration.ofSeconds(2))
			.until(() -> {
				assertNothingIsLost();
				return true;
			});
		for (ControlPlane plane : this.planes) {
			assertThat(plane.apiKeys.failures).as("the failed checks").hasValueGreaterThan(0);
			plane.apiKeys.down = false;
		}
	}

	/** Changes the configuration, which must reach each agent after all earlier ones. */
	private void assertNothingIsLost() {
		configure();
		await("the configuration").untilAsserted(() -> assertThat(this.kept).allSatisfy(this::assertIntact));
	}

	private void configure() {
		String version = Integer.toString(this.configurations.size());
		this.configurations.add("config " + version);
		this.planes.forEach((plane) -> plane.tenants.configure("acme", version));
	}

	/** No agent registers or campaigns twice, so keys that exist were never lost. */
	private void assertIntact(StockAgent agent) {
		assertThat(agent.lines()).as("%s", agent)
			.contains("leader")
			.filteredOn((line) -> !line.equals("leader"))
			.isEqualTo(this.configurations);
		assertThat(agent.keys()).as("the registration and the candidacy of %s", agent).hasSize(2);
		assertThat(agent.status()).isEqualTo("online");
	}

}
