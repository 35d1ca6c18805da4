package dev.kvserver.raft.internal.autopilot;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.raft.internal.files.DirectoryState;
import dev.kvserver.raft.internal.files.MemberDirectory;
import dev.kvserver.raft.internal.files.MemberProgress;
import dev.kvserver.server.internal.engine.startup.BackupLocationReader;
import dev.kvserver.server.internal.engine.startup.DataStart;
import dev.kvserver.server.internal.shared.backup.BackupDriver;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

import static java.util.Objects.requireNonNull;

/**
 * Collects the {@link StartContext} of this replica, and carries out the
 * {@link StartPolicy}. Used by the thread that replaces engines, unless stated otherwise.
 */
final class MemberLifecycle {

	private static final Logger logger = LimitedLogger.withoutLimits(MemberLifecycle.class);

	private static final Duration RETRY = Duration.ofSeconds(2);

	private static final String SAVE_DATA = "No cluster can be forced from it. Stop all instances, save its data with "
			+ "'etcd data snapshot', move all data directories away, and restart without force-new-cluster and with "
			+ "that file as 'kv.server.store.restore-from' (etcd: --restore-from). If it is damaged, restore a backup";

	private final Host host;

	/** None for a replica without a data directory. */
	private final @Nullable MemberDirectory data;

	private final BackupLocationReader location;

	private final BackupFetch backup;

	private final Clock clock;

	private final long beginNanos;

	private volatile LocalData own = new LocalData(DirectoryState.NONE, false, false, "", 0);

	private volatile StartAction last = StartAction.NONE;

	/** Why the request to force a cluster has no effect; may be empty. */
	private volatile String notForced = "";

	/** Why the last attempt to open the member failed; empty if it did not. */
	private volatile String notOpened = "";

	private long retryNanos;

	/** Whether the member requires another release, so that opening it is not retried. */
	private boolean unsupported;

	/** The last time at which the member was not superseded. */
	private long listedNanos;

	MemberLifecycle(Host host, @Nullable MemberDirectory data, BackupLocationReader location, BackupFetch backup,
			Clock clock) {
		this.host = host;
		this.data = data;
		this.location = location;
		this.backup = backup;
		this.clock = clock;
		this.beginNanos = clock.nanoTime();
		this.retryNanos = this.beginNanos;
	}

	/** Any thread. */
	LocalData own() {
		return this.own;
	}

	/** Adds what the other replicas have to know about the data. Any thread. */
	void describe(ReplicaState.Builder state) {
		LocalData now = this.own;
		StartAction action = this.last;
		state.setGeneration(now.generation())
			.setHasData(now.hasData())
			.setVacant(now.isEmpty() || now.isUnusable())
			.setForcing(now.open() && (now.directory().forcing() || action instanceof StartAction.Force))
			.setReleased(action instanceof StartAction.Release || action instanceof StartAction.SetAside)
			.setDiscarding(action instanceof StartAction.Yield)
			.setLastWriteMillis(now.directory().lastWrite().toEpochMilli())
			.setHistory((now.hasData() ? now.directory().history() : EpochHistory.BLANK).epochs());
		MemberIdentity identity = now.directory().identity();
		if (identity != null) {
			state.setClusterId(identity.clusterId()).setMemberId(identity.memberId());
		}
	}

	/** Returns what the operator should know about this replica. Any thread. */
	List<ClusterWarning> clusterWarnings() {
		List<ClusterWarning> clusterWarnings = new ArrayList<>();
		StartAction action = this.last;
		if (action instanceof StartAction.Refuse || action instanceof StartAction.Wait
				|| action instanceof StartAction.Yield) {
			clusterWarnings.add(new ClusterWarning((action instanceof StartAction.Refuse) ? Level.ERROR : Level.WARN,
					action.reason(), action instanceof StartAction.Wait));
		}
		clusterWarnings.add(ClusterWarning.warning(this.notOpened));
		clusterWarnings.add(ClusterWarning.warning(this.notForced));
		return clusterWarnings;
	}

	private @Nullable String forcedMember() {
		return requireNonNull(this.host.options().cluster().autopilot()).forcedMember();
	}

