package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import io.grpc.Status;

import dev.kvserver.api.Clock;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;

/**
 * The keys {@code fences/<id>}. A write that requires the absence of its fence can be
 * stopped while it is in flight. Thread-safe.
 */
final class Fences {

	/** Far longer than any server or connection holds back a request. */
	private static final Duration TIME_TO_LIVE = Duration.ofHours(1);

	private volatile boolean denied;

	private final Sender sender;

	private final ExpiringLeases expiring;

	private final Clock clock;

	Fences(Sender sender, ExpiringLeases expiring, Clock clock) {
		this.sender = sender;
		this.expiring = expiring;
		this.clock = clock;
	}

	/** Whether the user has turned out to have no permission for these keys. */
	boolean areDenied() {
		return this.denied;
	}

	/** Returns a transaction that also requires the absence of a fence. */
	static TxnRequest guard(TxnRequest request, long id) {
		return request.toBuilder().addCompare(Requests.createdAt(key(id), 0)).build();
	}

	/**
	 * Whether a guarded transaction may have failed solely because of its fence
	 * comparison.
	 */
	CompletableFuture<Boolean> isGuardRefused(long id, Throwable failure) {
		if (!isPermissionDenied(failure)) {
			return CompletableFuture.completedFuture(Futures.failedWith(failure, EtcdError.TOO_MANY_OPS));
		}
		return this.sender.range(Requests.range(key(id))).handle((absent, readFailure) -> {
			boolean refused = readFailure != null && isPermissionDenied(readFailure);
			if (refused) {
				this.denied = true;
			}
			return refused;
		});
	}

	/** Writes a fence. The result tells whether it certainly exists. */
	CompletableFuture<Boolean> raise(long id, Failovers.Attempts attempts) {
		return this.expiring.take(List.of(this.clock.now().plus(TIME_TO_LIVE)), 0).use((leases) -> {
			PutRequest put = Requests.put(key(id), ByteString.EMPTY, leases.get(0));
			return attempts.repeat(() -> this.sender.put(put));
		}).handle((response, failure) -> failure == null);
	}

	private static boolean isPermissionDenied(Throwable failure) {
		return Futures.unwrap(failure) instanceof KvException known && known.code() == Status.Code.PERMISSION_DENIED;
	}

	private static ByteString key(long id) {
		return Keys.of("fences/" + Long.toHexString(id));
	}

}
