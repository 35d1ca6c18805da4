package dev.kvserver.backup.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.internal.access.KvSnapshotFiles;
import dev.kvserver.server.internal.shared.backup.RestoreRule;
import dev.kvserver.server.internal.shared.backup.SessionKey;
import dev.kvserver.server.internal.shared.backup.SkipReason;

/**
 * Rolls back the keys with a prefix in a running store to their state in a snapshot file,
 * as far as {@link RestoreRule} allows. A dry run takes the same steps, except for
 * sending the writes. Blocks; one instance for each restore.
 */
final class PrefixRestore {

	private static final int PAGE_KEYS = 64;

	private static final int MAX_WRITES_PENDING = 64;

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private final KvStore store;

	private final ByteString prefix;

	private final Set<PrefixOption> options;

	private final BackupProgress progress;

	private final Map<ByteString, KeyValue> earlier = new HashMap<>();

	private final Map<ByteString, KeyValue> current = new HashMap<>();

	private final Map<ByteString, Optional<KeyValue>> outside = new HashMap<>();

	private final Map<Long, Boolean> existingLeases = new HashMap<>();

	private final Map<ByteString, SkipReason> skipped = new TreeMap<>(ByteString.unsignedLexicographicalComparator());

	private final Deque<Pending> pending = new ArrayDeque<>();

	private long doneBytes;

	private long written;

	private long deleted;

	private long unchanged;

	PrefixRestore(KvStore store, ByteString prefix, Set<PrefixOption> options, BackupProgress progress) {
		this.store = store;
		this.prefix = prefix;
		this.options = options;
		this.progress = progress;
	}

	/** Fails before a long download if the store cannot be used. */
	void requireAccess() {
		KvStore.await(this.store.range(range(this.prefix).setCountOnly(true).build()), TIMEOUT);
	}

	RestoredPrefix restore(Path file, RestoredState state) {
		KvSnapshotFiles.readKeys(file, (key) -> {
			if (key.getKey().startsWith(this.prefix) || mayProtectPrefix(key.getKey())) {
				this.earlier.put(key.getKey(), shrink(key));
			}
		});
		readCurrent();
		RestoreRule rule = new RestoreRule(this.earlier::get, this::findCurrent, this::leaseExists,
				this.options.contains(PrefixOption.ONLY_MISSING), this.options.contains(PrefixOption.COUNTERS));
		KvSnapshotFiles.readKeys(file, (key) -> {
			if (key.getKey().startsWith(this.prefix)) {
				follow(rule, key.getKey(), Requests.putOp(key.getKey(), key.getValue(), key.getLease()));
			}
		});
		this.current.keySet()
			.stream()
			.filter((key) -> !this.earlier.containsKey(key))
			.sorted(ByteString.unsignedLexicographicalComparator())
			.forEach((key) -> follow(rule, key, Requests.deleteOp(key)));
		awaitUntil(0);
		return new RestoredPrefix(state, this.written, this.deleted, this.unchanged, this.skipped);
	}

	/** Leaves out the sessions that the prefix does not touch, to save memory. */
	private boolean mayProtectPrefix(ByteString key) {
		SessionKey session = SessionKey.parse(key);
		return (session != null) ? this.prefix.startsWith(session.prefix()) : RestoreRule.protectsOthers(key);
	}

	private void readCurrent() {
		ByteString from = this.prefix;
		RangeResponse page;
		do {
			this.progress.update("Comparing the keys", 0, 0);
			page = KvStore.await(this.store.range(range(from).setLimit(PAGE_KEYS).build()), TIMEOUT);
			for (KeyValue key : page.getKvsList()) {
				KeyValue found = shrink(key);
				KeyValue wanted = this.earlier.getOrDefault(key.getKey(), found);
				// Most keys are unchanged, so share their instances to save memory.
				this.current.put(wanted.getKey(), wanted.equals(found) ? wanted : found);
				from = Keys.after(key.getKey());
			}
		}
		while (page.getMore());
	}

	/**
	 * Also reads keys outside the prefix, since the prefix can cover only a part of a
	 * counter or a session.
	 */
	private @Nullable KeyValue findCurrent(ByteString key) {
		if (key.startsWith(this.prefix) || !RestoreRule.protectsOthers(key)) {
			return this.current.get(key);
		}
		return this.outside.computeIfAbsent(key, this::readOutside).orElse(null);
	}

	private Optional<KeyValue> readOutside(ByteString key) {
		CompletableFuture<RangeResponse> read = Futures.recover(this.store.range(Requests.range(key)),
				EtcdError.PERMISSION_DENIED,
				() -> CompletableFuture.completedFuture(RangeResponse.getDefaultInstance()));
		return KvStore.await(read, TIMEOUT).getKvsList().stream().findFirst().map(PrefixRestore::shrink);
	}

	private RangeRequest.Builder range(ByteString from) {
		return Requests.prefix(this.prefix).setKey(from);
	}

	/** Replaces a value by its hash where the rule allows it, to save memory. */
	private static KeyValue shrink(KeyValue key) {
		if (key.getValue().size() < RestoreRule.OPAQUE_VALUE_BYTES
				|| Bytes.contains(key.getKey().toByteArray(), (byte) 0)) {
			return key;
		}
		byte[] hash = Hashing.sha256().hashBytes(key.getValue().asReadOnlyByteBuffer()).asBytes();
		byte[] header = key.getValue().substring(0, RestoreRule.HEADER_BYTES).toByteArray();
		return key.toBuilder().setValue(ByteString.copyFrom(Bytes.concat(header, hash))).build();
	}

