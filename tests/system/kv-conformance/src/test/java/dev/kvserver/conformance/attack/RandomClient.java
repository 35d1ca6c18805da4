package dev.kvserver.conformance.attack;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import com.google.api.AnnotationsProto;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import dev.kvserver.conformance.grpc.Connection;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Sends random requests to all methods, over gRPC and the gateway: valid messages with
 * random content, invalid ones, several messages on a stream, and calls that are
 * canceled. Half of the gRPC calls use gzip. Each request must have a response, which
 * must not be an unexpected failure of the server.
 */
final class RandomClient implements AutoCloseable {

	private static final int MAX_OUTSTANDING = 16;

	private static final Duration PATIENCE = Duration.ofSeconds(60);

	/** For calls that wait for other clients, or do not end. */
	private static final Duration SHORT = Duration.ofMillis(50);

	private static final io.grpc.MethodDescriptor.Marshaller<byte[]> BYTES = new Bytes();

	static {
		// The server closes connections that are idle for 5 minutes. A request that is
		// sent at the same time would be lost.
		System.setProperty("jdk.httpclient.keepalive.timeout", "10");
	}

	private final SplittableRandom random;

	private final StrangeMessages messages;

	private final Connection connection;

	private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	/**
	 * For requests that are canceled. The client then closes the connection, which
	 * another request may already use.
	 */
	private final HttpClient leaving = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	private final String gateway;

	private final Semaphore outstanding = new Semaphore(MAX_OUTSTANDING);

	/** Requests without a response, and unexpected failures of the server. */
	private final Queue<String> failures = new ConcurrentLinkedQueue<>();

	private final ServerSetup setup;

	private final CallTimes times;

	private long calls;

	RandomClient(ServerSetup setup, int port, long seed, CallTimes times) {
		this.times = times;
		this.setup = setup;
		this.random = new SplittableRandom(seed);
		this.messages = new StrangeMessages(seed);
		this.connection = new Connection(port);
		this.gateway = "http://127.0.0.1:" + port;
	}

	/**
	 * Sends requests, several at a time, up to a point in time, and waits for the
	 * responses.
	 * @param endNanos the end, by {@link System#nanoTime()}
	 * @return the number of requests
	 */
	long attackUntil(long endNanos) throws InterruptedException {
		long requests = 0;
		for (; System.nanoTime() < endNanos && this.failures.isEmpty(); requests++) {
			this.outstanding.acquire();
			MethodDescriptor method = method();
			boolean gateway = this.random.nextInt(3) == 0;
			Runnable ended = this.times.begin(method.getFullName() + (gateway ? " over HTTP" : ""));
			CompletionStage<String> end = gateway ? post(method) : call(method);
			end.thenAccept((failed) -> {
				ended.run();
				if (!failed.isEmpty()) {
					this.failures.add(failed);
				}
				this.outstanding.release();
			});
		}
		this.outstanding.acquire(MAX_OUTSTANDING);
		assertThat(this.failures).isEmpty();
		return requests;
	}

	/**
	 * Returns a random method. Defragment is rare, since it is slow and blocks other
	 * calls.
	 */
	private MethodDescriptor method() {
		MethodDescriptor method = this.messages.method();
		if (this.setup.forwards() && method.getName().equals("MemberAdd")) {
			// As in etcd, a second voter that never starts takes the majority.
			return method();
		}
		return (method.getName().equals("Defragment") && this.random.nextInt(20) > 0) ? method() : method;
	}

