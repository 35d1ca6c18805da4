package dev.kvserver.raft.internal.member;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import javax.net.ssl.SSLSocketFactory;

import com.google.protobuf.util.JsonFormat;
import dev.kvserver.proto.etcdserverpb.Member;
import dev.kvserver.proto.etcdserverpb.MemberListResponse;
import dev.kvserver.raft.internal.MemberLists;
import dev.kvserver.server.internal.shared.failure.JvmShutdown;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.flags.HostNames;
import dev.kvserver.server.internal.shared.tls.MemberTls;
import dev.kvserver.server.internal.store.storage.MemberIdentity;
import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PeerOptions;
import dev.kvserver.server.tls.TlsOptions;

/**
 * Determines the ids of a member of a cluster at its first start. Requests the list of
 * members from the peer URLs of the others, as etcd does. A member that joins an existing
 * cluster finds its id there.
 * <p>
 * A member of a new cluster fails here if the others know that it has run before, or if
 * most of them belong to another cluster. These checks only serve to fail fast: members
 * that do not respond are ignored, so the consensus checks both conditions again before
 * the member votes. Blocks.
 */
public final class ClusterBootstrap {

	private static final Duration TIMEOUT = Duration.ofSeconds(1);

	/** How often a member that joins doubles the timeout. */
	private static final int DOUBLINGS = 2;

	/** How often a member that joins requests the list of members. */
	private static final int JOIN_ATTEMPTS = 10;

	/**
	 * The number of attempts if another member is running. A single server first has to
	 * drain its client calls and reopen its data.
	 */
	private static final int JOIN_ATTEMPTS_RUNNING = 120;

	private static final long JOIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

	private final String name;

	private final ClusterOptions options;

	/** Grows while no member responds, for slow networks and slow TLS handshakes. */
	private Duration timeout;

	private final SSLSocketFactory sockets;

	private ClusterBootstrap(KvServerOptions server) {
		this.name = server.name();
		this.options = server.cluster();
		this.timeout = TIMEOUT.plus(this.options.electionTimeout());
		this.sockets = MemberTls.context(this.options.port().tls()).getSocketFactory();
	}

	/**
	 * Determines the ids.
	 * @param options the options of this member
	 * @param peers the options of the cluster
	 * @return the ids of the cluster and of this member
	 * @throws MembershipException if the existing cluster does not know this member, or
	 * if this member of a new cluster was started before, or runs in another process
	 */
	public static MemberIdentity identify(KvServerOptions options, PeerOptions peers) {
		ClusterBootstrap bootstrap = new ClusterBootstrap(options);
		List<MemberList> responses = bootstrap.requestMembers(peers);
		if (!peers.existing()) {
			return bootstrap.begin(responses);
		}
		// Retry, since the members may be busy or have no leader at the moment. A member
		// that the autopilot has added is not listed by name, and leaves the retries to
		// the autopilot.
		boolean retries = peers.autopilot() == null || peers.initialMembers().containsKey(options.name());
		boolean running = isAnyRunning(responses);
		for (int i = 1; retries && isEmpty(responses) && i < (running ? JOIN_ATTEMPTS_RUNNING : JOIN_ATTEMPTS); i++) {
			JvmShutdown.checkStart();
			LockSupport.parkNanos(JOIN_PAUSE_NANOS);
			if (i <= DOUBLINGS) {
				bootstrap.timeout = bootstrap.timeout.multipliedBy(2);
			}
			responses = bootstrap.requestMembers(peers);
			running |= isAnyRunning(responses);
		}
		return bootstrap.join(responses);
	}

	/** A member has no id in its responses while it is being opened again. */
	private static boolean isAnyRunning(List<MemberList> responses) {
		return responses.stream().anyMatch((response) -> !response.memberId.isEmpty());
	}

	private static boolean isEmpty(List<MemberList> responses) {
		return responses.stream().allMatch((response) -> response.members.isEmpty());
	}

	/**
	 * Checks that no other member belongs to a cluster, before a single server becomes
	 * the first member of one.
	 * @param options the options of this member
	 * @param peers the options of the cluster
	 * @throws MembershipException if there is a cluster
	 */
	public static void requireNoCluster(KvServerOptions options, PeerOptions peers) {
		if (peers.initialMembers().size() == 1) {
			return;
		}
		ClusterBootstrap bootstrap = new ClusterBootstrap(options);
		for (MemberList response : bootstrap.ofOthers(bootstrap.requestMembers(peers))) {
			if (!response.members.isEmpty()) {
				throw new MembershipException(
						"the data directory belongs to a single server, but the member at %s belongs to the cluster %x"
							.formatted(response.url, response.clusterId),
						MembershipException.JOIN);
			}
		}
	}

	/**
	 * Sends all requests at the same time, since some members may not be running. This
	 * member's own URLs are included to detect a duplicate: its port does not serve
	 * requests yet, so a response there comes from another process.
	 */
	private List<MemberList> requestMembers(PeerOptions peers) {
		List<CompletableFuture<MemberList>> responses = new ArrayList<>();
		for (List<String> urls : peers.initialMembers().values()) {
			for (String url : urls) {
				for (String tried : TlsOptions.urlsOfMember(this.options.port().tls(), url)) {
					// A joining member needs a linearizable read, since a stale list
					// could hide that it has run before.
					responses.add(PeerResponse
						.request(tried + "/members?linearizable=" + peers.existing(), this.sockets, this.timeout)
						.handle((response, failure) -> MemberList.of(url, response, failure)));
				}
			}
		}
		return responses.stream().map(CompletableFuture::join).toList();
	}

