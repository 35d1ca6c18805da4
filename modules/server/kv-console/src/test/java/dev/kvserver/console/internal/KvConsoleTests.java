package dev.kvserver.console.internal;

import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.HttpEndpoints;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.PortAddress;
import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortAddress.Serves;
import dev.kvserver.server.options.PortOptions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The defaults of the console, and its address. */
class KvConsoleTests {

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			ALL=127.0.0.1 ALL=::1 ALL=unix |       |       | writable
			ALL=127.0.0.1 METRICS=0.0.0.0  |       |       | writable
			ALL=0.0.0.0 HTTP=127.0.0.1     |       |       | writable
			ALL=127.0.0.1 HTTP=0.0.0.0     |       |       | none
			ALL=127.0.0.1 ALL=192.0.2.1    |       | false | none
			ALL=127.0.0.1                  | false |       | none
			ALL=127.0.0.1                  |       | true  | read-only
			ALL=0.0.0.0                    | true  |       | read-only
			ALL=0.0.0.0                    | true  | false | writable
			""")
	void defaultsDependOnTheAddressesThatServeHttp(String addresses, @Nullable Boolean enabled,
			@Nullable Boolean readOnly, String expected) {
		KvConsole console = KvConsole.of(KvServerOptions.builder().port(port(addresses).build()).build(), enabled,
				readOnly);
		assertThat((console == null) ? "none" : console.readOnly() ? "read-only" : "writable").isEqualTo(expected);
	}

	@Test
	void withoutTheGatewayItMustBeEnabled() {
		KvServerOptions options = ConsoleServer.options()
			.endpoints(HttpEndpoints.builder().gateway(false).build())
			.build();
		assertThat(KvConsole.of(options, null, null)).isNull();
		assertThat(KvConsole.of(options, true, null)).returns(false, KvConsole::readOnly);
	}

	@Test
	void withoutHttpItCannotBeEnabled() {
		KvServerOptions options = KvServerOptions.builder().port(ConsoleServer.port().http(false).build()).build();
		assertThat(KvConsole.of(options, null, null)).isNull();
		assertThatIllegalArgumentException().isThrownBy(() -> KvConsole.of(options, true, null));
	}

	@Test
	void announcementHasTheAddressForHttp() {
		try (KvServer server = KvServer
			.open(KvServerOptions.builder().port(port("ALL=127.0.0.1 HTTP=localhost").build()).build())) {
			server.listen();
			assertThat(new KvConsole(true).announcement(server)).isEqualTo("KV console at http://localhost:"
					+ server.httpAddresses().get(0).getPort() + "/console/ (read-only)");
		}
	}

	@Test
	void announcementNamesTheUnixSocketIfThereIsNoOtherAddress() {
		try (KvServer server = KvServer.open(KvServerOptions.builder().port(port("ALL=unix").build()).build())) {
			assertThat(new KvConsole(false).announcement(server))
				.isEqualTo("KV console at /console/ on the unix socket kv.sock");
		}
	}

	private static PortOptions.Builder port(String text) {
		List<PortAddress> addresses = new ArrayList<>();
		for (String address : text.split(" ", -1)) {
			String[] parts = address.split("=", -1);
			addresses.add(new PortAddress(parts[1].equals("unix") ? UnixDomainSocketAddress.of("kv.sock")
					: new InetSocketAddress(parts[1], 0), Serves.valueOf(parts[0]), Encryption.DEFAULT));
		}
		return PortOptions.builder().listenAddresses(addresses);
	}

}
