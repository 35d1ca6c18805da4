package dev.kvserver.raft;

import java.lang.reflect.Method;
import java.nio.file.Path;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** SOFAJRaft does not install signal handlers. */
class JRaftSignalsTests {

	@Test
	void jraftDoesNotHandleTheSignalOfTheFlightRecorder(@TempDir Path directory) throws ReflectiveOperationException {
		new ToyCluster(directory, 1).close();
		Class<?> signals = Class.forName("sun.misc.Signal");
		Class<?> handlers = Class.forName("sun.misc.SignalHandler");
		Method handle = signals.getMethod("handle", signals, handlers);
		Object signal = signals.getConstructor(String.class).newInstance("USR2");
		Object present = requireNonNull(handle.invoke(null, signal, handlers.getField("SIG_IGN").get(null)));
		handle.invoke(null, signal, present);
		assertThat(present.getClass().getName()).doesNotContain("jraft");
	}

}
