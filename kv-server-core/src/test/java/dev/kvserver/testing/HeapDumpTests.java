package dev.kvserver.testing;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** A rename must not disable the {@link LeakCheck}, which names its classes. */
@Tag("integration")
class HeapDumpTests {

	@Test
	void classNeedNotBeLoadedButMustExist() {
		try (HeapDump dump = HeapDump.of(ProcessHandle.current().pid())) {
			assertThat(dump.instancesOf("dev.kvserver.testing.HeapDumpTests$NeverLoaded")).isEmpty();
			assertThatIllegalArgumentException().isThrownBy(() -> dump.instancesOf("dev.kvserver.testing.Renamed"))
				.withMessage("There is no class dev.kvserver.testing.Renamed");
		}
	}

	static final class NeverLoaded {

	}

}
