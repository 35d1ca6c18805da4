package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.tls.ClusterSecret;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import io.grpc.ManagedChannel;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Two members with {@code http} URLs and a secret. Each write needs both. */
@Tag("integration")
class SharedSecretTests {

	private static final String OLD_TEXT = "0123456789abcdef0123456789abcdef";

	private static final ClusterSecret OLD = ClusterSecret.of(OLD_TEXT);

	private static final ClusterSecret NEW = ClusterSecret.of("fedcba9876543210fedcba9876543210");

	private final ServerCluster cluster;

	SharedSecretTests(@TempDir Path directory) {
		this.cluster = new ServerCluster(directory, 0);
		this.cluster.add();
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	@Test
	void runningClusterGetsASecretAndReplacesIt() {
		this.cluster.add();
		start(0, null);
		start(1, null);
		awaitWrites();

		for (TlsOptions next : List.of(OLD.options(true), OLD.options(false), NEW.withPrevious(OLD_TEXT).options(false),
				NEW.options(false))) {
			for (int member = 0; member < 2; member++) {
				this.cluster.stop(member);
				start(member, next);
				awaitWrites();
			}
		}
	}

	/** It requests the list of members first, with a client of its own. */
	@Test
	void addedMemberJoins() {
		start(0, OLD.options(false));
		await("the start").until(ServerInternals.of(this.cluster.get(0))::hasJoined);
		MemberAddRequest add = MemberAddRequest.newBuilder().addPeerURLs(this.cluster.url(this.cluster.add())).build();
		ManagedChannel channel = this.cluster.channel(0);
		try {
			assertThat(ClusterGrpc.newBlockingStub(channel).memberAdd(add).getMembersList()).hasSize(2);
		}
		finally {
			channel.shutdownNow();
		}

		secure(OLD.options(false));
		this.cluster.launch(1, (peers) -> peers.existing(true));

		awaitWrites();
	}

	@Test
	void membersWithDifferentSecretsReportTheProperty() {
		this.cluster.add();
		start(0, OLD.options(false));
		start(1, NEW.options(false));

		awaitReason(0, "does not have the same 'kv.cluster.secret'");
		awaitReason(1, "does not have the same 'kv.cluster.secret'");
	}

	/** It is not called back either, which would give it a connection for requests. */
	@Test
	void memberWithoutTheSecretIsNotConnected() {
		this.cluster.add();
		start(0, OLD.options(false));
		start(1, null);

		awaitReason(0, "SSL");
		awaitReason(1, "Waiting for app-0");
	}

	private void start(int member, @Nullable TlsOptions tls) {
		secure(tls);
		this.cluster.launch(member);
	}

	private void secure(@Nullable TlsOptions tls) {
		this.cluster.customize((options) -> {
			ClusterOptions plain = options.build().cluster();
			PortOptions port = PortOptions.builder().addresses(plain.port().addresses()).tls(tls).build();
			return options.cluster(ClusterOptions.builder()
				.peerUrls(plain.peerUrls())
				.token(plain.token())
				.port(port)
				.peers(plain.peers())
				.build());
		});
	}

	private void awaitWrites() {
		for (int member : this.cluster.running()) {
			await("a write").ignoreExceptions()
				.until(() -> this.cluster.get(member).store().put("key", ByteString.EMPTY, Duration.ofSeconds(2)) > 0);
		}
	}

	private void awaitReason(int member, String text) {
		await(text).until(() -> this.cluster.get(member).health().reason().contains(text));
	}

}
