package dev.kvserver.v2.internal;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

import com.google.common.base.Strings;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * A PUT, POST or DELETE. An attempt reads the node, checks the request against it, and
 * writes in one transaction that compares what it has relied on. So each change is one
 * revision.
 */
final class NodeWrite {

	private static final int MAX_ATTEMPTS = 100;

	/**
	 * After this many attempts, an update tolerates that a concurrent set makes its
	 * createdIndex stale. Otherwise, a slow member could starve on a contended key.
	 */
	private static final int EXACT_ATTEMPTS = 5;

	/** The TTL of a deleted file's metadata in seconds; longer than a write takes. */
	private static final int DELETED_TTL = 10;

	private final KeyLayout layout;

	private final PrivilegedCalls privileged;

	private final UserCalls caller;

	private final KeysRequest request;

	private final Action action;

	private final Instant time;

	/** Granted when the request has passed its checks. */
	private LeaseGrantResponse lease = LeaseGrantResponse.getDefaultInstance();

	/** The comparisons and writes of the current attempt. */
	private final TxnRequest.Builder txn = TxnRequest.newBuilder();

	/**
	 * The attempt's writes to parent directories, from the lowest upwards. Writes that
	 * the user is not permitted to make are left out.
	 */
	private final List<RequestOp> above = new ArrayList<>();

	/** Whether a write to a parent directory was left out. */
	private boolean leftOut;

	NodeWrite(KeyLayout layout, PrivilegedCalls privileged, UserCalls caller, KeysRequest request, Instant now) {
		this.privileged = privileged;
		this.layout = layout;
		this.caller = caller;
		this.request = request;
		this.action = request.action;
		this.time = now.truncatedTo(ChronoUnit.MILLIS);
	}

