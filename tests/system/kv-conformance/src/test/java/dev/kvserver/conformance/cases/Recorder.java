package dev.kvserver.conformance.cases;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.conformance.attack.RawCall;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.watch.WatchConnection;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.testing.Waiting;
import io.grpc.MethodDescriptor;

/** A server in a case, which records the responses for the comparison. */
final class Recorder implements AutoCloseable {

	static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final Connection connection;

	private final List<Answer> answers;

	private final List<WatchConnection> watches = new ArrayList<>();

	Recorder(Connection connection) {
		this(connection, new ArrayList<>());
	}

	/** Records into a list that the members of a cluster share. */
	Recorder(Connection connection, List<Answer> answers) {
		this.answers = answers;
		this.connection = connection;
	}

	/** Calls the server and records the response. */
	<T extends Message> Outcome ask(MethodDescriptor<T, ?> method, T request) {
		return ask(Call.of(method, request));
	}

	/** Calls the server and records the response. */
	Outcome ask(Call call) {
		Outcome outcome = this.connection.run(call);
		this.answers.add(new Answer(call, outcome));
		return outcome;
	}

	/** Repeats a request until it succeeds, and records that response. */
	<T extends Message> Message askUntilDone(MethodDescriptor<T, ?> method, T request) {
		Call call = Call.of(method, request);
		Outcome outcome = Waiting.await(method.getFullMethodName())
			.until(() -> this.connection.run(call), Outcome::isOk);
		this.answers.add(new Answer(call, outcome));
		return outcome.message();
	}

	/** Sends requests at once, and records the responses. */
	void askAll(List<Call> calls) {
		List<CompletableFuture<Outcome>> outcomes = calls.stream().map(this.connection::start).toList();
		for (int i = 0; i < calls.size(); i++) {
			this.answers.add(new Answer(calls.get(i), Connection.join(outcomes.get(i))));
		}
	}

	/** Sends a header with any bytes, and records the status. */
	Outcome ask(Call call, String header, byte[] value) {
		Outcome outcome = RawCall.run(this.connection, call, header, value);
		this.answers.add(new Answer(call, outcome));
		return outcome;
	}

	/**
	 * Puts a value.
	 * @return the revision
	 */
	long put(String key, String value) {
		PutRequest request = PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setValue(ByteString.copyFromUtf8(value))
			.build();
		return ((PutResponse) ask(KVGrpc.getPutMethod(), request).message()).getHeader().getRevision();
	}

	void compact(long revision) {
		ask(KVGrpc.getCompactMethod(), CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
	}

	/** Opens a watch stream. Responses are only recorded by {@link #keep}. */
	WatchConnection watch() {
		WatchConnection watch = new WatchConnection(this.connection.channel());
		this.watches.add(watch);
		return watch;
	}

	/** Blocks until a stream has received this many responses of a type. */
	WatchResponse await(WatchConnection watch, Predicate<WatchResponse> filter, int count) {
		WatchResponse response = watch.await(filter, count, TIMEOUT);
		if (response == null) {
			throw new AssertionError(
					"No response, only " + watch.take((any) -> true) + "; the stream's end: " + watch.end());
		}
		return response;
	}

	/**
	 * Blocks until a stream has received this many responses, and records all of them.
	 */
	List<WatchResponse> keep(WatchConnection watch, int count) {
		await(watch, (any) -> true, count);
		List<WatchResponse> taken = watch.take((any) -> true);
		keep("watch", taken);
		return taken;
	}

	/** Records messages. */
	void keep(String what, List<? extends Message> messages) {
		this.answers.add(new Answer(what, messages));
	}

	Connection connection() {
		return this.connection;
	}

	List<Answer> answers() {
		return this.answers;
	}

	@Override
	public void close() {
		this.watches.forEach(WatchConnection::close);
	}

	/**
	 * A recorded response.
	 *
	 * @param what the description of the request
	 * @param call the call; for a stream, one without requests
	 * @param outcome the response
	 */
	record Answer(String what, Call call, Outcome outcome) {

		Answer(Call call, Outcome outcome) {
			this(call.toString(), call, outcome);
		}

		Answer(String what, List<? extends Message> messages) {
			this(what, Call.of(KVGrpc.getPutMethod(), PutRequest.getDefaultInstance()), Outcome.ok(messages));
		}

	}

}
