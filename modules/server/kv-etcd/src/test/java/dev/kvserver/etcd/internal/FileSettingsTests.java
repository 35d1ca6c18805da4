package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.testing.SavedFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Configuration files as people and templates write them. In the tables, a semicolon
 * stands for a line end, and a caret for a tab. {@code ConfigurationFileTests} compares
 * such files with etcd.
 */
class FileSettingsTests {

	private final List<String> warnings = new ArrayList<>();

	@TempDir
	private Path directory;

	private Map<EtcdFlag, Object> read(byte[] content) throws IOException, FlagException {
		Path file = Files.write(this.directory.resolve("etcd.yml"), content);
		FlagValues values = FileSettings.read(file.toString(), this.warnings::add);
		return values.given().stream().collect(Collectors.toMap((flag) -> flag, values::value));
	}

	private Map<EtcdFlag, Object> read(String row) throws IOException, FlagException {
		return read(row.replace(';', '\n').replace('^', '\t').getBytes(StandardCharsets.UTF_8));
	}

	@Test
	void meaningDoesNotDependOnLineEndsMarkSpacingCaseOrUtf16() throws Exception {
		Map<EtcdFlag, Object> expected = Map.of(EtcdFlag.NAME, "K\u00f6ln\t1", EtcdFlag.DATA_DIR, "My Data",
				EtcdFlag.MAX_TXN_OPS, 7L, EtcdFlag.LOG_OUTPUTS, List.of("a", "B"), EtcdFlag.CLIENT_CERT_AUTH, true,
				EtcdFlag.PEER_CERT_ALLOWED_CN, List.of("m1"));
		List<String> variants = new ArrayList<>(SavedFiles.variants("""
				# A comment
				<name>:_'K\u00f6ln\t1'_# another one
				<data-dir>_:_My Data_
				<max-txn-ops>:_7
				<log-outputs>:_[a,_B]_
				<client-transport-security>:_
				  <client-cert-auth>:_true
				<peer-transport-security>:
				  <allowed-cn>:
				    -_m1
				""".replace('_', SavedFiles.SPACING)));
		variants.addAll(SavedFiles.variants("""
				{
				\t"<name>":_"K\u00f6ln\\t1",_"<data-dir>"_:_"My Data",_
				\t"<max-txn-ops>":_7,_"<log-outputs>":_["a",_"B"],
				\t"<client-transport-security>":_{
				\t\t"<client-cert-auth>":_true
				\t},
				\t"<peer-transport-security>":_{"<allowed-cn>":_["m1"]}
				}
				""".replace('_', SavedFiles.SPACING)));
		for (String text : variants) {
			assertThat(read(text.getBytes(StandardCharsets.UTF_8))).as(text).isEqualTo(expected);
			if (text.startsWith(SavedFiles.MARK)) {
				assertThat(read(text.getBytes(StandardCharsets.UTF_16LE))).as(text).isEqualTo(expected);
				assertThat(read(text.getBytes(StandardCharsets.UTF_16BE))).as(text).isEqualTo(expected);
			}
		}
		assertThat(this.warnings).isEmpty();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			Name: a;name: b;NAME: c | NAME | b
			initial-cluster-token: 2026-03-04 | INITIAL_CLUSTER_TOKEN | 2026-03-04
			initial-cluster-token: 2026-03-04T05:06:07Z | INITIAL_CLUSTER_TOKEN | 2026-03-04T05:06:07Z
			initial-cluster-token: 12:30:45 | INITIAL_CLUSTER_TOKEN | 12:30:45
			initial-cluster-token: 12e4567 | INITIAL_CLUSTER_TOKEN | 12e4567
			initial-cluster-token: 0x123456789abcdef01 | INITIAL_CLUSTER_TOKEN | 0x123456789abcdef01
			initial-cluster-token: '007' | INITIAL_CLUSTER_TOKEN | 007
			initial-cluster-token: _1 | INITIAL_CLUSTER_TOKEN | _1
			max-txn-ops: 1_000 | MAX_TXN_OPS | 1000
			max-txn-ops: 0o17 | MAX_TXN_OPS | 15
			max-txn-ops: 010 | MAX_TXN_OPS | 8
			max-txn-ops: 09 | MAX_TXN_OPS | 9
			quota-backend-bytes: 8e9 | QUOTA_BACKEND_BYTES | 8000000000
			enable-pprof: y | ENABLE_PPROF | true
			name: a;---; | NAME | a
			---;name: a;...; | NAME | a
			<<: {name: a} | NAME | a
			discovery-config: {client: {secure: {cacert: a}}} | DISCOVERY_CACERT | a
			discovery-config: {client: {auth: {username: a}}} | DISCOVERY_USER | a
			""")
	void valueIsThatOfEtcd(String text, EtcdFlag flag, String value) throws Exception {
		assertThat(read(text)).containsOnlyKeys(flag).extractingByKey(flag).hasToString(value);
		assertThat(this.warnings).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "# nothing", "---", "name:", "log-outputs: []", "log-level: ''", "auth-token: ''",
			"listen-client-urls: ''", "listen-peer-urls: ''", "advertise-client-urls: ''",
			"initial-advertise-peer-urls: ''", "host-whitelist: ''", "initial-cluster-state: ''", "cipher-suites: []",
			"auto-compaction-retention: ''", "self-signed-cert-validity: 0",
			"discovery-config: {client: {endpoints: []}}" })
	void emptyValueLeavesTheDefault(String text) throws Exception {
		assertThat(read(text)).isEmpty();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
			initial-cluster-token: 12345 | cannot unmarshal number into Go struct field
			max-txn-ops: 1:30 | cannot unmarshal string into Go struct field
			log-outputs: '' | cannot unmarshal string into Go struct field
			client-transport-security:;^client-cert-auth: true | line 2: found character that cannot start any token
			""")
	void fileThatEtcdRefusesIsRefused(String text, String message) {
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> read(text)).withMessageContaining(message);
	}

	@ParameterizedTest
	@CsvSource({ "ISO-8859-1, # Gr\u00f6\u00dfe", "UTF-16LE, name: a" })
	void otherEncodingIsNamedWithTheFile(String encoding, String text) {
		assertThatExceptionOfType(FlagException.class).isThrownBy(() -> read(text.getBytes(Charset.forName(encoding))))
			.withMessageContaining("etcd.yml is not UTF-8 in line 1");
	}

	/** The invalid interval ends the command before it starts a server. */
	@Test
	void whatIsIgnoredIsLoggedWithoutItsValue() throws Exception {
		Path file = Files.writeString(this.directory.resolve("etcd.yml"), """
				log-outputs: ['%s']
				heartbeat-interval: 0
				client-cert-auth: true
				peer-transport-security: {pasword: hunter2}
				---
				name: a
				""".formatted(this.directory.resolve("call.log")));
		assertThat(Call.of(this.directory, "--config-file=" + file).log())
			.filteredOn((line) -> line.contains("ignoring"))
			.allSatisfy((line) -> assertThat(line).contains("\"warn\"", "etcd.yml").doesNotContain("hunter2"))
			.satisfiesExactly((line) -> assertThat(line).contains("after the first document"),
					(line) -> assertThat(line).contains("unknown key \\\"client-cert-auth\\\""),
					(line) -> assertThat(line).contains("unknown key \\\"peer-transport-security.pasword\\\""));
	}

}
