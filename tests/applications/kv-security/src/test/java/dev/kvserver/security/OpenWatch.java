package dev.kvserver.security;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.etcdserverpb.WatchRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.KvServer;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import org.springframework.context.ApplicationContext;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A client that watches one key, and keeps what it receives as text. */
final class OpenWatch implements AutoCloseable {

	private final List<String> received = new CopyOnWriteArrayList<>();

	private final Runnable close;

	OpenWatch(ApplicationContext context, WayIn way, Map<String, String> headers, String key) throws IOException {
		WatchRequest request = WatchRequest.newBuilder()
			.setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
			.build();
		this.close = (way == WayIn.GATEWAY) ? post(context.getBean(KvServer.class).port(), headers, request)
				: call(way.channel(context), headers, request);
		await("the watcher").until(() -> !this.received.isEmpty());
		assertThat(this.received.getFirst()).contains("created").doesNotContain("canceled");
	}

	private Runnable post(int port, Map<String, String> headers, WatchRequest request) throws IOException {
		HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
		HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/watch"))
			.POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(request)));
		headers.forEach(builder::header);
		var lines = http.sendAsync(builder.build(), HttpResponse.BodyHandlers.ofLines())
			.thenAcceptAsync((response) -> response.body().forEach(this.received::add), Thread::startVirtualThread);
		return () -> {
			lines.cancel(false);
			http.shutdownNow();
		};
	}

	private Runnable call(ManagedChannel channel, Map<String, String> headers, WatchRequest request) {
		ClientCall<WatchRequest, WatchResponse> call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
		call.start(new ClientCall.Listener<>() {

			@Override
			public void onMessage(WatchResponse response) {
				OpenWatch.this.received.add(response.toString());
			}

			@Override
			public void onClose(Status status, Metadata trailers) {
				OpenWatch.this.received.add(status.toString());
			}

		}, WayIn.metadata(headers));
		call.request(Integer.MAX_VALUE);
		call.sendMessage(request);
		return channel::shutdownNow;
	}

	boolean isCutOff() {
		return this.received.getLast().contains("the credentials or permissions of this stream have changed");
	}

	/** Waits for an event, and checks that nothing else has arrived. */
	void assertReceivesEvent() {
		await("an event").until(() -> this.received.size() > 1);
		assertThat(this.received.subList(1, this.received.size())).allMatch((text) -> text.contains("events"));
	}

	@Override
	public void close() {
		this.close.run();
	}

}
