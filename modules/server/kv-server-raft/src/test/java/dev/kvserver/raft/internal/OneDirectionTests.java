package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.server.tls.ClientAuthentication;
import dev.kvserver.server.tls.TlsOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Members of which only one can connect to the other. */
@Tag("more-integration")
class OneDirectionTests {

	private final ServerCluster cluster;

	OneDirectionTests(@TempDir Path directory) {
		this.cluster = new ServerCluster(directory, 2);

	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	void followerIsServedByALeaderWhoseConnectionsHang() throws IOException {
		this.cluster.useProxies(Duration.ZERO).startAll();
		int leader = this.cluster.leader();
		int follower = 1 - leader;
		this.cluster.awaitService(follower);

		this.cluster.proxy(leader).hold();

		this.cluster.awaitService(follower);
		this.cluster.get(follower)
			.store()
			.leaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build())
			.join();
		// Renewals are calls to the leader.
		await().ignoreExceptions()
			.until(() -> this.cluster.get(follower).store().leaseKeepAlive(1).join().getTTL() > 0);
	}

	@Test
	void memberAtANewAddressReceivesEntriesAndVotes() throws IOException {
		this.cluster.useProxies(Duration.ZERO).startAll();
		this.cluster.awaitService(1);
		this.cluster.stop(1);
		this.cluster.proxy(1).close();

		try (LogMessages log = new LogMessages("dev.kvserver.raft.internal.peer")) {
			this.cluster.launch(1);

			this.cluster.awaitService(0);
			this.cluster.awaitService(1);
			// Start scripts wait for this line.
			assertThat(log.contain("established TCP streaming connection with remote peer")).isTrue();
		}
	}

	@Test
	void snapshotIsReceivedFromMembersThatAcceptNoConnections() throws IOException {
		this.cluster.add();
		this.cluster.useProxies(Duration.ZERO).startAll();
		int leader = this.cluster.leader();
		int behind = this.cluster.follower();
		this.cluster.awaitService(behind);
		this.cluster.stop(behind);
		int other = 3 - leader - behind;
		// The other one leads next, and does not know which entries to keep for the
		// member.
		this.cluster.stop(leader);
		this.cluster.launch(leader, (peers) -> peers.electionTimeout(Duration.ofSeconds(30)));
		for (int cuts = 0; cuts < 2; cuts++) {
			this.cluster.shortenLog(other);
		}
		this.cluster.awaitService(leader);
		// The two stay connected.
		this.cluster.proxy(leader).refuse();
		this.cluster.proxy(other).refuse();

		try (LogMessages log = new LogMessages("dev.kvserver.raft.internal.snapshot");
				LogMessages startup = new LogMessages("dev.kvserver.raft.internal.member")) {
			this.cluster.launch(behind);

			this.cluster.awaitService(behind);
			assertThat(log.contain("Receiving the whole state")).isTrue();
			assertThat(log.contain("Received the whole state")).isTrue();
			assertThat(startup.contain("Importing the received state")).isTrue();
			assertThat(startup.contain("Imported the received state")).isTrue();
			await().until(() -> log.contain("The whole state was sent"));
		}
	}

	@Test
	void memberWithACertificateForServerUseOnlyServes() throws Exception {
		PeerTls authority = new PeerTls();
		this.cluster.secure((member) -> (member == 0) ? authority.forServerUseOnly(this.cluster.host(0))
				: authority.options(List.of(this.cluster.host(member))));

		this.cluster.useProxies(Duration.ZERO).startAll();

		this.cluster.awaitService(0);
		this.cluster.awaitService(1);
	}

	/** It must not call back, and then the other member cannot use it as the leader. */
	@Test
	void leaderThatDoesNotAllowTheNamesOfTheOthersStepsDown() throws Exception {
		PeerTls authority = new PeerTls();
		this.cluster.secure((member) -> authority.options(List.of(this.cluster.host(member))));
		this.cluster.useProxies(Duration.ZERO).startAll();
		this.cluster.awaitService(0);
		// The one that stops last has the longer log.
		this.cluster.stop(1, 0);
		this.cluster
			.secure((member) -> TlsOptions.builder(authority.options(List.of(this.cluster.host(member))).source())
				.clientAuth(ClientAuthentication.REQUIRE)
				.allowedHostnames(List.of(this.cluster.host(0)))
				.build());
		this.cluster.proxy(0).hold();
		this.cluster.launch(0, 1);
		assertThat(this.cluster.leader()).isZero();

		this.cluster.proxy(0).release();

		await("the end of the leadership").until(() -> this.cluster.status(0, KvServerStatus::leaderId) == 0
				&& this.cluster.get(1).health().reason().contains("bad certificate"));
	}

}
