package dev.kvserver.server;

import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.server.internal.shared.failure.MissingLibraryException;
import dev.kvserver.server.internal.store.storage.RocksStorage;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The server without RocksDB on the class path. */
@Timeout(300)
@Tag("integration")
class WithoutRocksDbTests {

	@Test
	void dataInMemoryNeedsNoRocksDb() throws Exception {
		assertThat(call(InMemory.class)).isEqualTo("value");
	}

	@Test
	void dataDirectoryIsRejectedBeforeItIsCreated(@TempDir Path directory) {
		RocksStorage.loadLibrary();
		String version = RocksDB.rocksdbVersion().toString();
		System.setProperty(OnDisk.DIRECTORY, directory.resolve("data").toString());
		try {
			assertThatExceptionOfType(Exception.class).isThrownBy(() -> call(OnDisk.class))
				.satisfies(
						(ex) -> assertThat(ex.getClass().getName()).isEqualTo(MissingLibraryException.class.getName()))
				.withMessageContainingAll("<artifactId>rocksdbjni</artifactId>", "<version>" + version + "</version>",
						"implementation 'org.rocksdb:rocksdbjni:" + version + "'");
			assertThat(directory).isEmptyDirectory();
		}
		finally {
			System.clearProperty(OnDisk.DIRECTORY);
		}
	}

	private static Object call(Class<? extends Callable<?>> application) throws Exception {
		List<URL> urls = new ArrayList<>();
		for (String entry : Splitter.on(File.pathSeparatorChar).split(System.getProperty("java.class.path"))) {
			if (!entry.contains("rocksdb")) {
				urls.add(Path.of(entry).toUri().toURL());
			}
		}
		Thread thread = Thread.currentThread();
		ClassLoader before = thread.getContextClassLoader();
		try (URLClassLoader loader = new URLClassLoader(urls.toArray(URL[]::new),
				ClassLoader.getPlatformClassLoader())) {
			thread.setContextClassLoader(loader);
			Object instance = loader.loadClass(application.getName()).getConstructor().newInstance();
			return ((Callable<?>) instance).call();
		}
		finally {
			thread.setContextClassLoader(before);
		}
	}

	private static KvServerOptions.Builder options() {
		InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
		return KvServerOptions.builder().port(PortOptions.builder().addresses(List.of(address)).build());
	}

	/** Writes and reads a value. */
	public static final class InMemory implements Callable<String> {

		@Override
		public String call() {
			try (KvServer server = KvServer.open(options().build())) {
				KvStore store = server.store();
				store.put("key", ByteString.copyFromUtf8("value"), Duration.ofMinutes(1));
				return requireNonNull(store.get("key", Duration.ofMinutes(1))).toStringUtf8();
			}
		}

	}

	/** Starts with a data directory. */
	public static final class OnDisk implements Callable<Void> {

		static final String DIRECTORY = "without-rocksdb.directory";

		@Override
		public Void call() {
			Path directory = Path.of(System.getProperty(DIRECTORY));
			try (KvServer server = KvServer.open(options().dataDirectory(directory).build())) {
				throw new AssertionError("started on port " + server.port());
			}
		}

	}

}
