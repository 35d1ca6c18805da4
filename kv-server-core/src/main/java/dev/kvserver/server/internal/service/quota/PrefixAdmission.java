package dev.kvserver.server.internal.service.quota;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.EtcdException;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ForwardingCompletion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.service.rpc.RequestStep;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;
import dev.kvserver.server.internal.store.mvcc.view.TxnRead;
import dev.kvserver.server.internal.support.metrics.Counter;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Refuses a write that would grow a prefix beyond its quota.
 * <p>
 * The index only knows what is stored, so any number of concurrent writes would pass a
 * check against it. The writes that this server has admitted therefore count, too, until
 * they end. They count by their keys: adding up their sizes would refuse callers who all
 * write the same key, and would count a write twice between its application and its
 * response. The writes of other servers are unknown until they are applied here.
 * <p>
 * This server may also lag behind a deletion or a raised quota, so it only refuses a
 * write that still does not fit after the read barrier. Any thread; no method blocks.
 */
public final class PrefixAdmission {

	/** Small puts with a lease may exceed a quota by this part of it. */
	private static final int RESERVE_DIVISOR = 16;

	private final PrefixQuotas quotas;

	private final MvccStore store;

	private final ReadBarrier barrier;

	private final Executor readers;

	private final Counter refusals = new Counter();

	/** Has no entry for a prefix without pending writes. Guarded by this. */
	private final Map<ByteString, Pending> pending = new HashMap<>();

	public PrefixAdmission(PrefixQuotas quotas, MvccStore store, ReadBarrier barrier, Executor readers) {
		this.quotas = quotas;
		this.store = store;
		this.barrier = barrier;
		this.readers = readers;
	}

	/** Returns the quotas that are enforced. */
	public PrefixQuotas quotas() {
		return this.quotas;
	}

	/** Returns the counter of the writes that were refused. */
	public Counter refusals() {
		return this.refusals;
	}

	/**
	 * Passes a write on if it fits, and otherwise fails it with {@code PREFIX_FULL}.
	 * @param request a valid write, which its caller is permitted to make
	 * @param next receives the completion to use, possibly on another thread
	 */
	public void admit(InternalRaftRequest request, Completion completion, Consumer<Completion> next) {
		Consumer<EtcdException> refuse = (refusal) -> {
			this.refusals.increment();
			throw refusal;
		};
		attempt(request, completion, next, (possiblyStale) -> this.barrier
			.await(RequestStep.afterLoggedRead(completion, () -> attempt(request, completion, next, refuse))));
	}

	private void attempt(InternalRaftRequest request, Completion completion, Consumer<Completion> next,
			Consumer<EtcdException> ifFull) {
		Map<ByteString, PrefixPuts> puts = PrefixPuts.of(request, this.quotas, this.store.view());
		if (puts.isEmpty()) {
			next.accept(completion);
			return;
		}
		withLimits(puts.keySet(), completion, (limits) -> {
			EtcdException refusal = reserve(puts, limits);
			if (refusal != null) {
				ifFull.accept(refusal);
				return;
			}
			Completion releasing = new ForwardingCompletion(completion) {
				@Override
				protected void onEnd(@Nullable Message response) {
					release(puts);
				}
			};
			RequestStep.now(releasing, () -> next.accept(releasing));
		});
	}

	/** The key that overrides a quota can have its value on the disk. */
	private void withLimits(Set<ByteString> prefixes, Completion completion, Consumer<Map<ByteString, Long>> step) {
		Map<ByteString, Long> limits = this.store.readInMemory((state) -> limits(state, prefixes));
		if (limits != null) {
			step.accept(limits);
		}
		else {
			RequestStep.on(this.readers, completion,
					() -> step.accept(this.store.read((state) -> limits(state, prefixes))));
		}
	}

	private Map<ByteString, Long> limits(TxnRead state, Set<ByteString> prefixes) {
		Map<ByteString, Long> limits = new HashMap<>();
		for (ByteString prefix : prefixes) {
			limits.put(prefix, this.quotas.limitBytes(state, prefix));
		}
		return limits;
	}

	/**
	 * Counts the puts as pending, or returns the error if they do not fit. The view is
	 * taken under the lock, so that it contains each write that has been released.
	 */
	private synchronized @Nullable EtcdException reserve(Map<ByteString, PrefixPuts> puts,
			Map<ByteString, Long> limits) {
		StoreView view = this.store.view();
		for (Map.Entry<ByteString, PrefixPuts> entry : puts.entrySet()) {
			ByteString prefix = entry.getKey();
			long limitBytes = requireNonNull(limits.get(prefix));
			long usedBytes = PrefixQuotas.usedBytes(view, prefix);
			long reserveBytes = entry.getValue().isSmallAndLeased() ? limitBytes / RESERVE_DIVISOR : 0;
			if (!fits(prefix, entry.getValue(), view, LongMath.saturatedAdd(limitBytes - usedBytes, reserveBytes))) {
				return EtcdError.PREFIX_FULL.exception("%s: %s uses %s of its %s bytes"
					.formatted(EtcdError.PREFIX_FULL.text(), PrefixQuotas.quote(prefix), usedBytes, limitBytes));
			}
		}
		puts.forEach((prefix, own) -> this.pending.computeIfAbsent(prefix, (any) -> new Pending()).add(own));
		return null;
	}

	/** The pending writes are only visited if the answer depends on their keys. */
	private boolean fits(ByteString prefix, PrefixPuts own, StoreView view, long roomBytes) {
		Pending others = this.pending.get(prefix);
		long othersAtMost = (others != null) ? others.bytes : 0;
		long growth = own.growthBytes(view);
		if (growth == 0 || growth + othersAtMost <= roomBytes) {
			return true;
		}
		if (others == null || growth > roomBytes) {
			return false;
		}
		PrefixPuts all = new PrefixPuts().addAll(own);
		others.writes.forEach(all::addAll);
		return all.growthBytes(view) <= roomBytes;
	}

	private synchronized void release(Map<ByteString, PrefixPuts> puts) {
		puts.forEach((prefix, own) -> this.pending.computeIfPresent(prefix, (same, writes) -> {
			writes.remove(own);
			return writes.writes.isEmpty() ? null : writes;
		}));
	}

	/** The writes to one prefix that were admitted, and have not ended. */
	private static final class Pending {

		private final Set<PrefixPuts> writes = new HashSet<>();

		/** The most that these writes can add to the prefix. */
		private long bytes;

		void add(PrefixPuts puts) {
			this.writes.add(puts);
			this.bytes += puts.bytes();
		}

		/** A write can end twice, if sending its response fails. */
		void remove(PrefixPuts puts) {
			if (this.writes.remove(puts)) {
				this.bytes -= puts.bytes();
			}
		}

	}

}
