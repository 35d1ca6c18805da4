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

/**
 * Starts a server, writes to it, and asks for its health. An argument names its data
 * directory.
 */
public class ServerProgram {

	public static void main(String[] arguments) throws Exception {
		PortOptions port = PortOptions.builder().addresses(List.of(new InetSocketAddress("127.0.0.1", 0))).build();
		Path directory = (arguments.length > 0) ? Path.of(arguments[0]) : null;
		StoreOptions store = StoreOptions.builder().dataDirectory(directory).build();
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port).store(store).build())) {
			server.listen();
			server.store().put("key", ByteString.copyFromUtf8("value"), Duration.ofMinutes(1));
			URI.create("http://127.0.0.1:" + server.port() + "/health").toURL().openStream().close();
		}
	}

}
