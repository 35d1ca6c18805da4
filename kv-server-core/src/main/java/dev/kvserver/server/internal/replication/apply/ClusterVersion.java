package dev.kvserver.server.internal.replication.apply;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.proto.etcdserverpb.DowngradeInfo;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.membershippb.ClusterVersionSetRequest;
import dev.kvserver.proto.membershippb.DowngradeInfoSetRequest;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * The version of the cluster and its planned downgrade (etcd-contract section 2.12). The
 * cluster version is the lowest minor version among the members, or the preceding minor
 * version while a downgrade is enabled. It exists only for compatibility with etcd
 * clients: no format depends on it. The apply thread changes it, any thread can read it.
 * <p>
 * Enabling a downgrade does not change the version by itself: {@link #due} returns the
 * request that must be proposed to change the version, as etcd's {@code version.Monitor}
 * does.
 */
public final class ClusterVersion {

	private static final byte[] PLAN = "downgrade".getBytes(StandardCharsets.US_ASCII);

	private static final byte[] VERSION = "clusterVersion".getBytes(StandardCharsets.US_ASCII);

	private final MinorVersion server;

	private volatile DowngradeInfo plan;

	/** The versions seen since startup, ending with the current one. */
	private volatile List<MinorVersion> seen;

	/**
	 * Whether the log contains a version. Setting the version is the last of the entries
	 * that bootstrap a new cluster.
	 */
	private volatile boolean decided;

	private volatile Runnable changed = () -> {
	};

	private ClusterVersion(MinorVersion server, MinorVersion cluster, boolean decided, DowngradeInfo plan) {
		this.server = server;
		this.decided = decided;
		this.plan = plan;
		this.seen = List.of(cluster);
	}

	static ClusterVersion load(Storage storage, String serverVersion) throws InvalidProtocolBufferException {
		MinorVersion server = MinorVersion.parse(serverVersion);
		if (server == null) {
			throw new IllegalArgumentException("version: " + serverVersion + " (expected: major.minor.patch)");
		}
		byte[] cluster = storage.get(Bucket.META, VERSION);
		byte[] plan = storage.get(Bucket.META, PLAN);
		return new ClusterVersion(server,
				(cluster != null) ? read(new String(cluster, StandardCharsets.US_ASCII)) : server, cluster != null,
				(plan != null) ? DowngradeInfo.parseFrom(plan) : DowngradeInfo.getDefaultInstance());
	}

	/** Parses a version that was checked before it was stored. */
	private static MinorVersion read(String text) {
		return requireNonNull(MinorVersion.parse(text), text);
	}

	/**
	 * Returns the current version. Any thread.
	 * @return the version, capped at this member's own version, because the member may
	 * have been downgraded after its last run
	 */
	public MinorVersion now() {
		return bounded(this.seen.get(this.seen.size() - 1));
	}

	private MinorVersion bounded(MinorVersion version) {
		return (version.compareTo(this.server) > 0) ? this.server : version;
	}

	boolean isDecided() {
		return this.decided;
	}

	/**
	 * Returns the versions seen since startup. Any thread.
	 * @return the versions without duplicates, including the current one
	 */
	public List<MinorVersion> seen() {
		return this.seen.stream().map(this::bounded).distinct().toList();
	}

	/**
	 * Returns the planned downgrade. Any thread.
	 * @return the plan, which may be disabled
	 */
	public DowngradeInfo plan() {
		return this.plan;
	}

	/**
	 * Sets the listener for changes. Called once, after the log was replayed, so that
	 * {@link #seen()} does not contain the versions of earlier runs.
	 * @param listener called on the apply thread; must not block
	 */
	public void onChange(Runnable listener) {
		this.seen = this.seen.subList(this.seen.size() - 1, this.seen.size());
		this.changed = listener;
	}

	/**
	 * Returns the request to propose if the cluster version is out of step with the
	 * downgrade plan or with the members' versions. Any thread.
	 * @param servers the versions of all members; empty for a single server
	 * @return the request, {@code null} if there is nothing to do
	 */
	public @Nullable InternalRaftRequest due(List<String> servers) {
		List<MinorVersion> sorted = servers.isEmpty() ? List.of(this.server)
				: servers.stream().map(ClusterVersion::read).sorted().toList();
		MinorVersion lowest = sorted.get(0);
		MinorVersion highest = sorted.get(sorted.size() - 1);
		MinorVersion now = now();
		if (!this.plan.getEnabled()) {
			return now.equals(lowest) ? null : change(lowest);
		}
		MinorVersion target = read(this.plan.getTargetVersion());
		if (target.equals(highest)) {
			return InternalRaftRequest.newBuilder()
				.setDowngradeInfoSet(DowngradeInfoSetRequest.getDefaultInstance())
				.build();
		}
		return (target.equals(now.below()) && target.equals(highest.below())) ? change(target) : null;
	}

	private static InternalRaftRequest change(MinorVersion version) {
		return InternalRaftRequest.newBuilder()
			.setClusterVersionSet(ClusterVersionSetRequest.newBuilder().setVer(version.toString()))
			.build();
	}

	void apply(DowngradeInfoSetRequest request, WriteBatch batch) {
		DowngradeInfo next = request.getEnabled()
				? DowngradeInfo.newBuilder().setEnabled(true).setTargetVersion(request.getVer()).build()
				: DowngradeInfo.getDefaultInstance();
		batch.put(Bucket.META, PLAN, next.toByteArray());
		this.plan = next;
		this.changed.run();
	}

	void apply(ClusterVersionSetRequest request, WriteBatch batch) {
		MinorVersion next = read(request.getVer());
		batch.put(Bucket.META, VERSION, request.getVer().getBytes(StandardCharsets.US_ASCII));
		List<MinorVersion> versions = new ArrayList<>(this.seen);
		versions.remove(next);
		versions.add(next);
		this.seen = List.copyOf(versions);
		this.decided = true;
		this.changed.run();
	}

}
