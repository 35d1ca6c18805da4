package dev.kvserver.client.internal.write;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;

import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.extensionpb.Receipt;

import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * A transaction that succeeds at most once, and whose caller learns the outcome even if
 * the response is lost. That takes two steps, in this order:
 * <ol>
 * <li><b>Fence off the first attempt</b>, which may still be in flight. Most transactions
 * compare the revision of a key that they write. Resending such a transaction is enough,
 * since only one copy can succeed. Other conditions, such as the absence of a key, can
 * become true again. So all other transactions also require that the key
 * {@code fences/<id>} does not exist, and this step writes that key.</li>
 * <li><b>Find out whether the first attempt has succeeded.</b> Our server keeps a receipt
 * of the write. Without a receipt, the {@link KeyHistory} may tell.</li>
 * </ol>
 * If either is impossible, the call fails with an unknown outcome.
 */
final class AtMostOnceWrite {

	private final Sender sender;

	private final Fences fences;

	private final Failovers.Attempts attempts;

	private final TxnRequest request;

	private final WriteEvidence evidence;

	private final long id = ThreadLocalRandom.current().nextLong() | 1;

	private final long sentNanos = System.nanoTime();

	private final boolean fencesItself;

	/** Whether the request that was sent requires the absence of its fence. */
	private volatile boolean comparesFence;

	/** Whether the first attempt was given up, so it must send nothing more. */
	private volatile boolean lost;

	AtMostOnceWrite(Sender sender, Fences fences, Failovers.Attempts attempts, TxnRequest request,
			WriteEvidence evidence) {
		this.sender = sender;
		this.fences = fences;
		this.attempts = attempts;
		this.request = request;
		this.evidence = evidence;
		this.fencesItself = fencesItself(request);
	}

	/**
	 * Whether the transaction's success makes one of its conditions false, and none of
	 * its conditions can become true again once it is false.
	 */
	private static boolean fencesItself(TxnRequest request) {
		boolean fenced = false;
		ByteString pinned = ByteString.EMPTY;
		for (Compare compare : request.getCompareList()) {
			if (compare.getResult() != Compare.CompareResult.EQUAL || !compare.getRangeEnd().isEmpty()) {
				return false;
			}
			if (compare.getModRevision() > 0) {
				pinned = compare.getKey();
			}
			else if (compare.getCreateRevision() <= 0 && !compare.getKey().equals(pinned)) {
				return false;
			}
			for (RequestOp op : request.getSuccessList()) {
				fenced |= KeyHistory.keyOf(op).equals(compare.getKey())
						&& (compare.getModRevision() > 0 || op.hasRequestDeleteRange());
			}
		}
		return fenced;
	}

	CompletableFuture<TxnResponse> send() {
		CompletableFuture<TxnResponse> first = (this.fencesItself || this.fences.areDenied()) ? sendWithId(this.request)
				: sendWithFence();
		return this.attempts.send(first, (loss) -> recover(first, loss));
	}

	private CompletableFuture<TxnResponse> sendWithId(TxnRequest txn) {
		return this.sender.txn(txn.toBuilder().setReceiptId(this.id).build());
	}

	private CompletableFuture<TxnResponse> sendWithFence() {
		this.comparesFence = true;
		return sendWithId(Fences.guard(this.request, this.id)).exceptionallyCompose(this::sendWithoutRefusedFence);
	}

	/**
	 * Resends the write without its fence if the server rejected the fence comparison. A
	 * user who may not read the fences can still write, but the outcome of a lost
	 * response then remains unknown more often.
	 */
	private CompletableFuture<TxnResponse> sendWithoutRefusedFence(Throwable failure) {
		return this.fences.isGuardRefused(this.id, failure).thenCompose((refused) -> {
			this.comparesFence = !refused;
			return (refused && !this.lost) ? sendWithId(this.request) : CompletableFuture.failedFuture(failure);
		});
	}

	private CompletableFuture<TxnResponse> recover(CompletableFuture<TxnResponse> first, RuntimeException loss) {
		this.lost = true;
		return settle(loss).exceptionally((failure) -> Optional.of(requireLateSuccess(first, loss, failure)))
			.thenCompose((outcome) -> outcome.isPresent() ? completedFuture(outcome.get()) : sendAnew(loss));
	}

