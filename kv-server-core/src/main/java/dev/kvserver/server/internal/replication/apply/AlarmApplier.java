package dev.kvserver.server.internal.replication.apply;

import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import org.jspecify.annotations.Nullable;

/**
 * Rejects requests while an alarm is active. CORRUPT blocks all changes. NOSPACE blocks
 * the requests that need space, unless they use the space that {@link SpaceQuota}
 * reserves for locks. Alarms can always be disarmed (etcd-contract section 2.12).
 */
final class AlarmApplier implements Applier {

	private final AlarmStore alarms;

	private final Applier next;

	AlarmApplier(AlarmStore alarms, Applier next) {
		this.alarms = alarms;
		this.next = next;
	}

	@Override
	public Message.@Nullable Builder apply(InternalRaftRequest request, ResponseBuilder reply) {
		if (this.alarms.isStored(AlarmType.CORRUPT) && changesData(request)) {
			throw EtcdError.CORRUPT.exception();
		}
		if (this.alarms.isStored(AlarmType.NOSPACE) && !request.getHeader().getUsesReserve()
				&& Effect.of(request).cost().storedBytes() > 0) {
			throw EtcdError.NO_SPACE.exception();
		}
		return this.next.apply(request, reply);
	}

	private static boolean changesData(InternalRaftRequest request) {
		return request.hasPut() || request.hasDeleteRange() || request.hasTxn() || request.hasCompaction()
				|| request.hasLeaseGrant() || request.hasLeaseRevoke() || request.hasLeaseExpire();
	}

}
