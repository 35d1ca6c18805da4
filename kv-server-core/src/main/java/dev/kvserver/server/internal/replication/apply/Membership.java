package dev.kvserver.server.internal.replication.apply;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberPromoteRequest;
import dev.kvserver.proto.etcdserverpb.MemberUpdateRequest;
import dev.kvserver.proto.membershippb.Attributes;
import dev.kvserver.proto.membershippb.ClusterMemberAttrSetRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.metrics.MemberMetrics;

/**
 * The members of the cluster (etcd-contract section 2.11). The apply thread changes them,
 * any thread can read them.
 * <p>
 * Whether a change is applied depends only on the member list, so that all members end up
 * with the same list. Before a change is proposed, the leader checks that enough members
 * are running and that the learner limit is not exceeded.
 */
public final class Membership {

	private static final byte[] REMOVED = {};

	private final long memberId;

	private final MemberMetrics metrics = new MemberMetrics();

	/** The members in the log by id. Immutable, replaced by each change. */
	private volatile SortedMap<Long, Member> members = Collections.emptySortedMap();

	/** The initial members of a new cluster; empty for a single server. */
	private final SortedMap<Long, Member> initialMembers;

	/** The ids of removed members, which cannot be added again. */
	private final Set<Long> removed = ConcurrentHashMap.newKeySet();

	/** The ids of the members that were left behind when a new cluster was forced. */
	private volatile Set<Long> abandoned = Set.of();

	/** Whether a new cluster was forced. Set before entries are applied. */
	private boolean forced;

	private final ClusterVersion version;

	private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

	private Membership(long memberId, Collection<Member> initialMembers, ClusterVersion version) {
		this.memberId = memberId;
		this.version = version;
		this.initialMembers = byId(initialMembers.stream());
	}

	/**
	 * Loads the membership of a single server. Called before the apply thread starts.
	 * Blocks on the disk.
	 * @param storage the storage
	 * @param memberId the id of this member
	 * @param defaultPeerUrls its peer URLs if the storage has none yet
	 * @param version the version of this member, as {@code major.minor.patch}
	 * @return the membership
	 */
	public static Membership load(Storage storage, long memberId, List<String> defaultPeerUrls, String version) {
		Membership membership = loadForCluster(storage, memberId, List.of(), version);
		if (membership.member(memberId) == null) {
			membership.put(Member.newBuilder().setID(memberId).addAllPeerURLs(defaultPeerUrls).build());
		}
		return membership;
	}

	/**
	 * Loads the membership of a cluster. Called before entries are applied. Blocks on the
	 * disk.
	 * @param storage the storage
	 * @param memberId the id of this member
	 * @param initialMembers the initial members, which are reported until the cluster is
	 * bootstrapped
	 * @param version the version of this member, as {@code major.minor.patch}
	 * @return the membership
	 */
	public static Membership loadForCluster(Storage storage, long memberId, Collection<Member> initialMembers,
			String version) {
		try (Storage.Scan scan = storage.scan(Bucket.MEMBERS, new byte[0], null)) {
			Membership membership = new Membership(memberId, initialMembers, ClusterVersion.load(storage, version));
			while (scan.next()) {
				if (scan.value().length == 0) {
					membership.removed.add(ByteBuffer.wrap(scan.key()).getLong());
				}
				else {
					membership.put(Member.parseFrom(scan.value()));
				}
			}
			return membership;
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("a stored member cannot be read", ex);
		}
	}

	public long memberId() {
		return this.memberId;
	}

	/**
	 * Whether this member is a learner. Any thread.
	 * @return {@code false} if it votes or was removed
	 */
	public boolean isLearner() {
		Member self = member(this.memberId);
		return self != null && self.getIsLearner();
	}

	/**
	 * Checks that this member was not removed from the cluster. Any thread.
	 * @throws MembershipException if it was removed
	 */
	public void requireMember() {
		if (this.removed.contains(this.memberId)) {
			throw MembershipException.ofRemoved();
		}
	}

	/** This member's peer URLs. Any thread. */
	public List<String> peerUrls() {
		Member self = member(this.memberId);
		return (self != null) ? self.getPeerURLsList() : List.of();
	}

	/**
	 * All members. Any thread.
	 * @return the members in the order of their unsigned ids
	 */
	public Collection<Member> members() {
		return known().values();
	}

	/** The ids of {@link #members()}. Any thread. */
	public List<Long> ids() {
		return List.copyOf(known().keySet());
	}

	private SortedMap<Long, Member> known() {
		SortedMap<Long, Member> known = isBootstrapped() ? this.members : this.initialMembers;
		Set<Long> left = this.abandoned;
		if (left.isEmpty()) {
			return known;
		}
		return without(known, left);
	}

	/**
	 * Ignores the given members from now on, because a new cluster was forced without
	 * them. Called before entries are applied.
	 * @param others their ids
	 */
	public void abandon(Set<Long> others) {
		this.abandoned = Set.copyOf(others);
		this.forced = true;
	}