	/** The result is empty if the first attempt has not succeeded, and never will. */
	private CompletableFuture<Optional<TxnResponse>> settle(RuntimeException loss) {
		if (this.fencesItself) {
			return sendCopy().thenCompose((copy) -> outcomeOfBoth(copy, loss)).thenApply(Optional::of);
		}
		return raiseFence().thenCompose((fenced) -> fenced ? findSuccess(loss) : requireSuccess(loss));
	}

	private CompletableFuture<TxnResponse> sendCopy() {
		return this.attempts.repeat(() -> sendWithId(this.request));
	}

	/**
	 * If the copy's comparison failed, the cause may be that the first attempt succeeded.
	 */
	private CompletableFuture<TxnResponse> outcomeOfBoth(TxnResponse copy, RuntimeException loss) {
		return copy.getSucceeded() ? completedFuture(copy) : findSuccess(loss).thenApply((first) -> first.orElse(copy));
	}

	private CompletableFuture<Boolean> raiseFence() {
		return this.comparesFence ? this.fences.raise(this.id, this.attempts) : completedFuture(false);
	}

	/** Without a fence, an attempt that has not succeeded yet may still do so. */
	private CompletableFuture<Optional<TxnResponse>> requireSuccess(RuntimeException loss) {
		return findSuccess(loss).thenApply((success) -> Optional.of(success.orElseThrow(() -> loss)));
	}

	/**
	 * Returns the first attempt's response if it has succeeded after all, and otherwise
	 * throws. After a leader change, that response may just have been late.
	 */
	private static TxnResponse requireLateSuccess(CompletableFuture<TxnResponse> first, RuntimeException loss,
			Throwable recoveryFailure) {
		if (first.isDone() && !first.isCompletedExceptionally() && first.join().getSucceeded()) {
			return first.join();
		}
		// The rejection of a later request says nothing about the outcome of the first
		// one.
		throw (Futures.unwrap(recoveryFailure) instanceof KvOutageException away)
				? new KvOutageException(String.valueOf(away.getMessage()), true) : loss;
	}

	private CompletableFuture<TxnResponse> sendAnew(RuntimeException loss) {
		return this.attempts.isOver() ? CompletableFuture.failedFuture(loss)
				: new AtMostOnceWrite(this.sender, this.fences, this.attempts, this.request, this.evidence).send();
	}

	/**
	 * The result is empty if no attempt has succeeded so far. Fails if that is unknown.
	 */
	private CompletableFuture<Optional<TxnResponse>> findSuccess(RuntimeException loss) {
		List<RequestOp> ops = this.request.getSuccessList();
		RequestOp write = Stream
			.concat(ops.stream().filter(RequestOp::hasRequestPut),
					ops.stream().filter(RequestOp::hasRequestDeleteRange))
			.findFirst()
			.orElseThrow(() -> loss);
		RangeRequest question = RangeRequest.newBuilder()
			.setKey(KeyHistory.keyOf(write))
			.setCountOnly(true)
			.setReceiptOf(this.id)
			.build();
		return this.attempts.repeat(() -> this.sender.range(question))
			.thenCompose((answer) -> revisionOf(write, answer))
			.thenApply((revision) -> successAt(revision, loss));
	}

	/**
	 * Returns the write's revision from the receipt. Searches the history instead if
	 * there is no receipt and the server's receipts do not reach back to the first
	 * attempt.
	 */
	private CompletableFuture<Long> revisionOf(RequestOp write, RangeResponse answer) {
		Receipt receipt = answer.getReceipt();
		return (receipt.getRevision() > 0 || receipt.getCoveredNanos() > System.nanoTime() - this.sentNanos)
				? completedFuture(receipt.getRevision())
				: new KeyHistory(this.sender, this.attempts, write, this.evidence)
					.search(answer.getHeader().getRevision());
	}

	private static Optional<TxnResponse> successAt(long revision, RuntimeException loss) {
		if (revision == KeyHistory.UNKNOWN) {
			throw loss;
		}
		return (revision > 0) ? Optional.of(success(revision)) : Optional.empty();
	}

	private static TxnResponse success(long revision) {
		return TxnResponse.newBuilder()
			.setSucceeded(true)
			.setHeader(ResponseHeader.newBuilder().setRevision(revision))
			.build();
	}

}
