package dev.kvserver.server.internal.store.storage;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;

import dev.kvserver.server.options.ClusterOptions;
import dev.kvserver.server.options.PeerOptions;

/**
 * The identity of a member. It is computed once, as etcd does for initial members
 * (etcd-contract section 2.11), and then stored with the data. Both ids are unsigned.
 *
 * @param clusterId the id of the cluster
 * @param memberId the id of this member
 */
public record MemberIdentity(long clusterId, long memberId) {

	/** Returns the identity that the options give a member at its first startup. */
	public static MemberIdentity of(ClusterOptions cluster) {
		PeerOptions peers = cluster.peers();
		return (peers != null) ? of(cluster.peerUrls(), peers.initialMembers().values(), cluster.token())
				: ofOnlyMember(cluster.peerUrls(), cluster.token());
	}

	/**
	 * The identity of the only member of a new cluster.
	 * @param peerUrls the member's peer URLs, at least one, in any order
	 * @param clusterToken the token that distinguishes clusters with equal URLs
	 * @return the identity
	 */
	public static MemberIdentity ofOnlyMember(List<String> peerUrls, String clusterToken) {
		return of(peerUrls, List.of(peerUrls), clusterToken);
	}

	/**
	 * The identity of one of a cluster's initial members.
	 * @param peerUrls the member's peer URLs, at least one, in any order
	 * @param allPeerUrls the peer URLs of all initial members, including this member
	 * @param clusterToken the token that distinguishes clusters with equal URLs
	 * @return the identity
	 */
	public static MemberIdentity of(List<String> peerUrls, Collection<List<String>> allPeerUrls, String clusterToken) {
		long[] ids = allPeerUrls.stream().mapToLong((urls) -> ofFirstMember(urls, clusterToken)).toArray();
		ByteBuffer sorted = ByteBuffer.allocate(ids.length * Long.BYTES);
		LongStream.of(ids).boxed().sorted(Long::compareUnsigned).forEach(sorted::putLong);
		return new MemberIdentity(firstBytesOfSha1(sorted.array()), ofFirstMember(peerUrls, clusterToken));
	}

	/**
	 * The id of one of a cluster's initial members.
	 * @param peerUrls the member's peer URLs, at least one, in any order
	 * @param clusterToken the token that distinguishes clusters with equal URLs
	 * @return the id
	 */
	public static long ofFirstMember(List<String> peerUrls, String clusterToken) {
		return idOf(peerUrls, clusterToken);
	}

	/**
	 * The id of a member that joins a cluster.
	 * @param peerUrls the member's peer URLs, at least one, in any order
	 * @param epochSecond when it is added, in seconds since 1970, which distinguishes
	 * members that are added again with the same URLs
	 * @return the id
	 */
	public static long ofAddedMember(List<String> peerUrls, long epochSecond) {
		return idOf(peerUrls, Long.toString(epochSecond));
	}

	private static long idOf(List<String> peerUrls, String salt) {
		List<String> sorted = new ArrayList<>(peerUrls);
		Collections.sort(sorted);
		return firstBytesOfSha1((String.join("", sorted) + salt).getBytes(StandardCharsets.UTF_8));
	}

	@SuppressWarnings("deprecation") // etcd derives its ids with SHA-1
	private static long firstBytesOfSha1(byte[] content) {
		return Longs.fromByteArray(Hashing.sha1().hashBytes(content).asBytes());
	}

	@Override
	public String toString() {
		return "cluster " + Long.toHexString(this.clusterId) + ", member " + Long.toHexString(this.memberId);
	}

}
