package dev.kvserver.sample.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.testing.ChildProcess;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.BlockingClientCall;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Clients of etcd's port try to fill the small heap of the application. An
 * OutOfMemoryError would end its JVM, but its web server must continue to respond.
 */
@Timeout(180)
@Tag("more-integration")
class SmallHeapTests {

	private static final Pattern WEB = Pattern.compile("Tomcat started on port (\\d+)");

	private static final Pattern KV = Pattern.compile("KV server started on \\S+?:(\\d+)");

	private static final ByteString FILL = ByteString.copyFromUtf8("fill/");

	private static final ByteString FILL_END = ByteString.copyFromUtf8("fill0");

	private final HttpClient http = HttpClient.newHttpClient();

	@Test
	void webServerRespondsWhileClientsTryToFillTheHeap() throws Exception {
		try (ChildProcess process = start()) {
			int web = 0;
			int kv = 0;
			while (web == 0 || kv == 0) {
				String line = process.readUntil((any) -> true).get(0);
				web = Math.max(web, port(WEB, line));
				kv = Math.max(kv, port(KV, line));
			}
			ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", kv).usePlaintext().build();
			try {
				attack(channel, URI.create("http://127.0.0.1:" + web + "/api/flags/beta"));
			}
			finally {
				channel.shutdownNow();
			}
		}
	}

	private void attack(ManagedChannel channel, URI flag) throws Exception {
		KVGrpc.KVBlockingStub etcd = KVGrpc.newBlockingStub(channel);
		assertThat(put(flag)).isEqualTo(200);
		assertThatExceptionOfType(StatusRuntimeException.class).isThrownBy(() -> fill(etcd, flag))
			.withMessageContaining("etcdserver: mvcc: database space exceeded");
		assertThatExceptionOfType(StatusRuntimeException.class)
			.isThrownBy(() -> etcd.range(RangeRequest.newBuilder().setKey(FILL).setRangeEnd(FILL_END).build()))
			.withMessageContaining("RangeStream");
		requestTooMuch(KVGrpc.newFutureStub(channel), flag);
		assertThat(put(flag)).isEqualTo(503);
		DeleteRangeRequest all = DeleteRangeRequest.newBuilder().setKey(FILL).setRangeEnd(FILL_END).build();
		assertThat(etcd.deleteRange(all).getDeleted()).isPositive();
		await("the server's own compaction").until(() -> put(flag) == 200);
		watchLargeKeys(channel, flag);
		await("an accepted write").until(() -> put(flag) == 200);
	}

	/** Sends requests with responses that are larger than the heap. */
	private void requestTooMuch(KVGrpc.KVFutureStub etcd, URI flag) throws Exception {
		RangeRequest range = RangeRequest.newBuilder().setKey(FILL).setRangeEnd(FILL_END).build();
		TxnRequest.Builder ranges = TxnRequest.newBuilder();
		for (int i = 0; i < 127; i++) {
			ranges.addSuccess(RequestOp.newBuilder().setRequestRange(range));
		}
		DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
			.setKey(FILL)
			.setRangeEnd(FILL_END)
			.setPrevKv(true)
			.build();
		List<Future<?>> requests = new ArrayList<>();
		for (int i = 0; i < 10; i++) {
			requests.add(etcd.txn(ranges.build()));
			requests.add(etcd.deleteRange(delete));
			assertThat(get(flag)).isEqualTo(200);
		}
		for (Future<?> request : requests) {
			assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> request.get(60, TimeUnit.SECONDS))
				.withMessageContaining("the request would take");
		}
		assertThat(get(flag)).isEqualTo(200);
	}

	/** Creates watches with keys that together are larger than the heap. */
	private void watchLargeKeys(ManagedChannel channel, URI flag) throws Exception {
		BlockingClientCall<WatchRequest, WatchResponse> watches = WatchGrpc.newBlockingV2Stub(channel).watch();
		ByteString key = ByteString.copyFrom(new byte[1 << 20]);
		int refused = 0;
		for (int i = 0; i < 200; i++) {
			ByteString own = key.concat(ByteString.copyFromUtf8(Integer.toString(i)));
			watches
				.write(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder().setKey(own)).build());
			if (requireNonNull(watches.read()).getCanceled()) {
				refused++;
			}
			assertThat(get(flag)).isEqualTo(200);
		}
		assertThat(refused).isPositive();
		watches.cancel("done", null);
	}

	private static ChildProcess start() {
		return ChildProcess
			.java(ClusterSampleApplication.class, "-Xmx160m", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError")
			.arguments("--server.port=0", "--kv.server.listen.addresses=127.0.0.1:0",
					"--kv.server.interceptors.audit=false")

			.start();
	}

	private static int port(Pattern pattern, String line) {
		Matcher matcher = pattern.matcher(line);
		return matcher.find() ? Integer.parseInt(matcher.group(1)) : 0;
	}

	/** Puts large values until that fails, and checks the web server in between. */
	private void fill(KVGrpc.KVBlockingStub etcd, URI flag) throws IOException, InterruptedException {
		ByteString value = ByteString.copyFrom(new byte[10_000]);
		for (int key = 0;;) {
			TxnRequest.Builder txn = TxnRequest.newBuilder();
			for (int i = 0; i < 100; i++) {
				PutRequest.Builder put = PutRequest.newBuilder()
					.setKey(FILL.concat(ByteString.copyFromUtf8("%07d".formatted(key++))))
					.setValue(value);
				txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
			}
			assertThat(etcd.txn(txn.build()).getSucceeded()).isTrue();
			assertThat(get(flag)).isEqualTo(200);
		}
	}

	private int get(URI uri) throws IOException, InterruptedException {
		return status(HttpRequest.newBuilder(uri));
	}

	private int put(URI uri) throws IOException, InterruptedException {
		return status(
				HttpRequest.newBuilder(uri).header("Content-Type", "text/plain").PUT(BodyPublishers.ofString("on")));
	}

	private int status(HttpRequest.Builder request) throws IOException, InterruptedException {
		HttpResponse<Void> response = this.http.send(request.build(), BodyHandlers.discarding());
		return response.statusCode();
	}

}
