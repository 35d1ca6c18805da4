package dev.kvserver.server.internal.shared.flags;

import java.util.List;

import dev.kvserver.api.EtcdException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Flags and requests must agree on the text of a URL, since the id of a member is derived
 * from it. {@code ClusterCasesTests} compares such URLs with etcd.
 */
class EtcdUrlTests {

	@ParameterizedTest
	@CsvSource({ "HTTP://A:1, http://A:1", "http://u:p@a:1?x#y, http://u:p@a:1?x#y", "http://a:1#, http://a:1",
			"http://\u00e4:1, http://%C3%A4:1", "http://[fe80::1%25eth0]:1, http://[fe80::1%25eth0]:1",
			"unix://, unix:", "unix:///run/a@b, unix:///run/a@b" })
	void flagsAndRequestsHaveTheSameTextWhichCanBeReadAgain(String url, String text) throws FlagException {
		assertThat(EtcdUrl.parse(url).text()).isEqualTo(text);
		assertThat(EtcdUrl.ofMember(List.of(url, text))).containsExactly(text, text);
	}

	@ParameterizedTest
	@ValueSource(strings = { "http://[a]:1", "http://a:1#%zz", "http://a%41:1", "http://u u@a:1", "http://a:1/" })
	void flagsAndRequestsRefuseTheSameUrls(String url) {
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> EtcdUrl.parse(url));
		assertThatExceptionOfType(EtcdException.class).isThrownBy(() -> EtcdUrl.ofMember(List.of(url)));
	}

}
