package dev.kvserver.api.internal;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

/** The script {@code .ci/consumers} runs the checks with real old libraries. */
class LibrariesTests {

	@Test
	void missingFeatureNamesTheNeededVersionAndTheJar() {
		assertThatIllegalStateException()
			.isThrownBy(() -> Libraries.require("grpc-java 9", Status.class, LibrariesTests::missing))
			.withMessageMatching("KV Server needs grpc-java 9 or later, but the class path has grpc-api-[\\d.]+jar\\. "
					+ "Import the bill of materials of that library in a newer version\\.")
			.withNoCause();
	}

	@Test
	void libraryWithoutAJarIsOnlyRefusedIfItLacksTheFeature() {
		assertThatNoException().isThrownBy(() -> Libraries.require("Java 99", String.class, () -> "present"));
		assertThatIllegalStateException()
			.isThrownBy(() -> Libraries.require("Java 99", String.class, LibrariesTests::missing))
			.withMessageContaining("has a library of an unknown version.");
	}

	private static Object missing() {
		throw new NoSuchMethodError("feature");
	}

}
