package dev.kvserver.server.report;

import java.util.List;

/**
 * A member of a cluster, or a single server.
 */
public interface KvMember {

	/** Its id; etcd's tools show it in hexadecimal. */
	long id();

	/** Its name; empty until the member has started for the first time. */
	String name();

	/** Its peer URLs. */
	List<String> peerUrls();

	/** Its client URLs. */
	List<String> clientUrls();

	/** Whether the member is a learner, which does not vote yet. */
	boolean learner();

	/** Whether it leads. */
	boolean leader();

}
