package dev.kvserver.server.internal.replication.apply;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.AlarmMember;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.internal.store.storage.Bucket;
import dev.kvserver.server.internal.store.storage.Storage;
import dev.kvserver.server.internal.store.storage.WriteBatch;
import dev.kvserver.server.internal.support.metrics.LimitedLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The active alarms (etcd-contract section 2.12). The apply thread changes them, any
 * thread can read them.
 */
public final class AlarmStore {

	private static final Logger logger = LimitedLogger.getLogger(AlarmStore.class);

	private static final byte[] NO_VALUE = {};

	private volatile List<AlarmMember> active = List.of();

	/** Supplies the temporary alarm of this member, which is never stored. */
	private volatile Supplier<@Nullable AlarmMember> temporary = () -> null;

	/** All alarms that have been active since startup. */
	private final Set<AlarmMember> seen = new CopyOnWriteArraySet<>();

	/**
	 * Loads the stored alarms. Called before the apply thread starts. Blocks on the disk.
	 */
	public static AlarmStore load(Storage storage) {
		AlarmStore alarms = new AlarmStore();
		List<AlarmMember> stored = new ArrayList<>();
		try (Storage.Scan scan = storage.scan(Bucket.ALARM, new byte[0], null)) {
			while (scan.next()) {
				stored.add(AlarmMember.parseFrom(scan.key()));
			}
		}
		catch (InvalidProtocolBufferException ex) {
			throw new StorageException("a stored alarm cannot be read", ex);
		}
		alarms.active = List.copyOf(stored);
		alarms.seen.addAll(stored);
		return alarms;
	}

	/** The log entry that raises or disarms an alarm for a member. */
	public static InternalRaftRequest request(AlarmRequest.AlarmAction action, AlarmType type, long memberId) {
		return InternalRaftRequest.newBuilder()
			.setAlarm(AlarmRequest.newBuilder().setAction(action).setAlarm(type).setMemberID(memberId))
			.build();
	}

	/**
	 * Returns the active alarms of a type. Any thread.
	 * @param type the type, {@code NONE} for all
	 * @return the alarms, in the order they were raised, each once
	 */
	public List<AlarmMember> active(AlarmType type) {
		AlarmMember own = temporary();
		return Stream.concat(this.active.stream(), Stream.ofNullable(own))
			.filter((alarm) -> type == AlarmType.NONE || alarm.getAlarm() == type)
			.distinct()
			.toList();
	}

	/**
	 * Whether a log entry has raised an alarm of this type for any member. It is safe to
	 * let such an alarm decide how a request is applied, since replaying the log raises
	 * the same alarm again. Any thread.
	 */
	public boolean isStored(AlarmType type) {
		List<AlarmMember> all = this.active;
		for (int i = 0; i < all.size(); i++) {
			if (all.get(i).getAlarm() == type) {
				return true;
			}
		}
		return false;
	}

	/**
	 * Whether a log entry has raised exactly this alarm, with the same type and member.
	 * Any thread.
	 */
	public boolean isStored(AlarmMember alarm) {
		return this.active.contains(alarm);
	}

	/**
	 * Sets a temporary alarm for this member. It is reported like other alarms, but
	 * clients cannot disarm it. The alarm is not replicated, so any request that it
	 * blocks must be rejected before the request is logged. Any thread.
	 * @param alarm returns the alarm, {@code null} while there is none; called by any
	 * thread, must not block
	 */
	public void setTemporary(Supplier<@Nullable AlarmMember> alarm) {
		this.temporary = alarm;
	}

	private @Nullable AlarmMember temporary() {
		AlarmMember alarm = this.temporary.get();
		if (alarm != null) {
			this.seen.add(alarm);
		}
		return alarm;
	}

	/**
	 * Returns all alarms that have been active since startup. Any thread.
	 * @return the alarms, disarmed or not, each once
	 */
	public List<AlarmMember> seen() {
		temporary();
		return List.copyOf(this.seen);
	}

	/**
	 * Rejects a request that an alarm blocks. CORRUPT blocks all changes. NOSPACE blocks
	 * the requests that need space, unless they use the space that {@link SpaceQuota}
	 * reserves for locks. Alarms can always be disarmed.
	 */
	void check(InternalRaftRequest request) {
		if (isStored(AlarmType.CORRUPT) && changesData(request)) {
			throw EtcdError.CORRUPT.exception();
		}
		if (isStored(AlarmType.NOSPACE) && !request.getHeader().getUsesReserve()
				&& Effect.of(request).cost().storedBytes() > 0) {
			throw EtcdError.NO_SPACE.exception();
		}
	}

	private static boolean changesData(InternalRaftRequest request) {
		return request.hasPut() || request.hasDeleteRange() || request.hasTxn() || request.hasCompaction()
				|| request.hasLeaseGrant() || request.hasLeaseRevoke() || request.hasLeaseExpire();
	}

	/** Raises or disarms an alarm. Returns the alarms for the response. */
	List<AlarmMember> apply(AlarmRequest request, WriteBatch batch) {
		AlarmMember alarm = AlarmMember.newBuilder()
			.setMemberID(request.getMemberID())
			.setAlarm(request.getAlarm())
			.build();
		boolean raised = this.active.contains(alarm);
		return switch (request.getAction()) {
			case GET -> active(request.getAlarm());
			case ACTIVATE -> {
				if (alarm.getAlarm() == AlarmType.NONE) {
					yield List.of();
				}
				if (!raised) {
					logger.warn("The alarm {} was raised", describe(alarm));
					batch.put(Bucket.ALARM, alarm.toByteArray(), NO_VALUE);
					List<AlarmMember> more = new ArrayList<>(this.active);
					more.add(alarm);
					this.active = List.copyOf(more);
					this.seen.add(alarm);
				}
				yield List.of(alarm);
			}
			case DEACTIVATE -> {
				if (!raised) {
					yield List.of();
				}
				logger.info("The alarm {} was disarmed", describe(alarm));
				batch.delete(Bucket.ALARM, alarm.toByteArray());
				this.active = this.active.stream().filter((other) -> !other.equals(alarm)).toList();
				yield List.of(alarm);
			}
			case UNRECOGNIZED -> List.of();
		};
	}

	private static String describe(AlarmMember alarm) {
		long id = alarm.getMemberID();
		return alarm.getAlarm() + ((id == 0) ? " of the cluster" : " of member " + Long.toHexString(id));
	}

}
