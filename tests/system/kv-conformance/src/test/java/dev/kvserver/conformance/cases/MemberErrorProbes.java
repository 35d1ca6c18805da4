package dev.kvserver.conformance.cases;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberAddResponse;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import io.grpc.MethodDescriptor;

/**
 * Causes the errors of the {@link ErrorTable} that are about members, and reverts its
 * changes.
 */
final class MemberErrorProbes {

	private static final long UNKNOWN = 4711;

	private static final int SECONDS_TRIED = 5;

	/**
	 * Each URL is used once: members that are added with the same URL in the same second
	 * have the same id.
	 */
	private static final AtomicInteger PORTS = new AtomicInteger(1);

	private MemberErrorProbes() {
	}

	/** Both calls must be in the same second, so this may need several attempts. */
	static Outcome memberExist(Recorder server) {
		for (int i = 1;; i++) {
			Outcome outcome = besideALearner(server, (learner) -> add(server, true, learner.getPeerURLs(0)));
			if (i == SECONDS_TRIED || outcome.text().contains("ID")) {
				return outcome;
			}
		}
	}

	static Outcome peerUrlExists(Recorder server) {
		return add(server, false, self(server).getPeerURLs(0));
	}

	static Outcome memberBadUrls(Recorder server) {
		return add(server, false, "nonsense");
	}

	static Outcome notEnoughStarted(Recorder server) {
		return remove(server, self(server).getID());
	}

	static Outcome memberNotFound(Recorder server) {
		return remove(server, UNKNOWN);
	}

	static Outcome memberNotLearner(Recorder server) {
		return promote(server, self(server));
	}

	static Outcome learnerNotReady(Recorder server) {
		return besideALearner(server, (learner) -> promote(server, learner));
	}

	static Outcome tooManyLearners(Recorder server) {
		return besideALearner(server, (learner) -> add(server, true, freeUrl()));
	}

	private static Outcome besideALearner(Recorder server, Function<Member, Outcome> probe) {
		Member learner = ((MemberAddResponse) add(server, true, freeUrl()).message()).getMember();
		Outcome outcome = probe.apply(learner);
		remove(server, learner.getID());
		return outcome;
	}

	private static String freeUrl() {
		return "http://127.0.0.1:" + PORTS.getAndIncrement();
	}

	private static Outcome add(Recorder server, boolean learner, String url) {
		return run(server, ClusterGrpc.getMemberAddMethod(),
				MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(learner).build());
	}

	private static Outcome remove(Recorder server, long id) {
		return run(server, ClusterGrpc.getMemberRemoveMethod(), MemberRemoveRequest.newBuilder().setID(id).build());
	}

	private static Outcome promote(Recorder server, Member member) {
		return run(server, ClusterGrpc.getMemberPromoteMethod(),
				MemberPromoteRequest.newBuilder().setID(member.getID()).build());
	}

	private static Member self(Recorder server) {
		Message answer = run(server, ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
			.message();
		return ((MemberListResponse) answer).getMembers(0);
	}

	/** Not recorded, since the number of attempts may differ. */
	private static <T extends Message> Outcome run(Recorder server, MethodDescriptor<T, ?> method, T request) {
		return server.connection().run(Call.of(method, request));
	}

}