	NodeChange run() {
		try {
			for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
				this.txn.clear();
				this.above.clear();
				NodeChange change = attempt(this.request.ordered ? nextInOrder(attempt) : this.request.path,
						attempt < EXACT_ATTEMPTS);
				if (change != null) {
					return change;
				}
			}
			throw V2Error.INTERNAL.of(EtcdError.TOO_MANY_REQUESTS.text(), 0);
		}
		catch (V2Exception | StatusRuntimeException ex) {
			// Only revoke the lease if the write was certainly not applied.
			if (!(ex instanceof StatusRuntimeException failure) || UserCalls.isDenied(failure)
					|| UserCalls.isTooLarge(failure) || UserCalls.httpStatus(failure) == 400) {
				revoke(this.lease.getID());
			}
			throw ex;
		}
	}

	LeaseGrantResponse lease() {
		return this.lease;
	}

	/**
	 * Names a node after its expected revision. The name must be above all earlier ones,
	 * so each retry skips more numbers to get ahead of concurrent writers.
	 */
	private String nextInOrder(int attempt) {
		String key = this.request.path + KeyLayout.LAST;
		KeyValue last = new NodeReader(this.layout, this.caller, this.request.path, true).read(false).get(key);
		Long number = (last != null) ? Longs.tryParse(KeyLayout.text(last.getValue())) : null;
		long next = Math.max(this.caller.header().getRevision(), (number != null) ? number : 0) + 1
				+ (long) attempt * attempt;
		String name = Strings.padStart(Long.toString(next), 20, '0');
		this.txn.addCompare((number != null) ? this.layout.hasValue(key, name).setResult(Compare.CompareResult.LESS)
				: this.layout.modifiedAt(key, (last != null) ? last.getModRevision() : 0));
		this.txn.addSuccess(this.layout.put(key, name, 0));
		return this.request.path + '/' + name;
	}

	/** Returns {@code null} after a conflict. */
	private @Nullable NodeChange attempt(String path, boolean exact) {
		NodeReader lookup = new NodeReader(this.layout, this.caller, path, true);
		Tree tree = (this.action == Action.DELETE && this.request.dir && !this.request.recursive)
				? lookup.list(false, false) : lookup.read(!this.request.prevValue.isEmpty());
		Node old = tree.node(path);
		if (old == null) {
			expectNothing(lookup, path);
		}
		else if (this.request.ordered) {
			return null;
		}
		else {
			check(lookup, old, tree);
			expect(old, exact);
		}
		// Existing metadata is always rewritten, so that watchers see its previous value.
		boolean described = tree.get(path + KeyLayout.META) != null;
		if (!described && lookup.mayBeFile()) {
			this.txn.addCompare(this.layout.createdAt(path + KeyLayout.META, 0));
		}
		NodeMetadata meta = new NodeMetadata(this.action, this.time, this.request.ttl,
				(old == null || this.action.creates()) ? 0 : old.createdIndex(), this.request.refresh);
		boolean dir = (old == null || this.action.creates()) ? this.request.dir : old.dir();
		if (this.action.deletes()) {
			delete(requireNonNull(old), meta, described);
		}
		else if (dir) {
			putDirectory(path, old, meta);
		}
		else {
			putFile(path, meta, described);
		}
		TxnResponse response = commit(lookup.txn(List.of(), true).mergeFrom(this.txn.build()), path, meta);
		if (!response.getSucceeded()) {
			return null;
		}
		Node replaced = Tree.of(this.layout, response).stored(path);
		NodeChange change = finish(path, dir, meta, (replaced != null) ? replaced : old);
		if (old == null && (this.leftOut || lookup.isPartial())) {
			this.privileged.createParents(change.node());
		}
		return change;
	}

	private void expectNothing(NodeReader lookup, String path) {
		if (!this.action.creates() || this.request.refresh) {
			throw lookup.notFound();
		}
		lookup.missingParents(this.txn::addCompare)
			.forEach((parent) -> this.above.add(this.layout.put(parent + '/', "", 0)));
		String file = lookup.isPartial() ? this.privileged.file(lookup.mayBeFile() ? KeyLayout.parent(path) : path)
				: "";
		if (!file.isEmpty()) {
			throw lookup.error(V2Error.NOT_A_DIRECTORY, file);
		}
		this.txn.addCompare(this.layout.unchangedSince(path + '/', path + KeyLayout.END, 0));
		if (lookup.mayBeFile()) {
			this.txn.addCompare(this.layout.createdAt(path, 0));
		}
	}

	private void check(NodeReader lookup, Node old, Tree tree) {
		if (old.path().isEmpty() && this.action != Action.COMPARE_AND_DELETE) {
			throw lookup.error(V2Error.ROOT_READ_ONLY, "/");
		}
		if (this.action == Action.CREATE) {
			throw lookup.error(V2Error.KEY_EXISTS, old.path());
		}
		boolean forDirectory = (this.action == Action.UPDATE && this.request.value.isEmpty())
				|| (this.action == Action.DELETE && (this.request.dir || this.request.recursive));
		if (old.dir() && !forDirectory) {
			throw lookup.error(V2Error.NOT_A_FILE, old.path());
		}
		if (old.dir() && this.action == Action.DELETE && !this.request.recursive && tree.hasChildren(old.path())) {
			throw lookup.error(V2Error.DIRECTORY_NOT_EMPTY, old.path());
		}
		StringJoiner differences = new StringJoiner(" ");
		if (!this.request.prevValue.isEmpty()
				&& !KeyLayout.bytes(this.request.prevValue).equals(old.stored().getValue())) {
			ByteString value = old.stored().getValue();
			String quoted = KeyLayout.text(value.substring(0, Math.min(value.size(), V2Error.MAX_CAUSE_BYTES)));
			differences.add("[" + this.request.prevValue + " != " + quoted + "]");
		}
		if (this.request.prevIndex != 0 && this.request.prevIndex != old.modifiedIndex()) {
			differences.add("[" + Long.toUnsignedString(this.request.prevIndex) + " != " + old.modifiedIndex() + "]");
		}
		if (differences.length() > 0) {
			throw lookup.error(V2Error.COMPARE_FAILED, differences.toString());
		}
	}

	private void expect(Node old, boolean exact) {
		if (this.request.prevIndex != 0 || (exact && this.action != Action.SET)) {
			this.txn.addCompare(this.layout.modifiedAt(old.key(), old.stored().getModRevision()));
			return;
		}
		this.txn.addCompare(this.layout.createdAt(old.key(), old.stored().getCreateRevision()));
		if (!this.request.prevValue.isEmpty()) {
			this.txn.addCompare(this.layout.hasValue(old.key(), this.request.prevValue));
		}
	}

	private void delete(Node old, NodeMetadata meta, boolean described) {
		String end = old.path() + (old.dir() ? KeyLayout.END : "\0");
		this.txn.addSuccess(this.layout.delete(old.key(), end));
		if (old.dir() && !this.request.recursive) {
			this.txn.addCompare(this.layout.unchangedSince(old.path() + KeyLayout.CHILDREN, end,
					this.caller.header().getRevision()));
		}
		if (!old.dir() && (described || this.action != Action.DELETE)) {
			TxnRequest.Builder move = TxnRequest.newBuilder()
				.addSuccess(this.layout.delete(end, old.path() + '\1'))
				.addSuccess(this.layout.put(KeyLayout.parent(old.path()) + KeyLayout.DELETED, meta.json(), 0));
			this.above.add(RequestOp.newBuilder().setRequestTxn(move).build());
		}
	}

	private void putDirectory(String path, @Nullable Node old, NodeMetadata meta) {
		if (old != null && !old.dir()) {
			this.txn.addSuccess(this.layout.delete(path, path + '\1'));
		}
		this.txn.addSuccess(this.layout.put(path + '/', "", 0));
		this.txn.addSuccess(this.layout.put(path + '/' + KeyLayout.META, meta.json(), 0));
		String timer = path + KeyLayout.TIMER;
		if (meta.ttl() >= 0) {
			this.txn.addSuccess(this.layout.put(timer, "", grant(meta.ttl())));
		}
		else if (old != null) {
			this.txn.addSuccess(this.layout.delete(timer, timer + '\0'));
		}
	}

	private void putFile(String path, NodeMetadata meta, boolean described) {
		RequestOp.Builder put = this.layout.put(path, this.request.value, grant(meta.ttl())).toBuilder();
		put.getRequestPutBuilder().setIgnoreValue(this.request.refresh);
		this.txn.addSuccess(put);
		if (described || this.action != Action.SET || meta.ttl() >= 0) {
			this.txn.addSuccess(this.layout.put(path + KeyLayout.META, meta.json(), grant(meta.ttl())));
		}
	}

	private TxnResponse commit(TxnRequest.Builder required, String path, NodeMetadata meta) {
		try {
			return commitWithParents(required.clone(), path, meta);
		}
		catch (StatusRuntimeException ex) {
			boolean full = UserCalls.is(ex, EtcdError.NO_SPACE) || UserCalls.isPrefixFull(ex);
			if (!this.action.deletes() || this.above.isEmpty() || !full) {
				throw ex;
			}
			// A full store or prefix has no room for the metadata of the deletion.
			return this.caller.txn(required.addSuccess(this.layout.delete(path + '\0', path + '\1')).build());
		}
	}

	private TxnResponse commitWithParents(TxnRequest.Builder required, String path, NodeMetadata meta) {
		for (int count = this.above.size(); count > 0; count--) {
			try {
				return this.caller.txn(required.clone().addAllSuccess(this.above.subList(0, count)).build());
			}
			catch (StatusRuntimeException ex) {
				UserCalls.tolerate(ex, EtcdError.PERMISSION_DENIED);
				this.leftOut = true;
			}
		}
		if (this.action.deletes() && !this.above.isEmpty()) {
			// The user may not write to the parent, so the metadata gets a short TTL.
			required.addSuccess(this.layout.put(path + KeyLayout.META, meta.json(), grant(DELETED_TTL)));
		}
		return this.caller.txn(required.build());
	}

	private NodeChange finish(String path, boolean dir, NodeMetadata meta, @Nullable Node previous) {
		long index = this.caller.header().getRevision();
		if (previous != null && previous.expiration() != null) {
			revoke(previous.lease());
		}
		if (this.action.deletes()) {
			return new NodeChange(this.action, index, requireNonNull(previous), previous, this.time);
		}
		ByteString value = this.request.refresh ? requireNonNull(previous).stored().getValue()
				: KeyLayout.bytes(this.request.value);
		KeyValue stored = KeyValue.newBuilder().setValue(value).setModRevision(index).build();
		Node written = new Node(path, dir, stored, meta, this.lease.getID(), meta.expiration());
		return new NodeChange(this.action, index, written, previous, this.time);
	}

	/** Leases are not shared, since a watcher gets only one event of each index. */
	private long grant(long ttl) {
		if (this.lease.getID() == 0 && ttl >= 0) {
			this.lease = this.caller.call(LeaseGrpc.getLeaseGrantMethod(),
					LeaseGrantRequest.newBuilder().setTTL(ttl).build());
		}
		return this.lease.getID();
	}

	private void revoke(long unused) {
		try {
			if (unused != 0) {
				this.caller.call(LeaseGrpc.getLeaseRevokeMethod(), Requests.leaseRevoke(unused));
			}
		}
		catch (StatusRuntimeException ex) {
			// The lease has no keys and will expire.
		}
	}

}
