package dev.kvserver.server.internal.replication.apply;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequestOrBuilder;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.extension.KvEffect.Operation;
import dev.kvserver.server.extension.KvKeyRange;
import dev.kvserver.server.internal.store.auth.AuthInfo;
import dev.kvserver.server.internal.store.auth.AuthState;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.view.RangeSize;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;

/**
 * The keys and leases that a request can read and write, and its {@link RequestCost}.
 * <p>
 * Neither the method nor the size of a request says what it does: a few bytes can copy
 * megabytes, and a lock writes keys like a put. So this class analyzes a request, and all
 * checks use the result. This applies to roles, the quota, the memory and work limits,
 * guards and the audit log. For a transaction, the keys of both branches are included,
 * and the cost is based on the more expensive branch.
 * <p>
 * The keys depend only on the request, so a forwarding instance, which has no data, finds
 * the same keys. Not thread-safe while operations are added; no method blocks.
 */
public final class Effect {

	/**
	 * The suffix of the metadata key of a v2 directory. If the directory has a TTL, the
	 * server later deletes all its keys, regardless of the caller's permissions.
	 */
	private static final ByteString DIRECTORY_META = ByteString.copyFromUtf8("/\0.meta");

	/**
	 * Matches v2 metadata without a TTL, as written by the class {@code NodeMetadata}.
	 */
	private static final Pattern WITHOUT_TTL = Pattern
		.compile("\\{\"action\":\"\\w+\",\"time\":\\d+,\"ttl\":-\\d,\"createdIndex\":\\d+,\"refresh\":\\w+}");

	/**
	 * Set only while the request is being analyzed, so that a waiting request does not
	 * keep an old key index in memory.
	 */
	private @Nullable TxnRead state;

	private final List<KeyAccess> keys = new ArrayList<>(2);

	/**
	 * A set, since a transaction can repeatedly name the same lease, which may have many
	 * keys.
	 */
	private final Set<LeaseAccess> leases = new LinkedHashSet<>();

	private RequestCost cost = RequestCost.NONE;

	private boolean grantsLease;

	private boolean putsWithoutLease;

	/**
	 * Creates an empty effect. Its cost excludes everything that depends on the store.
	 */
	public Effect() {
		this(null);
	}

	private Effect(@Nullable TxnRead state) {
		this.state = state;
	}

	/**
	 * Describes a request without looking at the store.
	 * @param request the request; it need not be valid, but its nesting must be limited
	 * @return the effect, whose cost excludes everything that depends on the store
	 */
	public static Effect of(InternalRaftRequestOrBuilder request) {
		return new Effect().add(request, 0);
	}

	/**
	 * Describes a request, including the part of its cost that depends on the store.
	 * @param request the request; it need not be valid, but its nesting must be limited
	 * @param state the store, of which only the index is read
	 * @param maxSteps the number of steps after which counting may stop, since counting
	 * itself takes time
	 * @return the effect
	 */
	public static Effect of(InternalRaftRequestOrBuilder request, TxnRead state, long maxSteps) {
		Effect effect = new Effect(state).add(request, maxSteps);
		effect.state = null;
		return effect;
	}

	private Effect add(InternalRaftRequestOrBuilder request, long maxSteps) {
		if (request.hasPut()) {
			return add(request.getPut());
		}
		if (request.hasTxn()) {
			return count(walk(request.getTxn(), maxSteps));
		}
		if (request.hasDeleteRange()) {
			return add(request.getDeleteRange());
		}
		if (request.hasLeaseRevoke()) {
			return addLease(Operation.DELETE, request.getLeaseRevoke().getID());
		}
		return request.hasLeaseGrant() ? addGrant() : this;
	}

	/** Adds a range. Like the following methods, it returns this effect. */
	public Effect add(RangeRequest request) {
		return count(walk(request, 0));
	}

	public Effect add(PutRequest request) {
		return count(walk(request));
	}

	public Effect add(DeleteRangeRequest request) {
		return count(walk(request));
	}

	/** Adds a transaction, whose nesting must be limited. */
	public Effect add(TxnRequest request) {
		return count(walk(request, 0));
	}

	/** Adds an operation on a range, without a cost. */
	public Effect add(Operation operation, KvKeyRange range) {
		this.keys.add(new KeyAccess(operation, range));
		return this;
	}

	/**
	 * Adds a put that has a lease. The exact key is unknown, but lies within the given
	 * range.
	 */
	public Effect addLeasedPut(KvKeyRange range, ByteString value) {
		add(Operation.PUT, range).add(Operation.ATTACH, range);
		return count(RequestCost.ofPut(PutRequest.newBuilder().setKey(range.key()).setValue(value).build()));
	}

	/** Adds an operation on all keys of a lease. */
	public Effect addLease(Operation operation, long id) {
		this.leases.add(new LeaseAccess(operation, id));
		return this;
	}

	/** Adds the creation of a lease. */
	public Effect addGrant() {
		this.grantsLease = true;
		return count(RequestCost.LEASE);
	}

	private Effect count(RequestCost more) {
		this.cost = this.cost.plus(more);
		return this;
	}

