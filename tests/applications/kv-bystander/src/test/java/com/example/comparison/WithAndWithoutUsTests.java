package com.example.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.testing.MariaDb;
import dev.kvserver.testing.Postgres;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Our modules do nothing to an application that does not use them, except for what the
 * manual lists. The control is the same application in a JVM without our jars and their
 * libraries.
 */
@Tag("transactions")
@TestInstance(Lifecycle.PER_CLASS)
class WithAndWithoutUsTests {

	private static final Path MANUAL = Path.of("../../../docs/embed/beans.md");

	private static final String SECTION = "## What the starter changes";

	private static final String SAVEPOINT = "SAVEPOINT kv_caches";

	private Run without;

	private Run with;

	@BeforeAll
	@Timeout(900)
	void runTheApplication(@TempDir Path directory) throws IOException, SQLException {
		try (Postgres postgres = StatementLog.startPostgres(); MariaDb mariaDb = StatementLog.startMariaDb()) {
			this.without = Run.of(ClassPaths.withoutUs(), directory, postgres, mariaDb);
			this.with = Run.of(ClassPaths.withUs(), directory, postgres, mariaDb);
		}
	}

	@Test
	void applicationAndItsTestRunToTheirEnd() {
		assertThat(this.without.output()).contains(Observer.TEST_PASSED).doesNotContain("dev.kvserver");
		assertThat(this.with.output()).contains(Observer.TEST_PASSED);
	}

	@Test
	void storeIsInTheDatabaseOnConnectionsOfItsOwn() {
		assertThat(List.of(this.with.postgres(), this.with.mariaDb())).allMatch(StatementLog::hasStatementsOfTheStore);
	}

	@Test
	void responsesAreTheSame() {
		List<String> expected = this.without.observed(Observer.RESPONSE);
		assertThat(Request.ALL).allSatisfy((request) -> assertThat(expected)
			.anyMatch((response) -> response.startsWith(request.name() + ": " + request.status())));
		assertThat(this.with.observed(Observer.RESPONSE)).containsExactlyElementsOf(expected);
	}

	@Test
	void warningsAreTheSame() {
		assertThat(this.without.warnings()).anyMatch((warning) -> warning.contains("The scanner has jammed"));
		assertThat(this.with.warnings()).containsExactlyInAnyOrderElementsOf(this.without.warnings());
	}

	@Test
	void postgresGetsTheSameStatements() {
		assertSameStatements(this.with.postgres().ofTheApplication(), this.without.postgres().ofTheApplication());
	}

	@Test
	void mariaDbOnlyGetsASavepointForEachWritingTransaction() {
		Map<String, List<String>> parts = this.with.mariaDb().ofTheApplication();
		assertThat(Request.ALL)
			.allSatisfy((request) -> assertThat(parts.get(request.name())).filteredOn(SAVEPOINT::equals)
				.hasSize(request.writingTransactions()));
		parts.values().forEach((statements) -> statements.removeAll(Collections.singleton(SAVEPOINT)));
		assertSameStatements(parts, this.without.mariaDb().ofTheApplication());
	}

	private static void assertSameStatements(Map<String, List<String>> actual, Map<String, List<String>> expected) {
		assertThat(expected.get("MyBatis")).anyMatch((statement) -> statement.startsWith("update parcel"));
		// The pool opens its connections in the background.
		Stream.of(actual, expected)
			.forEach((parts) -> parts.computeIfPresent(StatementLog.STARTUP,
					(part, statements) -> statements.stream().sorted().toList()));
		assertThat(actual).containsExactlyEntriesOf(expected);
	}

	@Test
	void manualListsExactlyTheDifferences() throws IOException {
		Set<String> differences = new TreeSet<>();
		differences.addAll(subjectsOnlyIn(this.without, this.with, Observer.BEAN));
		differences.addAll(subjectsOnlyIn(this.without, this.with, Observer.HOOK));
		differences.addAll(subjectsOnlyIn(this.with, this.without, Observer.HOOK));
		differences.addAll(addedStatements(this.with.postgres(), this.without.postgres()));
		differences.addAll(addedStatements(this.with.mariaDb(), this.without.mariaDb()));
		assertThat(differences).as("the differences, compared with the table in %s", MANUAL)
			.containsExactlyInAnyOrderElementsOf(listedInTheManual());
	}

	private static List<String> subjectsOnlyIn(Run run, Run other, String kind) {
		Set<String> others = Set.copyOf(other.observed(kind));
		return run.observed(kind)
			.stream()
			.filter((line) -> !others.contains(line))
			.map((line) -> StringUtils.unqualify(line.substring(0, line.indexOf('='))))
			.toList();
	}

	private static List<String> addedStatements(StatementLog log, StatementLog control) {
		List<String> usual = control.ofTheApplication().values().stream().flatMap(List::stream).toList();
		return log.ofTheApplication()
			.values()
			.stream()
			.flatMap(List::stream)
			.filter((sql) -> !usual.contains(sql))
			.toList();
	}

	/** Returns the names in the first column of the section's table. */
	private static List<String> listedInTheManual() throws IOException {
		Pattern code = Pattern.compile("`(.+?)`");
		return Files.readAllLines(MANUAL)
			.stream()
			.dropWhile((line) -> !line.equals(SECTION))
			.skip(1)
			.takeWhile((line) -> !line.startsWith("## "))
			.filter((line) -> line.startsWith("|"))
			.flatMap((row) -> code.matcher(row.substring(0, row.indexOf('|', 1))).results())
			.map((name) -> name.group(1))
			.toList();
	}

}
