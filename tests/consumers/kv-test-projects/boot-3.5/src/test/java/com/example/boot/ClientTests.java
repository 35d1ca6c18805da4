package com.example.boot;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import dev.kvserver.test.KvServerExtension;
import dev.kvserver.test.KvTestServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.netty.GrpcSslContexts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Uses only what jetcd 0.5 and 0.8 have in common. */
@Timeout(60)
class ClientTests {

	private static final ByteSequence KEY = bytes("color");

	@RegisterExtension
	static final KvServerExtension etcd = new KvServerExtension().resetBeforeEach();

	private final Client client = Client.builder().endpoints(etcd.endpoint()).build();

	@AfterEach
	void closeClient() {
		this.client.close();
	}

	@Test
	void aKeyEndsWithItsLease(KvTestServer server) throws Exception {
		long lease = this.client.getLeaseClient().grant(600).get().getID();
		this.client.getKVClient().put(KEY, KEY, PutOption.newBuilder().withLeaseId(lease).build()).get();
		assertThat(this.client.getKVClient().get(KEY).get().getCount()).isOne();
		server.advance(Duration.ofSeconds(601));
		assertThat(this.client.getKVClient().get(KEY).get().getCount()).isZero();
	}

	@Test
	void onlyTheNextCallFails(KvTestServer server) throws Exception {
		server.failNext("Put", "NO_SPACE");
		assertThatThrownBy(() -> this.client.getKVClient().put(KEY, bytes("red")).get())
			.hasMessageContaining("database space exceeded");
		this.client.getKVClient().put(KEY, bytes("blue")).get();
		assertThat(server.get("color")).isEqualTo("blue");
	}

	@Test
	void aWatchReceivesWhatWasWrittenDuringAPause(KvTestServer server) throws Exception {
		CompletableFuture<WatchResponse> before = new CompletableFuture<>();
		CompletableFuture<WatchResponse> after = new CompletableFuture<>();
		WatchOption option = WatchOption.newBuilder().withRevision(server.put("color", "red")).build();
		this.client.getWatchClient().watch(KEY, option, (each) -> (before.isDone() ? after : before).complete(each));
		before.get();
		server.pause();
		server.put("color", "blue");
		server.resume();
		assertThat(after.get().getEvents().get(0).getKeyValue().getValue()).isEqualTo(bytes("blue"));
	}

	@Test
	void aUserLogsInOverTls() throws Exception {
		try (KvTestServer server = KvTestServer.builder().tls().user("shop", "secret").start();
				Client user = Client.builder()
					.endpoints(server.endpoint())
					.sslContext(GrpcSslContexts.forClient().trustManager(server.certificateFile().toFile()).build())
					.user(bytes("shop"))
					.password(bytes("secret"))
					.build()) {
			user.getKVClient().put(KEY, bytes("blue")).get();
			assertThat(server.get("color")).isEqualTo("blue");
		}
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, UTF_8);
	}

}
