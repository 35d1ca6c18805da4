package dev.kvserver.client.transport;

import java.util.List;

import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.client.internal.endpoint.Endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class EndpointTests {

	@ParameterizedTest
	@CsvSource({ "localhost,localhost,2379,", "a:1,a,1,", "http://a:1,a,1,false", "https://a,a,2379,true",
			"HTTPS://a:1/,a,1,true", "[::1]:5,::1,5,", "http://[::1],::1,2379,false", "10.0.0.1:65535,10.0.0.1,65535,",
			"http://my_app_etcd_1:5,my_app_etcd_1,5,false", "etcd.1st.:5,etcd.1st.,5,",
			"http://[fe80::1%25eth0]:5,fe80::1%eth0,5,false" })
	void endpointIsParsed(String text, String host, int port, @Nullable Boolean secure) {
		assertThat(Endpoint.parse(text)).isEqualTo(new Endpoint(host, port, secure));
	}

	@ParameterizedTest
	@ValueSource(
			strings = { "", ":1", "a:0", "a:65536", "a:b", "ftp://a", "http://a/b", "http://u@a", "a b", "::1", "a,b" })
	void messageContainsTheInvalidEndpoint(String text) {
		assertThatIllegalArgumentException().isThrownBy(() -> GrpcKvStore.builder(List.of(text)))
			.withMessageContaining("'" + text + "'");
	}

	@Test
	void atLeastOneEndpointIsRequired() {
		assertThatIllegalArgumentException().isThrownBy(() -> GrpcKvStore.builder(List.of()));
	}

	@Test
	void tlsIsUsedForAllEndpointsOrNone() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> GrpcKvStore.builder(List.of("http://a", "https://b")).build())
			.withMessageContaining("https");
		assertThatIllegalArgumentException().isThrownBy(() -> GrpcKvStore.builder(List.of("http://a"))
			.credentials(InsecureChannelCredentials.create())
			.build());
	}

	@Test
	void targetSupportsIpv6AddressesAndUnderscores() {
		for (String endpoint : List.of("[::1]:5", "[fe80::1%eth0]:5", "my_etcd:5", "etcd.1st:5")) {
			ManagedChannel channel = GrpcKvStore.builder(List.of(endpoint, " b", "")).channel();
			assertThat(channel.authority()).isEqualTo(endpoint);
			channel.shutdownNow();
		}
	}

}
