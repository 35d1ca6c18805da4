package dev.kvserver.client.internal.write;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.WriteCost;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import org.jspecify.annotations.Nullable;

/**
 * Describes a change of the store, for a {@link StoreWriter}. Immutable.
 *
 * <pre>
 * Write.of(txn).idempotent()
 * Write.expiring(deadline, this::txnWithLease).atMostOnce(evidence).within(budget, cost)
 * </pre>
 *
 * @param transaction the content
 * @param delivery how a lost response is handled
 * @param evidence what the history can tell about an at-most-once write
 * @param budget the budget that has to admit the write, if any
 * @param cost what the write takes of that budget
 * @param budgetDeadlineNanos until when the write waits for room in that budget
 * @param usesReserve whether the write may use the reserve of a full store
 */
public record Write(Transaction transaction, Delivery delivery, WriteEvidence evidence, @Nullable Budget budget,
		WriteCost cost, long budgetDeadlineNanos, boolean usesReserve) {

	/** Begins a write that needs no new lease. */
	public static Transaction of(TxnRequest request) {
		return new Transaction(List.of(), (leases) -> request);
	}

	/** Begins a write of one operation without a condition. */
	public static Transaction of(RequestOp operation) {
		return of(TxnRequest.newBuilder().addSuccess(operation).build());
	}

	/**
	 * Begins a write of keys that expire.
	 * @param deadline when the keys expire, which is rounded up to a whole second
	 * @param request gets the id of a lease with that deadline. It must not block, and is
	 * called again if somebody has revoked the lease
	 */
	public static Transaction expiring(Instant deadline, LongFunction<TxnRequest> request) {
		return new Transaction(List.of(deadline), (leases) -> request.apply(leases.getAsLong()));
	}

	/**
	 * Like {@link #expiring(Instant, LongFunction)}, for any number of deadlines. The
	 * leases are supplied in the order of the deadlines.
	 */
	public static Transaction expiring(List<Instant> deadlines, Function<LongSupplier, TxnRequest> request) {
		return new Transaction(List.copyOf(deadlines), request);
	}

	/**
	 * Returns a write that waits for room in a budget for up to the request timeout, and
	 * fails with an {@code OverBudgetException} if there is none.
	 */
	public Write within(Budget budget, WriteCost cost) {
		return within(budget, cost, budget.newDeadline());
	}

	/**
	 * Like {@link #within(Budget, WriteCost)}, for a request that began earlier and may
	 * already have waited.
	 * @param deadlineNanos what {@link Budget#newDeadline()} returned when the request
	 * began
	 */
	public Write within(Budget budget, WriteCost cost, long deadlineNanos) {
		return new Write(this.transaction, this.delivery, this.evidence, budget, cost, deadlineNanos, this.usesReserve);
	}

	/**
	 * Returns a write for a lock, which may use the store's reserve if the store is full.
	 */
	public Write usingReserve() {
		return new Write(this.transaction, this.delivery, this.evidence, this.budget, this.cost,
				this.budgetDeadlineNanos, true);
	}

	TxnRequest request(List<Long> leases) {
		return this.transaction.request().apply(leases.iterator()::next);
	}

	/**
	 * How a lost response is handled. The methods of {@link Transaction} explain each
	 * option.
	 */
	enum Delivery {

		IDEMPOTENT, AT_MOST_ONCE, REVOCABLE, UNRECOVERABLE

	}

	/**
	 * The content of a write. Each method creates a {@link Write} with a different
	 * delivery guarantee.
	 *
	 * @param deadlines the deadlines for which the write needs leases
	 * @param request builds the request from the ids of those leases, in their order
	 */
	public record Transaction(List<Instant> deadlines, Function<LongSupplier, TxnRequest> request) {

		/**
		 * Declares that the transaction can safely be applied twice, even after the call
		 * has returned. It is resent if its response is lost.
		 */
		public Write idempotent() {
			return toWrite(Delivery.IDEMPOTENT, WriteEvidence.NONE);
		}

		/**
		 * Declares that the transaction must succeed at most once. If its response is
		 * lost, the writer finds out the outcome, and a success then comes without the
		 * responses of its operations. The operations for a failed comparison must be
		 * idempotent.
		 */
		public Write atMostOnce(WriteEvidence evidence) {
			return toWrite(Delivery.AT_MOST_ONCE, evidence);
		}

		/**
		 * Declares that the transaction only changes keys that have their own lease, such
		 * as those of locks. The transaction is sent once, and fails as soon as its
		 * response counts as lost. The caller then revokes the lease, which makes the
		 * outcome irrelevant.
		 */
		public Write revocable() {
			return toWrite(Delivery.REVOCABLE, WriteEvidence.NONE);
		}

		/**
		 * Declares that the transaction does not meet the requirements of
		 * {@link #atMostOnce}. It is sent once, and a lost response leaves its outcome
		 * unknown.
		 */
		public Write unrecoverable() {
			return toWrite(Delivery.UNRECOVERABLE, WriteEvidence.NONE);
		}

		private Write toWrite(Delivery delivery, WriteEvidence evidence) {
			return new Write(this, delivery, evidence, null, WriteCost.NONE, 0, false);
		}

	}

}
