import dev.kvserver.client.concurrency.KvLocks
import dev.kvserver.client.lease.KvOwnership
import dev.kvserver.spring.boot.lock.KvLockLostException
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.future.await
import kotlinx.coroutines.job

/**
 * Runs suspending work within a lock, as in `locks.withLock("stock/$item") { stock.reserve(item) }`, and releases the
 * lock when the work returns, fails or is cancelled. A lost lock cancels the work. Begin the transaction within the
 * work, and use `withTimeout` to limit the time. The lock is not reentrant.
 */
suspend fun <T> KvLocks.withLock(name: String, work: suspend (KvOwnership) -> T): T {
	val request = acquireAsync(name)
	try {
		val lock = request.await()
		return coroutineScope {
			// The failure of this child cancels the scope.
			val loss = CompletableDeferred<Unit>(coroutineContext.job)
			lock.onLost { loss.completeExceptionally(KvLockLostException(name, null)) }
			try {
				work(lock)
			} finally {
				loss.complete(Unit)
			}
		}
	} finally {
		// A cancellation can arrive together with the lock, which await() would then drop.
		request.cancel(false)
		request.thenAccept { it.close() }
	}
}
