package dev.kvserver.server.internal.service.guard;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.internal.LockKeys;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.inspectpb.DifferenceRequest;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3electionpb.LeaderKey;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.replication.apply.Effect;
import dev.kvserver.server.internal.replication.apply.TxnReader;
import dev.kvserver.server.internal.service.kv.RequestChecks;
import dev.kvserver.server.internal.service.watch.WatchRequests;

/**
 * Declares the {@link Effect} of each method of the client port. A test fails for a
 * method that is missing. Services of the application have no effect that the server
 * knows of. Any thread; no method blocks.
 */
public final class MethodEffects {

	private static final Map<String, CallKind> KINDS = new HashMap<>();

	private static final Map<String, BiConsumer<Effect, Object>> KEYS = new HashMap<>();

	static final KvKeyRange ALL_KEYS = KvKeyRange.ofPrefix(ByteString.EMPTY);

	/** A key with this suffix sorts after the key's companion keys of the v2 API. */
	private static final ByteString AFTER_COMPANIONS = ByteString.copyFrom(new byte[] { 1 });

	static {
		declareKeysAndLeases();
		declareCoordination();
		declareInspection();
		declareOthers();
	}

	private MethodEffects() {
	}

	private static void declareKeysAndLeases() {
		declare(KVGrpc.getRangeMethod(), CallKind.READ, Effect::add);
		declare(KVGrpc.getRangeStreamMethod(), CallKind.READ, Effect::add);
		declare(KVGrpc.getPutMethod(), CallKind.WRITE, Effect::add);
		declare(KVGrpc.getDeleteRangeMethod(), CallKind.WRITE, Effect::add);
		declare(KVGrpc.getTxnMethod(), CallKind.WRITE, (effect, request) -> {
			RequestChecks.checkNesting(request);
			effect.add(request);
		});
		declare(WatchGrpc.getWatchMethod(), CallKind.READ, (effect, request) -> {
			WatchCreateRequest create = request.getCreateRequest();
			effect.add(Operation.READ, new KvKeyRange(WatchRequests.key(create), create.getRangeEnd()));
		});
		declare(LeaseGrpc.getLeaseGrantMethod(), CallKind.WRITE, (effect, request) -> effect.addGrant());
		declare(LeaseGrpc.getLeaseRevokeMethod(), CallKind.WRITE,
				(effect, request) -> effect.addLease(Operation.DELETE, request.getID()));
		declare(LeaseGrpc.getLeaseKeepAliveMethod(), CallKind.READ,
				(effect, request) -> effect.addLease(Operation.USE_LEASE, request.getID()));
		declare(LeaseGrpc.getLeaseTimeToLiveMethod(), CallKind.READ, (effect, request) -> {
			if (request.getKeys()) {
				effect.addLease(Operation.READ, request.getID());
			}
		});
		declare(LeaseGrpc.SERVICE_NAME, CallKind.READ, "LeaseLeases");
	}

	/**
	 * As in etcd, the keys in these requests need not belong to a lock or an election.
	 */
	private static void declareCoordination() {
		declare(LockGrpc.getLockMethod(), CallKind.WRITE,
				(effect, request) -> contend(effect, request.getName(), request.getLease(), ByteString.EMPTY));
		declare(LockGrpc.getUnlockMethod(), CallKind.WRITE,
				(effect, request) -> effect.add(Operation.DELETE, single(request.getKey())));
		declare(ElectionGrpc.getCampaignMethod(), CallKind.WRITE,
				(effect, request) -> contend(effect, request.getName(), request.getLease(), request.getValue()));
		declare(ElectionGrpc.getProclaimMethod(), CallKind.WRITE,
				(effect, request) -> effect.addLeasedPut(candidate(effect, request.getLeader()), request.getValue()));
		declare(ElectionGrpc.getResignMethod(), CallKind.WRITE,
				(effect, request) -> effect.add(Operation.DELETE, candidate(effect, request.getLeader())));
		declareRead(ElectionGrpc.getLeaderMethod(), (request) -> queue(request.getName()));
		declareRead(ElectionGrpc.getObserveMethod(), (request) -> queue(request.getName()));
	}

	/** A canceled contender deletes its key, even if the key existed before the call. */
	private static void contend(Effect effect, ByteString name, long lease, ByteString value) {
		KvKeyRange own = (lease != 0) ? single(LockKeys.key(LockKeys.prefix(name), lease)) : queue(name);
		session(effect, lease).add(Operation.READ, queue(name)).addLeasedPut(own, value).add(Operation.DELETE, own);
	}

	/** Adds the comparison of a candidate's key, and returns that key. */
	private static KvKeyRange candidate(Effect effect, LeaderKey leader) {
		KvKeyRange key = single(leader.getKey());
		session(effect, leader.getLease()).add(Operation.READ, key);
		return key;
	}

	private static Effect session(Effect effect, long lease) {
		return (lease == 0) ? effect.addGrant() : effect.addLease(Operation.USE_LEASE, lease);
	}

	private static KvKeyRange queue(ByteString name) {
		return KvKeyRange.ofPrefix(LockKeys.prefix(name));
	}

	static KvKeyRange single(ByteString key) {
		return new KvKeyRange(key, ByteString.EMPTY);
	}

