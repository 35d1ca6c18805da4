package dev.kvserver.server;

import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberAddResponse;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotRequest;
import dev.kvserver.proto.etcdserverpb.SnapshotResponse;
import dev.kvserver.server.internal.store.snapshot.DatabaseContent;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Members that are added to a single server, which only lists them (etcd-contract section
 * 2.11).
 */
class MembersTests {

	private static final int TAIL_BYTES = 32;

	private static final String NOT_ENOUGH = "UNKNOWN: etcdserver: re-configuration failed due to not enough "
			+ "started members";

	private static final String NOT_READY = "FAILED_PRECONDITION: etcdserver: can only promote a learner member which "
			+ "is in sync with leader";

	private static final long SELF = 0x8e9e05c52164694dL;

	private static final String NOT_FOUND = "NOT_FOUND: etcdserver: member not found";

	private static final String URL = "http://127.0.0.1:1";

	private static final String OTHER_URL = "http://127.0.0.1:2";

	private static final String THIRD_URL = "http://127.0.0.1:3";

	@TempDir
	@SuppressWarnings("NullAway.Init")
	private Path directory;

	@SuppressWarnings("NullAway.Init")
	private KvServer server;

	@SuppressWarnings("NullAway.Init")
	private ManagedChannel channel;

	@BeforeEach
	void start() {
		this.server = KvServer
			.open(KvServerOptions.builder().port(Loopback.PORT).dataDirectory(this.directory.resolve("data")).build());
		this.server.listen();
		this.channel = ManagedChannelBuilder.forAddress("127.0.0.1", this.server.port()).usePlaintext().build();
	}

	@AfterEach
	void stop() {
		this.channel.shutdownNow();
		this.server.close();
	}

	@Test
	void learnerIsListedWithoutANameAndWritesGoOn() {
		MemberAddResponse added = add(true, OTHER_URL, URL);
		Member learner = added.getMember();
		assertThat(learner.getID()).isNotZero();
		assertThat(learner).isEqualTo(Member.newBuilder()
			.setID(learner.getID())
			.addPeerURLs(URL)
			.addPeerURLs(OTHER_URL)
			.setIsLearner(true)
			.build());
		assertThat(added.getHeader().getRevision()).isZero();
		assertThat(added.getMembersList()).isEqualTo(members()).hasSize(2).contains(learner);
		assertThat(members()).isSortedAccordingTo((a, b) -> Long.compareUnsigned(a.getID(), b.getID()));
		put();
	}

	@Test
	void secondLearnerAndUsedUrlsAreRefused() {
		add(true, URL);
		assertRefused(() -> add(true, OTHER_URL),
				"FAILED_PRECONDITION: etcdserver: too many learner members in cluster");
		for (boolean learner : new boolean[] { true, false }) {
			assertRefused(() -> add(learner, OTHER_URL, URL),
					"FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
		}
		assertThat(members()).hasSize(2);
	}

	@Test
	void secondVoterIsListedWithoutANameAndWritesGoOn() {
		MemberAddResponse added = add(false, OTHER_URL, URL);
		Member voter = added.getMember();
		assertThat(voter)
			.isEqualTo(Member.newBuilder().setID(voter.getID()).addPeerURLs(URL).addPeerURLs(OTHER_URL).build());
		assertThat(added.getMembersList()).isEqualTo(members()).hasSize(2).contains(voter);
		put();
	}

	/** As in etcd, running members are checked before the URLs. */
	@Test
	void noMemberCanBeAddedWhileAVoterIsNotStarted() {
		add(false, URL);
		for (String url : List.of(URL, OTHER_URL)) {
			assertRefused(() -> add(false, url), NOT_ENOUGH);
			assertRefused(() -> add(true, url), "UNAVAILABLE: etcdserver: unhealthy cluster");
		}
		assertThat(members()).hasSize(2);
	}

	@Test
	void unstartedVoterIsChangedAndRemoved() {
		long id = add(false, URL).getMember().getID();
		assertThat(update(id, OTHER_URL)).contains(Member.newBuilder().setID(id).addPeerURLs(OTHER_URL).build());
		assertRefused(() -> promote(id), NOT_READY);
		assertRefused(() -> promote(SELF), "FAILED_PRECONDITION: etcdserver: can only promote a learner member");
		assertRefused(() -> remove(SELF), NOT_ENOUGH);
		assertRefused(() -> remove(4711), NOT_ENOUGH);
		assertThat(remove(id)).isEqualTo(members()).hasSize(1);
		assertRefused(() -> remove(id), NOT_FOUND);
		assertThat(add(false, THIRD_URL).getMembersList()).hasSize(2);
	}

	@Test
	void learnerCanNeitherBePromotedNorLead() throws Exception {
		long id = add(true, URL).getMember().getID();
		assertRefused(() -> promote(id), NOT_READY);
		assertRefused(
				() -> MaintenanceGrpc.newBlockingStub(this.channel)
					.moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build()),
				"FAILED_PRECONDITION: etcdserver: bad leader transferee");
		assertRefused(() -> promote(4711), NOT_FOUND);
		assertThat(metrics()).contains(
				"etcd_server_learner_promote_failures{Reason=\"etcdserver: can only promote a learner member "
						+ "which is in sync with leader\"} 1",
				"etcd_server_learner_promote_failures{Reason=\"membership: ID not found\"} 1",
				"etcd_network_known_peers{Local=\"8e9e05c52164694d\",Remote=\"" + Long.toHexString(id) + "\"} 1");
	}

