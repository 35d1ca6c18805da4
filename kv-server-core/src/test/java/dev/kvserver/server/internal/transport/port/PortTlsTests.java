package dev.kvserver.server.internal.transport.port;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class PortTlsTests {

	/** Otherwise a flood of handshakes fills the heap while their thread is busy. */
	@Test
	void waitingTasksOfAClosedConnectionAreDropped() {
		List<Runnable> queue = new ArrayList<>();
		List<String> done = new ArrayList<>();
		EmbeddedChannel channel = new EmbeddedChannel();
		Executor tasks = PortTls.untilClosed(channel, queue::add);
		tasks.execute(() -> done.add("first"));
		tasks.execute(() -> done.add("second"));

		queue.get(0).run();
		channel.close().syncUninterruptibly();
		queue.get(1).run();

		assertThat(done).containsExactly("first");
	}

}
