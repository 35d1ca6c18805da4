package dev.kvserver.server.internal.service.lease;

import java.util.Objects;

import com.google.common.primitives.Longs;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.replicapb.LeaseKeys;
import dev.kvserver.server.internal.store.lease.Lease;

/**
 * The keys that a lease had when the guards allowed its revocation. More keys can be
 * attached before the revocation is applied, so the log entry carries a hash of the
 * expected keys. Each call has its own instance, and uses it on one thread at a time.
 */
public final class RevocationCondition {

	private static final Context.Key<@Nullable RevocationCondition> CURRENT = Context.key("kv-revocation-condition");

	private static final Metadata.Key<String> HEADER = Metadata.Key.of("kv-lease-keys",
			Metadata.ASCII_STRING_MARSHALLER);

	/** The hash of the expected keys, or 0 if the lease may have any keys. */
	private volatile long hash;

	private RevocationCondition(long hash) {
		this.hash = hash;
	}

	/**
	 * Returns the condition of the current call, or a no-op condition if the call is not
	 * a revocation.
	 */
	public static RevocationCondition current() {
		RevocationCondition condition = CURRENT.get();
		return (condition != null) ? condition : new RevocationCondition(0);
	}

	/**
	 * An interceptor that creates the condition for a revocation call. If a replica has
	 * forwarded the call, the condition is initialized from that replica's header. A
	 * client can send the header, too, but that only restricts the client's own call.
	 */
	public static <Q, A> ServerCall.Listener<Q> provide(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		if (!call.getMethodDescriptor()
			.getFullMethodName()
			.equals(LeaseGrpc.getLeaseRevokeMethod().getFullMethodName())) {
			return next.startCall(call, headers);
		}
		Long forwarded = Longs.tryParse(Objects.requireNonNullElse(headers.get(HEADER), ""));
		RevocationCondition condition = new RevocationCondition((forwarded != null) ? forwarded : 0);
		return Contexts.interceptCall(Context.current().withValue(CURRENT, condition), call, headers, next);
	}

	/**
	 * Records the keys that a guard checks.
	 * @throws dev.kvserver.api.EtcdException {@code LEASE_KEYS_CHANGED} if an earlier
	 * guard has checked different keys
	 */
	public void expect(LeaseKeys keys) {
		long expected = Lease.hash(keys);
		if (this.hash != 0 && this.hash != expected) {
			throw EtcdError.LEASE_KEYS_CHANGED.exception();
		}
		this.hash = expected;
	}

	/** Adds this condition to the metadata of a forwarded call. */
	public void addTo(Metadata headers) {
		if (this.hash != 0) {
			headers.put(HEADER, Long.toString(this.hash));
		}
	}

	void addTo(InternalRaftRequest.Builder entry) {
		if (this.hash != 0) {
			entry.getHeaderBuilder().setLeaseKeysHash(this.hash);
		}
	}

}
