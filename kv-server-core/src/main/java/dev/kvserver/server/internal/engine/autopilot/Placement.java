package dev.kvserver.server.internal.engine.autopilot;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.replicapb.Place;
import dev.kvserver.proto.replicapb.ReplicaState;
import dev.kvserver.server.backup.KvBackup;
import dev.kvserver.server.failure.MembershipException;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.engine.autopilot.Survey.Silence;
import dev.kvserver.server.internal.engine.membership.ConfiguredCluster;
import dev.kvserver.server.internal.engine.startup.AutomaticRestore;
import dev.kvserver.server.internal.engine.startup.DirectoryOpener;
import dev.kvserver.server.internal.store.storage.DataDirectory;
import dev.kvserver.server.internal.store.storage.MemberData;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemberProgress;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;

import static java.util.Objects.requireNonNull;

/**
 * Decides whether this replica runs a member, and with which data:
 *
 * <pre>
 *   EMPTY    --&gt; MEMBER    the leader has added it, or no replica has data
 *   STORED   --&gt; MEMBER    at once, unless another member is about to be forced
 *   MEMBER   --&gt; UNUSABLE  it was removed, is damaged, or has another history
 *   UNUSABLE --&gt; EMPTY     a leader does without it, so its data is set aside
 * </pre>
 *
 * Unusable data stays in place while there is no leader, since it may be the last copy.
 * Used by the thread that replaces engines, unless stated otherwise.
 */
final class Placement {

	private static final Logger logger = LoggerFactory.getLogger(Placement.class);

	/**
	 * How long spares that are starting get to show that they have data. Longer than the
	 * JVM remembers that a name has no address.
	 */
	private static final Duration GRACE = Duration.ofSeconds(20);

	private static final Duration RETRY = Duration.ofSeconds(2);

	/** A deposed leader steps down within one election timeout. */
	private static final int ELECTIONS_UNLISTED = 3;

	private final Autopilot.Server server;

	private final PeerOptions peers;

	/** None for a replica without a data directory. */
	private final @Nullable MemberData data;

	private final ForceRequest force;

	private final long beginNanos = System.nanoTime();

	private volatile Standing standing = new Standing(State.EMPTY, false, null);

	private volatile String problem = "";

	private final BackupFetch backup = new BackupFetch();

	private long retryNanos = this.beginNanos;

	/** When no other leader was last seen to do without this member. */
	private long listedNanos = this.beginNanos;

	Placement(Autopilot.Server server) {
		KvServerOptions options = server.options();
		Path path = options.store().dataDirectory();
		this.server = server;
		this.peers = requireNonNull(options.cluster().peers());
		this.data = (path != null) ? new MemberData(path, options.store().walDirectory()) : null;
		this.force = new ForceRequest(options, this.data);
	}

	/** Any thread. */
	Standing standing() {
		return this.standing;
	}

	/** Returns what keeps this replica from being a member, or nothing. Any thread. */
	String problem() {
		return this.problem;
	}

	/** Any thread. */
	ForceRequest force() {
		return this.force;
	}

	/**
	 * Returns the end of the log, {@code null} if it is not known. Any thread; blocks.
	 */
	@Nullable MemberProgress progress() {
		return (this.data != null) ? this.data.progress() : null;
	}

	/** Opens the data that {@link #inspect()} has found, if that needs no survey. */
	void begin() {
		if (this.standing.state != State.STORED) {
			return;
		}
		if (this.server.options().store().restore() != null && this.standing.hasData) {
			logger.warn("The snapshot is not restored, since this member has data. It only applies while no replica "
					+ "has any. Remove 'kv.server.store.restore-from' (etcd: --restore-from) when the cluster "
					+ "has formed");
		}
		if (!this.force.isPending() || this.force.isOwn()) {
			resume(this.force.isPending() && requireNonNull(this.data).wasForced());
		}
	}

	/** Looks at the data directory, while no member runs. */
	void inspect() {
		if (this.data != null && this.data.isMoving()) {
			logger.warn("The data of the former member is in {} now", this.data.setAside());
		}
		Path path = this.server.options().store().dataDirectory();
		Path wal = this.server.options().store().walDirectory();
		boolean unused = path == null || (DataDirectory.isNew(path) && !DirectoryOpener.isOfMember(path, wal));
		if (!unused
				&& (requireNonNull(this.data).isRestoring() || DirectoryOpener.isWaiting(requireNonNull(path), wal))) {
			// The member has promised nothing, and may need other ids.
			this.data.discard();
			unused = true;
		}
		MemberProgress progress = progress();
		this.standing = unused ? new Standing(State.EMPTY, false, null) : new Standing(State.STORED,
				progress == null || progress.hasEntries(), requireNonNull(this.data).identity());
	}

