package dev.kvserver.server.internal.engine;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.server.internal.engine.startup.OpenedData;
import dev.kvserver.server.internal.replication.consensus.Consensus;
import dev.kvserver.server.internal.shared.report.KvBuild;
import dev.kvserver.server.internal.shared.report.KvFormatStatus;
import dev.kvserver.server.internal.shared.report.Reports;
import dev.kvserver.server.internal.shared.report.WatchStats;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvServerStatus;

/** Reads the status of an engine. */
public final class StatusReader {

	/** The warning for {@link #hasTwoVoters}. */
	public static final String TWO_VOTERS = "The cluster has two voting members, and needs both for a majority: it "
			+ "stops whenever one of them does, also in a rolling update. Add a third instance, or keep the store in "
			+ "a database (kv-spring-boot-starter-jdbc, etcd: --database-url)";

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
		return new Reports.KvServerStatus(options.name(), options.version(), data.clusterId(), member,
				engine.isUp() ? engine.consensus().leadership().leaderId() : 0, view.revision(), view.compactRevision(),
				engine.consensus().leadership().term(), engine.consensus().committedIndex(), applied, view.keyCount(),
				engine.lessor().count(), engine.membership().members(clientUrls), lags(engine, applied),
				responding(engine), engine.alarms().active(AlarmType.NONE), space(engine), engine.watches().stats(),
				pendingRevisions(engine));
	}

	/** Returns the active format level and the builds of the members. Does not block. */
	public static KvFormatStatus formats(Engine engine) {
		FormatLevel format = engine.data().format();
		Map<Long, KvBuild> members = new HashMap<>();
		for (long id : engine.membership().ids()) {
			Build build = (id == engine.data().memberId()) ? format.build() : engine.consensus().build(id);
			if (build != null) {
				members.put(id, report(build));
			}
		}
		return new KvFormatStatus(format.active(), report(format.build()), Map.copyOf(members));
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
			.collect(Collectors.toUnmodifiableSet());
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
		return Map.copyOf(lags);
	}

	private static KvServerStatus.Space space(Engine engine) {
		return new Reports.Space(engine.sizeBytes(), engine.sizeInUseBytes(), engine.quota().declaredBytes());
	}

	/** Returns the number of revisions that the watch thread has not processed yet. */
	static long pendingRevisions(Engine engine) {
		WatchStats now = engine.watches().stats();
		StoreView view = engine.store().view();
		return (now.watchers() == 0) ? 0 : view.skipped().count(now.position(), view.revision());
	}

}
