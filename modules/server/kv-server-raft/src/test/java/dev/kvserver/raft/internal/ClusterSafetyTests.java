package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc.MaintenanceBlockingStub;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.raft.internal.log.RaftLog;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.raft.internal.peer.Following;
import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.raft.internal.peer.PeerReceiver;
import dev.kvserver.raft.internal.peer.PeerRequests;
import dev.kvserver.raft.internal.peer.PeerService;
import dev.kvserver.raft.internal.peer.Peers;
import dev.kvserver.server.FileTrees;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.SmallDisk;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.metrics.ClusterMetrics;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ManagedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Mistakes in operation that could lose data or split a cluster. */
@Tag("more-integration")
class ClusterSafetyTests {

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private ServerCluster cluster;

	@BeforeEach
	void create() {
		this.cluster = new ServerCluster(this.directory, 3);
	}

	@AfterEach
	void close() {
		this.cluster.close();
	}

	private void startAll() {
		this.cluster.start(0, 1, 2);
		put(0);
	}

	/**
	 * All members were killed when only the first leader had stored its first entry.
	 */
	@Test
	void newClusterFormsAfterAnInterruptedElection() {
		List<PeerId> voters = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			this.cluster.launch(i);
			this.cluster.stop(i);
			voters.add(MemberNames.of(MemberIdentity.ofFirstMember(List.of(this.cluster.url(i)), "test")));
		}
		VoteFile.create(MemberFiles.vote(files(0)), 1);
		VoteFile.create(MemberFiles.vote(files(1)), 1);
		RaftLog log = RaftLog.open(new FileDisk(), MemberFiles.log(files(0)), 0, Runnable::run);
		LogEntry first = new LogEntry(EntryType.ENTRY_TYPE_CONFIGURATION);
		first.setId(new LogId(1, 1));
		first.setPeers(voters);
		assertThat(log.appendEntry(first)).isTrue();
		log.shutdown();
		startAll();
	}

	private Path files(int member) {
		return this.cluster.directory(member).resolve("log").resolve("raft");
	}

	@Test
	void newClusterFormsWithoutAMemberThatIsRemovedFromTheOptions() {
		Map<String, List<String>> members = new TreeMap<>(
				Map.of("app-0", List.of(this.cluster.url(0)), "app-1", List.of(this.cluster.url(1))));
		members.put("missing", List.of("http://missing.invalid:2380"));
		customize(members);
		awaitLog("dev.kvserver.raft.internal.server.NoLeaderWarning", "app-1 at " + this.cluster.url(1),
				() -> this.cluster.launch(0));
		this.cluster.stop(0);
		members.remove("missing");
		customize(members);
		this.cluster.launch(0, 1);
		put(0);
		assertThat(count(1)).isEqualTo(1);
	}

	private static void awaitLog(String category, String text, Runnable action) {
		try (LogMessages messages = new LogMessages(category)) {
			action.run();
			await(text).until(() -> messages.contain(text));
		}
	}

	/** It is started first, so the others must also start beside it. */
	@Test
	void newClusterFormsBesideAMemberWithWrongOptions() {
		customize("wrong");
		this.cluster.launch(2);
		customize("test");
		this.cluster.launch(0);
		awaitLog(IdentityCheck.class.getName(), "'kv.server.store.name' (etcd: --initial-cluster-token)",
				() -> this.cluster.launch(1));
		put(0);
		this.cluster.stop(2);
		this.cluster.launch(2);
		assertThat(count(2)).isEqualTo(1);
	}

	private void customize(String token) {
		this.cluster.customize((options) -> {
			ClusterOptions own = options.build().cluster();
			return options.cluster(ClusterOptions.builder()
				.peerUrls(own.peerUrls())
				.token(token)
				.port(own.port())
				.peers(own.peers())
				.build());
		});
	}

	private void customize(Map<String, List<String>> members) {
		PeerOptions peers = PeerOptions.builder(members).build();
		this.cluster.customize((options) -> {
			ClusterOptions own = options.build().cluster();
			return options.cluster(ClusterOptions.builder()
				.peerUrls(own.peerUrls())
				.token(own.token())
				.port(own.port())
				.peers(peers)
				.build());
		});
	}

	@Test
	void newMembersDoNotFormAClusterWithoutAServerThatHasData() {
		this.cluster.launchAlone(0);
		put(0);
		this.cluster.stop(0);
		this.cluster.launch(1, 2);
		awaitLog("dev.kvserver.raft.internal.server.NoLeaderWarning", "(cluster ID mismatch",
				() -> this.cluster.launch(0));
		assertThat(this.cluster.get(1).status().leaderId()).isZero();
		assertThat(this.cluster.get(2).status().leaderId()).isZero();
		assertThat(count(0)).isEqualTo(1);
	}

	@Test
	void serverWithDataWarnsThatItContinuesAlone() {
		this.cluster.launchAlone(0);
		this.cluster.stop(0);
		awaitLog("dev.kvserver.server.internal.engine.runtime.SettingNotices", "its number of members is 1",
				() -> this.cluster.launch(0));
	}

	/** Its own member is only in its log, not yet in its store. */
	@Test
	void serverThatWasKilledContinuesAlone() throws IOException {
		this.cluster.launchAlone(0);
		put(0);
		FileTrees.copy(this.cluster.directory(0), this.directory.resolve("killed"));
		this.cluster.lose(0);
		Files.move(this.directory.resolve("killed"), this.cluster.directory(0));
		this.cluster.launch(0);
		assertThat(count(0)).isEqualTo(1);
	}

	@Test
	void serverWithDataDoesNotContinueBesideACluster() {
		this.cluster.launchAlone(0);
		put(0);
		this.cluster.stop(0);
		this.cluster.launchAlone(1);
		assertThatThrownBy(() -> this.cluster.launch(0)).hasMessageContaining("belongs to a single server");
	}

	@Test
	void memberThatHasLostItsDataDoesNotVoteWhenAllStartAgain() throws IOException {
		startAll();
		this.cluster.stop(0, 1, 2);
		this.cluster.lose(1);
		this.cluster.launch(1, 0, 2);
		awaitEnd(1, "has already been bootstrapped, and its data is gone");
		assertThat(count(0)).isEqualTo(1);
	}

	/** It could become the leader of a second cluster. */
	@Test
	void memberThatHasLostItsLogDoesNotStart() throws IOException {
		startAll();
		this.cluster.stop(0, 1, 2);
		Files.move(files(0), this.directory.resolve("lost"));
		assertThatThrownBy(() -> this.cluster.launch(0)).hasMessageContaining("vote is missing");
	}

	@Test
	void copiedDataIsNotThatOfAnotherMember() throws IOException {
		startAll();
		this.cluster.lose(1);
		this.cluster.stop(0);
		FileTrees.copy(this.cluster.directory(0), this.cluster.directory(1));
		assertThatThrownBy(() -> this.cluster.launch(1)).hasMessageContaining("must not be copied");
	}

	/** SOFAJRaft rejects a second node in the same JVM, so this only opens its port. */
	@Test
	void secondProcessOfAMemberStops() {
		this.cluster = new ServerCluster(this.directory.resolve("one"), 1).startAll();
		put(0);
		this.cluster.stop(0);
		List<String> urls = List.of(this.cluster.url(0));
		MemberIdentity identity = MemberIdentity.of(urls, List.of(urls), "test");
		Peers peers = new Peers(new ClusterMember(identity, "3.7.0",
				new FormatLevel(new MemoryStorage(), Build.CURRENT), PeerOptions.builder(Map.of("app-0", urls)).build(),
				null, this.directory, this.directory, new ProgressFiles(List.of(), identity, List.of(), () -> {
				}), new FileDisk(), LogLimits.DEFAULTS, 256 << 20, System::nanoTime), 1, Runnable::run,
				(id) -> List.of(), (id) -> {
				}, (id, reason) -> {
				}, new ClusterMetrics(1));
		PeerReceiver receiver = new PeerReceiver((id) -> false,
				new PeerRequests(() -> null, () -> 0, new NoLeader(), Runnable::run), (sink) -> {
				}, peers);
		PeerService service = new PeerService(() -> receiver, Runnable::run);
		try (peers; KvPort first = ToyMember.newPort(port(0), List.of(service.definition()))) {
			first.start();
			this.cluster.customize((options) -> {
				ClusterOptions own = options.build().cluster();
				return options.cluster(ClusterOptions.builder()
					.peerUrls(urls)
					.token(own.token())
					.port(port(9))
					.peers(own.peers())
					.build());
			});
			this.cluster.launch(0);
			awaitEnd(0, "another process already runs as member");
		}
	}

	private PortOptions port(int member) {
		return PortOptions.builder().addresses(List.of(this.cluster.address(member))).build();
	}

	/** Responds to no request. */
	private static final class NoLeader implements Following {

		@Override
		public void log(ByteBuffer entry, long term, Runnable notTaken) {
			notTaken.run();
		}

		@Override
		public void handle(LeaderCall call, Message request, Completion response) {
			response.failed(EtcdError.NO_LEADER.exception());
		}

	}

	@Test
	void memberThatWasRemovedWhileItWasDownStops() {
		startAll();
		long removed = this.cluster.get(2).status().memberId();
		this.cluster.stop(2);
		ManagedChannel channel = this.cluster.channel(0);
		ClusterGrpc.newBlockingStub(channel).memberRemove(MemberRemoveRequest.newBuilder().setID(removed).build());
		channel.shutdownNow();
		this.cluster.launch(2);
		awaitEnd(2, "the member has been permanently removed from the cluster");
		RangeRequest read = RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
		assertThatThrownBy(() -> this.cluster.get(2).store().range(read).join()).hasMessageContaining("stopped");
	}

	@Test
	void clusterIsForcedOnce() {
		startAll();
		this.cluster.stop(1, 2, 0);
		this.cluster.launch(0, (peers) -> peers.forceNewCluster(true));
		put(0);
		await("the removal of the others").until(() -> this.cluster.get(0).status().members().size() == 1);
		int added = this.cluster.add();
		ManagedChannel channel = this.cluster.channel(0);
		ClusterGrpc.newBlockingStub(channel)
			.memberAdd(MemberAddRequest.newBuilder().addPeerURLs(this.cluster.url(added)).build());
		channel.shutdownNow();
		this.cluster.start(added, (peers) -> peers.existing(true));
		this.cluster.stop(0);
		this.cluster.start(0, (peers) -> peers.forceNewCluster(true));
		put(added);
		assertThat(this.cluster.get(0).status().members()).hasSize(2);
		assertThat(count(0)).isEqualTo(1);
	}

	@Test
	void versionOfTheClusterIsTheLowestOfItsMembers() {
		this.cluster.customize((options) -> options.version("3.6.5"));
		this.cluster.launch(2);
		this.cluster.customize((options) -> options.version("3.7.0"));
		this.cluster.launch(0, 1);
		this.cluster.awaitReady();
		this.cluster.moveLeader(0);
		awaitVersion("3.6.0");
		this.cluster.stop(2);
		this.cluster.launch(2);
		awaitVersion("3.7.0");
	}

	private void awaitVersion(String version) {
		await("version " + version).until(() -> this.cluster.running()
			.stream()
			.allMatch((member) -> maintain(member, (stub) -> stub.status(StatusRequest.getDefaultInstance()))
				.getStorageVersion()
				.equals(version)));
	}

	@Test
	void allMembersRejectWritesWhileOneHasNoSpace() {
		SmallDisk disk = new SmallDisk();
		this.cluster.launch(0, 1);
		this.cluster.openWith((member, options) -> disk.open(options.build()));
		this.cluster.start(2);
		put(0);
		disk.setFull(true);
		await("the alarm").until(() -> !alarms(0).isEmpty());
		assertThatThrownBy(() -> put(0)).hasMessageContaining("database space exceeded");
		disk.setFull(false);
		await("the end of the alarm").until(() -> {
			alarms(1).forEach((alarm) -> maintain(1,
					(stub) -> stub.alarm(AlarmRequest.newBuilder()
						.setAction(AlarmRequest.AlarmAction.DEACTIVATE)
						.setMemberID(alarm.getMemberID())
						.setAlarm(alarm.getAlarm())
						.build())));
			return this.cluster.running().stream().allMatch((member) -> alarms(member).isEmpty());
		});
		put(0);
	}

	private List<AlarmMember> alarms(int member) {
		return maintain(member, (stub) -> stub.alarm(AlarmRequest.getDefaultInstance())).getAlarmsList();
	}

	private <T> T maintain(int member, Function<MaintenanceBlockingStub, T> call) {
		ManagedChannel channel = this.cluster.channel(member);
		try {
			return call.apply(MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS));
		}
		finally {
			channel.shutdownNow();
		}
	}

	private void awaitEnd(int member, String reason) {
		await("the end of member " + member).until(() -> !this.cluster.get(member).health().up());
		assertThat(this.cluster.get(member).health().reason()).contains(reason);
	}

	private void put(int member) {
		this.cluster.get(member).store().put(PutRequest.newBuilder().setKey(KEY).build()).join();
	}

	private long count(int member) {
		return this.cluster.get(member).store().range(RangeRequest.newBuilder().setKey(KEY).build()).join().getCount();
	}

}
