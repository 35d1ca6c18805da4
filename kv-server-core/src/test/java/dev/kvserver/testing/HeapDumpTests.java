package dev.kvserver.testing;

import java.lang.ref.Reference;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Nothing may hide a class from the {@link LeakCheck}, which names its classes. */
@Tag("more-integration")
class HeapDumpTests {

	@Test
	void classNeedNotBeLoadedButMustExist() {
		try (HeapDump dump = HeapDump.of(ProcessHandle.current().pid())) {
			assertThat(dump.instancesOf("dev.kvserver.testing.HeapDumpTests$NeverLoaded")).isEmpty();
			assertThatIllegalArgumentException().isThrownBy(() -> dump.instancesOf("dev.kvserver.testing.Renamed"))
				.withMessage("There is no class dev.kvserver.testing.Renamed");
		}
	}

	@Test
	void objectsOfAClassAreFoundInEachClassLoader() throws Exception {
		URL[] classes = { Twice.class.getProtectionDomain().getCodeSource().getLocation() };
		try (URLClassLoader other = new URLClassLoader(classes, null)) {
			List<Object> objects = List.of(new Twice(),
					other.loadClass(Twice.class.getName()).getConstructor().newInstance());
			try (HeapDump dump = HeapDump.of(ProcessHandle.current().pid())) {
				assertThat(dump.instancesOf(Twice.class.getName())).hasSize(2);
			}
			finally {
				Reference.reachabilityFence(objects);
			}
		}
	}

	static final class NeverLoaded {

	}

	public static final class Twice {

	}

}
