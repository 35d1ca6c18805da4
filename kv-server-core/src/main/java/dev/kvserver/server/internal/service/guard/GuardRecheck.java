package dev.kvserver.server.internal.service.guard;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvGuard;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import dev.kvserver.server.internal.store.key.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * Asks a guard again about the keys that a stream goes on reading: those of its open
 * watchers, or those of the election that it observes. Thread-safe.
 */
final class GuardRecheck {

	private final KvGuard guard;

	private final CallEffects effects;

	private final StreamAccess access;

	/** What an Observe call reads; {@code null} for a watch, and before the request. */
	private volatile @Nullable Effect election;

	private GuardRecheck(KvGuard guard, CallEffects effects, StreamAccess access) {
		this.guard = guard;
		this.effects = effects;
		this.access = access;
	}

	/**
	 * Adds the check to the current call, before its service starts. Returns {@code null}
	 * if the call needs none. Renewals need none, since the guard sees each of them.
	 */
	static @Nullable GuardRecheck register(KvGuard guard, CallEffects effects) {
		StreamAccess access = effects.stream();
		if (access == null || effects.method().equals(LeaseGrpc.getLeaseKeepAliveMethod().getFullMethodName())) {
			return null;
		}
		if (effects.method().equals(WatchGrpc.getWatchMethod().getFullMethodName())) {
			access.requireWatchers();
		}
		GuardRecheck recheck = new GuardRecheck(guard, effects, access);
		access.add("a guard", recheck::isStillAllowed);
		return recheck;
	}

	/** Notes the only request of the call, which the guard has allowed. */
	void admitted(Object request) {
		this.election = MethodEffects.effect(this.effects.method(), request);
	}

	private boolean isStillAllowed() {
		Effect observed = this.election;
		try {
			return (observed != null) ? allows(observed)
					: this.access.watchers().distinct().map(GuardRecheck::reading).allMatch(this::allows);
		}
		catch (EtcdException ex) {
			// The guard has asked for the user for the first time, and the token has
			// ended meanwhile. Only a new stream can tell who the caller is.
			if (ex.error() == EtcdError.INVALID_AUTH_TOKEN) {
				return false;
			}
			throw ex;
		}
	}

	private boolean allows(Effect read) {
		return this.guard.allows(this.effects.ofOpenRead(read));
	}

	private static Effect reading(KeyRange range) {
		return new Effect().add(Operation.READ, new KvKeyRange(ByteString.copyFrom(range.start()), rangeEnd(range)));
	}

	private static ByteString rangeEnd(KeyRange range) {
		if (range.isSingle()) {
			return ByteString.EMPTY;
		}
		byte[] end = range.end();
		return (end != null) ? ByteString.copyFrom(end) : Keys.OPEN_END;
	}

}
