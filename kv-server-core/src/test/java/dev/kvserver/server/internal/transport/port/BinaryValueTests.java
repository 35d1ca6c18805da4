package dev.kvserver.server.internal.transport.port;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class BinaryValueTests {

	/** The indexes are those in the messages of etcd 3.7.3. */
	@ParameterizedTest
	@CsvSource({ "'', -1", "AA, -1", "AAA, -1", "AAAA, -1", "AA==, -1", "AAA=, -1", "A, 0", "AA=, 2", "A===, 1",
			"AAA=A, 3", "!AAA, 0", "AA A, 2", "AAAAA=, 5", "AB=C, 2", "AAAA====, 4", "=, 0", "AA==AAAA, 4" })
	void theFirstMalformedCharacterIsFound(String value, int index) {
		assertThat(BinaryValue.malformedAt(value)).isEqualTo(index);
		if (index < 0) {
			assertThat(BinaryValue.decode(value)).hasSizeLessThanOrEqualTo(3);
		}
	}

}
