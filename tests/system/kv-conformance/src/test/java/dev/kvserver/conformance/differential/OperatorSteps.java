package dev.kvserver.conformance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.DefragmentRequest;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest;
import dev.kvserver.proto.etcdserverpb.DowngradeRequest.DowngradeAction;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.MemberAddRequest;
import dev.kvserver.proto.etcdserverpb.MemberListRequest;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberRemoveRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.etcdserverpb.MoveLeaderRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import io.grpc.MethodDescriptor;

/**
 * Random requests for alarms, members and the rest of the Maintenance service. There is
 * never a second voting member, since etcd would lose its quorum.
 */
final class OperatorSteps {

	private static final List<String> UNKNOWN = List.of("0", "4711", "-1");

	private static final List<String> BAD_URLS = List.of("", "nonsense", "http://a", "http://127.0.0.1:1/path",
			"ftp://127.0.0.1:1");

	private static final List<AlarmType> ALARMS = List.of(AlarmType.NONE, AlarmType.NOSPACE, AlarmType.NOSPACE,
			AlarmType.CORRUPT);

	private final Dice dice;

	/** The names of all learners, also removed ones, with the newest last. */
	private final List<String> learners = new ArrayList<>();

	private final List<Raised> raised = new ArrayList<>();

	/**
	 * The number of used URLs. Each one is only used once, since ids cannot be used
	 * again, and members with the same URL and second have the same id.
	 */
	private int urls;

	private List<String> learnerUrls = List.of();

	OperatorSteps(Dice dice) {
		this.dice = dice;
	}

	/** Returns the next request, which depends on the ids of the server. */
	Function<OperatorSide, Call> next() {
		int kind = this.dice.below(100);
		if (kind < 40) {
			return alarm();
		}
		return (kind < 80) ? members() : others();
	}

	private Function<OperatorSide, Call> alarm() {
		boolean disarm = !this.raised.isEmpty() && this.dice.chance(45);
		Raised alarm = disarm ? this.dice.pick(this.raised) : new Raised(member(), this.dice.pick(ALARMS));
		AlarmAction action = disarm ? AlarmAction.DEACTIVATE : this.dice
			.pick(List.of(AlarmAction.GET, AlarmAction.GET, AlarmAction.ACTIVATE, AlarmAction.DEACTIVATE));
		if (action == AlarmAction.ACTIVATE && alarm.type != AlarmType.NONE && !this.raised.contains(alarm)) {
			this.raised.add(alarm);
		}
		else if (action == AlarmAction.DEACTIVATE) {
			this.raised.remove(alarm);
		}
		return (side) -> Call.of(MaintenanceGrpc.getAlarmMethod(),
				AlarmRequest.newBuilder()
					.setAction(action)
					.setMemberID(side.id(alarm.member))
					.setAlarm(alarm.type)
					.build());
	}

	/**
	 * Whether there are alarms of several types. etcd then returns the error of any of
	 * them.
	 */
	boolean hasSeveralAlarms() {
		return this.raised.stream().map(Raised::type).distinct().count() > 1;
	}

	private Function<OperatorSide, Call> members() {
		String member = member();
		return switch (this.dice.below(6)) {
			case 0 -> call(ClusterGrpc.getMemberListMethod(),
					MemberListRequest.newBuilder().setLinearizable(this.dice.chance(50)).build());
			case 1 -> (side) -> Call.of(ClusterGrpc.getMemberPromoteMethod(),
					MemberPromoteRequest.newBuilder().setID(side.id(member)).build());
			case 2 -> (side) -> Call.of(ClusterGrpc.getMemberRemoveMethod(),
					MemberRemoveRequest.newBuilder().setID(side.id(member)).build());
			case 3 -> update(member);
			default -> add();
		};
	}

	/**
	 * Always uses a new URL. After a kill, etcd applies rejected updates when it replays
	 * its log.
	 */
	private Function<OperatorSide, Call> update(String member) {
		String url = newUrl();
		return (side) -> Call.of(ClusterGrpc.getMemberUpdateMethod(),
				MemberUpdateRequest.newBuilder().setID(side.id(member)).addPeerURLs(url).build());
	}

	private Function<OperatorSide, Call> add() {
		boolean refused = this.dice.chance(30);
		List<String> wanted = new ArrayList<>(refused ? List.of() : goodUrls());
		if (refused && this.dice.chance(80)) {
			wanted.add(this.dice.pick(BAD_URLS));
		}
		boolean learner = !refused || this.dice.chance(50);
		return call(ClusterGrpc.getMemberAddMethod(),
				MemberAddRequest.newBuilder().addAllPeerURLs(wanted).setIsLearner(learner).build());
	}

	/**
	 * Returns a new URL, sometimes with those of other members. Without a new one, the id
	 * could be that of a member that was removed in the same second.
	 */
	private List<String> goodUrls() {
		List<String> wanted = new ArrayList<>();
		if (this.dice.chance(15)) {
			wanted.add(OperatorSide.PEER_URL);
		}
		if (!this.learnerUrls.isEmpty() && this.dice.chance(15)) {
			wanted.add(this.dice.pick(this.learnerUrls));
		}
		wanted.add(newUrl());
		return wanted;
	}

	private String newUrl() {
		return "http://127.0.0.1:" + (10_000 - ++this.urls);
	}

	private Function<OperatorSide, Call> others() {
		String member = member();
		return switch (this.dice.below(5)) {
			case 0 -> (side) -> Call.of(MaintenanceGrpc.getMoveLeaderMethod(),
					MoveLeaderRequest.newBuilder().setTargetID(side.id(member)).build());
			case 1 -> call(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance());
			case 2 -> call(MaintenanceGrpc.getDowngradeMethod(),
					DowngradeRequest.newBuilder()
						.setAction(this.dice.chance(70) ? DowngradeAction.VALIDATE : DowngradeAction.CANCEL)
						.setVersion(this.dice.pick(List.of("3.6", "3.6.1", "3.5", "3.7", "", "x")))
						.build());
			default -> call(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
		};
	}

	private static <T extends Message> Function<OperatorSide, Call> call(MethodDescriptor<T, ?> method, T request) {
		return (side) -> Call.of(method, request);
	}

	private String member() {
		int kind = this.dice.below(10);
		if (kind < 3) {
			return OperatorSide.SELF;
		}
		if (kind < 7 && !this.learners.isEmpty()) {
			boolean newest = this.dice.chance(70);
			return newest ? this.learners.get(this.learners.size() - 1) : this.dice.pick(this.learners);
		}
		return this.dice.pick(UNKNOWN);
	}

	/** Records an added member. */
	void observe(Call call, Outcome outcome) {
		if (outcome.isOk() && call.request() instanceof MemberAddRequest request) {
			this.learners.add(OperatorSide.learner(this.learners.size()));
			this.learnerUrls = request.getPeerURLsList();
		}
	}

	/** An active alarm. */
	private record Raised(String member, AlarmType type) {
	}

}
