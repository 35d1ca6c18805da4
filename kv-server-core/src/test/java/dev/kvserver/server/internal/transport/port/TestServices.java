package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.SecurityLevel;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/**
 * Services with the behavior that the tests need, for plain bytes.
 */
final class TestServices {

	static final String NAME = "test.Service";

	/** Returns the request. */
	static final MethodDescriptor<byte[], byte[]> ECHO = method("Echo", MethodDescriptor.MethodType.UNARY);

	/** Throws an error at the point that the header {@link #FAIL_AT} defines. */
	static final MethodDescriptor<byte[], byte[]> FAIL = method("Fail", MethodDescriptor.MethodType.BIDI_STREAMING);

	/** The name of a callback, or {@code encode}. */
	static final Metadata.Key<String> FAIL_AT = Metadata.Key.of("fail-at", Metadata.ASCII_STRING_MARSHALLER);

	/** Returns each message, and never ends by itself. */
	static final MethodDescriptor<byte[], byte[]> WATCH = method("Watch", MethodDescriptor.MethodType.BIDI_STREAMING);

	/** Requests no message by itself. */
	private static final MethodDescriptor<byte[], byte[]> PAUSE = method("Pause",
			MethodDescriptor.MethodType.BIDI_STREAMING);

	/** Leaves its response to the test. */
	private static final MethodDescriptor<byte[], byte[]> LATER = method("Later", MethodDescriptor.MethodType.UNARY);

	/** Its encoding fails. */
	private static final byte[] FAILING = {};

	/** The remote addresses of the calls. */
	final BlockingQueue<SocketAddress> remotes = new LinkedBlockingQueue<>();

	/** The attributes of the calls. */
	final BlockingQueue<Attributes> attributes = new LinkedBlockingQueue<>();

	/** The security levels of the calls. */
	final BlockingQueue<SecurityLevel> securityLevels = new LinkedBlockingQueue<>();

	/** Open watches, which tests can end. */
	final BlockingQueue<StreamObserver<byte[]>> watches = new LinkedBlockingQueue<>();

	/** Calls for which the test requests messages. */
	final BlockingQueue<ServerCall<byte[], byte[]>> paused = new LinkedBlockingQueue<>();

	/** Unary calls that wait for the test's response. */
	final BlockingQueue<WaitingCall> waiting = new LinkedBlockingQueue<>();

	final AtomicInteger openWatches = new AtomicInteger();

	private volatile boolean ended;

	ServerServiceDefinition definition() {
		return ServerServiceDefinition.builder(NAME)
			.addMethod(ECHO, ServerCalls.asyncUnaryCall(this::echo))
			.addMethod(FAIL, TestServices::fail)
			.addMethod(LATER, ServerCalls.asyncUnaryCall(this::later))
			.addMethod(PAUSE, this::pause)
			.addMethod(WATCH, remembering(ServerCalls.asyncBidiStreamingCall(this::watch)))
			.build();
	}

	/** Keeps a call for the test, unless it only arrives after the end of that test. */
	private <T> void keep(BlockingQueue<T> queue, T call) {
		queue.add(call);
		if (this.ended) {
			forgetCalls();
		}
	}

	/** Drops the calls that a test has not taken, and those that are still arriving. */
	void forgetCalls() {
		this.ended = true;
		this.watches.clear();
		this.paused.clear();
		List<WaitingCall> dropped = new ArrayList<>();
		this.waiting.drainTo(dropped);
		dropped.forEach((call) -> call.responses().onError(Status.ABORTED.asException()));
	}

	/**
	 * An observer that ignores everything.
	 */
	static <T> StreamObserver<T> ignoring() {
		return new StreamObserver<>() {

			@Override
			public void onNext(T message) {
				// Ignored.
			}

			@Override
			public void onError(Throwable failure) {
				// Ignored.
			}

			@Override
			public void onCompleted() {
				// Ignored.
			}

		};
	}

	private void echo(byte[] request, StreamObserver<byte[]> responses) {
		responses.onNext(request);
		responses.onCompleted();
	}

	private void later(byte[] request, StreamObserver<byte[]> responses) {
		keep(this.waiting, new WaitingCall(responses, Context.current()));
	}

	private ServerCall.Listener<byte[]> pause(ServerCall<byte[], byte[]> call, Metadata headers) {
		keep(this.paused, call);
		return new ServerCall.Listener<>() {
		};
	}

	private StreamObserver<byte[]> watch(StreamObserver<byte[]> responses) {
		this.openWatches.incrementAndGet();
		Context.current().addListener((context) -> this.openWatches.decrementAndGet(), Runnable::run);
		keep(this.watches, responses);
		return new StreamObserver<>() {

			@Override
			public void onNext(byte[] request) {
				responses.onNext(request);
			}

			@Override
			public void onError(Throwable failure) {
				// The client has cancelled the call.
			}

			@Override
			public void onCompleted() {
				// As in etcd, responses can still follow.
			}

		};
	}

	private ServerCallHandler<byte[], byte[]> remembering(ServerCallHandler<byte[], byte[]> handler) {
		return (call, headers) -> {
			this.securityLevels.add(call.getSecurityLevel());
			SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
			if (remote != null) {
				this.remotes.add(remote);
			}
			// Added last, since tests wait for it.
			this.attributes.add(call.getAttributes());
			return handler.startCall(call, headers);
		};
	}

	private static ServerCall.Listener<byte[]> fail(ServerCall<byte[], byte[]> call, Metadata headers) {
		String where = String.valueOf(headers.get(FAIL_AT));
		failAt(where, "startCall");
		call.request(1);
		return new ServerCall.Listener<>() {

			@Override
			public void onReady() {
				failAt(where, "onReady");
			}

			@Override
			public void onMessage(byte[] message) {
				failAt(where, "onMessage");
				if (where.equals("encode")) {
					call.sendHeaders(new Metadata());
					call.sendMessage(FAILING);
				}
			}

			@Override
			public void onHalfClose() {
				failAt(where, "onHalfClose");
			}

		};
	}

	private static void failAt(String wanted, String here) {
		if (wanted.equals(here)) {
			throw new StackOverflowError("thrown by the test");
		}
	}

	private static MethodDescriptor<byte[], byte[]> method(String name, MethodDescriptor.MethodType type) {
		return MethodDescriptor.<byte[], byte[]>newBuilder()
			.setType(type)
			.setFullMethodName(MethodDescriptor.generateFullMethodName(NAME, name))
			.setRequestMarshaller(new Bytes())
			.setResponseMarshaller(new Bytes())
			.build();
	}

	/** A unary call without a response, and its context. */
	record WaitingCall(StreamObserver<byte[]> responses, Context context) {
	}

	private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

		@Override
		public InputStream stream(byte[] value) {
			failAt((value == FAILING) ? "encode" : "", "encode");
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
