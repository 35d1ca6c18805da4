package dev.kvserver.architecture;

import com.github.luben.zstd.util.ZstdVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The dependencies of the published modules have native libraries for each platform. */
class NativeLibrariesTests {

	@ParameterizedTest
	@ValueSource(strings = { "linux64.so", "linux64-musl.so", "linux-aarch64.so", "linux-aarch64-musl.so",
			"osx-x86_64.jnilib", "osx-arm64.jnilib", "win64.dll" })
	void rocksDb(String platform) {
		assertPresent("/librocksdbjni-" + platform);
	}

	@ParameterizedTest
	@CsvSource({ "linux/amd64, so", "linux/aarch64, so", "darwin/x86_64, dylib", "darwin/aarch64, dylib",
			"win/amd64, dll", "win/aarch64, dll" })
	void zstandard(String platform, String extension) {
		assertPresent("/%s/libzstd-jni-%s.%s".formatted(platform, ZstdVersion.VERSION, extension));
	}

	@ParameterizedTest
	@ValueSource(strings = { "x86_64", "aarch_64" })
	void epoll(String processor) {
		assertPresent("/META-INF/native/libnetty_transport_native_epoll_" + processor + ".so");
	}

	private static void assertPresent(String resource) {
		assertThat(NativeLibrariesTests.class.getResource(resource)).as(resource).isNotNull();
	}

}