	private RequestCost walk(TxnRequest request, long maxSteps) {
		RequestCost compares = RequestCost.NONE;
		for (int i = 0; i < request.getCompareCount(); i++) {
			Compare compare = request.getCompare(i);
			add(Operation.READ, new KvKeyRange(compare.getKey(), compare.getRangeEnd()));
			compares = (this.state != null) ? compares.plus(RequestCost.ofCompare(this.state, compare)) : compares;
		}
		long stepsLeft = maxSteps - compares.steps();
		RequestCost success = walk(request.getSuccessList(), stepsLeft);
		return compares.plus(success.or(walk(request.getFailureList(), stepsLeft - success.steps())));
	}

	private RequestCost walk(List<RequestOp> ops, long maxSteps) {
		RequestCost sum = RequestCost.NONE;
		for (int i = 0; i < ops.size(); i++) {
			RequestOp op = ops.get(i);
			sum = sum.plus(switch (op.getRequestCase()) {
				case REQUEST_RANGE -> walk(op.getRequestRange(), maxSteps - sum.steps());
				case REQUEST_PUT -> walk(op.getRequestPut());
				case REQUEST_DELETE_RANGE -> walk(op.getRequestDeleteRange());
				case REQUEST_TXN -> walk(op.getRequestTxn(), maxSteps - sum.steps());
				case REQUEST_NOT_SET -> RequestCost.NONE;
			});
		}
		return sum;
	}

	private RequestCost walk(RangeRequest request, long maxSteps) {
		add(Operation.READ, new KvKeyRange(request.getKey(), request.getRangeEnd()));
		return (this.state != null) ? RequestCost.ofRange(this.state, request, maxSteps) : RequestCost.NONE;
	}

	private RequestCost walk(PutRequest request) {
		KvKeyRange key = new KvKeyRange(request.getKey(), ByteString.EMPTY);
		add(Operation.PUT, key);
		this.putsWithoutLease |= request.getLease() == 0;
		if (request.getLease() != 0) {
			add(Operation.ATTACH, key).addLease(Operation.USE_LEASE, request.getLease());
		}
		if (request.getKey().endsWith(DIRECTORY_META)
				&& !WITHOUT_TTL.matcher(request.getValue().toStringUtf8()).matches()) {
			int end = request.getKey().size() - DIRECTORY_META.size() + 1;
			add(Operation.ATTACH, KvKeyRange.ofPrefix(request.getKey().substring(0, end)));
		}
		RequestCost put = request.getIgnoreValue() ? RequestCost.ofPut(request).plus(RequestCost.ofCopy(size(key)))
				: RequestCost.ofPut(request);
		return request.getPrevKv() ? put.plus(readPrevious(key)) : put;
	}

	private RequestCost walk(DeleteRangeRequest request) {
		KvKeyRange range = new KvKeyRange(request.getKey(), request.getRangeEnd());
		add(Operation.DELETE, range);
		return request.getPrevKv() ? readPrevious(range) : RequestCost.NONE;
	}

	private RequestCost readPrevious(KvKeyRange range) {
		add(Operation.READ, range);
		return RequestCost.ofResponse(size(range));
	}

	private RangeSize size(KvKeyRange range) {
		return (this.state != null) ? this.state.size(KeyRange.of(range.key(), range.rangeEnd())) : RangeSize.NONE;
	}

	/**
	 * Returns the keys in the order in which the request names them. The list must not be
	 * modified.
	 */
	public List<KeyAccess> keys() {
		return this.keys;
	}

	/**
	 * Returns the leases in the order in which the request names them. The set must not
	 * be modified.
	 */
	public Set<LeaseAccess> leases() {
		return this.leases;
	}

	public RequestCost cost() {
		return this.cost;
	}

	/**
	 * Whether every put in the request has a lease, so that all written keys expire with
	 * their leases.
	 */
	public boolean putsOnlyWithLeases() {
		return !this.putsWithoutLease;
	}

	/** Whether the request creates a lease. */
	public boolean grantsLease() {
		return this.grantsLease;
	}

	/**
	 * Checks that the roles of a caller allow this effect (etcd-contract section 2.13).
	 * As in etcd, a put with a lease needs permission to write all keys of the lease.
	 * @param auth users and roles
	 * @param caller the caller
	 * @param keysOfLease returns the keys of a lease, none if it does not exist
	 * @throws dev.kvserver.api.EtcdException {@code USER_EMPTY},
	 * {@code AUTH_OLD_REVISION} or {@code PERMISSION_DENIED}
	 */
	public void check(AuthState auth, AuthInfo caller, LongFunction<List<byte[]>> keysOfLease) {
		for (KeyAccess access : this.keys) {
			check(auth, caller, access.operation(), KeyRange.of(access.range().key(), access.range().rangeEnd()));
		}
		if (this.leases.isEmpty() || auth.isAdmin(caller)) {
			return;
		}
		for (LeaseAccess access : this.leases) {
			for (byte[] key : keysOfLease.apply(access.id())) {
				check(auth, caller, access.operation(), KeyRange.single(key));
			}
		}
	}

	private static void check(AuthState auth, AuthInfo caller, Operation operation, KeyRange range) {
		if (operation == Operation.READ) {
			auth.checkRead(caller, range);
		}
		else {
			auth.checkWrite(caller, range);
		}
	}

	/**
	 * An operation on a range.
	 *
	 * @param operation the operation
	 * @param range the range
	 */
	public record KeyAccess(Operation operation, KvKeyRange range) {
	}

	/**
	 * An operation on the keys of a lease.
	 *
	 * @param operation the operation
	 * @param id the lease
	 */
	public record LeaseAccess(Operation operation, long id) {
	}

}