	/**
	 * Takes the next step.
	 * @throws RuntimeException if the member cannot be opened for a reason that its
	 * replacement would not remove
	 */
	void act(Survey survey) {
		if (System.nanoTime() - this.retryNanos < 0) {
			return;
		}
		switch (this.standing.state) {
			case MEMBER -> check(survey);
			case STORED -> resumeIfDue(survey);
			case UNUSABLE -> replace(survey);
			case EMPTY -> enter(survey);
		}
	}

	/** Notes a failure of {@link #act}, which is tried again after a pause. */
	void failed(RuntimeException failure) {
		this.problem = "This replica cannot open its member: " + failure.getMessage();
		this.retryNanos = System.nanoTime() + RETRY.toNanos();
		logger.debug("The member could not be opened", failure);
	}

	private void check(Survey survey) {
		Engine engine = this.server.engine();
		if (engine == null) {
			return;
		}
		boolean led = engine.consensus().leadership().hasLeader();
		if (!this.standing.hasData) {
			MemberProgress progress = progress();
			this.standing = new Standing(State.MEMBER, led || (progress != null && progress.hasEntries()),
					engine.data().identity());
		}
		if (led && engine.hasCaughtUp() && engine.membership().abandoned().isEmpty()) {
			this.force.done();
		}
		String reason = this.standing.hasData ? unlisted(survey) : outrun(survey, engine);
		if (!reason.isEmpty()) {
			leave(reason);
		}
		else if (!led && this.force.isDue(survey)) {
			this.server.leave();
			resume(true);
		}
	}

	private String unlisted(Survey survey) {
		boolean unlisted = survey.isSuperseded();
		if (!unlisted) {
			this.listedNanos = System.nanoTime();
		}
		return (System.nanoTime() - this.listedNanos > ELECTIONS_UNLISTED * this.peers.electionTimeout().toNanos())
				? "the cluster continues without this member" : "";
	}

	/** Returns why a member that waits for a new cluster has to give that up. */
	private String outrun(Survey survey, Engine engine) {
		ReplicaState leader = survey.leader();
		if (leader == null) {
			boolean restored = this.server.options().store().restore() != null;
			return (!restored && survey.replicas()
				.stream()
				.anyMatch((each) -> each.getHasData() && !survey.isVoter(each.getPlace()))) ? "a spare replica has data"
						: "";
		}
		Member listed = survey.memberAt(survey.self().getPlace());
		boolean expected = listed != null && listed.getID() == engine.data().memberId() && !Plan.hasRun(listed)
				&& leader.getClusterId() == engine.data().clusterId();
		return (expected || Survey.leads(survey.self())) ? "" : "the cluster has formed before";
	}

	/**
	 * Closes the member if it can be replaced after a failure.
	 * @return {@code false} if the failure has another cause
	 */
	boolean takes(@Nullable Throwable failure) {
		MembershipException reason = replaceable(failure);
		if (reason != null) {
			leave(reason.problem());
		}
		return reason != null;
	}

