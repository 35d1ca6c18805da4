package dev.kvserver.server.internal.engine.serving;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.List;

import dev.kvserver.api.internal.DefaultHost;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class AdvertisedUrlsTests {

	@Test
	void configuredHostNamesAreKept() {
		assertThat(AdvertisedUrls.of("https", InetSocketAddress.createUnresolved("localhost", 2379)))
			.isEqualTo("https://localhost:2379");
		assertThat(AdvertisedUrls.of("http", InetSocketAddress.createUnresolved("::1", 2))).isEqualTo("http://[::1]:2");
	}

	@Test
	void defaultHostIsAdvertisedForAllInterfaces() {
		for (String any : List.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0")) {
			String url = AdvertisedUrls.of("http", InetSocketAddress.createUnresolved(any, 2379));
			assertThat(url).doesNotContain("//0", "//[::]").endsWith(":2379");
			assertThat(url).contains(DefaultHost.address().getHostAddress());
		}
	}

	@Test
	void defaultHostIsAnAddressOfThisMachine() throws Exception {
		InetAddress address = DefaultHost.address();
		assertThat(address.isAnyLocalAddress()).isFalse();
		assertThat(NetworkInterface.getByInetAddress(address)).isNotNull();
	}

}
