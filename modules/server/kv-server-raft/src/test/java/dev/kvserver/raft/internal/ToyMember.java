package dev.kvserver.raft.internal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.raft.internal.ToyState.Applied;
import dev.kvserver.raft.internal.files.ProgressFiles;
import dev.kvserver.raft.internal.peer.ClusterMember;
import dev.kvserver.raft.internal.peer.DroppedEntries;
import dev.kvserver.raft.internal.snapshot.ReceivedSnapshot;
import dev.kvserver.raft.internal.snapshot.SavedState;
import dev.kvserver.server.HangingDisk;
import dev.kvserver.server.internal.replication.log.LogLimits;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.storage.FileDisk;
import dev.kvserver.server.internal.store.storage.FormatLevel;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import dev.kvserver.server.internal.support.memory.ClientMemoryLimiter;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.support.metrics.CallMetrics;
import dev.kvserver.server.internal.transport.http.HttpRoutes;
import dev.kvserver.server.internal.transport.http2.Http2Memory;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.options.PortOptions;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * A member with a simple state. Its port remains open when it stops, like that of a
 * server while its engine is replaced.
 */
final class ToyMember implements AutoCloseable {

	static final int SNAPSHOT_ENTRIES = 500;

	static final int HEARTBEAT_MILLIS = 25;

	static final int MEMORY_BYTES = 16 << 20;

	/** An address without a server. */
	private static final String NOWHERE = "http://127.0.0.1:1";

	private final MemberIdentity identity;

	private final Path directory;

	private final ToyCluster cluster;

	private final RaftProvider provider = new RaftProvider();

	private final DroppedEntries dropped = new DroppedEntries();

	private final HangingDisk disk = new HangingDisk();

	private final KvPort port;

	private final AtomicInteger directoryLevel = new AtomicInteger();

	/** Whether the member is disconnected from the others. */
	private volatile boolean isolated;

	/** Whether its state has URLs at which the other members do not listen any more. */
	private volatile boolean outdated;

	private volatile @Nullable ToyState state;

	private volatile @Nullable RaftConsensus consensus;

	ToyMember(MemberIdentity identity, Path directory, ToyCluster cluster) {
		this.identity = identity;
		this.directory = directory;
		this.cluster = cluster;
		new FileDisk().createDirectories(directory);
		PortOptions options = PortOptions.builder()
			.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
			.maxRequestBytes(16 << 20)
			.build();
		List<ServerServiceDefinition> services = this.provider.services()
			.stream()
			.map((service) -> ServerInterceptors.intercept(service, this.dropped))
			.toList();
		this.port = newPort(options, services);
		this.port.start();
	}

	long id() {
		return this.identity.memberId();
	}

	Member member(boolean learner) {
		return Member.newBuilder()
			.setID(id())
			.addPeerURLs("http://127.0.0.1:" + this.port.port())
			.setIsLearner(learner)
			.build();
	}

	void isolate(boolean value) {
		this.isolated = value;
		this.cluster.cutConnections();
	}

	/** Makes this member ignore the chosen requests with entries, and heartbeats. */
	void dropEntries(Predicate<AppendEntriesRequest> chosen) {
		this.dropped.choose(chosen);
	}

	void setOutdatedUrls(boolean value) {
		this.outdated = value;
	}

	void cutConnections() {
		this.port.cutConnections();
	}

	/**
	 * The members in the state of this member, with a wrong address if one of them is
	 * isolated, or if the URLs are outdated.
	 */
	private Collection<Member> members() {
		return this.cluster.members()
			.stream()
			.map((member) -> (this.isolated || (this.outdated && member.getID() != id())
					|| this.cluster.member((int) member.getID() - 1).isolated)
							? member.toBuilder().clearPeerURLs().addPeerURLs(NOWHERE).build() : member)
			.toList();
	}

	/** Opens the member like a server after a start or a failure. */
	void start(boolean existing) {
		start((options) -> options.existing(existing));
	}

	void start(UnaryOperator<PeerOptions.Builder> custom) {
		Path files = this.directory.resolve("raft");
		Path snapshots = this.directory.resolve("snapshot");
		SavedState snapshot = ReceivedSnapshot.find(snapshots);
		if (snapshot != null) {
			ToyState.replace(this.directory, snapshot.files());
		}
		PeerOptions options = custom
			.apply(PeerOptions.builder(Map.of("toy", List.of("http://127.0.0.1:2380")))
				.electionTimeout(Duration.ofMillis(250))
				.heartbeatInterval(Duration.ofMillis(HEARTBEAT_MILLIS))
				.snapshotEntries(SNAPSHOT_ENTRIES)
				.catchUpEntries(SNAPSHOT_ENTRIES))
			.build();
		ToyState opened = new ToyState(this.directory, this::members, this.cluster::isKnown);
		this.state = opened;
		RaftConsensus next = this.provider.open(new ClusterMember(this.identity, "3.7.0",
				new FormatLevel(new MemoryStorage(), new Build("toy", 1, 1, 2), this.directoryLevel::set), options,
				null, files, snapshots,
				new ProgressFiles(List.of(this.directory.resolve("progress")), this.identity, List.of(), () -> {
				}), this.disk.disk(), LogLimits.DEFAULTS, MEMORY_BYTES, this.cluster::nanoTime), opened);
		this.consensus = next;
		next.start();
	}

	/** Opens the member again if it has failed, like a server. */
	void reopenIfFailed() {
		if (state().failure() != null) {
			stop();
			start(false);
		}
	}

	/** The consensus; null if it is stopped. */
	@Nullable RaftConsensus current() {
		return this.consensus;
	}

	boolean isRunning() {
		return this.consensus != null;
	}

	RaftConsensus consensus() {
		return requireNonNull(this.consensus);
	}

	JRaftNode node() {
		return ((RaftMember) consensus()).node();
	}

	JRaftFields fields() {
		return new JRaftFields(node().jraft());
	}

	int directoryLevel() {
		return this.directoryLevel.get();
	}

	HangingDisk disk() {
		return this.disk;
	}

	ToyState state() {
		return requireNonNull(this.state);
	}

	Applied applied() {
		return state().applied();
	}

	/** The ids of the voting members, as far as this member knows. */
	Set<Long> voters() {
		RaftMember member = (RaftMember) consensus();
		return member.isChangingVoters() ? Set.of() : configuredVoters();
	}

	/** The ids of the voting members in the last configuration of its log. */
	Set<Long> configuredVoters() {
		return consensus().voters();
	}

	/** The lock that its Raft node holds while it changes its state. */
	Lock lock() {
		return (Lock) JRaftFields.resolve(NodeImpl.class, "writeLock", Lock.class).get(node().jraft());
	}

	long snapshotIndex() {
		return ((RaftMember) consensus()).snapshotIndex();
	}

	void stop() {
		RaftConsensus open = this.consensus;
		this.consensus = null;
		if (open != null) {
			open.close();
		}
	}

	/** Creates a port for the services without opening it. */
	static KvPort newPort(PortOptions options, List<ServerServiceDefinition> services) {
		MemoryPlan plan = MemoryPlan.of(KvServerOptions.builder().build());
		return new KvPort(options, new HttpRoutes(List.of(), List.of(), () -> false, null), services,
				new CallMetrics(false),
				Http2Memory.ofClients(plan, new MemoryBudget(plan.bytes(MemoryShare.RESPONSES))),
				new ClientMemoryLimiter(plan.bytes(MemoryShare.OPEN), options.maxConnections(), () -> false));
	}

	@Override
	public void close() {
		stop();
		this.port.close();
	}

}
