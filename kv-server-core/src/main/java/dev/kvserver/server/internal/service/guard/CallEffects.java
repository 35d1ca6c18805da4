package dev.kvserver.server.internal.service.guard;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.service.rpc.Caller;

import static java.util.Objects.requireNonNull;

/** Describes the requests of one call. Created in the context of the call. */
final class CallEffects {

	private final @Nullable Caller caller = Caller.CURRENT.get();

	private final @Nullable LeaseLookup leases = LeaseLookup.CURRENT.get();

	private final ServerCall<?, ?> call;

	private final Metadata headers;

	CallEffects(ServerCall<?, ?> call, Metadata headers) {
		this.call = call;
		this.headers = headers;
	}

	String method() {
		return this.call.getMethodDescriptor().getFullMethodName();
	}

	/** See {@link KvEffect#user()}. */
	String user() {
		return requireNonNull(this.caller, "an interceptor has dropped the context").user(this.call, this.headers);
	}

	/**
	 * Describes a request.
	 * @throws dev.kvserver.api.EtcdException {@code NESTED_TOO_DEEP}
	 */
	KvEffect of(Object request) {
		return new RequestEffect(MethodEffects.kind(method(), request), MethodEffects.effect(method(), request));
	}

	private List<KvKeyRange> keysOf(long lease) {
		return requireNonNull(this.leases, "an interceptor has dropped the context").ranges(lease);
	}

	private final class RequestEffect implements KvEffect {

		private final CallKind kind;

		private final Effect effect;

		private final Map<Operation, List<KvKeyRange>> ranges = new EnumMap<>(Operation.class);

		RequestEffect(CallKind kind, Effect effect) {
			this.kind = kind;
			this.effect = effect;
		}

		@Override
		public String user() {
			return CallEffects.this.user();
		}

		@Override
		public String method() {
			return CallEffects.this.method();
		}

		@Override
		public List<KvKeyRange> ranges(Operation operation) {
			return this.ranges.computeIfAbsent(operation, this::collect);
		}

		private List<KvKeyRange> collect(Operation operation) {
			List<KvKeyRange> found = new ArrayList<>();
			for (Effect.KeyAccess access : this.effect.keys()) {
				if (access.operation() == operation) {
					found.add(access.range());
				}
			}
			for (Effect.LeaseAccess access : this.effect.leases()) {
				// Attaching a key does nothing to the other keys of the lease.
				if (access.operation() == operation && operation != Operation.ATTACH) {
					found.addAll(keysOf(access.id()));
				}
			}
			return Collections.unmodifiableList(found);
		}

		@Override
		public long storedBytes() {
			return this.effect.cost().storedBytes();
		}

		@Override
		public boolean grantsLease() {
			return this.effect.grantsLease();
		}

		@Override
		public boolean isReadOnly() {
			return this.kind.isReadOnly();
		}

		@Override
		public boolean isAdministrative() {
			return this.kind.isAdministrative();
		}

	}

}
