package dev.kvserver.backup.internal;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.api.KvException;
import dev.kvserver.backup.BackupException;
import dev.kvserver.server.KvServer;
import dev.kvserver.testing.Waiting;
import io.grpc.Status;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Backups on request, with an interval in which nothing else is archived. */
class BackUpNowTests extends BackupFixture {

	@BeforeEach
	void useALongInterval() {
		this.options = this.options.toBuilder().interval(Duration.ofHours(1)).build();
	}

	@Test
	@Tag("integration")
	void changesAndASnapshotAreInTheLocationWhenItReturns() {
		KvServer server = startVerified("a");
		long first = put(server, "a", "1");
		long second = put(server, "b", "2");
		assertThat(server.admin().backUp()).isEqualTo(second);
		assertThat(objects()).anyMatch((object) -> object.snapshot() && object.revision() == second);
		assertThat(restored(RestorePoints.at(first)).keys()).containsOnlyKeys("a");

		assertThat(server.admin().backUp()).isEqualTo(second);
		Instant taken = requireNonNull(status(server).lastSnapshot());
		awaitStatus(server, (status) -> !requireNonNull(status.lastVerified()).isBefore(taken));
		assertThat(backups().verify(null).revision()).isEqualTo(second);
	}

	@Test
	void aFailureOfEitherStepIsReportedAndCanBeRepeated() {
		this.location.fail("put");
		KvServer server = start("a");
		long revision = put(server, "a", "1");
		assertFails(server, "The bucket does not respond");
		beforeSnapshots(() -> {
			throw BackupException.invalid("The object is too large");
		});
		assertFails(server, "The object is too large");
		this.location.recover();
		assertThat(server.admin().backUp()).isEqualTo(revision);
		assertThat(status(server).problems()).isEmpty();
	}

	@Test
	@Tag("integration")
	void aRequestThatHangsExcludesOthersAndEndsWithTheServer() {
		KvServer server = startVerified("a");
		CompletableFuture<Boolean> uploading = new CompletableFuture<>();
		beforeSnapshots(() -> {
			uploading.complete(true);
			Waiting.pause(TIMEOUT);
			throw FaultyLocation.outage();
		});
		CompletableFuture<Long> first = CompletableFuture.supplyAsync(server.admin()::backUp);
		assertThat(uploading).succeedsWithin(TIMEOUT);
		assertFails(server, "An earlier request is still running");
		server.close();
		assertThat(first).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("The member is stopping");
	}

	private void beforeSnapshots(Runnable fault) {
		this.location.before = (operation, name) -> {
			BackupObject object = BackupObject.parse(name);
			if (operation.equals("put") && object != null && object.snapshot()) {
				fault.run();
			}
		};
	}

	private static void assertFails(KvServer server, String reason) {
		assertThatExceptionOfType(KvException.class).isThrownBy(server.admin()::backUp)
			.withMessageContaining("the backup has failed. " + reason)
			.returns(Status.Code.UNAVAILABLE, KvException::code);
	}

}