	private boolean leaseExists(KeyValue key) {
		return this.existingLeases.computeIfAbsent(key.getLease(), (lease) -> probeLease(key));
	}

	/**
	 * Checks whether a key's lease exists. A {@link KvStore} can only query a lease by
	 * renewing it, which would extend its life. This method therefore sends a transaction
	 * that is always rejected as a whole: because of the lease if that no longer exists,
	 * and otherwise because it reads a future revision.
	 */
	private boolean probeLease(KeyValue key) {
		TxnRequest probe = TxnRequest.newBuilder()
			.addSuccess(Requests.putOp(key.getKey(), ByteString.EMPTY, key.getLease()))
			.addSuccess(Requests.op(Requests.range(key.getKey()).toBuilder().setRevision(Long.MAX_VALUE).build()))
			.build();
		try {
			KvStore.await(this.store.txn(probe), TIMEOUT);
		}
		catch (EtcdException ex) {
			if (ex.error() != EtcdError.LEASE_NOT_FOUND && ex.error() != EtcdError.FUTURE_REV) {
				throw ex;
			}
			return ex.error() == EtcdError.FUTURE_REV;
		}
		throw new IllegalStateException("The store has read a revision that does not exist");
	}

	private void follow(RestoreRule rule, ByteString key, RequestOp operation) {
		RestoreRule.Step step = rule.decide(key, Instant.now());
		if (step instanceof RestoreRule.Write write) {
			this.pending.add(new Pending(key, this.options.contains(PrefixOption.DRY_RUN)
					? CompletableFuture.completedFuture(true) : send(key, operation, write)));
			awaitUntil(MAX_WRITES_PENDING);
		}
		else if (step instanceof RestoreRule.Skip skip) {
			this.skipped.put(key, skip.reason());
		}
		else if (step == RestoreRule.Nothing.UNCHANGED) {
			this.unchanged++;
		}
	}

	private CompletableFuture<Boolean> send(ByteString key, RequestOp operation, RestoreRule.Write write) {
		this.doneBytes += operation.getSerializedSize();
		this.progress.update(BackupProgress.WRITING_KEYS, this.doneBytes, 0);
		TxnRequest txn = TxnRequest.newBuilder()
			.addCompare(Requests.modifiedAt(key,
					this.current.getOrDefault(key, KeyValue.getDefaultInstance()).getModRevision()))
			.addSuccess(operation)
			.addAllSuccess(write.companions())
			.build();
		Instant deadline = write.deadline();
		if (deadline == null) {
			return commit(txn);
		}
		return Futures.recover(commit(txn), EtcdError.LEASE_NOT_FOUND,
				() -> grantAndCommit(write.lease(), deadline, txn));
	}

	private CompletableFuture<Boolean> grantAndCommit(long lease, Instant deadline, TxnRequest txn) {
		return grant(lease, deadline).thenCompose((granted) -> commit(txn));
	}

	private CompletableFuture<Boolean> commit(TxnRequest txn) {
		CompletableFuture<Boolean> succeeded = this.store.txn(txn).thenApply(TxnResponse::getSucceeded);
		if (this.options.contains(PrefixOption.ONLY_MISSING) || txn.getSuccessCount() > 1
				|| !txn.getSuccess(0).hasRequestPut()) {
			return succeeded;
		}
		return Futures.recover(succeeded, EtcdError.REQUEST_TOO_LARGE, () -> compareThenPut(txn));
	}

	/** The largest values leave no room for the comparison in the same request. */
	private CompletableFuture<Boolean> compareThenPut(TxnRequest txn) {
		return this.store.txn(txn.toBuilder().clearSuccess().build())
			.thenCompose((compared) -> compared.getSucceeded()
					? this.store.put(txn.getSuccess(0).getRequestPut()).thenApply((response) -> true)
					: CompletableFuture.completedFuture(false));
	}

	/** Keys share leases, so a concurrent write may have granted this lease already. */
	private CompletableFuture<Boolean> grant(long lease, Instant deadline) {
		long seconds = Math.max(0, Duration.between(Instant.now(), deadline).toSeconds()) + 1;
		LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(lease).setTTL(seconds).build();
		return Futures.recover(this.store.leaseGrant(request).thenApply((response) -> true), EtcdError.LEASE_EXISTS,
				() -> CompletableFuture.completedFuture(false));
	}

	private void awaitUntil(int left) {
		while (this.pending.size() > left) {
			Pending write = this.pending.remove();
			try {
				if (!KvStore.await(write.succeeded(), TIMEOUT)) {
					this.skipped.put(write.key(), SkipReason.CHANGED);
				}
				else if (this.earlier.containsKey(write.key())) {
					this.written++;
				}
				else {
					this.deleted++;
				}
			}
			catch (EtcdException ex) {
				if (ex.error() != EtcdError.LEASE_NOT_FOUND) {
					throw ex;
				}
				this.skipped.put(write.key(), SkipReason.EXPIRED);
			}
		}
	}

	private record Pending(ByteString key, CompletableFuture<Boolean> succeeded) {
	}

}