	private List<MemberList> ofOthers(List<MemberList> responses) {
		return responses.stream().filter((response) -> !this.options.peerUrls().contains(response.url)).toList();
	}

	private MemberIdentity join(List<MemberList> responses) {
		List<Listed> listed = responses.stream()
			.flatMap((response) -> response.members.stream().map((member) -> new Listed(response.clusterId, member)))
			.distinct()
			.toList();
		Listed self = HostNames.find(this.options.peerUrls(), listed, (each) -> each.member.getPeerURLsList())
			.orElseThrow(() -> new MembershipException(
					"no member of the existing cluster has a member with the peer URLs " + this.options.peerUrls()
							+ " in its list. Responses: " + ofOthers(responses),
					MembershipException.JOIN + ". If all members have lost their data, set the state to 'new' "
							+ "and restore a backup"));
		requireUnused(self.member.getID(), responses);
		requireNew(self.member);
		return new MemberIdentity(self.clusterId, self.member.getID());
	}

	private boolean isSelf(Member member) {
		return Set.copyOf(member.getPeerURLsList()).equals(Set.copyOf(this.options.peerUrls()));
	}

	private MemberIdentity begin(List<MemberList> responses) {
		MemberIdentity self = MemberIdentity.of(this.options);
		requireUnused(self.memberId(), responses);
		List<MemberList> others = ofOthers(responses);
		List<MemberList> foreign = others.stream()
			.filter((response) -> !response.members.isEmpty() && response.clusterId != self.clusterId())
			.toList();
		// A minority with a different cluster ID may itself be misconfigured.
		if (2 * foreign.size() > others.size()) {
			throw otherCluster(foreign.get(0));
		}
		for (MemberList response : others) {
			for (Member member : response.members) {
				if (member.getID() == self.memberId()) {
					requireNew(member);
				}
			}
		}
		return self;
	}

	/**
	 * The ids of initial members depend on the token. If the cluster lists a member with
	 * this member's URLs, but none of its IDs derives from the configured token, the
	 * token is wrong.
	 */
	private MembershipException otherCluster(MemberList cluster) {
		boolean sameToken = cluster.members.stream()
			.anyMatch((member) -> member.getID() == MemberIdentity.ofFirstMember(member.getPeerURLsList(),
					this.options.token()));
		if (sameToken || cluster.members.stream().noneMatch(this::isSelf)) {
			return new MembershipException("the member at %s belongs to the cluster %x, and not to a new one"
				.formatted(cluster.url, cluster.clusterId), MembershipException.JOIN);
		}
		return new MembershipException(
				("'kv.server.store.name' (etcd: --initial-cluster-token) is '%s', but the cluster of the member at "
						+ "%s has another token")
					.formatted(this.options.token(), cluster.url),
				"Set the token of the other members. If this member was added to the cluster later, set "
						+ "'kv.cluster.state=existing' (etcd: --initial-cluster-state=existing) instead");
	}

	private void requireUnused(long memberId, List<MemberList> responses) {
		for (MemberList response : responses) {
			if (response.memberId.equals(Long.toHexString(memberId))) {
				throw MembershipException.ofDuplicate(this.name, List.of(response.url));
			}
		}
	}

	private static void requireNew(Member member) {
		if (MemberLists.hasRun(member)) {
			throw MembershipException.ofLostData(member.getID());
		}
	}

	/** A member in the list of a cluster. */
	private record Listed(long clusterId, Member member) {
	}

	/**
	 * The response of a member.
	 *
	 * @param url where it was received
	 * @param failure why this member was not found in the list
	 * @param memberId the id of the member that has responded; empty if unknown
	 * @param clusterId the id of its cluster
	 * @param members the members of its cluster; empty if the request failed
	 */
	private record MemberList(String url, String failure, String memberId, long clusterId, List<Member> members) {

		static MemberList of(String url, PeerResponse response, Throwable failure) {
			if (failure != null) {
				return new MemberList(url, failure.toString(), "", 0, List.of());
			}
			String member = response.memberId();
			String cluster = response.clusterId();
			if (response.statusCode() != 200 || cluster.isEmpty()) {
				return new MemberList(url, "status " + response.statusCode(), member, 0, List.of());
			}
			try {
				return new MemberList(url, "this member is not in its list", member,
						Long.parseUnsignedLong(cluster, 16), parse(response.body()));
			}
			catch (IOException | IllegalArgumentException ex) {
				return new MemberList(url, ex.toString(), member, 0, List.of());
			}
		}

		/** Parses etcd's array of members, which only spells {@code ID} differently. */
		private static List<Member> parse(String array) throws IOException {
			MemberListResponse.Builder list = MemberListResponse.newBuilder();
			JsonFormat.parser()
				.ignoringUnknownFields()
				.merge("{\"members\":" + array.replace("\"id\":", "\"ID\":") + "}", list);
			// The response may not come from an etcd server.
			if (list.getMembersList().stream().anyMatch((member) -> member.getID() == 0)) {
				throw new IOException("a member has no id");
			}
			return list.getMembersList();
		}

		@Override
		public String toString() {
			return this.url + ": " + this.failure;
		}

	}

}
