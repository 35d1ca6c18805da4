package dev.kvserver.server.report;

import java.util.List;

/**
 * A member of a cluster, or a single server.
 *
 * @param id its id; etcd's tools show it in hexadecimal
 * @param name its name; empty until it has run
 * @param peerUrls its peer URLs
 * @param clientUrls its client URLs
 * @param learner whether it does not vote yet
 * @param leader whether it leads
 */
public record KvMember(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner,
		boolean leader) {

	/**
	 * Copies the lists.
	 */
	public KvMember {
		peerUrls = List.copyOf(peerUrls);
		clientUrls = List.copyOf(clientUrls);
	}

}
