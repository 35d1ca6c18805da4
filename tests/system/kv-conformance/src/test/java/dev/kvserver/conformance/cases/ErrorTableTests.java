package dev.kvserver.conformance.cases;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import dev.kvserver.api.EtcdError;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.process.EtcdBinary;
import io.grpc.Status.Code;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Causes each error of the {@link ErrorTable} that is possible with a single member, on a
 * real etcd and on the candidate. Both must return the code and text of the row.
 * {@link ErrorCasesTests} has further cases.
 */
@Tag("real-etcd")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ErrorTableTests {

	private static final int ROWS = 63;

	private final BothServers servers = new BothServers();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@AfterAll
	void close() {
		this.servers.close();
	}

	static Stream<ErrorRow> rows() {
		return ErrorTable.rows().filter((row) -> row.provoked() != null);
	}

	@ParameterizedTest
	@MethodSource("rows")
	void bothServersReturnTheErrorInTheTable(ErrorRow row) throws IOException {
		assumeTrue(!row.name().contains("Downgrade") || EtcdBinary.reference().isAtLeast(3, 7));
		if (!row.name().equals(ErrorTable.SIGNED_TOKENS)) {
			assertThatItIsThatOfTheRow(row, this.servers);
			return;
		}
		Path secret = Files.writeString(this.directory.resolve("secret"), ErrorTable.SIGNING_KEY);
		try (BothServers signing = BothServers.withTokens("jwt,sign-method=HS256,ttl=1h,priv-key=" + secret)) {
			assertThatItIsThatOfTheRow(row, signing);
		}
	}

	private static void assertThatItIsThatOfTheRow(ErrorRow row, BothServers servers) {
		Function<Recorder, Outcome> provoked = Objects.requireNonNull(row.provoked());
		List<Outcome> outcomes = new ArrayList<>();
		servers.play((server) -> outcomes.add(provoked.apply(server)));
		assertThat(outcomes).hasSize(2).allSatisfy((outcome) -> {
			assertThat(outcome.code()).isEqualTo(row.code());
			assertThat(outcome.text()).isEqualTo(row.text());
		});
	}

	@Test
	void errorThatIsNotProvokedHasAReason() {
		assertThat(ErrorTable.rows()).allMatch((row) -> (row.provoked() == null) == !row.reason().isEmpty())
			.extracting(ErrorRow::name)
			.doesNotHaveDuplicates()
			.hasSize(ROWS);
	}

	/**
	 * Except for those that etcd's own table does not contain: an unknown action, the
	 * timeout of a leader transfer, and errors with another prefix.
	 */
	@Test
	void everyErrorOfOursIsInTheTable() {
		Map<String, Code> table = ErrorTable.rows().collect(Collectors.toMap(ErrorRow::text, ErrorRow::code));
		assertThat(EtcdError.values()).allSatisfy((error) -> {
			if (error != EtcdError.UNKNOWN_METHOD && error != EtcdError.TIMEOUT_LEADER_TRANSFER
					&& error.text().startsWith("etcdserver: ")) {
				assertThat(table).containsEntry(error.text(), error.status().getCode());
			}
		});
	}

}
