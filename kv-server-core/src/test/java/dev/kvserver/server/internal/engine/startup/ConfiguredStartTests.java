package dev.kvserver.server.internal.engine.startup;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.server.internal.store.storage.MemberData;

import static org.assertj.core.api.Assertions.assertThat;

/** How a server without autopilot begins. */
class ConfiguredStartTests {

	@ParameterizedTest
	@CsvSource(textBlock = """
			none,     EMPTY,     false, OPEN
			none,     RESTORING, false, OPEN
			manual,   EMPTY,     false, BEGIN_EMPTY
			manual,   EMPTY,     true,  OPEN
			if-empty, EMPTY,     false, RESTORE_BACKUP
			if-empty, RESTORING, true,  RESTORE_BACKUP
			if-empty, EMPTY,     true,  OPEN
			if-empty, WAITING,   false, OPEN
			""")
	void backupsAreOnlyConsultedIfTheServerHasNoData(String backups, MemberData.Kind found, boolean hasLog,
			ConfiguredStart expected) {
		assertThat(ConfiguredStart.of(!backups.equals("none"), backups.equals("if-empty"), found, hasLog))
			.isEqualTo(expected);
	}

}