	/**
	 * Returns the end of the log, {@code null} if it is not known. Any thread; blocks.
	 */
	@Nullable MemberProgress progress() {
		MemberIdentity identity = this.own.directory().identity();
		return (this.data != null && identity != null) ? this.data.progress(identity) : null;
	}

	/** Reads the directory at startup. */
	void begin() {
		if (this.data != null && forcedMember() == null) {
			this.data.setForceDone(null);
		}
		inspect("");
	}

	/** Reads the directory while no member runs, and completes what was interrupted. */
	private void inspect(String defect) {
		DirectoryState found = DirectoryState.NONE;
		if (this.data != null) {
			if (this.data.isMoving()) {
				logger.info("The data of the former member is in {} now", this.data.setAside(this.clock.now()));
			}
			found = this.data.read();
			if (found.kind() == MemberData.Kind.RESTORING || found.kind() == MemberData.Kind.WAITING) {
				// The member has acknowledged nothing yet, and may need different IDs.
				this.data.discard(this.clock.now());
				found = this.data.read();
			}
		}
		this.own = new LocalData(found, false, found.hasData(), (found.kind() != MemberData.Kind.EMPTY) ? defect : "",
				this.own.generation() + 1);
	}

	/**
	 * Takes the next action, unless the replica states predate the previous action.
	 * @return the step
	 * @throws RuntimeException if the member cannot be opened and replacing it would not
	 * help
	 */
	StartAction act(ClusterView view) {
		this.notForced = ForceNewClusterPolicy.withoutEffect(forcedMember(), !isForcePending(), view);
		long nowNanos = this.clock.nanoTime();
		if (this.unsupported || nowNanos - this.retryNanos < 0
				|| view.self().getGeneration() != this.own.generation()) {
			return StartAction.NONE;
		}
		if (!view.isSuperseded()) {
			this.listedNanos = nowNanos;
		}
		if (this.own.open() && follow(view.self())) {
			return StartAction.NONE;
		}
		StartAction action = StartPolicy.of(new StartContext(this.host.options(), this.own, view, this.location.view(),
				Duration.ofNanos(nowNanos - this.beginNanos), Duration.ofNanos(nowNanos - this.listedNanos)));
		if (action instanceof StartAction.Restore && !this.backup.isDone()) {
			action = new StartAction.Wait("No instance has data. " + this.backup.state(), true);
		}
		else if (action instanceof StartAction.Refuse) {
			// The download is outdated if the backup's owner is still running.
			this.backup.cancel();
		}
		this.last = action;
		take(action);
		// Keep the last failure while the backup location is being read, since that is
		// the first step of a retry.
		if (!(action instanceof StartAction.Wait wait && wait.forLocation())) {
			this.notOpened = "";
		}
		return action;
	}

	/** Updates the data state of the running member. Returns whether it changed. */
	private boolean follow(ReplicaState self) {
		LocalData before = this.own;
		boolean serving = self.getLeaderId() != 0;
		if (serving && (before.directory().forcing() || isForcePending())) {
			endForce();
		}
		else if (before.hasData() || !(self.getHasData() || hasEntries())) {
			return false;
		}
		this.own = new LocalData(requireNonNull(this.data).read(), true, true, "", before.generation() + 1);
		return true;
	}

	private boolean hasEntries() {
		MemberProgress progress = progress();
		return progress != null && progress.hasEntries();
	}

	private boolean isForcePending() {
		return forcedMember() != null && !this.own.directory().forceDone().equals(forcedMember());
	}

	/** Marks the force request as done first, so that a crash cannot repeat it. */
	private void endForce() {
		requireNonNull(this.data).setForceDone(forcedMember());
		this.data.endForce();
	}

	/** Records a failure of {@link #act}, which is retried after a pause. */
	void failed(RuntimeException failure) {
		this.unsupported = failure instanceof UnsupportedFormatException;
		this.notOpened = "This instance cannot open its member: " + failure.getMessage();
		this.last = StartAction.NONE;
		this.retryNanos = this.clock.nanoTime() + RETRY.toNanos();
		logger.debug("The member could not be opened", failure);
	}

