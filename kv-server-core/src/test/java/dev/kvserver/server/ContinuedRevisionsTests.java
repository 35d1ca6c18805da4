package dev.kvserver.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** A store that takes the place of another one never repeats its revisions. */
class ContinuedRevisionsTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final ByteString KEY = ByteString.copyFromUtf8("key");

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	@Test
	void newStoreContinuesAboveTheEarlierOneWhoseRevisionsAreCompacted() {
		long last = write(options());
		try (KvServer server = KvServer.open(options().build())) {
			assertThat(server.status().revision()).isGreaterThan(last);
			RangeRequest earlier = RangeRequest.newBuilder().setKey(KEY).setRevision(last + 1).build();
			assertThatThrownBy(() -> KvStore.await(server.store().range(earlier), TIMEOUT))
				.hasMessage(EtcdError.COMPACTED.exception().getMessage());
		}
		assertThat(write(options("data"))).isGreaterThan(last);
	}

	@Test
	void storeThatHasDataKeepsItsRevision() {
		long last = write(options("raised"));
		assertThat(write(options("raised"))).isEqualTo(last + 1);
		assertThat(write(options("older").continueRevisions(false))).isEqualTo(2);
		assertThat(write(options("older"))).isEqualTo(3);
	}

	@Test
	void eachRestoreOfASnapshotContinuesAboveTheStoreBeforeIt() throws IOException {
		Path snapshot = this.directory.resolve("snapshot.db");
		try (KvServer server = KvServer.open(options().build())) {
			server.store().put("saved", KEY, TIMEOUT);
			server.saveSnapshot(snapshot);
		}
		long first = write(options("first").restore(RestoreOptions.of(snapshot)));
		assertThat(write(options("second").restore(RestoreOptions.of(snapshot)))).isGreaterThan(first);
		try (KvServer server = KvServer.open(options("second").build())) {
			assertThat(server.store().get("saved", TIMEOUT)).isEqualTo(KEY);
			assertThat(server.status().compactRevision()).isGreaterThan(first);
		}
	}

	private static long write(KvServerOptions.Builder options) {
		try (KvServer server = KvServer.open(options.build())) {
			return server.store().put("key", KEY, TIMEOUT);
		}
	}

	private KvServerOptions.Builder options(String data) {
		return options().dataDirectory(this.directory.resolve(data));
	}

	private static KvServerOptions.Builder options() {
		return KvServerOptions.builder().port(Loopback.PORT).continueRevisions(true);
	}

}
