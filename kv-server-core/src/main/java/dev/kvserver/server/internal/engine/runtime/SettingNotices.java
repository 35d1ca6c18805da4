package dev.kvserver.server.internal.engine.runtime;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import dev.kvserver.proto.replicapb.Epochs;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.startup.StartAdmission;
import dev.kvserver.server.internal.engine.supervision.CurrentEngine;
import dev.kvserver.server.internal.engine.supervision.Supervisor;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.support.loop.Agent;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the settings with what the server has done, and logs once which of them have
 * no effect, and why. The code that applies a setting therefore does not have to report
 * each case in which it ignores the setting. Runs with each check of the
 * {@link Supervisor}.
 */
final class SettingNotices implements Agent {

	private static final Logger logger = LoggerFactory.getLogger(SettingNotices.class);

	/**
	 * How long to wait for missing members, whose arrival could make a setting take
	 * effect, before the setting is reported.
	 */
	private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

	private final CurrentEngine server;

	private final StatusSource status;

	private final long beginNanos = System.nanoTime();

	/**
	 * The notices so far. They are kept because an application may initialize its logging
	 * after the server has started.
	 */
	private final Set<String> notices = new LinkedHashSet<>();

	private int logged;

	/**
	 * Whether startup has finished, so that later changes are not blamed on a setting.
	 */
	private boolean done;

	SettingNotices(CurrentEngine server, StatusSource status) {
		this.server = server;
		this.status = status;
	}

	@Override
	public int doWork() {
		Engine engine = this.server.get();
		KvClusterStatus cluster = this.status.cluster();
		if (!this.done) {
			String reason = this.status.health().reason();
			boolean refused = (cluster != null) ? cluster.decisionNeeded() : engine != null && engine.isRefused();
			this.done = reason.isEmpty()
					&& (cluster == null || cluster.complete() || System.nanoTime() - this.beginNanos > PATIENCE_NANOS);
			if (engine != null) {
				compare(this.server.options(), engine, cluster != null);
			}
			if (this.done || refused) {
				compareBranches(engine, (cluster != null) ? reason + cluster.warnings() : reason);
			}
		}
		log();
		return 0;
	}

	@Override
	public long idleNanos() {
		return Long.MAX_VALUE;
	}

	private void compare(KvServerOptions options, Engine engine, boolean autopilot) {
		List<String> listed = engine.membership().peerUrls();
		List<String> urls = options.cluster().peerUrls();
		if (options.cluster().hasPeers() && !listed.isEmpty() && !Set.copyOf(listed).equals(Set.copyOf(urls))) {
			this.notices
				.add(("The peer URLs of this member have changed from %s to %s. Keep its data. Start all members with "
						+ "the new URLs in 'kv.cluster.members' (etcd: --initial-cluster). %s")
					.formatted(listed, urls,
							autopilot ? "The autopilot then updates the list of members"
									: "Then run 'etcdctl member update %x --peer-urls=%s'"
										.formatted(engine.data().memberId(), String.join(",", urls))));
		}
		if (!this.done) {
			return;
		}
		PeerOptions peers = options.cluster().peers();
		int members = engine.membership().members().size();
		add(peers != null && !autopilot && peers.initialMembers().size() > 1
				&& peers.initialMembers().size() != members, "'kv.cluster.members' (etcd: --initial-cluster)",
				"the cluster exists already, and its number of members is " + members
						+ ". Change that with 'etcdctl member add' or 'remove'");
		add(peers != null && autopilot && peers.forceNewCluster(), "'forceNewCluster'",
				"the autopilot needs 'forcedMember'");
		add(options.store().restore() != null && engine.dataStart().restore() == null,
				"'kv.server.store.restore-from' (etcd: --restore-from)", "there is data already. Remove the setting");
		int limit = options.maxFormatLevel();
		FormatLevel format = engine.data().format();
		add(limit != 0 && (limit < format.active() || limit > Math.max(format.active(), format.build().defaultLevel())),
				"'kv.server.max-format-level' (etcd: --max-format-level)",
				(limit < format.active()) ? "level " + format.active() + " is active, and a level never falls"
						: "this release does not activate level " + limit);
	}

	/**
	 * Reports the {@code discard-history} values that do not match any conflict.
	 * @param conflicts the current conflict messages, which contain the values that would
	 * match
	 */
	void compareBranches(@Nullable Engine engine, String conflicts) {
		Epochs epochs = ((engine != null) ? engine.history() : EpochHistory.BLANK).epochs();
		EpochHistory replaced = new EpochHistory(Epochs.newBuilder().addAllOwn(epochs.getReplacedList()).build());
		for (String branch : this.server.options().store().discardedBranches()) {
			String option = StartAdmission.discardOption(branch);
			add(!conflicts.contains(option), option,
					replaced.hasBranch(branch) ? "those writes have been given up. Remove the setting"
							: "no conflict that this server knows has that name");
		}
		log();
	}

	private void add(boolean applies, String setting, String reason) {
		if (applies) {
			this.notices.add(setting + " has no effect now, since " + reason);
		}
	}

	private void log() {
		if (this.logged < this.notices.size() && logger.isWarnEnabled()) {
			this.notices.stream().skip(this.logged).forEach(logger::warn);
			this.logged = this.notices.size();
		}
	}

}