	/**
	 * Whether this member was started to force a new cluster.
	 * @return {@code true} after {@link #abandon}
	 */
	public boolean isForced() {
		return this.forced;
	}

	/**
	 * Returns the ids of the other members, including initial ones that are not in the
	 * log yet. Any thread.
	 */
	public Set<Long> others() {
		Set<Long> others = new TreeSet<>(this.members.keySet());
		others.addAll(this.initialMembers.keySet());
		others.remove(this.memberId);
		return others;
	}

	/**
	 * Whether a member is ignored because a new cluster was forced. Any thread.
	 * @param id the id of the member
	 * @return {@code true} if its messages have to be rejected
	 */
	public boolean isAbandoned(long id) {
		return this.abandoned.contains(id);
	}

	/**
	 * Returns the members that are still in the log, but are ignored because a new
	 * cluster was forced. Any thread.
	 * @return their ids
	 */
	public List<Long> abandoned() {
		Set<Long> left = this.abandoned;
		return left.isEmpty() ? List.of() : this.members.keySet().stream().filter(left::contains).toList();
	}

	/**
	 * Whether the log contains all initial members and the version of the cluster. Any
	 * thread.
	 * @return {@code false} while {@link #members()} returns the configured initial
	 * members
	 */
	public boolean isBootstrapped() {
		return this.initialMembers.isEmpty() || this.version.isDecided();
	}

	/**
	 * Returns the initial members that the log of a new cluster does not contain yet. Any
	 * thread.
	 * @return the members, empty if there are none
	 */
	public List<Member> missing() {
		return isBootstrapped() ? List.of()
				: this.initialMembers.values()
					.stream()
					.filter((member) -> !this.members.containsKey(member.getID()))
					.toList();
	}

	/**
	 * Adds a listener for changes. Called before entries are applied.
	 * @param listener called on the apply thread; must not block
	 */
	public void onChange(Runnable listener) {
		this.listeners.add(listener);
	}

	/**
	 * Returns the members for a response to clients. Any thread.
	 * @param clientUrls the current client URLs of this member
	 * @return the members in the order of their unsigned ids
	 */
	public List<Member> members(List<String> clientUrls) {
		return members().stream()
			.map((member) -> (member.getID() == this.memberId)
					? member.toBuilder().clearClientURLs().addAllClientURLs(clientUrls).build() : member)
			.toList();
	}

	/**
	 * Whether a cluster member has run before. If a member has run before and has no log,
	 * its log was lost. Any thread.
	 * @param id the id of the member
	 * @return {@code true} if it has published its name in the log
	 */
	public boolean hasRun(long id) {
		Member member = this.members.get(id);
		return member != null && !member.getName().isEmpty();
	}

	/**
	 * Checks that this member's configured peer URLs do not belong to another member.
	 * Such a conflict indicates that the data directory was copied from one member to
	 * another. The check is skipped if the stored name equals the configured name, since
	 * in that case the member has merely moved.
	 * @param name the configured name of this member
	 * @param configured the configured peer URLs of this member
	 * @throws MembershipException if another member has one of them
	 */
	public void requireOwnUrls(String name, List<String> configured) {
		// A joining member may not yet have applied the entry that adds it to the
		// cluster.
		Member self = this.members.get(this.memberId);
		if (self == null || self.getName().equals(name)) {
			return;
		}
		for (Member other : this.members.values()) {
			if (other.getID() != this.memberId && !Collections.disjoint(other.getPeerURLsList(), configured)) {
				throw new MembershipException(
						"the data directory belongs to member %x, but %s are the peer URLs of member %x"
							.formatted(this.memberId, other.getPeerURLsList(), other.getID()),
						"A data directory must not be copied to another member. Start this member with its own data");
			}
		}
	}

	/**
	 * Returns a member. Any thread.
	 * @param id the id of the member
	 * @return the member, {@code null} if it does not exist or was removed
	 */
	public @Nullable Member member(long id) {
		return known().get(id);
	}

	/**
	 * Returns the ids of removed members. Any thread.
	 * @return the ids in no particular order
	 */
	public Set<Long> removed() {
		return Collections.unmodifiableSet(this.removed);
	}

	public ClusterVersion version() {
		return this.version;
	}

	public MemberMetrics metrics() {
		return this.metrics;
	}

	/**
	 * Replaces the members without storing them. Used if the log maintains the member
	 * list itself. Apply thread.
	 */
	public void replace(Collection<Member> current) {
		this.members = byId(current.stream());
		this.listeners.forEach(Runnable::run);
	}

