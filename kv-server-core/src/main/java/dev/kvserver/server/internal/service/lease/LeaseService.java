package dev.kvserver.server.internal.service.lease;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;

import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseLeasesRequest;
import dev.kvserver.proto.etcdserverpb.LeaseLeasesResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeResponse;
import dev.kvserver.proto.etcdserverpb.LeaseStatus;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.kvserver.server.internal.replication.apply.RequestCost;
import dev.kvserver.server.internal.replication.apply.SpaceQuota;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.Proposer;
import dev.kvserver.server.internal.service.auth.Authorizer;
import dev.kvserver.server.internal.service.rpc.LargeResponses;
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.service.rpc.ResponseHeaders;
import dev.kvserver.server.internal.service.rpc.UnaryCompletion;
import dev.kvserver.server.internal.store.auth.Credentials;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.lease.Lease;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.support.memory.MemoryBudget;

/**
 * {@code etcdserverpb.Lease}. Changes go through the log; reads and renewals use the
 * {@link Lessor}.
 */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {

	/** Responses with more leases or keys are not built on the event loop. */
	static final int MAX_SMALL_RESPONSE = 1000;

	/**
	 * The memory overhead per key or lease in a response, excluding the key's own bytes.
	 */
	private static final long ELEMENT_BYTES = 64;

	/** Larger responses wait for memory. */
	private static final long MAX_SMALL_RESPONSE_BYTES = 128 << 10;

	private final Lessor lessor;

	private final Proposer proposer;

	private final ResponseHeaders headers;

	private final LeaseTimes times;

	private final SpaceQuota quota;

	private final Executor readers;

	private final LargeResponses large;

	private final Authorizer authorizer;

	/** The open keep-alive streams. */
	private final OpenCalls streams = new OpenCalls();

	private final RenewalLimit renewals;

	/**
	 * Creates the service.
	 * @param lessor the leases
	 * @param proposer adds requests to the log
	 * @param headers creates response headers
	 * @param times the remaining time of leases
	 * @param quota the store's size limit
	 * @param readers builds large responses; bounded, may reject tasks
	 * @param memory the memory budget for responses
	 * @param proposalBytes the memory for writes that wait for the log
	 * @param authorizer checks permissions
	 */
	public LeaseService(Lessor lessor, Proposer proposer, ResponseHeaders headers, LeaseTimes times, SpaceQuota quota,
			Executor readers, MemoryBudget memory, long proposalBytes, Authorizer authorizer) {
		this.lessor = lessor;
		this.proposer = proposer;
		this.headers = headers;
		this.times = times;
		this.quota = quota;
		this.readers = readers;
		this.large = new LargeResponses(memory, readers);
		this.renewals = new RenewalLimit(proposalBytes, this.streams::size);
		this.authorizer = authorizer;
	}

	/**
	 * Ends all current and future keep-alive streams with {@code STOPPED}, so that
	 * clients renew their leases elsewhere. Any thread.
	 */
	public void drain() {
		this.streams.drain();
	}

	/** The number of open keep-alive streams. */
	int openStreams() {
		return this.streams.size();
	}

	@Override
	public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> observer) {
		UnaryCompletion<LeaseGrantResponse> completion = new UnaryCompletion<>(observer);
		Credentials caller = this.authorizer.ofCall();
		grant(request, this.lessor, this.quota, () -> this.authorizer.mayUseReserve(caller),
				(grant) -> this.authorizer.propose(this.proposer, caller, grant, completion), completion);
	}

	/**
	 * Grants a lease. Before the request is logged, an ID is generated if it has none,
	 * and the minimum TTL is enforced. This ensures that all members use the same values.
	 * Any thread.
	 * @param request the request
	 * @param lessor determines the TTL
	 * @param quota the store's size limit
	 * @param mayUseReserve whether the caller is allowed to use the store's reserved
	 * space
	 * @param proposer proposes the request on behalf of the caller, or rejects it
	 * @param completion receives the error if the request is rejected
	 */
	public static void grant(LeaseGrantRequest request, Lessor lessor, SpaceQuota quota, BooleanSupplier mayUseReserve,
			Consumer<InternalRaftRequest.Builder> proposer, Completion completion) {
		RequestStep.now(completion, () -> {
			InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder();
			long bytes = RequestCost.LEASE.storedBytes();
			if (request.getWantsReserve() && mayUseReserve.getAsBoolean() && quota.hasReserveFor(bytes)) {
				entry.getHeaderBuilder().setUsesReserve(true);
			}
			else {
				quota.require(bytes);
			}
			quota.add(bytes);
			LeaseGrantRequest.Builder complete = request.toBuilder().setTTL(lessor.ttlToGrant(request.getTTL()));
			if (request.getID() == 0) {
				complete.setID(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
			}
			proposer.accept(entry.setLeaseGrant(complete));
		});
	}

	@Override
	public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> observer) {
		UnaryCompletion<LeaseRevokeResponse> completion = new UnaryCompletion<>(observer);
		InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder().setLeaseRevoke(request);
		RevocationCondition.current().addTo(entry);
		RequestStep.now(completion,
				() -> this.authorizer.propose(this.proposer, this.authorizer.ofCall(), entry, completion));
	}

	@Override
	public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> observer) {
		KeepAliveStream stream = new KeepAliveStream(this.lessor, this.headers, this.times,
				(ServerCallStreamObserver<LeaseKeepAliveResponse>) observer, this.streams::remove, this.authorizer,
				this.readers, this.renewals);
		this.streams.add(stream, stream::drain);
		stream.open();
		return stream;
	}

	@Override
	public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> observer) {
		Credentials credentials = this.authorizer.ofCall();
		Completion completion = new UnaryCompletion<>(observer);
		if (this.times.requestTimeToLive(request,
				Completion.of(
						(response) -> respond(request, (LeaseTimeToLiveResponse) response, credentials, completion),
						completion::failed))) {
			return;
		}
		Lease lease = this.lessor.find(request.getID());
		LeaseTimeToLiveResponse time = LeaseTimes.timeToLive(request.getID(), lease, this.times.nanoTime())
			.setHeader(this.headers.current())
			.build();
		if (lease != null && request.getKeys()) {
			run(lease.keyCount(), completion, () -> respondWithKeys(time, lease::keys, credentials, completion));
		}
		else {
			RequestStep.now(completion, () -> completion.done(time));
		}
	}

	@Override
	public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> observer) {
		Credentials credentials = this.authorizer.ofCall();
		// With auth enabled, the permission for every attached key is checked, so the
		// request always counts as large.
		int size = this.authorizer.state().enabled() ? Integer.MAX_VALUE : this.lessor.count();
		Completion completion = new UnaryCompletion<>(observer);
		run(size, completion, () -> {
			this.authorizer.checkLeases(credentials, this.lessor.leases());
			long bytes = this.lessor.count() * ELEMENT_BYTES;
			if (bytes <= MAX_SMALL_RESPONSE_BYTES) {
				completion.done(leases());
			}
			else {
				this.large.read(bytes, completion, (counted) -> {
					this.authorizer.checkLeases(credentials, this.lessor.leases());
					counted.memory().add(this.lessor.count() * ELEMENT_BYTES);
					counted.done(leases());
				});
			}
		});
	}

	/**
	 * Responds with the lease's keys. If the response has to wait for memory, the keys
	 * are not retained, but read again afterwards.
	 */
	private void respondWithKeys(LeaseTimeToLiveResponse time, Supplier<List<byte[]>> source, Credentials credentials,
			Completion completion) {
		List<byte[]> keys = source.get();
		this.authorizer.checkKeys(credentials, keys);
		long bytes = memoryBytes(keys);
		if (bytes <= MAX_SMALL_RESPONSE_BYTES) {
			completion.done(withKeys(time, keys));
			return;
		}
		this.large.read(bytes, completion, (counted) -> {
			List<byte[]> current = source.get();
			this.authorizer.checkKeys(credentials, current);
			counted.memory().add(memoryBytes(current));
			counted.done(withKeys(time, current));
		});
	}

	/**
	 * Estimates the memory for a response. Each key's bytes count twice, since the whole
	 * response is encoded at once.
	 */
	private static long memoryBytes(List<byte[]> keys) {
		long bytes = 0;
		for (byte[] key : keys) {
			bytes += ELEMENT_BYTES + 2L * key.length;
		}
		return bytes;
	}

	private LeaseTimeToLiveResponse withKeys(LeaseTimeToLiveResponse time, List<byte[]> keys) {
		LeaseTimeToLiveResponse.Builder response = time.toBuilder().setHeader(this.headers.current());
		for (byte[] key : keys) {
			response.addKeys(Bytes.wrap(key));
		}
		return response.build();
	}

	private LeaseLeasesResponse leases() {
		LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder().setHeader(this.headers.current());
		for (long id : this.lessor.idsByRemaining(this.times.nanoTime())) {
			response.addLeases(LeaseStatus.newBuilder().setID(id));
		}
		return response.build();
	}

	private void run(int size, Completion completion, Runnable step) {
		if (size <= MAX_SMALL_RESPONSE) {
			RequestStep.now(completion, step);
		}
		else {
			RequestStep.unlessAbandoned(this.readers, completion, step);
		}
	}

	/**
	 * Completes a request with the leader's response, if the caller has permission.
	 */
	private void respond(LeaseTimeToLiveRequest request, LeaseTimeToLiveResponse leaderResponse,
			Credentials credentials, Completion completion) {
		LeaseTimeToLiveResponse.Builder response = leaderResponse.toBuilder();
		if (!request.getKeys() || response.getTTL() < 0) {
			completion.done(response.setHeader(this.headers.current()).build());
			return;
		}
		this.times.whenFresh(completion, () -> RequestStep.on(this.readers, completion, () -> {
			Lease lease = this.lessor.find(response.getID());
			respondWithKeys(leaderResponse, (lease != null) ? lease::keys : List::of, credentials, completion);
		}));
	}

}
