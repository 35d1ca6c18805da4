package dev.kvserver.v2.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import dev.kvserver.api.EtcdError;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import io.grpc.StatusRuntimeException;

/**
 * Reads the node at a path, and on demand its children or its parents. A role can be
 * limited to a directory. What lies above it is then taken to exist.
 */
final class NodeReader {

	private static final int PAGE_KEYS = 1000;

	/** Each skipped subtree takes one of the 128 operations of a transaction. */
	private static final int MAX_SKIPS = 100;

	private final KeyLayout layout;

	private final UserCalls caller;

	private final String path;

	private final boolean quorum;

	private boolean mayBeFile;

	private boolean parentDenied;

	NodeReader(KeyLayout layout, UserCalls caller, String path, boolean quorum) {
		this.layout = layout;
		this.caller = caller;
		this.path = path;
		this.quorum = quorum;
		this.mayBeFile = !path.isEmpty();
	}

	/**
	 * Reads the node, and one child if it has any. A file may lack its value and its
	 * lease.
	 */
	Tree read(boolean withValue) {
		List<RangeRequest.Builder> child = List
			.of(children(this.path + KeyLayout.CHILDREN).setLimit(1).setKeysOnly(true));
		try {
			return read(child, withValue);
		}
		catch (StatusRuntimeException ex) {
			UserCalls.tolerate(ex, EtcdError.PERMISSION_DENIED);
			this.mayBeFile = false;
			return read(child, withValue);
		}
	}

	/** Reads the node with its children. Large subtrees are skipped if unwanted. */
	Tree list(boolean recursive, boolean withValues) {
		Tree first = read(withValues);
		if (!first.hasKeysBelow(this.path)) {
			return first;
		}
		List<RangeRequest.Builder> ranges = new ArrayList<>();
		String start = this.path + KeyLayout.CHILDREN;
		String next = start;
		while (!recursive && ranges.size() < MAX_SKIPS) {
			RangeResponse page = keys(children(next).setLimit(PAGE_KEYS));
			if (!page.getMore()) {
				break;
			}
			String last = this.layout.key(page.getKvs(page.getKvsCount() - 1));
			String child = Tree.child(this.path, last);
			next = last + '\0';
			if (last.compareTo(child + KeyLayout.CHILDREN) >= 0) {
				ranges.add(this.layout.range(start, next));
				start = child + KeyLayout.END;
				next = start;
			}
		}
		ranges.add(children(start));
		ranges.forEach((range) -> range.setKeysOnly(!withValues));
		return read(ranges, withValues);
	}

	private RangeRequest.Builder children(String start) {
		return this.layout.range(start, this.path + KeyLayout.END);
	}

	private Tree read(List<RangeRequest.Builder> children, boolean withValue) {
		return Tree.of(this.layout, this.caller.txn(txn(children, withValue).build()));
	}

	/** Begins a transaction that reads the node and these ranges. */
	TxnRequest.Builder txn(List<RangeRequest.Builder> children, boolean withValue) {
		List<RangeRequest.Builder> ranges = new ArrayList<>(children);
		ranges.add(this.layout.described(this.path + '/'));
		if (this.mayBeFile) {
			ranges.add(this.layout.range(this.path, this.path + '\0').setKeysOnly(!withValue));
			ranges.add(this.layout.range(this.path + '\0', this.path + '\1'));
		}
		TxnRequest.Builder txn = TxnRequest.newBuilder();
		ranges.forEach((range) -> txn.addSuccessBuilder().setRequestRange(range.setSerializable(!this.quorum)));
		return txn;
	}

	/**
	 * Finds the missing parents of a node that does not exist, from the lowest upwards.
	 * @param conditions receives the comparisons that hold while this does not change
	 * @throws V2Exception if a parent is a file
	 */
	List<String> missingParents(Consumer<Compare.Builder> conditions) {
		List<String> missing = new ArrayList<>();
		try {
			for (String parent = KeyLayout.parent(this.path); !parent.isEmpty(); parent = KeyLayout.parent(parent)) {
				long created = created(parent + '/');
				conditions.accept(this.layout.createdAt(parent + '/', created));
				if (created != 0) {
					break;
				}
				missing.add(parent);
				if (created(parent) != 0) {
					throw error(V2Error.NOT_A_DIRECTORY, parent);
				}
				conditions.accept(this.layout.createdAt(parent, 0));
			}
		}
		catch (StatusRuntimeException ex) {
			UserCalls.tolerate(ex, EtcdError.PERMISSION_DENIED);
			this.parentDenied = true;
		}
		return missing;
	}

	private long created(String key) {
		RangeResponse response = keys(this.layout.range(key, key + '\0'));
		return (response.getKvsCount() > 0) ? response.getKvs(0).getCreateRevision() : 0;
	}

	/** Whether the store still has a revision. */
	boolean isKept(long revision) {
		try {
			keys(this.layout.described(this.path + '/').setRevision(revision));
			return true;
		}
		catch (StatusRuntimeException ex) {
			UserCalls.tolerate(ex, EtcdError.COMPACTED);
			return false;
		}
	}

	private RangeResponse keys(RangeRequest.Builder range) {
		return this.caller.call(KVGrpc.getRangeMethod(), range.setKeysOnly(true).setSerializable(true).build());
	}

	/** False for the root, and if the user may only read a directory at this path. */
	boolean mayBeFile() {
		return this.mayBeFile;
	}

	/** Whether the user may not read all that was asked for. */
	boolean isPartial() {
		return this.parentDenied || !this.mayBeFile;
	}

	/** The error names the highest node that is missing. */
	V2Exception notFound() {
		List<String> missing = missingParents((condition) -> {
		});
		return error(V2Error.KEY_NOT_FOUND, missing.isEmpty() ? this.path : missing.get(missing.size() - 1));
	}

	V2Exception error(V2Error error, String cause) {
		return error.of(cause, this.caller.header().getRevision());
	}

}