	@Test
	void removedLearnerStaysUnknown() throws Exception {
		long id = add(true, URL).getMember().getID();
		assertThat(remove(id)).hasSize(1);
		for (int start = 1; start <= 2; start++) {
			assertRefused(() -> remove(id), NOT_FOUND);
			assertRefused(() -> promote(id), NOT_FOUND);
			assertRefused(() -> update(id, OTHER_URL), NOT_FOUND);
			assertThat(members()).hasSize(1);
			assertThat(metrics()).contains(
					"etcd_network_known_peers{Local=\"8e9e05c52164694d\",Remote=\"" + Long.toHexString(id) + "\"} 0");
			stop();
			start();
		}
		assertThat(add(true, OTHER_URL).getMembersList()).hasSize(2);
	}

	@Test
	void learnerGetsOtherUrlsAndStaysALearner() {
		long id = add(true, URL).getMember().getID();
		assertRefused(() -> update(id, "http://localhost:2380"),
				"FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
		assertThat(update(id, OTHER_URL))
			.contains(Member.newBuilder().setID(id).addPeerURLs(OTHER_URL).setIsLearner(true).build());
		assertRefused(
				() -> update(members().stream().filter((member) -> !member.getIsLearner()).findFirst().get().getID(),
						OTHER_URL),
				"FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
	}

	@Test
	void membersSurviveARestart() {
		add(true, URL);
		add(false, OTHER_URL);
		List<Member> before = withoutClientUrls();
		stop();
		start();
		assertThat(withoutClientUrls()).isEqualTo(before).hasSize(3);
		put();
	}

	@Test
	void otherAndRemovedMembersAreInTheSnapshot() throws Exception {
		long removed = add(true, OTHER_URL).getMember().getID();
		remove(removed);
		long learner = add(true, URL).getMember().getID();
		long voter = add(false, THIRD_URL).getMember().getID();
		DatabaseContent content = save();
		assertThat(content.bucket("members")).hasSize(3);
		assertThat(content.text("members", Long.toHexString(voter)))
			.isEqualTo("{\"id\":" + Long.toUnsignedString(voter) + ",\"peerURLs\":[\"" + THIRD_URL + "\"]}");
		assertThat(content.text("members", Long.toHexString(learner))).isEqualTo(
				"{\"id\":" + Long.toUnsignedString(learner) + ",\"peerURLs\":[\"" + URL + "\"],\"isLearner\":true}");
		assertThat(content.text("members_removed", Long.toHexString(removed))).isEqualTo("removed");
		String voters = Stream.of(SELF, voter)
			.sorted(Long::compareUnsigned)
			.map(Long::toUnsignedString)
			.collect(Collectors.joining(","));
		assertThat(content.text("meta", "confState")).isEqualTo("{\"voters\":[" + voters + "],\"learners\":["
				+ Long.toUnsignedString(learner) + "],\"auto_leave\":false}");
	}

	private DatabaseContent save() throws Exception {
		Path file = this.directory.resolve("snapshot.db");
		Iterator<SnapshotResponse> responses = MaintenanceGrpc.newBlockingStub(this.channel)
			.snapshot(SnapshotRequest.getDefaultInstance());
		try (OutputStream target = Files.newOutputStream(file)) {
			while (responses.hasNext()) {
				responses.next().getBlob().writeTo(target);
			}
		}
		return DatabaseContent.read(file, TAIL_BYTES);
	}

	private String metrics() throws Exception {
		return Loopback.get(this.server.port(), "/metrics").body();
	}

	private void put() {
		KVGrpc.newBlockingStub(this.channel)
			.withDeadlineAfter(60, TimeUnit.SECONDS)
			.put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
	}

	private MemberAddResponse add(boolean learner, String... urls) {
		return cluster()
			.memberAdd(MemberAddRequest.newBuilder().addAllPeerURLs(List.of(urls)).setIsLearner(learner).build());
	}

	private List<Member> remove(long id) {
		return cluster().memberRemove(MemberRemoveRequest.newBuilder().setID(id).build()).getMembersList();
	}

	private List<Member> update(long id, String url) {
		return cluster().memberUpdate(MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(url).build())
			.getMembersList();
	}

	private void promote(long id) {
		cluster().memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
	}

	private List<Member> members() {
		return cluster().memberList(MemberListRequest.newBuilder().setLinearizable(true).build()).getMembersList();
	}

	private List<Member> withoutClientUrls() {
		List<Member> members = new ArrayList<>();
		members().forEach((member) -> members.add(member.toBuilder().clearClientURLs().build()));
		return members;
	}

	private ClusterGrpc.ClusterBlockingStub cluster() {
		return ClusterGrpc.newBlockingStub(this.channel).withDeadlineAfter(60, TimeUnit.SECONDS);
	}

	private static void assertRefused(ThrowingCallable call, String message) {
		assertThatThrownBy(call).hasMessage(message);
	}

}
