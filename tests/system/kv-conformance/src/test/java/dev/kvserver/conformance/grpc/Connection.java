package dev.kvserver.conformance.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;

/**
 * A connection to a server on this machine. Any thread may use it.
 */
public final class Connection implements AutoCloseable {

	private static final int MAX_MESSAGE_BYTES = 512 << 20;

	private static final long DEADLINE_SECONDS = 30;

	private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

	/** Without one, a watch of the past would get the response that jetcd needs. */
	private static final String USER_AGENT = "kv-conformance";

	private final ManagedChannel channel;

	private final String token;

	/**
	 * Creates a plaintext connection, which is opened by the first call.
	 * @param port the server's port on 127.0.0.1
	 */
	public Connection(int port) {
		this("127.0.0.1", port);
	}

	/** Creates a plaintext connection to another loopback address. */
	public Connection(String host, int port, ClientInterceptor... interceptors) {
		this.channel = NettyChannelBuilder.forAddress(host, port)
			.usePlaintext()
			.intercept(interceptors)
			.userAgent(USER_AGENT)
			.maxInboundMessageSize(MAX_MESSAGE_BYTES)
			.build();
		this.token = "";
	}

	private Connection(ManagedChannel channel, String token) {
		this.channel = channel;
		this.token = token;
	}

	/**
	 * Creates a connection with TLS that trusts any certificate. It is opened by the
	 * first call.
	 * @param port the server's port on 127.0.0.1
	 * @return the connection
	 * @throws SSLException if TLS is not available
	 */
	public static Connection overTls(int port) throws SSLException {
		return new Connection(NettyChannelBuilder.forAddress("127.0.0.1", port)
			.sslContext(GrpcSslContexts.forClient().trustManager(InsecureTrustManagerFactory.INSTANCE).build())
			.userAgent(USER_AGENT)
			.maxInboundMessageSize(MAX_MESSAGE_BYTES)
			.build(), "");
	}

	/**
	 * Returns the same connection with the token of a user. It is closed with this one.
	 * @param otherToken the token
	 * @return the connection
	 */
	public Connection with(String otherToken) {
		return new Connection(this.channel, otherToken);
	}

	/**
	 * Returns the channel for generated stubs.
	 * @return the channel
	 */
	public ManagedChannel channel() {
		return this.channel;
	}

	/**
	 * Returns a channel for generated stubs that sends the token, if there is one.
	 * @return the channel
	 */
	public Channel channelWithToken() {
		return ClientInterceptors.intercept(this.channel, MetadataUtils.newAttachHeadersInterceptor(headers()));
	}

	/**
	 * Starts a call.
	 * @param call the call
	 * @return the outcome; the future never fails
	 */
	public CompletableFuture<Outcome> start(Call call) {
		MethodDescriptor<Message, Message> method = untyped(call.method());
		ClientCall<Message, Message> clientCall = this.channel.newCall(method,
				CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
		Answers answers = new Answers();
		clientCall.start(answers, headers());
		clientCall.request(Integer.MAX_VALUE);
		for (Message request : call.requests()) {
			clientCall.sendMessage(request);
		}
		clientCall.halfClose();
		return answers.outcome;
	}

	private Metadata headers() {
		Metadata headers = new Metadata();
		if (!this.token.isEmpty()) {
			headers.put(TOKEN, this.token);
		}
		return headers;
	}

	/**
	 * Makes a call that does not end by itself, and cancels it after the first response.
	 * Blocks until then.
	 * @param call the call
	 * @return the first response, or the outcome if the call has ended before
	 */
	public Outcome first(Call call) {
		ClientCall<Message, Message> clientCall = this.channel.newCall(untyped(call.method()),
				CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS));
		CompletableFuture<Outcome> first = new CompletableFuture<>();
		clientCall.start(new ClientCall.Listener<>() {

			@Override
			public void onMessage(Message message) {
				first.complete(Outcome.ok(List.of(message)));
			}

			@Override
			public void onClose(Status status, Metadata trailers) {
				first.complete(Outcome.of(List.of(), status));
			}

		}, headers());
		clientCall.request(1);
		clientCall.sendMessage(call.request());
		Outcome outcome = join(first);
		clientCall.cancel("The first answer is there", null);
		return outcome;
	}

	/**
	 * Makes a call and blocks until it ends.
	 * @param call the call
	 * @return the outcome
	 */
	public Outcome run(Call call) {
		return join(start(call));
	}

	/**
	 * Blocks until a call has ended.
	 * @param outcome the started call
	 * @return the outcome
	 */
	public static Outcome join(CompletableFuture<Outcome> outcome) {
		try {
			return outcome.get();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException(ex);
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException(ex);
		}
	}

	@Override
	public void close() {
		this.channel.shutdownNow();
	}

	@SuppressWarnings("unchecked")
	static MethodDescriptor<Message, Message> untyped(MethodDescriptor<?, ?> method) {
		return (MethodDescriptor<Message, Message>) method;
	}

	/** Collects the responses of a call. */
	private static final class Answers extends ClientCall.Listener<Message> {

		private final List<Message> messages = new ArrayList<>();

		private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

		@Override
		public void onMessage(Message message) {
			this.messages.add(message);
		}

		@Override
		public void onClose(Status status, Metadata trailers) {
			this.outcome.complete(Outcome.of(this.messages, status));
		}

	}

}
