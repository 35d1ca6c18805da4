package dev.kvserver.raft.internal.peer;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

/**
 * SOFAJRaft's names for members and clusters. SOFAJRaft expects addresses, but only
 * compares them and passes them to the transport. Therefore, the id of a member is used
 * as its address, and its real address can change at any time.
 */
public final class MemberNames {

	private static final int PORT = 1;

	private MemberNames() {
	}

	/**
	 * The name of a member.
	 * @param memberId its id
	 * @return the name
	 */
	public static PeerId of(long memberId) {
		return new PeerId(Long.toHexString(memberId), PORT);
	}

	/**
	 * The id in the name of a member.
	 * @param name the name
	 * @return the id
	 */
	public static long id(PeerId name) {
		return id(name.getEndpoint());
	}

	static long id(Endpoint name) {
		return Long.parseUnsignedLong(name.getIp(), 16);
	}

	/**
	 * The name of a cluster.
	 * @param clusterId its id
	 * @return the name
	 */
	public static String group(long clusterId) {
		return "kv-" + Long.toHexString(clusterId);
	}

}
