package dev.kvserver.server;

import java.nio.file.Path;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The server with a RocksDB that it does not support. */
@Tag("oldest-rocksdb")
@EnabledIfSystemProperty(named = "rocksdb.version", matches = "7.9.2")
class TooOldRocksDbTests {

	@Test
	void onlyADataDirectoryIsRefused(@TempDir Path directory) {
		assertThatExceptionOfType(UnsupportedFormatException.class)
			.isThrownBy(() -> KvServer.open(KvServerOptions.builder().dataDirectory(directory).build()))
			.withMessageContainingAll("has RocksDB 7.9.2", "rocksdbjni:9.7.3");
		assertThat(directory).isEmptyDirectory();
		KvServer.open(KvServerOptions.builder().build()).close();
	}

}