	/** Applies a request that concerns the cluster. Returns false for other requests. */
	public boolean apply(InternalRaftRequest request, WriteBatch batch) {
		if (request.hasMemberAdd()) {
			add(request.getMemberAdd(), batch);
		}
		else if (request.hasMemberPromote()) {
			promote(request.getMemberPromote().getID(), batch);
		}
		else if (request.hasMemberRemove()) {
			remove(request.getMemberRemove().getID(), batch);
		}
		else if (request.hasMemberUpdate()) {
			update(request.getMemberUpdate(), batch);
		}
		else if (request.hasClusterMemberAttrSet()) {
			describe(request.getClusterMemberAttrSet(), batch);
		}
		else if (request.hasDowngradeInfoSet()) {
			this.version.apply(request.getDowngradeInfoSet(), batch);
		}
		else if (request.hasClusterVersionSet()) {
			this.version.apply(request.getClusterVersionSet(), batch);
		}
		else {
			return false;
		}
		this.listeners.forEach(Runnable::run);
		return true;
	}

	/** Creates the request that promotes a learner to a voting member. */
	public static InternalRaftRequest promotion(long id) {
		return InternalRaftRequest.newBuilder().setMemberPromote(MemberPromoteRequest.newBuilder().setID(id)).build();
	}

	private void promote(long id, WriteBatch batch) {
		Member learner = this.members.get(id);
		if (learner == null) {
			throw EtcdError.MEMBER_NOT_FOUND.exception();
		}
		if (!learner.getIsLearner()) {
			throw EtcdError.MEMBER_NOT_LEARNER.exception();
		}
		store(learner.toBuilder().setIsLearner(false).build(), batch);
	}

	private void add(Member member, WriteBatch batch) {
		requireNew(member);
		store(member, batch);
	}

	/** Runs the checks in the same order as etcd. */
	private void requireNew(Member member) {
		if (this.removed.contains(member.getID())) {
			throw EtcdError.MEMBER_NOT_FOUND.exception();
		}
		if (this.members.containsKey(member.getID())) {
			throw EtcdError.MEMBER_EXIST.exception();
		}
		requireFree(member.getPeerURLsList(), member.getID());
	}

	/**
	 * Checks that a learner can be added. Members can be configured with different
	 * limits, so only the leader runs this check, before it proposes the addition. Any
	 * thread.
	 * @param learner the new member
	 * @param maxLearners the maximum number of learners
	 * @throws dev.kvserver.api.EtcdException if it cannot be added
	 */
	public void requireLearnerAllowed(Member learner, int maxLearners) {
		requireNew(learner);
		if (this.members.values().stream().filter(Member::getIsLearner).count() >= maxLearners) {
			throw EtcdError.TOO_MANY_LEARNERS.exception();
		}
	}

	private void remove(long id, WriteBatch batch) {
		if (!this.members.containsKey(id)) {
			throw EtcdError.MEMBER_NOT_FOUND.exception();
		}
		if (this.members.values().stream().allMatch((member) -> member.getIsLearner() || member.getID() == id)) {
			throw EtcdError.MEMBER_NOT_ENOUGH_STARTED.exception();
		}
		batch.put(Bucket.MEMBERS, key(id), REMOVED);
		this.removed.add(id);
		this.members = without(this.members, Set.of(id));
	}

	private void update(MemberUpdateRequest request, WriteBatch batch) {
		Member member = this.members.get(request.getID());
		if (member == null) {
			throw EtcdError.MEMBER_NOT_FOUND.exception();
		}
		requireFree(request.getPeerURLsList(), request.getID());
		store(member.toBuilder().clearPeerURLs().addAllPeerURLs(request.getPeerURLsList()).build(), batch);
	}

	private void describe(ClusterMemberAttrSetRequest request, WriteBatch batch) {
		Member member = this.members.get(request.getMemberID());
		if (member != null) {
			Attributes attributes = request.getMemberAttributes();
			store(member.toBuilder()
				.setName(attributes.getName())
				.clearClientURLs()
				.addAllClientURLs(attributes.getClientUrlsList())
				.build(), batch);
		}
	}

	/** Checks that no other member has one of the URLs. */
	private void requireFree(List<String> urls, long id) {
		for (Member other : this.members.values()) {
			if (other.getID() != id && !Collections.disjoint(other.getPeerURLsList(), urls)) {
				throw EtcdError.PEER_URL_EXISTS.exception();
			}
		}
	}

	private void store(Member member, WriteBatch batch) {
		batch.put(Bucket.MEMBERS, key(member.getID()), member.toByteArray());
		put(member);
	}

	private void put(Member member) {
		this.members = byId(Stream.concat(this.members.values().stream(), Stream.of(member)));
	}

	private static SortedMap<Long, Member> without(SortedMap<Long, Member> members, Set<Long> ids) {
		return byId(members.values().stream().filter((member) -> !ids.contains(member.getID())));
	}

	/** Returns an immutable map. A member replaces an earlier one with the same id. */
	private static SortedMap<Long, Member> byId(Stream<Member> members) {
		SortedMap<Long, Member> byId = new TreeMap<>(Long::compareUnsigned);
		members.forEachOrdered((member) -> byId.put(member.getID(), member));
		return Collections.unmodifiableSortedMap(byId);
	}

	private static byte[] key(long memberId) {
		return ByteBuffer.allocate(Long.BYTES).putLong(memberId).array();
	}

}
