package dev.kvserver.server.internal.service.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;

import dev.kvserver.api.EtcdError;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RequestStepTests {

	private final List<Throwable> failures = new ArrayList<>();

	private final Completion recorder = Completion.of((response) -> {
		throw new AssertionError("done: " + response);
	}, this.failures::add);

	@Test
	void failureOfAStepIsSentToTheClient() {
		for (Throwable failure : List.of(EtcdError.NO_SPACE.exception(), new IllegalStateException("x"),
				new OutOfMemoryError("Java heap space"), new StackOverflowError())) {
			Runnable step = () -> {
				if (failure instanceof Error error) {
					throw error;
				}
				throw (RuntimeException) failure;
			};
			RequestStep.now(this.recorder, step);
			RequestStep.on(Runnable::run, this.recorder, step);
			new ReadBarrier(ReadBarrier.Reader::ready).await(RequestStep.afterBarrier(this.recorder, step));
			assertThat(this.failures).containsExactly(failure, failure, failure);
			this.failures.clear();
		}
	}

	@Test
	void rejectedStepFailsWithTooManyRequests() {
		RequestStep.on((task) -> {
			throw new RejectedExecutionException();
		}, this.recorder, () -> {
		});
		assertThat(this.failures).containsExactly(EtcdError.TOO_MANY_REQUESTS.exception());
	}

	@Test
	void failureOfTheBarrierIsSentToTheClient() {
		IllegalStateException failure = new IllegalStateException("no leader");
		RequestStep.afterBarrier(this.recorder, () -> this.failures.add(new AssertionError("taken"))).failed(failure);
		assertThat(this.failures).containsExactly(failure);
	}

}