	private CompletableFuture<String> call(MethodDescriptor method) {
		boolean ends = ends(method);
		CallOptions options = (this.calls++ % 2 == 0) ? CallOptions.DEFAULT.withCompression("gzip")
				: CallOptions.DEFAULT;
		ClientCall<byte[], byte[]> call = this.connection.channel()
			.newCall(
					io.grpc.MethodDescriptor.<byte[], byte[]>newBuilder()
						.setType(io.grpc.MethodDescriptor.MethodType.UNKNOWN)
						.setFullMethodName(method.getService().getFullName() + "/" + method.getName())
						.setRequestMarshaller(BYTES)
						.setResponseMarshaller(BYTES)
						.build(),
					options.withDeadlineAfter((ends ? PATIENCE : SHORT).toMillis(), TimeUnit.MILLISECONDS));
		Answer answer = new Answer(method, ends);
		call.start(answer, new Metadata());
		call.request(Integer.MAX_VALUE);
		for (int i = method.isClientStreaming() ? this.random.nextInt(4) : 1; i > 0; i--) {
			byte[] message = this.messages.message(method.getInputType()).toByteArray();
			call.sendMessage(isDamaged() ? this.messages.damaged(message) : message);
		}
		if (this.random.nextInt(10) == 0) {
			call.cancel("enough", null);
		}
		else {
			call.halfClose();
		}
		return answer.failure;
	}

	private CompletableFuture<String> post(MethodDescriptor method) {
		HttpRequest request = HttpRequest
			.newBuilder(URI.create(this.gateway + method.getOptions().getExtension(AnnotationsProto.http).getPost()))
			.POST(HttpRequest.BodyPublishers.ofByteArray(json(method)))
			.build();
		boolean ends = ends(method);
		CompletableFuture<HttpResponse<String>> sent = (ends ? this.http : this.leaving)
			.sendAsync(request, HttpResponse.BodyHandlers.ofString())
			.orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
		if (!ends) {
			CompletableFuture.delayedExecutor(SHORT.toMillis(), TimeUnit.MILLISECONDS).execute(() -> sent.cancel(true));
		}
		return sent.handle((response, failure) -> {
			if (response == null) {
				return ends ? method.getFullName() + ": " + failure : "";
			}
			boolean failed = response.statusCode() != 200 && isServerFailure(response.body());
			return failed ? method.getFullName() + ": " + response.body() : "";
		});
	}

	private byte[] json(MethodDescriptor method) {
		try {
			byte[] json = JsonFormat.printer()
				.print(this.messages.message(method.getInputType()))
				.getBytes(StandardCharsets.UTF_8);
			return isDamaged() ? this.messages.damaged(json) : json;
		}
		catch (InvalidProtocolBufferException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private boolean isDamaged() {
		return this.random.nextInt(4) == 0;
	}

	private static boolean ends(MethodDescriptor method) {
		return !method.isServerStreaming() && !List.of("Campaign", "Lock").contains(method.getName());
	}

	/** Whether an error text is that of an unexpected failure of the server. */
	private static boolean isServerFailure(String text) {
		return text.contains("unexpected") || text.contains("Exception") || text.equals("null");
	}

	@Override
	public void close() {
		this.http.shutdownNow();
		this.leaving.shutdownNow();
		this.connection.close();
	}

	/** Completes with the failure of a call, or with an empty text. */
	private static final class Answer extends ClientCall.Listener<byte[]> {

		private final MethodDescriptor method;

		private final boolean ends;

		private final CompletableFuture<String> failure = new CompletableFuture<>();

		Answer(MethodDescriptor method, boolean ends) {
			this.method = method;
			this.ends = ends;
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			boolean late = status.getCode() == Status.Code.DEADLINE_EXCEEDED && this.ends;
			boolean lost = status.getCode() == Status.Code.UNAVAILABLE
					&& !"etcdserver: unhealthy cluster".equals(status.getDescription());
			boolean failed = !status.isOk()
					&& (late || lost || isServerFailure(String.valueOf(status.getDescription())));
			this.failure.complete(failed ? this.method.getFullName() + ": " + status : "");
		}

	}

	/** Does not convert the messages. */
	private static final class Bytes implements io.grpc.MethodDescriptor.Marshaller<byte[]> {

		@Override
		public InputStream stream(byte[] value) {
			return new ByteArrayInputStream(value);
		}

		@Override
		public byte[] parse(InputStream stream) {
			try {
				return stream.readAllBytes();
			}
			catch (IOException ex) {
				throw new UncheckedIOException(ex);
			}
		}

	}

}
