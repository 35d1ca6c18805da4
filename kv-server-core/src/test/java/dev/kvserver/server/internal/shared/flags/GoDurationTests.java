package dev.kvserver.server.internal.shared.flags;

import java.time.Duration;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

class GoDurationTests {

	@ParameterizedTest
	@CsvSource({ "10ms, PT0.01S", "1h30m, PT1H30M", "2h0m0s, PT2H", "1.5s, PT1.5S", ".5m, PT30S", "-3s, PT-3S",
			"+3s, PT3S", "0, PT0S", "7us, PT0.000007S", "7\u00b5s, PT0.000007S", "9ns, PT0.000000009S", "1.h, PT1H" })
	void durationsAreParsedAsInGo(String text, Duration expected) {
		assertThat(GoDuration.parse(text)).isEqualTo(expected);
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "5", "s", "1d", "1s x", "1 s", "-", "1m2", "9999999h" })
	void invalidDurationsAreRejected(String text) {
		assertThatIllegalArgumentException().isThrownBy(() -> GoDuration.parse(text));
	}

}
