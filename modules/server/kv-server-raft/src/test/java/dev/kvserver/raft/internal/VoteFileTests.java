package dev.kvserver.raft.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import dev.kvserver.raft.internal.peer.MemberNames;
import dev.kvserver.server.failure.StorageException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class VoteFileTests {

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@SuppressWarnings("NullAway.Init")
	private Path file;

	@BeforeEach
	void create() {
		this.file = this.directory.resolve("vote");
		VoteFile.create(this.file, 3);
	}

	@Test
	void lastVoteIsKnownAfterARestart() {
		VoteFile vote = VoteFile.open(this.file);
		assertThat(vote.getTerm()).isEqualTo(3);
		assertThat(vote.getVotedFor().isEmpty()).isTrue();
		vote.setTermAndVotedFor(4, MemberNames.of(7));
		vote.setTerm(5);
		vote.setVotedFor(MemberNames.of(8));
		assertThat(vote.storedTerm()).isEqualTo(5);
		VoteFile reopened = VoteFile.open(this.file);
		assertThat(reopened.getTerm()).isEqualTo(5);
		assertThat(reopened.getVotedFor()).isEqualTo(MemberNames.of(8));
	}

	/** When SOFAJRaft learns of a new term, it continues after a result of false. */
	@Test
	void termThatCannotBeStoredCausesAnException() throws IOException {
		VoteFile vote = VoteFile.open(this.file);
		Files.delete(this.file);
		assertThatExceptionOfType(StorageException.class).isThrownBy(() -> vote.setTerm(4));
		assertThat(vote.storedTerm()).isEqualTo(3);
	}

	@Test
	void damagedVoteIsRejected() throws IOException {
		byte[] content = Files.readAllBytes(this.file);
		content[0]++;
		Files.write(this.file, content);
		assertThatExceptionOfType(StorageException.class).isThrownBy(() -> VoteFile.open(this.file))
			.withMessageStartingWith(this.file + " is damaged");
	}

}
