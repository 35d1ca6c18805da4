package com.example.alone;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.backup.BackupKeys;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;

/** Makes a compressed and encrypted backup. */
public class BackupProgram {

	public static void main(String[] arguments) throws Exception {
		PortOptions port = PortOptions.builder().addresses(List.of(new InetSocketAddress("127.0.0.1", 0))).build();
		Files.createDirectories(Path.of("backups", "timelines"));
		BackupLocation location = BackupLocation.of("file:" + Path.of("backups").toRealPath());
		BackupKeys keys = BackupKeys.of(List.of(Base64.getEncoder().encodeToString(new byte[32])));
		BackupOptions backup = BackupOptions.builder(location).keys(keys).build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port).backup(backup).build())) {
			server.listen();
			server.store().put("key", ByteString.copyFromUtf8("value"), Duration.ofMinutes(1));
			server.admin().backUp();
		}
	}

}
