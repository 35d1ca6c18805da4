package dev.kvserver.etcd.internal.flags;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

import dev.kvserver.server.internal.shared.flags.EtcdUrl;
import dev.kvserver.server.internal.shared.flags.FlagException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * The expected messages are those of etcd 3.7.5, which the conformance tests verify.
 */
class EtcdFlagTests {

	@ParameterizedTest
	@EnumSource
	void everyFlagHasADefaultOfItsKindAndADescription(EtcdFlag flag) {
		assertThat(new FlagValues().value(flag)).isNotNull();
		assertThat(flag.description()).matches("(?s)[A-Z].*[.:]");
		assertThat(flag.variable()).isEqualTo("ETCD_" + flag.name());
	}

	@Test
	void flagsAreFoundByTheirNamesWithDashes() {
		assertThat(EtcdFlag.of("max-txn-ops")).isEqualTo(EtcdFlag.MAX_TXN_OPS);
		assertThat(EtcdFlag.of("MAX_TXN_OPS")).isNull();
		assertThat(EtcdFlag.of("client-cert-allowed-cn")).isNull();
		assertThat(Arrays.stream(EtcdFlag.values()).filter((flag) -> EtcdFlag.of(flag.flagName()) == null))
			.containsExactly(EtcdFlag.CLIENT_CERT_ALLOWED_CN);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			MAX_TXN_OPS | 0x10 | 16
			MAX_TXN_OPS | 010 | 8
			MAX_TXN_OPS | 1_000 | 1000
			MAX_TXN_OPS | 0b_11 | 3
			QUOTA_BACKEND_BYTES | -5 | -5
			SNAPSHOT_COUNT | 18446744073709551615 | 9223372036854775807
			MAX_CONCURRENT_STREAMS | 4294967295 | 4294967295
			AUTO_TLS | T | true
			CIPHER_SUITES | b,a,b | [b, a, b]
			LOG_OUTPUTS | b,a,b | [a, b]
			CORS | * | [*]
			LISTEN_CLIENT_URLS | '' | []
			LISTEN_CLIENT_URLS | http://b:1, http://a:1,http://b:1 | [http://a:1, http://b:1]
			LISTEN_CLIENT_URLS | HTTP://a: | [http://a:]
			""")
	void valuesAreParsedAsInGo(EtcdFlag flag, String text, String expected) throws FlagException {
		assertThat(flag.read(text)).hasToString(expected);
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			MAX_TXN_OPS | x | parse error
			MAX_TXN_OPS | -1 | parse error
			MAX_TXN_OPS | 1__0 | parse error
			MAX_TXN_OPS | 18446744073709551616 | value out of range
			QUOTA_BACKEND_BYTES | 9223372036854775808 | value out of range
			MAX_CONCURRENT_STREAMS | -1 | strconv.ParseUint: parsing "-1": invalid syntax
			MAX_CONCURRENT_STREAMS | 4294967296 | strconv.ParseUint: parsing "4294967296": value out of range
			AUTO_TLS | yes | parse error
			GRPC_KEEPALIVE_TIMEOUT | 5 | parse error
			INITIAL_CLUSTER_STATE | x | invalid value
			DISCOVERY_FALLBACK | x | invalid value
			V2_DEPRECATION | gone,x | invalid value "x"
			FEATURE_GATES | a | missing bool value for a
			FEATURE_GATES | a=b | invalid value of a=b, err: strconv.ParseBool: parsing "b": invalid syntax
			FEATURE_GATES | a=true | unrecognized feature gate: a
			LISTEN_CLIENT_URLS | foo | URL scheme must be http, https, unix, or unixs: foo
			LISTEN_CLIENT_URLS | http://a | URL address does not have the form "host:port": http://a
			LISTEN_CLIENT_URLS | http://a:1/x | URL must not contain a path: http://a:1/x
			LISTEN_CLIENT_URLS | 127.0.0.1:1 | parse "127.0.0.1:1": first path segment in URL cannot contain colon
			LISTEN_CLIENT_URLS | :1 | parse ":1": missing protocol scheme
			LISTEN_CLIENT_URLS | http://::1:2 | parse "http://::1:2": invalid port "::1:2" after host
			LISTEN_CLIENT_URLS | http://[::1:2 | parse "http://[::1:2": missing ']' in host
			LISTEN_CLIENT_URLS | http://a%41:1 | parse "http://a%41:1": invalid URL escape "%41"
			LISTEN_CLIENT_URLS | http://a b:1 | parse "http://a b:1": invalid character " " in host name
			""")
	void invalidValuesAreRejectedWithGosMessage(EtcdFlag flag, String text, String message) {
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> flag.read(text)).withMessage(message);
	}

	@Test
	void partsOfUrls() throws FlagException {
		FlagValues values = new FlagValues();
		values.set(EtcdFlag.LISTEN_CLIENT_URLS, "https://[::1]:2379,unix://localhost:1/a,unix:/run/kv.sock");
		List<EtcdUrl> urls = values.urls(EtcdFlag.LISTEN_CLIENT_URLS);
		assertThat(urls).extracting(EtcdUrl::isSecure).containsExactly(true, false, false);
		assertThat(urls.get(0).hostName()).isEqualTo("::1");
		assertThat(urls.get(0).portName()).isEqualTo("2379");
		assertThat(urls.get(1).file()).isEqualTo("localhost:1/a");
		assertThat(urls.get(2).file()).isEqualTo("/run/kv.sock");
	}

	@Test
	void allGatesOfAStageCanBeSetTogether() throws FlagException {
		FeatureGates gates = (FeatureGates) EtcdFlag.FEATURE_GATES.read("AllAlpha=true, LeaseCheckpointPersist = f");
		assertThat(gates.enabled(FeatureGates.LEASE_CHECKPOINT)).isTrue();
		assertThat(gates.enabled(FeatureGates.LEASE_CHECKPOINT_PERSIST)).isFalse();
		assertThat(gates.enabled("FastLeaseKeepAlive")).isTrue();
		FeatureGates withoutAlpha = (FeatureGates) EtcdFlag.FEATURE_GATES.read("AllAlpha=false");
		assertThat(withoutAlpha.enabled("FastLeaseKeepAlive")).isTrue();
	}

	@Test
	void flagsThatAreNotSetHaveTheirDefault() throws FlagException {
		FlagValues values = new FlagValues();
		values.set(EtcdFlag.MAX_TXN_OPS, "128");
		assertThat(values.given()).containsExactly(EtcdFlag.MAX_TXN_OPS);
		assertThat(values.isSet(EtcdFlag.NAME)).isFalse();
		assertThat(values.text(EtcdFlag.NAME)).isEqualTo("default");
		assertThat(values.duration(EtcdFlag.GRPC_KEEPALIVE_INTERVAL)).isEqualTo(Duration.ofHours(2));
		assertThat(values.bool(EtcdFlag.ENABLE_GRPC_GATEWAY)).isTrue();
	}

	@Test
	void onlyTwoFlagsAreDeprecated() {
		assertThat(Stream.of(EtcdFlag.values()).filter((flag) -> flag.deprecation() != null))
			.containsExactly(EtcdFlag.MAX_SNAPSHOTS, EtcdFlag.V2_DEPRECATION);
	}

}
