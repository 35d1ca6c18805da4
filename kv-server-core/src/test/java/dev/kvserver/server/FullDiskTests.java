package dev.kvserver.server;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.AlarmRequest;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.StatusRequest;
import dev.kvserver.proto.extensionpb.SpaceLimit;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.engine.startup.DiskOptions;
import dev.kvserver.server.internal.store.storage.FaultyDisk;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * If the disk is full or has failed, reads still work, and writes work again when the
 * disk is writable.
 */
@Timeout(300)
@Tag("integration")
class FullDiskTests {

	private static final Duration TIMEOUT = Duration.ofMinutes(1);

	private static final long SEGMENT_BYTES = 64 << 10;

	private static final ByteString VALUE = ByteString.copyFrom(new byte[10_000]);

	private final FaultyDisk disk = new FaultyDisk();

	private final List<String> acknowledged = new ArrayList<>();

	@TempDir
	@SuppressWarnings("NullAway.Init")
	Path directory;

	private Duration recoveryTimeout = Duration.ofMinutes(5);

	@SuppressWarnings("NullAway.Init")
	private HttpClient http;

	@BeforeEach
	void makeClient() {
		this.http = HttpClient.newHttpClient();
	}

	@Test
	void writesThatNeedSpaceAreRejectedWhileTheDiskIsAlmostFull() throws Exception {
		try (KvServer server = open()) {
			server.listen();
			KvStore store = server.store();
			store.put("a", VALUE, TIMEOUT);
			this.disk.reportFreeSpace(SEGMENT_BYTES - 1);
			await("the alarm is raised").until(() -> ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE));
			assertThatExceptionOfType(CompletionException.class).isThrownBy(() -> store.put(put("b")).join())
				.withMessageContaining("etcdserver: mvcc: database space exceeded");
			LeaseGrantRequest ofLock = Requests.leaseGrant(TIMEOUT).toBuilder().setWantsReserve(true).build();
			store.leaseGrant(ofLock).join();
			assertThat(store.range(Requests.prefix(Keys.of("a")).setCountOnly(true).setReportSpace(true).build())
				.join()
				.getSpaceReport()
				.getLimitsList())
				.anyMatch((limit) -> limit.getResource() == SpaceLimit.Resource.DISK
						&& limit.getUsedBytes() >= limit.getCapacityBytes());
			this.disk.reportFreeSpace(SEGMENT_BYTES / 4);
			await("the end of the reserve")
				.until(() -> store.leaseGrant(ofLock).handle((granted, failure) -> failure != null).join());
			assertThat(store.delete("a", TIMEOUT)).isTrue();
			assertThat(server.health().up()).isTrue();
			assertThat(get(server, "/health")).startsWith("503 {\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}");
			assertThat(get(server, "/metrics")).contains("etcd_debugging_server_alarms{alarm_type=\"NOSPACE\"");
			assertAlarmIsReported(server);
			this.disk.reportFreeSpace(Long.MAX_VALUE);
			await("the alarm has ended")
				.until(() -> !ServerInternals.of(server).controls().hasAlarm(AlarmType.NOSPACE));
			store.put("b", VALUE, TIMEOUT);
			assertThat(get(server, "/health")).startsWith("200");
		}
	}

	private static void assertAlarmIsReported(KvServer server) {
		try (ClosableChannel channel = new ClosableChannel(server.port())) {
			MaintenanceGrpc.MaintenanceBlockingStub maintenance = MaintenanceGrpc.newBlockingStub(channel);
			assertThat(maintenance.alarm(AlarmRequest.getDefaultInstance()).getAlarmsList()).singleElement()
				.satisfies((alarm) -> assertThat(alarm.getAlarm()).isEqualTo(AlarmType.NOSPACE));
			assertThat(maintenance.status(StatusRequest.getDefaultInstance()).getErrorsList()).hasSize(1);
		}
	}

	/** The disk fills up before the next check of its free space. */
	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void writesContinueWhenTheDiskIsWritableAgain(boolean full) throws Exception {
		try (KvServer server = open()) {
			server.listen();
			putUntilRefused(server, full);
			assertThat(server.health().live()).isTrue();
			assertThat(get(server, "/livez")).startsWith("200");
			assertThat(get(server, "/readyz")).startsWith("503");
			assertHasAll(server);
			this.disk.makeSpace();
			this.disk.repair();
			await("the server is up").until(() -> server.health().up());
			server.store().put("after", VALUE, TIMEOUT);
			assertHasAll(server);
		}
	}

	@Test
	void serverStaysLiveWhileItWaitsForSpace() throws Exception {
		this.recoveryTimeout = Duration.ofMillis(1);
		try (KvServer server = open()) {
			server.listen();
			this.disk.reportFreeSpace(2 * SEGMENT_BYTES - 1);
			putUntilRefused(server, true);
			assertThat(get(server, "/livez")).startsWith("200");
			this.disk.reportFreeSpace(Long.MAX_VALUE);
			await("the server is not live").until(() -> !server.health().live());
			await("the port reports it").until(() -> answers(server, "/livez", "503"));
			this.disk.makeSpace();
			await("the server is up").until(() -> server.health().up());
			assertThat(server.health().live()).isTrue();
			assertThat(get(server, "/livez")).startsWith("200");
		}
	}

	private void putUntilRefused(KvServer server, boolean full) {
		while (server.health().up()) {
			String key = "key%06d".formatted(this.acknowledged.size());
			try {
				server.store().put(put(key)).join();
				this.acknowledged.add(key);
			}
			catch (CompletionException ex) {
				assertThat(ex).hasMessageContaining("etcdserver: server stopped");
			}
			if (this.acknowledged.size() == 3) {
				if (full) {
					this.disk.fillUp();
				}
				else {
					this.disk.failSyncs();
				}
			}
		}
	}

	private void assertHasAll(KvServer server) {
		this.acknowledged.forEach((key) -> assertThat(server.store().get(key, TIMEOUT)).isEqualTo(VALUE));
	}

	private String get(KvServer server, String path) throws IOException, InterruptedException {
		URI uri = URI.create("http://127.0.0.1:" + server.port() + path);
		HttpResponse<String> answer = this.http.send(HttpRequest.newBuilder(uri).build(),
				HttpResponse.BodyHandlers.ofString());
		return answer.statusCode() + " " + answer.body();
	}

	/** Returns false while the port is closed because the server is being reopened. */
	private boolean answers(KvServer server, String path, String status) {
		try {
			return get(server, path).startsWith(status);
		}
		catch (IOException | IllegalStateException ex) {
			return false;
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

	private static PutRequest put(String key) {
		return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(VALUE).build();
	}

	private KvServer open() {
		return KvServer.open(KvServerOptions.builder()
			.port(Loopback.PORT)
			.recoveryTimeout(this.recoveryTimeout)
			.dataDirectory(this.directory)
			.build(), new DiskOptions(this.disk, SEGMENT_BYTES));
	}

}
