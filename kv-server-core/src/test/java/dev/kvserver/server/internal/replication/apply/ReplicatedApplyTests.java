package dev.kvserver.server.internal.replication.apply;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.membershippb.Attributes;
import dev.kvserver.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.kvserver.proto.membershippb.ClusterVersionSetRequest;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.replication.log.LogEntry;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.store.auth.AuthStore;
import dev.kvserver.server.internal.store.auth.TokenProvider;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.options.AuthOptions;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** All members have the same state after the same entries. */
class ReplicatedApplyTests {

	private static final Member FIRST = member(1, false);

	private static final Member SECOND = member(2, false);

	private static final Member LEARNER = member(3, true);

	@Test
	void stateDoesNotDependOnTheMember() {
		List<InternalRaftRequest> requests = new ArrayList<>();
		requests.add(InternalRaftRequest.newBuilder().setMemberAdd(FIRST).build());
		requests.add(InternalRaftRequest.newBuilder().setMemberAdd(SECOND).build());
		requests.add(InternalRaftRequest.newBuilder()
			.setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer("3.7.0"))
			.build());
		requests.add(InternalRaftRequest.newBuilder().setMemberAdd(LEARNER).build());
		requests.add(InternalRaftRequest.newBuilder()
			.setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(1))
			.build());
		requests.add(InternalRaftRequest.newBuilder()
			.setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).setLease(7))
			.build());
		for (long id = 1; id <= 4; id++) {
			requests.add(InternalRaftRequest.newBuilder()
				.setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder()
					.setMemberID(id)
					.setMemberAttributes(Attributes.newBuilder().setName("m" + id).addClientUrls("http://c" + id)))
				.build());
			requests.add(Membership.promotion(id));
			requests.add(InternalRaftRequest.newBuilder()
				.setAlarm(AlarmRequest.newBuilder()
					.setAction(AlarmRequest.AlarmAction.ACTIVATE)
					.setMemberID(id)
					.setAlarm(AlarmType.NOSPACE))
				.build());
			requests.add(InternalRaftRequest.newBuilder()
				.setMemberUpdate(MemberUpdateRequest.newBuilder().setID(id).addPeerURLs("http://other" + id))
				.build());
		}
		for (long id = 1; id <= 4; id++) {
			requests.add(InternalRaftRequest.newBuilder()
				.setMemberRemove(MemberRemoveRequest.newBuilder().setID(id))
				.build());
		}
		List<String> applied = stateAfter(requests, 1);
		assertThat(applied).hasSizeGreaterThan(6);
		assertThat(stateAfter(requests, 2)).isEqualTo(applied);
		assertThat(stateAfter(requests, 3)).isEqualTo(applied);
		assertThat(stateAfter(requests, 99)).isEqualTo(applied);
	}

	@Test
	void replacementMayStartWithTheStateBeforeTheRemovalOfItsPredecessor() {
		Membership membership = Membership.loadForCluster(new MemoryStorage(), LEARNER.getID(), List.of(), "3.7.0");
		apply(membership, FIRST);
		membership.requireOwnUrls("first", FIRST.getPeerURLsList());
		apply(membership, LEARNER);
		assertThatExceptionOfType(MembershipException.class)
			.isThrownBy(() -> membership.requireOwnUrls("first", FIRST.getPeerURLsList()));
	}

	@Test
	void unknownEntryStopsTheMemberAsTooOld() {
		MemoryStorage storage = new MemoryStorage();
		ApplyLoop loop = loop(storage, Membership.load(storage, 1, List.of(), "3.7.0"));
		UnknownFieldSet unknown = UnknownFieldSet.newBuilder()
			.addField(29_999, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
			.build();
		InternalRaftRequest entry = InternalRaftRequest.newBuilder()
			.setMemberAdd(SECOND)
			.setUnknownFields(unknown)
			.build();
		assertThatExceptionOfType(UnsupportedFormatException.class)
			.isThrownBy(() -> loop.apply(List.of(new LogEntry(1, 2, entry, null))))
			.withMessageContaining(Build.CURRENT + " is too old");
	}

	private static void apply(Membership membership, Member added) {
		loop(new MemoryStorage(), membership)
			.apply(List.of(new LogEntry(1, 2, InternalRaftRequest.newBuilder().setMemberAdd(added).build(), null)));
	}

	private static ApplyLoop loop(Storage storage, Membership membership) {
		long memberId = membership.memberId();
		return new ApplyLoop(ReplicatedState.load(storage, new FormatLevel(storage, Build.CURRENT),
				Fixtures.openStore(storage, Fixtures.MVCC_OPTIONS), new Lessor(memberId, true), membership,
				new AuthStore(TokenProvider.of(AuthOptions.DEFAULTS, 1 << 20, () -> 0), false)), 1, memberId);
	}

	private static List<String> stateAfter(List<InternalRaftRequest> requests, long memberId) {
		MemoryStorage storage = new MemoryStorage();
		// A member that joins later has other initial members in its options.
		List<Member> first = (memberId < 99) ? List.of(FIRST, SECOND) : List.of(member(99, false));
		Membership membership = Membership.loadForCluster(storage, memberId, first, "3.7.0");
		ApplyLoop loop = loop(storage, membership);
		long index = 0;
		for (InternalRaftRequest request : requests) {
			loop.apply(List.of(new LogEntry(++index, 2, request, null)));
		}
		List<String> state = new ArrayList<>();
		for (Bucket bucket : Bucket.values()) {
			try (Storage.Scan scan = storage.scan(bucket, new byte[0], null)) {
				while (scan.next()) {
					state.add(bucket + " " + HexFormat.of().formatHex(scan.key()) + " "
							+ HexFormat.of().formatHex(scan.value()));
				}
			}
		}
		assertThat(membership.members()).extracting(Member::getID).containsExactly(3L);
		return state;
	}

	private static Member member(long id, boolean learner) {
		return Member.newBuilder().setID(id).addPeerURLs("http://m" + id).setIsLearner(learner).build();
	}

}
