package dev.kvserver.server.internal.transport.http2;

import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.support.memory.MemoryBudget;
import io.netty.channel.DefaultEventLoop;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class Http2WorkerTests {

	/** Otherwise all later tasks would rely on a wake-up that never happened. */
	@Test
	void tasksRunAlthoughAnEarlierOneCouldNotWakeTheEventLoop() {
		List<Runnable> woken = new ArrayList<>();
		Http2Worker worker = new Http2Worker(new DefaultEventLoop() {

			private boolean failed;

			@Override
			public void execute(Runnable task) {
				if (!this.failed) {
					this.failed = true;
					throw new OutOfMemoryError("thrown by the test");
				}
				woken.add(task);
			}

		}, new MemoryBudget(1));
		List<String> run = new ArrayList<>();
		worker.submit(new Task(() -> run.add("first")), 0);
		assertThat(woken).isEmpty();
		worker.submit(new Task(() -> run.add("second")), 0);
		woken.forEach(Runnable::run);
		assertThat(run).containsExactly("first", "second");
	}

	private static final class Task extends EventLoopTask {

		private final Runnable action;

		Task(Runnable action) {
			this.action = action;
		}

		@Override
		protected void run() {
			this.action.run();
		}

		@Override
		protected void abort(Throwable failure) {
			throw new AssertionError(failure);
		}

	}

}
