package dev.kvserver.spring.boot.test;

import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvTimeoutException;
import io.grpc.Status;

/** An injected fault for one call. */
sealed interface Fault {

	/**
	 * The call fails.
	 *
	 * @param status the status of the call
	 */
	record Failure(Status status) implements Fault {

		/** Returns the exception for callers of the embedded store. */
		RuntimeException exception() {
			for (EtcdError error : EtcdError.values()) {
				if (error.status().getCode() == this.status.getCode()
						&& error.text().equals(this.status.getDescription())) {
					return error.exception();
				}
			}
			return (this.status.getCode() == Status.Code.DEADLINE_EXCEEDED)
					? new KvTimeoutException(String.valueOf(this.status.getDescription()))
					: KvException.of(this.status);
		}

	}

	/**
	 * The call is held before it is processed.
	 *
	 * @param call the handle of the test
	 * @param arrival called when the call arrives
	 */
	record Hold(HeldCall call, Runnable arrival) implements Fault {

		CompletableFuture<Void> released() {
			this.arrival.run();
			return this.call.released();
		}

	}

}
