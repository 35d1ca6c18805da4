package dev.kvserver.etcd.internal;

import java.time.Duration;
import java.util.List;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.options.PeerOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

class ClusterFlagsTests {

	private final FlagValues values = new FlagValues();

	@Test
	void serverIsStandaloneUnlessFlagsOrDataRequireACluster() throws FlagException {
		assertThat(peers(false)).isNull();
		this.values.set(EtcdFlag.INITIAL_CLUSTER, "default=http://localhost:2380");
		assertThat(peers(false)).isNull();
		assertThat(requireNonNull(peers(true)).initialMembers()).containsOnlyKeys("default");
		this.values.set(EtcdFlag.INITIAL_CLUSTER_STATE, "existing");
		assertThat(requireNonNull(peers(false)).existing()).isTrue();
	}

	@Test
	void forceNewClusterKeepsASingleMember() throws FlagException {
		this.values.set(EtcdFlag.FORCE_NEW_CLUSTER, "true");
		PeerOptions peers = requireNonNull(peers(false));
		assertThat(peers.forceNewCluster()).isTrue();
		assertThat(peers.initialMembers()).containsEntry("default", List.of("http://localhost:2380"));
	}

	@Test
	void optionsHaveTheValuesOfTheFlags() throws FlagException {
		this.values.set(EtcdFlag.INITIAL_CLUSTER, ",a=http://a:2381,,b=http://[::1]:2380, a=http://a:2380,"
				+ "c=http://stack_etcd_1:2380,c=http://[fe80::1%25eth0]:2380,");
		this.values.set(EtcdFlag.ELECTION_TIMEOUT, "500");
		this.values.set(EtcdFlag.HEARTBEAT_INTERVAL, "50");
		this.values.set(EtcdFlag.STRICT_RECONFIG_CHECK, "false");
		PeerOptions peers = requireNonNull(peers(false));
		assertThat(peers.initialMembers()).containsEntry("a", List.of("http://a:2380", "http://a:2381"))
			.containsEntry("b", List.of("http://[::1]:2380"))
			.containsEntry("c", List.of("http://[fe80::1%25eth0]:2380", "http://stack_etcd_1:2380"))
			.hasSize(3);
		assertThat(peers.electionTimeout()).isEqualTo(Duration.ofMillis(500));
		assertThat(peers.heartbeatInterval()).isEqualTo(Duration.ofMillis(50));
		assertThat(peers.strictReconfigCheck()).isFalse();
		assertThat(peers.startWithMajority()).isTrue();
	}

	@Test
	void corruptionIsOnlyCheckedIfFlagsRequireIt() throws FlagException {
		PeerOptions usual = requireNonNull(peers(true));
		assertThat(usual.corruptCheckInterval()).isZero();
		assertThat(usual.initialCorruptCheck()).isFalse();
		this.values.set(EtcdFlag.CORRUPT_CHECK_TIME, "1m30s");
		this.values.set(EtcdFlag.FEATURE_GATES, "InitialCorruptCheck=true");
		PeerOptions peers = requireNonNull(peers(true));
		assertThat(peers.corruptCheckInterval()).isEqualTo(Duration.ofSeconds(90));
		assertThat(peers.initialCorruptCheck()).isTrue();
	}

	@Test
	void snapshotCountIsLimitedToTheValidRange() throws FlagException {
		this.values.set(EtcdFlag.SNAPSHOT_COUNT, "1234");
		assertThat(requireNonNull(peers(true)).snapshotEntries()).isEqualTo(1234);
		this.values.set(EtcdFlag.SNAPSHOT_COUNT, "0");
		assertThat(requireNonNull(peers(true)).snapshotEntries()).isEqualTo(10_000);
		this.values.set(EtcdFlag.SNAPSHOT_COUNT, "5000000000");
		assertThat(requireNonNull(peers(true)).snapshotEntries()).isEqualTo(Integer.MAX_VALUE);
	}

	@Test
	void moreEntriesThanInEtcdAreKeptForSlowMembersByDefault() throws FlagException {
		this.values.set(EtcdFlag.INITIAL_CLUSTER, "a=http://a:2380,b=http://b:2380");
		int usual = requireNonNull(peers(false)).catchUpEntries();
		assertThat(usual).isGreaterThan(Integer.parseInt(EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES.defaultText()));
		this.values.set(EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES, "0");
		assertThat(requireNonNull(peers(false)).catchUpEntries()).isEqualTo(usual);
		this.values.set(EtcdFlag.SNAPSHOT_CATCHUP_ENTRIES, "5000");
		assertThat(requireNonNull(peers(false)).catchUpEntries()).isEqualTo(5000);
	}

	private @Nullable PeerOptions peers(boolean clustered) throws FlagException {
		return ClusterFlags.peers(this.values, clustered);
	}

}
