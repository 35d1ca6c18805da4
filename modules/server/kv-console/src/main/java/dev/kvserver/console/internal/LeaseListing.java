package dev.kvserver.console.internal;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.inspectpb.LeaseState;
import dev.kvserver.proto.inspectpb.LeasesRequest;
import dev.kvserver.proto.inspectpb.LeasesResponse;
import dev.kvserver.server.internal.service.auth.CallerRanges;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyPage;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.Lessor;

/** Lists leases. Visits all of them, but only keeps those of one page. */
final class LeaseListing {

	private static final int MAX_KEYS = 20;

	private LeaseListing() {
	}

	static LeasesResponse read(Lessor lessor, CallerRanges caller, LeasesRequest request) {
		KeyRanges readable = new KeyRanges(caller.readable());
		KeyPage page = new KeyPage(request.getLimit());
		long firstId = request.hasFirstId() ? request.getFirstId() : Long.MIN_VALUE;
		NavigableMap<Long, LeaseState> found = new TreeMap<>();
		long count = 0;
		for (Lease lease : lessor.leases()) {
			boolean wanted = lease.id() >= firstId && (found.size() <= page.limit() || lease.id() < found.lastKey());
			List<byte[]> keys = (wanted || !caller.root()) ? lease.keys().stream().filter(readable::contains).toList()
					: List.of();
			if (caller.root() || !keys.isEmpty()) {
				count++;
				if (wanted) {
					found.put(lease.id(), state(lease, keys));
				}
				if (found.size() > page.limit() + 1) {
					found.pollLastEntry();
				}
			}
		}
		LeasesResponse.Builder response = LeasesResponse.newBuilder().setLeaseCount(count);
		for (LeaseState lease : found.values()) {
			if (page.isFull()) {
				return response.setNextId(lease.getId()).build();
			}
			response.addLeases(lease);
			page.add(lease.getKeysList().stream().mapToLong(ByteString::size).sum());
		}
		return response.build();
	}

	private static LeaseState state(Lease lease, List<byte[]> keys) {
		LeaseState.Builder state = LeaseState.newBuilder()
			.setId(lease.id())
			.setGrantedSeconds(lease.ttlSeconds())
			.setKeyCount(keys.size());
		KeyPage.first(MAX_KEYS, keys, (key) -> key.length).forEach((key) -> state.addKeys(Bytes.wrap(key)));
		return state.build();
	}

}
