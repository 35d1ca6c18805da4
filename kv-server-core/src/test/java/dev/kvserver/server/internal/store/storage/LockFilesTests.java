package dev.kvserver.server.internal.store.storage;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import dev.kvserver.testing.ChildProcess;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Locks between processes and within one. */
class LockFilesTests {

	private static final int HELD = 7;

	private final FileDisk disk = new FileDisk();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@Test
	void refusalWithinThisProcessDoesNotReleaseTheLock() throws Exception {
		Path file = this.directory.resolve("LOCK");
		// On Windows, symbolic links need a privilege.
		Path link = OS.WINDOWS.isCurrentOs() ? this.directory.resolve(".")
				: Files.createSymbolicLink(this.directory.resolve("link"), this.directory);
		try (Disk.Lock lock = this.disk.tryLock(file)) {
			assertThat(lock).isNotNull();
			assertThat(this.disk.tryLock(file)).isNull();
			assertThat(this.disk.tryLock(link.resolve("LOCK"))).isNull();
			assertThat(isLockedForOthers(file)).isTrue();
		}
		assertThat(isLockedForOthers(file)).isFalse();
		try (Disk.Lock again = this.disk.tryLock(file)) {
			assertThat(again).isNotNull();
		}
	}

	private static boolean isLockedForOthers(Path file) throws Exception {
		ChildProcess.Result other = ChildProcess.java(location(), Other.class).arguments(file.toString()).run();
		assertThat(other.exit()).as(other.output()).isIn(0, HELD);
		return other.exit() == HELD;
	}

	private static String location() throws URISyntaxException {
		return Path.of(requireNonNull(Other.class.getResource("/")).toURI()).toString();
	}

	/** The main class of another process that tries to take the lock. */
	static final class Other {

		private Other() {
		}

		public static void main(String[] arguments) throws IOException {
			try (FileChannel channel = FileChannel.open(Path.of(arguments[0]), StandardOpenOption.WRITE)) {
				@Nullable Object lock = channel.tryLock();
				System.exit((lock != null) ? 0 : HELD);
			}
		}

	}

}
