package dev.kvserver.client.internal.context;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import io.grpc.Status;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvOutageException;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.internal.call.Failovers;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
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
 * <li><b>Fence off the first attempt</b>, which may still be on its way. Most
 * transactions compare the revision of a key that they write. Sending them again is
 * enough, since only one copy can succeed. But a key can be absent twice. So all others
 * also require that a key {@code fences/<id>} does not exist, which is only written
 * now.</li>
 * <li><b>Find out whether it has succeeded.</b> Our server has a receipt. Without one,
 * the {@link KeyHistory} may tell.</li>
 * </ol>
 * If either is impossible, the call fails with an unknown outcome.
 */
final class SingleWrite {

	/** Far longer than any server or connection holds back a request. */
	private static final Duration FENCE_TIME = Duration.ofHours(1);

	private final ClientContext client;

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

	SingleWrite(ClientContext client, Failovers.Attempts attempts, TxnRequest request, WriteEvidence evidence) {
		this.client = client;
		this.attempts = attempts;
		this.request = request;
		this.evidence = evidence;
		this.fencesItself = fencesItself(request);
	}

	/** Whether a success makes a condition false, and no false one becomes true again. */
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
		CompletableFuture<TxnResponse> first = (this.fencesItself || this.client.fencesDenied().get())
				? sendWithId(this.request) : sendWithFence();
		return this.attempts.send(first, (loss) -> afterLoss(first, loss));
	}

	private CompletableFuture<TxnResponse> sendWithId(TxnRequest txn) {
		return this.client.txnAsync(txn.toBuilder().setReceiptId(this.id).build());
	}

	private CompletableFuture<TxnResponse> sendWithFence() {
		this.comparesFence = true;
		return sendWithId(this.request.toBuilder().addCompare(Requests.createdAt(fence(), 0)).build())
			.exceptionallyCompose((failure) -> isFenceRefused(failure).thenCompose((refused) -> {
				this.comparesFence = !refused;
				return (refused && !this.lost) ? sendWithId(this.request) : CompletableFuture.failedFuture(failure);
			}));
	}

	/** A user who may not read the fences can still write, but less is known then. */
	private CompletableFuture<Boolean> isFenceRefused(Throwable failure) {
		if (!isDenied(failure)) {
			return completedFuture(Futures.failedWith(failure, EtcdError.TOO_MANY_OPS));
		}
		return this.client.getAsync(fence().toStringUtf8()).handle((absent, readFailure) -> {
			boolean denied = readFailure != null && isDenied(readFailure);
			this.client.fencesDenied().compareAndSet(false, denied);
			return denied;
		});
	}

	private static boolean isDenied(Throwable failure) {
		return Futures.unwrap(failure) instanceof KvException known && known.code() == Status.Code.PERMISSION_DENIED;
	}

	private ByteString fence() {
		return Keys.of("fences/" + Long.toHexString(this.id));
	}

	private CompletableFuture<TxnResponse> afterLoss(CompletableFuture<TxnResponse> first, RuntimeException loss) {
		this.lost = true;
		CompletableFuture<Optional<TxnResponse>> outcome = this.fencesItself ? sendAgain(loss) : writeFence(loss);
		return outcome.exceptionally((failure) -> {
			// After a change of the leader, the response may only have been late.
			if (first.isDone() && !first.isCompletedExceptionally() && first.join().getSucceeded()) {
				return Optional.of(first.join());
			}
			// The refusal of a later request says nothing about the first one.
			throw (Futures.unwrap(failure) instanceof KvOutageException away)
					? new KvOutageException(String.valueOf(away.getMessage()), true) : loss;
		}).thenCompose((response) -> response.map(CompletableFuture::completedFuture).orElseGet(() -> sendAnew(loss)));
	}

	private CompletableFuture<Optional<TxnResponse>> sendAgain(RuntimeException loss) {
		return this.attempts.repeat(() -> sendWithId(this.request))
			.thenCompose((again) -> again.getSucceeded() ? completedFuture(Optional.of(again))
					: findSuccess(loss).thenApply((success) -> Optional.of(success.orElse(again))));
	}

	/** The result is empty if the first attempt has not succeeded, and never will. */
	private CompletableFuture<Optional<TxnResponse>> writeFence(RuntimeException loss) {
		CompletableFuture<Boolean> written = this.comparesFence
				? this.client.withLease(this.client.timer().now().plus(FENCE_TIME), this::putFence)
					.handle((response, failure) -> failure == null)
				: completedFuture(false);
		return written.thenCompose((fenced) -> findSuccess(loss).thenApply((success) -> {
			if (success.isEmpty() && !fenced) {
				throw loss;
			}
			return success;
		}));
	}

	private CompletableFuture<Long> putFence(long lease) {
		return this.attempts.repeat(() -> this.client.putAsync(Requests.put(fence(), ByteString.EMPTY, lease)));
	}

	private CompletableFuture<TxnResponse> sendAnew(RuntimeException loss) {
		return this.attempts.isOver() ? CompletableFuture.failedFuture(loss)
				: new SingleWrite(this.client, this.attempts, this.request, this.evidence).send();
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
		return this.attempts.repeat(() -> this.client.withTimeout(this.client.store().range(question)))
			.thenCompose((answer) -> {
				Receipt receipt = answer.getReceipt();
				return (receipt.getRevision() > 0 || receipt.getCoveredNanos() > System.nanoTime() - this.sentNanos)
						? completedFuture(receipt.getRevision())
						: new KeyHistory(this.client, this.attempts, write, this.evidence)
							.search(answer.getHeader().getRevision());
			})
			.thenApply((revision) -> {
				if (revision == KeyHistory.UNKNOWN) {
					throw loss;
				}
				return (revision > 0) ? Optional.of(success(revision)) : Optional.empty();
			});
	}

	private static TxnResponse success(long revision) {
		return TxnResponse.newBuilder()
			.setSucceeded(true)
			.setHeader(ResponseHeader.newBuilder().setRevision(revision))
			.build();
	}

}
