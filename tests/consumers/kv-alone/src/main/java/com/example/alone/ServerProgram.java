package com.example.alone;

import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.options.StoreOptions;

/** Starts a server with a data directory, writes to it, and asks for its health. */
public class ServerProgram {

	public static void main(String[] arguments) throws Exception {
		PortOptions port = PortOptions.builder().addresses(List.of(new InetSocketAddress("127.0.0.1", 0))).build();
		StoreOptions store = StoreOptions.builder().dataDirectory(Path.of("data")).build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port).store(store).build())) {
			server.listen();
			server.store().put("key", ByteString.copyFromUtf8("value"), Duration.ofMinutes(1));
			URI.create("http://127.0.0.1:" + server.port() + "/health").toURL().openStream().close();
		}
	}

}
