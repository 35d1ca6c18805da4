package dev.kvserver.conformance.cases;

import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import com.google.protobuf.StringValue;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberAddResponse;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateResponse;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static org.assertj.core.api.Assertions.assertThat;

/** Clusters with one running member (etcd-contract section 2.11). */
@Tag("real-etcd")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterCasesTests {

	private static final long UNKNOWN = 4711;

	private final BothServers servers = new BothServers();

	@AfterAll
	void close() {
		this.servers.close();
	}

	@Test
	void theOnlyMemberIsListed() {
		play((server) -> {
			assertThat(self(server).getIsLearner()).isFalse();
			server.ask(ClusterGrpc.getMemberListMethod(), MemberListRequest.newBuilder().setLinearizable(true).build());
			server.put("revision", "is not that of the header");
			self(server);
		});
	}

	@Test
	void memberWithoutUsableUrlsIsNotAdded() {
		play((server) -> {
			add(server);
			for (String url : List.of("", "nonsense", "http://a", "a:2380", "ftp://a:2380", "http://a:2380/path",
					"http://", "http://a:b:c", "://a:2380", "http://a b:2380")) {
				add(server, url);
				add(server, "http://127.0.0.1:1", url);
			}
		});
	}

	@Test
	void memberAtTheUrlOfAnotherIsNotAdded() {
		play((server) -> {
			String url = self(server).getPeerURLs(0);
			add(server, url);
			add(server, "http://127.0.0.1:1", url);
		});
	}

	@Test
	void theOnlyMemberCannotBeRemoved() {
		play((server) -> {
			remove(server, UNKNOWN);
			remove(server, 0);
			remove(server, self(server).getID());
			self(server);
		});
	}

	@Test
	void onlyLearnersArePromoted() {
		play((server) -> {
			promote(server, UNKNOWN);
			promote(server, 0);
			promote(server, self(server).getID());
		});
	}

	@Test
	void peerUrlsAreUpdated() {
		play((server) -> {
			Member self = self(server);
			update(server, UNKNOWN, "http://127.0.0.1:1");
			update(server, UNKNOWN, self.getPeerURLs(0));
			update(server, self.getID(), self.getPeerURLs(0));
			List<String> urls = List.of("http://127.0.0.1:3", "http://127.0.0.1:2");
			assertThat(update(server, self.getID(), urls.toArray(String[]::new))).isEqualTo(urls);
			assertThat(self(server).getPeerURLsList()).isEqualTo(urls);
			update(server, self.getID(), self.getPeerURLs(0));
			assertThat(self(server)).isEqualTo(self);
		});
	}

	@Test
	void learnerIsAddedChangedAndRemoved() {
		play((server) -> {
			Member self = self(server);
			MemberAddResponse added = learner(server, "http://127.0.0.1:5", "http://127.0.0.1:4", "http://127.0.0.1:5");
			Member learner = added.getMember();
			assertThat(added.getMembersList()).containsExactlyInAnyOrder(self, learner)
				.isSortedAccordingTo((a, b) -> Long.compareUnsigned(a.getID(), b.getID()));
			assertThat(learner.getPeerURLsList()).containsExactly("http://127.0.0.1:4", "http://127.0.0.1:5",
					"http://127.0.0.1:5");
			server.put("learners", "do not vote");
			refusedBesideALearner(server, self, learner);
			List<String> urls = List.of("http://127.0.0.1:7", "http://127.0.0.1:6");
			update(server, learner.getID(), urls.toArray(String[]::new));
			assertThat(members(server)).containsExactlyInAnyOrder(self,
					learner.toBuilder().clearPeerURLs().addAllPeerURLs(urls).build());
			remove(server, learner.getID());
			remove(server, learner.getID());
			promote(server, learner.getID());
			update(server, learner.getID(), "http://127.0.0.1:4");
			server.ask(MaintenanceGrpc.getMoveLeaderMethod(),
					MoveLeaderRequest.newBuilder().setTargetID(learner.getID()).build());
			assertThat(self(server)).isEqualTo(self);
		});
	}

	@Test
	void urlsOfLearnersAreThoseThatEtcdTakes() {
		play((server) -> {
			for (String url : List.of("http://a:2380", "https://a:2380", "HTTP://A:2380", "http://my_host:2380",
					"http://a-1.2.3:2380", "http://1.2.3.4.5:2380", "http://[::1]:2380", "http://::1:2380",
					"http://:2380", "http://a:", "http://a:port", "http://a:99999", "http://a:-1", "http://a:2380/",
					"http://a:2380?x=1", "http://a:2380#x", "http://user@a:2380", "http://user:pw@a:2380",
					" http://a:2381 ", "http://a%20b:2380", "http://a%zz:2380", "http://\u00e4:2380", "http:a:2380",
					"unix://a:2380", "unix://a", "unix:///a/b", "unix:a", "unixs://a:1", "unix://", "unix://a b",
					"unix://a:b:c", "http://a:2380,b:2380", "http://[::1%25eth0]:2380", "http://[a]:1", "http://[::1]",
					"http://a\"b:1", "http://a|b:1", "http://:", "http://a:2382#", "http://a:1?x y", "http://a:1#%zz",
					"http://a:+1", "http://a]:1", "http://a\\b:1", "http://a\tb:1")) {
				Outcome outcome = server.ask(ClusterGrpc.getMemberAddMethod(),
						MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(true).build());
				if (outcome.isOk()) {
					Member learner = ((MemberAddResponse) outcome.message()).getMember();
					server.keep(url, List.of(StringValue.of(learner.getPeerURLsList().toString())));
					remove(server, learner.getID());
				}
			}
		});
	}

	/**
	 * Without the second voter, etcd has no quorum. It then only processes requests that
	 * need neither the log nor the leader.
	 */
	@Test
	void secondVoterIsAddedAndNoFurtherMember() {
		try (BothServers own = new BothServers()) {
			own.play((server) -> {
				Member self = self(server);
				MemberAddResponse added = (MemberAddResponse) server
					.ask(ClusterGrpc.getMemberAddMethod(),
							MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:5").build())
					.message();
				assertThat(added.getMembersList()).containsExactlyInAnyOrder(self, added.getMember());
				server.ask(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
				assertThat(members(server)).isEqualTo(added.getMembersList());
				add(server, "http://127.0.0.1:6");
				add(server, "http://127.0.0.1:5");
				add(server, "nonsense");
				remove(server, self.getID());
				remove(server, UNKNOWN);
			});
		}
	}

	private static void refusedBesideALearner(Recorder server, Member self, Member learner) {
		add(server, "http://127.0.0.1:4");
		add(server, "http://127.0.0.1:8", self.getPeerURLs(0));
		server.ask(ClusterGrpc.getMemberAddMethod(),
				MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.1:8").setIsLearner(true).build());
		promote(server, learner.getID());
		promote(server, self.getID());
		remove(server, self.getID());
		server.ask(MaintenanceGrpc.getMoveLeaderMethod(),
				MoveLeaderRequest.newBuilder().setTargetID(learner.getID()).build());
		update(server, learner.getID(), self.getPeerURLs(0));
		update(server, self.getID(), "http://127.0.0.1:4");
		update(server, UNKNOWN, "http://127.0.0.1:4");
	}

	/** etcd computes the ids of added members from their URLs and the current second. */
	@Test
	void idOfALearnerIsMadeOfItsUrlsAndTheTime() {
		play((server) -> {
			long before = Instant.now().getEpochSecond();
			MemberAddResponse added = learner(server, "http://127.0.0.1:5", "http://127.0.0.1:4");
			long after = Instant.now().getEpochSecond();
			remove(server, added.getMember().getID());
			assertThat(LongStream.rangeClosed(before, after)
				.map((second) -> MemberIdentity.ofAddedMember(added.getMember().getPeerURLsList(), second))
				.toArray()).contains(added.getMember().getID());
		});
	}

	private static MemberAddResponse learner(Recorder server, String... urls) {
		return (MemberAddResponse) server
			.ask(ClusterGrpc.getMemberAddMethod(),
					MemberAddRequest.newBuilder().addAllPeerURLs(List.of(urls)).setIsLearner(true).build())
			.message();
	}

	private static List<Member> members(Recorder server) {
		return ((MemberListResponse) server.connection()
			.run(Call.of(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()))
			.message()).getMembersList();
	}

	private static Member self(Recorder server) {
		MemberListResponse response = (MemberListResponse) server
			.ask(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
			.message();
		assertThat(response.getMembersCount()).isOne();
		return response.getMembers(0);
	}

	private static void add(Recorder server, String... urls) {
		assertThat(server
			.ask(ClusterGrpc.getMemberAddMethod(), MemberAddRequest.newBuilder().addAllPeerURLs(List.of(urls)).build())
			.isOk()).isFalse();
		server.ask(ClusterGrpc.getMemberAddMethod(),
				MemberAddRequest.newBuilder().addAllPeerURLs(List.of(urls)).setIsLearner(true).build());
	}

	private static void remove(Recorder server, long id) {
		server.ask(ClusterGrpc.getMemberRemoveMethod(), MemberRemoveRequest.newBuilder().setID(id).build());
	}

	private static void promote(Recorder server, long id) {
		server.ask(ClusterGrpc.getMemberPromoteMethod(), MemberPromoteRequest.newBuilder().setID(id).build());
	}

	private static List<String> update(Recorder server, long id, String... urls) {
		Outcome outcome = server.ask(ClusterGrpc.getMemberUpdateMethod(),
				MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(List.of(urls)).build());
		return outcome.isOk() ? ((MemberUpdateResponse) outcome.message()).getMembers(0).getPeerURLsList() : List.of();
	}

	private void play(Consumer<Recorder> scenario) {
		assertThat(this.servers.play(scenario)).isNotEmpty();
	}

}
