package dev.kvserver.server.options;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.options.PortAddresses;
import dev.kvserver.server.options.PortAddress.Encryption;
import dev.kvserver.server.options.PortAddress.Serves;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class PortAddressTests {

	private static final InetSocketAddress LOOPBACK = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

	private static List<PortAddress> addresses(String... urls) throws FlagException {
		List<EtcdUrl> parsed = new ArrayList<>();
		for (String url : urls) {
			parsed.add(EtcdUrl.parse(url));
		}
		return PortAddresses.of(parsed, Serves.ALL);
	}

	@Test
	void schemeDecidesAboutTlsAndStarStandsForAllInterfaces() throws FlagException {
		assertThat(addresses("http://127.0.0.1:1", "https://*:2", "unix:/run/kv.sock")).containsExactly(
				new PortAddress(LOOPBACK, Serves.ALL, Encryption.NONE),
				new PortAddress(new InetSocketAddress(2), Serves.ALL, Encryption.DEFAULT),
				new PortAddress(UnixDomainSocketAddress.of("/run/kv.sock"), Serves.ALL, Encryption.NONE));
	}

	@Test
	void clientsCanChooseIfBothSchemesHaveTheSameAddress() throws FlagException {
		assertThat(addresses("http://127.0.0.1:1", "https://127.0.0.1:1"))
			.containsExactly(new PortAddress(LOOPBACK, Serves.ALL, Encryption.OPTIONAL));
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			http://localhost:65536 | listen tcp: address 65536: invalid port
			http://localhost:9999999999 | listen tcp: address 9999999999: invalid port
			http://no-such-host.invalid:1 | listen tcp: lookup no-such-host.invalid: no such host
			http://:1 | listen tcp: lookup : no such host
			unix: | listen unix: the path is missing
			""")
	void invalidAddressIsRejected(String url, String message) {
		assertThatIllegalArgumentException().isThrownBy(() -> addresses(url)).withMessage(message);
	}

}
