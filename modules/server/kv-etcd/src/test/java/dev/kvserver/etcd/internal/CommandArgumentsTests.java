package dev.kvserver.etcd.internal;

import java.util.List;
import java.util.Map;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** The messages are those of etcd, which the conformance tests verify. */
class CommandArgumentsTests {

	private static CommandArguments parse(String line) throws UsageException {
		return CommandArguments.parse(line.isEmpty() ? List.of() : List.of(line.split(" ")), Map.of());
	}

	@ParameterizedTest
	@ValueSource(strings = { "--max-txn-ops=5", "-max-txn-ops=5", "--max-txn-ops 5", "-max-txn-ops 5",
			"--max-txn-ops 4 --max-txn-ops 5", "--vv --snapshot=x --max-txn-ops 5",
			"--max-txn-ops=5 -- --max-txn-ops=6", "--max-txn-ops=5 - --max-txn-ops=6" })
	void valuesFollowAnEqualsSignOrASpace(String line) throws UsageException {
		assertThat(parse(line).values().number(EtcdFlag.MAX_TXN_OPS)).isEqualTo(5);
	}

	@Test
	void booleansNeedNoValue() throws UsageException {
		CommandArguments line = parse("--auto-tls false");
		assertThat(line.values().bool(EtcdFlag.AUTO_TLS)).isTrue();
		assertThat(line.rest()).isEqualTo("false");
		assertThat(parse("--auto-tls=false").values().bool(EtcdFlag.AUTO_TLS)).isFalse();
	}

	@Test
	void helpOverridesOtherArguments() throws UsageException {
		assertThat(parse("-h --nonsense").help()).isTrue();
		assertThat(parse("--name x --help=false").help()).isTrue();
		assertThat(parse("").help()).isFalse();
		assertThat(parse("").rest()).isNull();
	}

	@ParameterizedTest
	@CsvSource(delimiter = '|', textBlock = """
			--foo | flag provided but not defined: -foo
			--foo=1 | flag provided but not defined: -foo
			--client-cert-allowed-cn=x | flag provided but not defined: -client-cert-allowed-cn
			---foo | bad flag syntax: ---foo
			--=x | bad flag syntax: --=x
			--name | flag needs an argument: -name
			--max-txn-ops=x | invalid value "x" for flag -max-txn-ops: parse error
			--auto-tls=x | invalid boolean value "x" for -auto-tls: parse error
			""")
	void errorsAreThoseOfGo(String line, String message) {
		assertThatExceptionOfType(UsageException.class).isThrownBy(() -> parse(line)).withMessage(message);
	}

}
