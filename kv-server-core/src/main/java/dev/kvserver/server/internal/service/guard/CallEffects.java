package dev.kvserver.server.internal.service.guard;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.Keys;
import dev.kvserver.proto.replicapb.LeaseKeys;
import dev.kvserver.server.extension.KvEffect;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.service.auth.CallerIdentity;
import dev.kvserver.server.internal.service.auth.StreamAccess;
import dev.kvserver.server.internal.service.lease.RevocationCondition;

import static java.util.Objects.requireNonNull;

/** Describes the requests of one call. Created in the context of the call. */
final class CallEffects {

	/**
	 * A transaction can name many leases. If their keys exceed this number of ranges, the
	 * request counts as affecting all keys.
	 */
	private static final int MAX_LEASED_RANGES = 10_000;

	private final @Nullable CallerIdentity caller = CallerIdentity.CURRENT.get();

	private final @Nullable LeaseLookup leases = LeaseLookup.CURRENT.get();

	private final ServerCall<?, ?> call;

	private final Metadata headers;

	/** Records the keys for which a revocation was checked; null when only auditing. */
	private final @Nullable RevocationCondition condition;

	/** The latest name that {@link #user()} has found, or an empty string. */
	private volatile String knownUser = "";

	CallEffects(ServerCall<?, ?> call, Metadata headers, @Nullable RevocationCondition condition) {
		this.condition = condition;
		this.call = call;
		this.headers = headers;
	}

	String method() {
		return this.call.getMethodDescriptor().getFullMethodName();
	}

	String principal() {
		return (this.caller != null) ? this.caller.principal() : "";
	}

	/** See {@link CallerIdentity#stream()}. */
	@Nullable StreamAccess stream() {
		return (this.caller != null) ? this.caller.stream() : null;
	}

	/** See {@link KvEffect#user()}. */
	String user() {
		String user = requireNonNull(this.caller, "an interceptor has dropped the context").user(this.call,
				this.headers);
		this.knownUser = user;
		return user;
	}

	/** A stream outlives its token, after which the user can no longer be looked up. */
	private String rememberedUser() {
		String known = this.knownUser;
		return known.isEmpty() ? user() : known;
	}

	/**
	 * Describes a request.
	 * @throws dev.kvserver.api.EtcdException {@code NESTED_TOO_DEEP}
	 */
	KvEffect of(Object request) {
		return new RequestEffect(MethodEffects.kind(method(), request), MethodEffects.effect(method(), request));
	}

	/**
	 * Describes an optional part of a response, which the caller only receives if the
	 * guard allows this effect.
	 */
	KvEffect of(CallKind kind, Effect part) {
		return new RequestEffect(kind, part);
	}

	/** Describes the keys that an open stream goes on reading. */
	KvEffect ofOpenRead(Effect read) {
		return new RequestEffect(CallKind.READ, read) {

			@Override
			public String user() {
				return rememberedUser();
			}

		};
	}

	/** As in RBAC checks, renewals and puts look up the keys without a read index. */
	private List<KvKeyRange> keysOf(Effect.LeaseAccess access) {
		LeaseKeys found = requireNonNull(this.leases, "an interceptor has dropped the context").read(access.id(),
				access.operation() != Operation.USE_LEASE);
		if (access.operation() == Operation.DELETE && this.condition != null) {
			this.condition.expect(found);
		}
		return found.getAbridged() ? List.of(new KvKeyRange(found.getKeys(0), Keys.after(found.getKeys(1))))
				: found.getKeysList().stream().map(MethodEffects::single).toList();
	}

	private class RequestEffect implements KvEffect {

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
		public String principal() {
			return CallEffects.this.principal();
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
				if (access.operation() == operation) {
					if (found.size() > MAX_LEASED_RANGES) {
						return List.of(KvKeyRange.ofPrefix(ByteString.EMPTY));
					}
					found.addAll(keysOf(access));
				}
			}
			return Collections.unmodifiableList(found);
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