	/** Returns the cause of a failure if a new member would not have it. */
	static @Nullable MembershipException replaceable(@Nullable Throwable failure) {
		for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
			if (cause instanceof MembershipException reason) {
				return reason.isReplaceable() ? reason : null;
			}
		}
		return null;
	}

	private void leave(String reason) {
		this.server.leave();
		inspect();
		if (this.standing.state == State.STORED) {
			this.standing = new Standing(State.UNUSABLE, this.standing.hasData, this.standing.identity);
			this.problem = "The data of this member cannot be used: " + reason
					+ ". It is kept, and the member is replaced when the others have a leader";
			logger.warn("This replica is no member any more: {}", reason);
		}
		else {
			this.retryNanos = System.nanoTime() + this.peers.electionTimeout().toNanos();
		}
	}

	/** A member does not vote while the forced one may still start a new history. */
	private void resumeIfDue(Survey survey) {
		ReplicaState leader = survey.leader();
		MemberIdentity identity = this.standing.identity;
		if (this.force.isPending() && leader != null && identity != null
				&& !Survey.lists(leader, identity.memberId())) {
			leave("the cluster continues without this member");
		}
		else if (leader != null || !this.force.holdsBack(survey)) {
			resume(false);
		}
	}

	private void resume(boolean forcing) {
		KvServerOptions options = this.server.options();
		boolean initial = ConfiguredCluster.identity(options.cluster()).equals(this.standing.identity);
		PeerOptions known = initial ? this.peers : this.peers.joining(this.peers.initialMembers());
		if (forcing) {
			this.force.begin();
		}
		open(options.withoutRestore(), known.withForceNewCluster(forcing), this.standing.hasData);
		this.force.setForcing(forcing && this.standing.state == State.MEMBER);
	}

	private void replace(Survey survey) {
		if (survey.leader() == null) {
			if (this.force.isDue(survey)) {
				resume(true);
			}
			return;
		}
		Member listed = survey.memberAt(survey.self().getPlace());
		if (listed == null || (!Plan.hasRun(listed) && listed.getID() != survey.self().getMemberId())) {
			List<Path> places = requireNonNull(this.data).setAside();
			logger.warn("The data of the former member is in {} now. Delete it when you do not need it", places);
			this.problem = "";
			inspect();
			enter(survey);
		}
	}

	private void enter(Survey survey) {
		if (!Survey.wantsToVote(survey.self())) {
			return;
		}
		Member listed = survey.memberAt(survey.self().getPlace());
		if (survey.leader() == null) {
			this.problem = obstacle(survey);
			if (this.problem.isEmpty() && restoresBackup()) {
				restoreBackup();
			}
			else if (this.problem.isEmpty()) {
				open(this.server.options(), this.peers, false);
			}
		}
		else if (listed != null ? !Plan.hasRun(listed)
				: this.peers.existing() && !survey.members().stream().allMatch(Plan::hasRun)) {
			// A client can have added this member with other names for its addresses.
			join(survey);
		}
		else {
			this.problem = "";
		}
	}

	/** Returns why this replica must not take part in a new cluster. */
	private String obstacle(Survey survey) {
		List<String> holders = survey.replicas()
			.stream()
			.filter(ReplicaState::getHasData)
			.map((each) -> each.getPlace().getName())
			.toList();
		if (this.force.isPending() && this.force.isOwn()) {
			return this.force.refusal();
		}
		if (!holders.isEmpty()) {
			return "This replica has no data, and forms no new cluster, since there is data on "
					+ String.join(", ", holders);
		}
		for (Place voter : survey.self().getVotersList()) {
			if (restoresBackup() && !voter.equals(survey.self().getPlace())
					&& survey.silence(voter.getPeerUrlsList()) != null) {
				return "This replica has no data, and restores no backup until it knows that " + voter.getName()
						+ " has none either";
			}
		}
		// Several voters wait for each other, by which time all pods have their names.
		boolean alone = survey.self().getVotersCount() == 1;
		for (Place spare : survey.self().getSparesList()) {
			Silence silence = survey.silence(spare.getPeerUrlsList());
			if (!survey.withSpares() || (silence != null && (alone || !silence.unknownHost())
					&& System.nanoTime() - this.beginNanos < GRACE.toNanos())) {
				return "This replica has no data, and waits to learn whether " + spare.getName() + " has any";
			}
		}
		return "";
	}

	/**
	 * Whether this is the voter that looks for a backup. The others wait for it as for
	 * any new cluster, and join it if it has found one.
	 */
	private boolean restoresBackup() {
		return AutomaticRestore.isWanted(this.server.options())
				&& this.server.options().name().equals(Collections.min(this.peers.initialMembers().keySet()));
	}

	private void restoreBackup() {
		KvServerOptions options = this.server.options();
		if (!this.backup.isDone(options)) {
			this.problem = "No replica has data. " + this.backup.state();
			return;
		}
		try (KvBackup.Fetched fetched = this.backup.take()) {
			open(AutomaticRestore.restoring(options, fetched), this.peers, fetched != null);
		}
	}

	/** Ends the search for a backup. Any thread. */
	void close() {
		this.backup.cancel();
	}

	private void join(Survey survey) {
		this.backup.cancel();
		Map<String, List<String>> members = new TreeMap<>();
		survey.members().forEach((member) -> members.put(Long.toHexString(member.getID()), member.getPeerURLsList()));
		// The option is about the data that this replica had before.
		this.force.done();
		open(this.server.options().withoutRestore(), this.peers.joining(members), true);
	}

	private void open(KvServerOptions options, PeerOptions used, boolean hasData) {
		this.standing = new Standing(State.MEMBER, hasData, this.standing.identity);
		this.listedNanos = System.nanoTime();
		try {
			this.server.open(options.withCluster(options.cluster().withPeers(used)));
			this.problem = "";
		}
		catch (RuntimeException ex) {
			if (!takes(ex)) {
				this.standing = new Standing(State.STORED, hasData, this.standing.identity);
				inspect();
				throw ex;
			}
		}
	}

	/** What a replica has. */
	enum State {

		/** No data. */
		EMPTY,

		/** Data that was not opened. */
		STORED,

		/** A member, whose engine can be missing while it is opened. */
		MEMBER,

		/** Data with which no member can run in the cluster. */
		UNUSABLE

	}

	/**
	 * What other threads see.
	 *
	 * @param state the state
	 * @param hasData whether the data has entries of a log
	 * @param identity the ids in the data when it was last looked at, {@code null} if
	 * there were none
	 */
	record Standing(State state, boolean hasData, @Nullable MemberIdentity identity) {

	}

}