	private void take(StartAction action) {
		switch (action) {
			case StartAction.Wait wait when wait.forLocation() -> this.location.refresh();
			case StartAction.Refuse refuse when refuse.forLocation() -> this.location.refresh();
			case StartAction.Form _ -> open(DataStart.of(this.host.options()), null, false);
			case StartAction.Restore _ -> {
				try (BackupDriver.Fetched fetched = this.backup.take()) {
					open(DataStart.restoring(fetched), null, fetched != null);
				}
			}
			case StartAction.Join join -> {
				Map<String, List<String>> members = new TreeMap<>();
				join.members().forEach((each) -> members.put(Long.toHexString(each.getID()), each.getPeerURLsList()));
				// A request to force a cluster only applies to the previous data.
				endForce();
				open(new DataStart(null, false, true), members, true);
			}
			case StartAction.Resume resume -> resume(false, resume.admitted());
			case StartAction.Force force -> {
				logger.error("This member continues alone with its data, since {}. Writes that it lacks are lost",
						force.reason());
				this.host.leave();
				resume(true, false);
			}
			case StartAction.Leave leave -> leave(leave.reason());
			case StartAction.SetAside aside -> {
				List<Path> places = requireNonNull(this.data).setAside(this.clock.now());
				logger.atLevel(aside.loss() ? Level.ERROR : Level.INFO)
					.log("The data of the former member is in {} now. {}. Delete it when you do not need it", places,
							aside.loss() ? "The cluster may lack its last writes" : "The cluster has its writes");
				inspect("");
			}
			default -> {
				// The other actions leave the member as it is.
			}
		}
	}

	private void resume(boolean force, boolean admitted) {
		ClusterOptions cluster = this.host.options().cluster();
		boolean initial = MemberIdentity.of(cluster).equals(this.own.directory().identity());
		open(new DataStart(null, force, admitted), initial ? null : requireNonNull(cluster.peers()).initialMembers(),
				this.own.hasData());
	}

	private void open(DataStart start, @Nullable Map<String, List<String>> existing, boolean hasData) {
		logger.debug("The member is opened, since {}", this.last.reason());
		this.backup.cancel();
		this.own = new LocalData(this.own.directory(), true, hasData, "", this.own.generation() + 1);
		try {
			this.host.open(start, existing);
		}
		catch (RuntimeException ex) {
			boolean unusable = takes(ex);
			if (unusable && !start.forced()) {
				return;
			}
			this.own = new LocalData(this.own.directory(), false, hasData, this.own.defect(),
					this.own.generation() + 1);
			inspect(this.own.defect());
			// The usual remedy for a removed or damaged member would delete the last
			// copy.
			throw unusable ? new MembershipException(this.own.defect(), SAVE_DATA) : ex;
		}
		this.listedNanos = this.clock.nanoTime();
		this.own = new LocalData(requireNonNull(this.data).read(), true, hasData, "", this.own.generation() + 1);
	}

	/**
	 * Closes the member if replacing it with a new member would fix the failure.
	 * @return {@code false} if the failure has another cause
	 */
	boolean takes(@Nullable Throwable failure) {
		for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
			if (cause instanceof MembershipException reason) {
				if (reason.isReplaceable()) {
					leave(reason.problem());
				}
				return reason.isReplaceable();
			}
		}
		return false;
	}

	private void leave(String reason) {
		this.last = new StartAction.Leave(reason);
		this.host.leave();
		inspect(reason);
		if (this.own.isUnusable()) {
			logger.info("This instance is no longer a member: {}", reason);
		}
		else {
			this.retryNanos = this.clock.nanoTime() + this.host.options().cluster().electionTimeout().toNanos();
		}
	}

	/** Cancels the search for a backup. Any thread. */
	void close() {
		this.backup.cancel();
	}

	/** The server that runs the member. */
	interface Host {

		/** Returns the options as they are configured. */
		KvServerOptions options();

		/**
		 * Opens the engine of a member. Blocks. If this method throws, no engine is open.
		 * @param start how it starts from its data
		 * @param existing the peer URLs of the members if this is not one of the first
		 * members of its cluster, otherwise {@code null}
		 */
		void open(DataStart start, @Nullable Map<String, List<String>> existing);

		/**
		 * Closes the engine, if there is one, and keeps the server running without an
		 * engine. Blocks.
		 */
		void leave();

	}

}
