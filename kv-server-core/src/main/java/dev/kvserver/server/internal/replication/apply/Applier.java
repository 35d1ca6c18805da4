package dev.kvserver.server.internal.replication.apply;

import com.google.protobuf.Message;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed requests. Appliers form a chain: each checks one condition, such as
 * space or permissions, and passes the request to the next.
 */
interface Applier {

	/**
	 * Applies a request. Apply thread only.
	 * @param request the request
	 * @param reply reads data for the response
	 * @return the response with the revision in its header, or {@code null} if it is sent
	 * later, through {@link ResponseBuilder#compaction()}
	 * @throws dev.kvserver.api.EtcdException the error for the client; the state is
	 * unchanged
	 */
	Message.@Nullable Builder apply(InternalRaftRequest request, ResponseBuilder reply);

}
