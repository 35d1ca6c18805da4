package dev.kvserver.raft.internal.member;

import java.time.Instant;

import dev.kvserver.raft.internal.files.DirectoryState;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.internal.store.storage.MemberData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Where a member gets its ids from. */
class MemberStartTests {

	@ParameterizedTest
	@CsvSource(textBlock = """
			EMPTY,   false, false, false, NEW
			EMPTY,   false, true,  false, NEW
			WAITING, true,  false, false, WAITING
			WAITING, true,  true,  false, RESUME
			SINGLE,  true,  false, false, GROW
			SINGLE,  true,  false, true,  RESUME
			MEMBER,  true,  false, false, RESUME
			MEMBER,  true,  true,  true,  RESUME
			""")
	void othersAreOnlyAskedBeforeTheFirstVote(MemberData.Kind kind, boolean hasIds, boolean existing, boolean force,
			MemberStart expected) {
		DirectoryState found = new DirectoryState(kind, null, null, EpochHistory.BLANK, Instant.EPOCH, false, "");
		assertThat(MemberStart.of(found, hasIds, existing, force)).isEqualTo(expected);
	}

}
