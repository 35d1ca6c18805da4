package dev.kvserver.client;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SerialExecutorTests {

	/** Listeners in Kotlin can throw them without a declaration. */
	@Test
	void checkedExceptionDoesNotStopLaterTasks() {
		SerialExecutor executor = new SerialExecutor(Runnable::run);
		List<String> done = new ArrayList<>();
		executor.execute(() -> {
			done.add("first");
			throw SerialExecutorTests.<RuntimeException>undeclared(new IOException("expected"));
		});
		executor.execute(() -> done.add("second"));
		assertThat(done).containsExactly("first", "second");
	}

	@SuppressWarnings({ "unchecked", "TypeParameterUnusedInFormals" })
	private static <E extends Throwable> E undeclared(Throwable failure) throws E {
		throw (E) failure;
	}

}
