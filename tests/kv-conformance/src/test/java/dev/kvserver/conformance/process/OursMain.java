package dev.kvserver.conformance.process;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.server.options.HttpAccess;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortOptions;
import dev.kvserver.server.tls.SelfSigned;
import dev.kvserver.server.tls.TlsOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server as a process. Arguments: the data directory, or {@code memory}; the
 * interval of progress notifications in milliseconds; the type of token; and whether
 * connections can also have TLS.
 */
final class OursMain {

	private static final Logger LOGGER = LoggerFactory.getLogger(OursMain.class);

	/** The minimum, since the tests add many users. */
	private static final int BCRYPT_COST = 4;

	private OursMain() {
	}

	public static void main(String[] args) throws InterruptedException {
		KvServerOptions.Builder options = KvServerOptions.builder()
			.port(PortOptions.builder()
				.addresses(List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)))
				.httpAccess(HttpAccess.ANY)
				.tls(Boolean.parseBoolean(args[3])
						? TlsOptions.builder(new SelfSigned(null, Set.of("localhost"))).plaintextToo(true).build()
						: null)
				.build())
			.watchProgressNotifyInterval(Duration.ofMillis(Long.parseLong(args[1])))
			.auth(new AuthOptions(args[2], AuthOptions.DEFAULTS.tokenTtl(), BCRYPT_COST));
		options.endpoints(HttpEndpoints.builder().pprof(true).build());
		if (!args[0].equals("memory")) {
			options.dataDirectory(Path.of(args[0]));
		}
		KvServer server = KvServer.open(options.build());
		server.listen();
		LOGGER.info("Ready on port {}", server.port());
		Thread.currentThread().join();
	}

}
