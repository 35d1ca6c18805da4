package dev.kvserver.backup.internal;

import java.util.List;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.shared.backup.SkipReason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Prefix restores that cover web sessions, or keys that only look like them. */
class SessionRestoreTests extends BackupFixture {

	private static final String ID = "pWFFJwzms769HdAStzlIZ33W";

	private static final String LATER_ID = "0123456789-_abcdefghijkl";

	/** Begins like a value of the first format level with one secret. */
	private static final String ENCRYPTED = "\1\1" + "x".repeat(100);

	@ParameterizedTest
	@CsvSource({ "sessions/shop/, sessions/, 6", "web:, w, 6", "web/, web/access/, 2", "web/, web/data/, 2",
			"web/, web/index/, 2" })
	void aLogoutAndALaterLoginBothStay(String sessions, String prefix, int skipped) {
		KvServer server = startVerified(null);
		logIn(server, sessions, ID);
		RestorePoint point = RestorePoints.at(archive(server, "other", ""));
		server.store().deleteRange(Requests.deletePrefix(Keys.of(sessions))).join();
		logIn(server, sessions, LATER_ID);
		StoreContent before = StoreContent.of(server);

		RestoredPrefix done = backups().restore(point, Keys.of(prefix), server.store(), Set.of(PrefixOption.COUNTERS));

		assertThat(done.skipped().values()).hasSize(skipped).containsOnly(SkipReason.SESSION);
		assertThat(StoreContent.of(server)).isEqualTo(before);
	}

	@Test
	void keysOfTheApplicationWithSimilarNamesReturn() {
		KvServer server = startVerified(null);
		put(server, "app/access/" + ID, "readers=" + "all".repeat(20));
		put(server, "app/data/" + ID, ENCRYPTED);
		RestorePoint point = RestorePoints.at(archive(server, "app/data/" + LATER_ID, ENCRYPTED));
		ByteString prefix = Keys.of("app/");
		server.store().deleteRange(Requests.deletePrefix(prefix)).join();

		assertThat(backups().restore(point, prefix, server.store(), Set.of()).written()).isEqualTo(3);
	}

	private static void logIn(KvServer server, String sessions, String id) {
		List.of("access/", "data/").forEach((folder) -> put(server, sessions + folder + id, ENCRYPTED));
		put(server, sessions + "index/2duis4rYnkyZngVtPwg_Z6PV/" + id, "");
	}

}