	private static void declareInspection() {
		declareRead(InspectGrpc.getChildrenMethod(), (request) -> KvKeyRange.ofPrefix(request.getPrefix()));
		declareRead(InspectGrpc.getSearchMethod(), (request) -> KvKeyRange.ofPrefix(request.getPrefix()));
		declareRead(InspectGrpc.getQueuesMethod(), (request) -> KvKeyRange.ofPrefix(request.getPrefix()));
		declareRead(InspectGrpc.getHistoryMethod(), (request) -> request.getExact() ? single(request.getPrefix())
				: KvKeyRange.ofPrefix(request.getPrefix()));
		declareRead(InspectGrpc.getDifferenceMethod(), MethodEffects::compared);
		declareRead(InspectGrpc.getLeasesMethod(), (request) -> ALL_KEYS);
		declare(InspectGrpc.getLoadMethod(), CallKind.ADMIN_READ,
				(effect, request) -> effect.add(Operation.READ, ALL_KEYS));
		declare(InspectGrpc.SERVICE_NAME, CallKind.READ, "Overview");
		declare(InspectGrpc.SERVICE_NAME, CallKind.ADMIN_WRITE, "BackUp");
	}

	private static KvKeyRange compared(DifferenceRequest request) {
		ByteString key = request.getPrefix();
		return request.getExact() ? new KvKeyRange(key, key.concat(AFTER_COMPANIONS)) : KvKeyRange.ofPrefix(key);
	}

	private static void declareOthers() {
		declare(KVGrpc.SERVICE_NAME, CallKind.ADMIN_WRITE, "Compact");
		declare(ClusterGrpc.SERVICE_NAME, CallKind.READ, "MemberList");
		declare(ClusterGrpc.SERVICE_NAME, CallKind.ADMIN_WRITE, "MemberAdd", "MemberRemove", "MemberUpdate",
				"MemberPromote");
		declare(MaintenanceGrpc.SERVICE_NAME, CallKind.READ, "Status");
		declare(MaintenanceGrpc.SERVICE_NAME, CallKind.ADMIN_READ, "Hash", "HashKV");
		declare(MaintenanceGrpc.SERVICE_NAME, CallKind.ADMIN_WRITE, "Alarm", "Defragment", "MoveLeader", "Downgrade");
		declare(MaintenanceGrpc.getSnapshotMethod(), CallKind.EXPORT,
				(effect, request) -> effect.add(Operation.READ, ALL_KEYS));
		declare(AuthGrpc.SERVICE_NAME, CallKind.LOGIN, "Authenticate");
		declare(AuthGrpc.SERVICE_NAME, CallKind.READ, "AuthStatus");
		declare(AuthGrpc.SERVICE_NAME, CallKind.ADMIN_READ, "UserGet", "UserList", "RoleGet", "RoleList");
		declare(AuthGrpc.SERVICE_NAME, CallKind.ADMIN_WRITE, "AuthEnable", "AuthDisable", "UserAdd", "UserDelete",
				"UserChangePassword", "UserGrantRole", "UserRevokeRole", "RoleAdd", "RoleDelete", "RoleGrantPermission",
				"RoleRevokePermission");
		declare("grpc.health.v1.Health", CallKind.OPEN, "Check", "List", "Watch");
		declare("grpc.reflection.v1.ServerReflection", CallKind.OPEN, "ServerReflectionInfo");
		declare("grpc.reflection.v1alpha.ServerReflection", CallKind.OPEN, "ServerReflectionInfo");
	}

	private static <Q> void declareRead(MethodDescriptor<Q, ?> method, Function<Q, KvKeyRange> range) {
		declare(method, CallKind.READ, (effect, request) -> effect.add(Operation.READ, range.apply(request)));
	}

	@SuppressWarnings("unchecked") // it only gets the requests of its method
	private static <Q> void declare(MethodDescriptor<Q, ?> method, CallKind kind, BiConsumer<Effect, Q> keys) {
		KINDS.put(method.getFullMethodName(), kind);
		KEYS.put(method.getFullMethodName(), (BiConsumer<Effect, Object>) keys);
	}

	/** Declares methods that neither reveal nor change a key. */
	private static void declare(String service, CallKind kind, String... methods) {
		for (String method : methods) {
			KINDS.put(service + "/" + method, kind);
		}
	}

	static Set<String> declared() {
		return Set.copyOf(KINDS.keySet());
	}

	/**
	 * Whether a request changes nothing; for {@code null}, whether all requests of the
	 * method are read-only.
	 */
	public static boolean isReadOnly(String method, @Nullable Object request) {
		return kind(method, request).isReadOnly();
	}

	/**
	 * The kind of a request; for {@code null}, the most far-reaching kind that a request
	 * of the method can have.
	 */
	static CallKind kind(String method, @Nullable Object request) {
		if (request instanceof WatchRequest watch
				&& (!watch.hasCreateRequest() || watch.equals(WatchRequests.DENIED))) {
			return CallKind.OPEN;
		}
		boolean reads = (request instanceof TxnRequest txn && TxnReader.isReadOnly(txn))
				|| (request instanceof AlarmRequest alarm && alarm.getAction() == AlarmRequest.AlarmAction.GET);
		return reads ? CallKind.READ : KINDS.getOrDefault(method, CallKind.OPEN);
	}

	/**
	 * The keys, leases and stored bytes of a request.
	 * @throws dev.kvserver.api.EtcdException {@code NESTED_TOO_DEEP}
	 */
	static Effect effect(String method, Object request) {
		Effect effect = new Effect();
		BiConsumer<Effect, Object> keys = KEYS.get(method);
		if (keys != null) {
			keys.accept(effect, request);
		}
		return effect;
	}

}
