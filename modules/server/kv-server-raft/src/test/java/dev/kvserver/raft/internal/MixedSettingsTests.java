package dev.kvserver.raft.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.internal.shared.tls.SelfSigned;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.TlsOptions;
import dev.kvserver.server.tls.TlsVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The states of a cluster while settings are changed for one member after the other. */
@Tag("more-integration")
class MixedSettingsTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	/** Limits apply where a request arrives, and never when an entry is applied. */
	@Test
	void membersWithOtherLimitsHaveTheSameData(@TempDir Path directory) {
		try (ServerCluster cluster = new ServerCluster(directory, 0)) {
			cluster.add();
			cluster.add();
			cluster.launch(0);
			cluster.customize(MixedSettingsTests::restricted);
			cluster.start(1,
					(peers) -> peers.electionTimeout(Duration.ofMillis(1_500))
						.heartbeatInterval(Duration.ofMillis(150))
						.snapshotEntries(2));
			KvStore store = cluster.get(0).store();
			store.leaseGrant(LeaseGrantRequest.newBuilder().setID(1).setTTL(600).build()).join();
			PutRequest large = PutRequest.newBuilder()
				.setKey(KEY)
				.setLease(1)
				.setValue(ByteString.copyFrom(new byte[100_000]))
				.build();
			TxnRequest.Builder many = TxnRequest.newBuilder();
			for (int i = 0; i < 5; i++) {
				many.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("k" + i));
			}

			store.put(large).join();
			store.txn(many.build()).join();
			store.compact(CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build()).join();
			store.put(large).join();

			assertThatThrownBy(() -> cluster.get(1).store().put(large).join()).hasMessageContaining("too large");
			assertThatThrownBy(() -> cluster.get(1).store().txn(many.build()).join()).hasMessageContaining("too many");
			RangeRequest all = RangeRequest.newBuilder()
				.setKey(ByteString.copyFromUtf8("k"))
				.setRangeEnd(ByteString.copyFromUtf8("l"))
				.build();
			assertThat(cluster.get(1).store().range(all).join().getKvsList()).hasSize(6)
				.isEqualTo(store.range(all).join().getKvsList());
		}
	}

	private static KvServerOptions.Builder restricted(KvServerOptions.Builder options) {
		return options
			.port(PortOptions.builder()
				.listenAddresses(options.build().port().listenAddresses())
				.maxRequestBytes(1_000)
				.build())
			.maxTxnOps(2)
			.leaseCheckpoint(true)
			.leaseCheckpointPersist(true)
			.compactionBatchLimit(1);
	}

	/** The member with the new certificate cannot verify the other one. */
	@Test
	void selfSignedCertificatesAreReplacedOneByOne(@TempDir Path directory) throws Exception {
		PeerTls authority = new PeerTls();
		try (ServerCluster cluster = new ServerCluster(directory, 2)) {
			cluster.secure((member) -> TlsOptions
				.builder((member == 0) ? new SelfSigned(null, Set.of("localhost"))
						: authority.options(List.of(cluster.host(member))).source())
				.minVersion((member == 0) ? TlsVersion.TLS1_2 : TlsVersion.TLS1_3)
				.build());

			cluster.useProxies(Duration.ZERO).startAll();

			cluster.awaitService(0);
			cluster.awaitService(1);
		}
	}

}
