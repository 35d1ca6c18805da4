package dev.kvserver.conformance.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;

import dev.kvserver.proto.etcdserverpb.ResponseHeader;

/**
 * Checks that the revision of a member never goes back, also across its restarts: a
 * response has at least the revision of each one that the member had sent before the
 * request. Any thread.
 */
final class RevisionMonitor {

	/** By the ID of the member, so that a replacement starts anew. */
	private final Map<Long, Long> highest = new ConcurrentHashMap<>();

	/**
	 * Makes a call and checks its response.
	 * @param <T> the type of the response
	 * @param call sends the request and blocks until there is a response
	 * @param header returns the header of the response
	 * @return the response
	 */
	<T> T check(Supplier<T> call, Function<T, ResponseHeader> header) {
		Map<Long, Long> before = new HashMap<>(this.highest);
		T response = call.get();
		long member = header.apply(response).getMemberId();
		long revision = header.apply(response).getRevision();
		if (revision < before.getOrDefault(member, 0L)) {
			throw new AssertionError("Member %x had shown revision %d, and has gone back to %d: %s".formatted(member,
					before.get(member), revision, response));
		}
		this.highest.merge(member, revision, Math::max);
		return response;
	}

}
