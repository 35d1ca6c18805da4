package dev.kvserver.server.options;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

class OpenFilesTests {

	@ParameterizedTest
	@CsvSource({ "500, 250", "1024, 512", "1, 1", "32767, 16383", "1048576, 16384", "9223372036854775807, 16384",
			"0, 16384", "-1, 16384" })
	void halfOfTheFilesIsReserved(long maxFiles, int connections) {
		assertThat(OpenFiles.connections(maxFiles)).isEqualTo(connections);
	}

}
