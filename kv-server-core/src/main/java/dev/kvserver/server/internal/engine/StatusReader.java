package dev.kvserver.server.internal.engine;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.replication.consensus.StartGate;
import dev.kvserver.server.internal.store.mvcc.StoreView;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvBuild;
import dev.kvserver.server.report.KvFormatStatus;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.server.report.WatchStats;

/** Reads the status of an engine. */
public final class StatusReader {

	/** The warning for {@link #hasTwoVoters}. */
	public static final String TWO_VOTERS = "The cluster has two voters, and needs both for a majority: it stops "
			+ "whenever one of them does, also in a rolling update. Add a third voter: another replica or, with the "
			+ "autopilot, the command with --voter";

	private StatusReader() {
	}

	/** Whether there are two voters, and no learner that may become the third. */
	public static boolean hasTwoVoters(Collection<Member> members) {
		return members.size() == 2 && members.stream().noneMatch(Member::getIsLearner);
	}

	/**
	 * Returns the current status. Any thread, while the engine is open; can block on the
	 * disk.
	 */
	public static KvServerStatus read(Engine engine, KvServerOptions options, List<String> clientUrls) {
		OpenedData data = engine.data();
		StoreView view = engine.store().view();
		long member = data.memberId();
		long applied = engine.consensus().appliedIndex(view.appliedIndex());
		return new KvServerStatus(options.name(), options.version(), data.clusterId(), member,
				engine.isUp() ? engine.consensus().leadership().leaderId() : 0, view.revision(), view.compactRevision(),
				engine.consensus().leadership().term(), engine.consensus().committedIndex(), applied, view.keyCount(),
				engine.lessor().count(), engine.membership().members(clientUrls), lags(engine, applied),
				responding(engine), engine.alarms().active(AlarmType.NONE), space(engine), engine.watches().stats(),
				pendingRevisions(engine));
	}

	/** Returns the active level and the builds of the members. Does not block. */
	public static KvFormatStatus formats(Engine engine) {
		FormatLevel format = engine.data().format();
		Map<Long, KvBuild> members = new HashMap<>();
		for (long id : engine.membership().ids()) {
			Build build = (id == engine.data().memberId()) ? format.build() : engine.consensus().build(id);
			if (build != null) {
				members.put(id, report(build));
			}
		}
		return new KvFormatStatus(format.active(), report(format.build()), members);
	}

	public static KvBuild report(Build build) {
		return new KvBuild(build.version(), build.minLevel(), build.defaultLevel(), build.maxLevel());
	}

	private static Set<Long> responding(Engine engine) {
		Consensus consensus = engine.consensus();
		if (!consensus.leadership().isLeading()) {
			return Set.of();
		}
		return engine.membership()
			.members()
			.stream()
			.map(Member::getID)
			.filter((id) -> id == engine.data().memberId() || consensus.peer(id).active())
			.collect(Collectors.toSet());
	}

	private static Map<Long, Long> lags(Engine engine, long applied) {
		long committed = engine.consensus().committedIndex();
		Map<Long, Long> lags = new HashMap<>();
		for (Member member : engine.membership().members()) {
			long id = member.getID();
			long index = (id == engine.data().memberId()) ? applied : engine.consensus().peer(id).matchIndex();
			if (index > 0) {
				lags.put(id, Math.max(0, committed - index));
			}
		}
		return lags;
	}

	private static KvServerStatus.Space space(Engine engine) {
		return new KvServerStatus.Space(engine.data().storage().sizeBytes(), engine.store().sizeInUseBytes(),
				engine.quota().bytesMax());
	}

	/**
	 * Returns why a member that is up does not serve. Any thread.
	 * @param peers the options of the cluster, {@code null} for a single server
	 * @return the members that are not connected, with the reasons; empty if there is a
	 * leader, and this member has caught up with it
	 */
	public static String waitingReason(Engine engine, @Nullable PeerOptions peers) {
		Consensus consensus = engine.consensus();
		if (consensus.leadership().hasLeader()) {
			String held = engine.heldBack();
			return engine.gate().isOpen() ? "" : held.isEmpty() ? StartGate.CATCHING_UP : held;
		}
		String unconnected = String.join(", ", unconnected(engine, engine.membership().members()));
		boolean first = consensus.leadership().term() == 0;
		return "The cluster has no leader. " + (first ? newCluster(peers) : "A majority of the members must be running")
				+ (unconnected.isEmpty() ? "" : ". Waiting for " + unconnected);
	}

	/**
	 * Returns the voters that are not connected, with the reasons, if the others are too
	 * few to elect a leader; otherwise an empty text. Any thread.
	 */
	public static String missingMajority(Engine engine) {
		// An added member has no name until it has run, and does not enlarge the
		// majority.
		List<Member> voters = engine.membership()
			.members()
			.stream()
			.filter((member) -> !member.getIsLearner() && !member.getName().isEmpty())
			.toList();
		List<String> missing = unconnected(engine, voters);
		return (!missing.isEmpty() && 2 * missing.size() >= voters.size()) ? "waiting for " + String.join(", ", missing)
				: "";
	}

	private static List<String> unconnected(Engine engine, Collection<Member> members) {
		Consensus consensus = engine.consensus();
		return members.stream()
			.filter((member) -> member.getID() != engine.data().memberId())
			.filter((member) -> !consensus.failure(member.getID()).isEmpty())
			.map((member) -> describe(member, consensus.failure(member.getID())))
			.toList();
	}

	private static String newCluster(@Nullable PeerOptions peers) {
		return (peers != null && peers.startWithMajority())
				? "A new cluster forms when a majority of its initial members is running. If it has formed without "
						+ "this member, its first start needs a leader: start the other members"
				: "A new cluster forms when all of its initial members are running";
	}

	private static String describe(Member member, String failure) {
		String name = member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
		return "%s at %s (%s)".formatted(name, String.join(", ", member.getPeerURLsList()), failure);
	}

	/** Returns the number of revisions that the watch thread has not processed yet. */
	static long pendingRevisions(Engine engine) {
		WatchStats now = engine.watches().stats();
		return (now.watchers() == 0) ? 0 : Math.max(0, engine.store().view().revision() - now.position());
	}

}
