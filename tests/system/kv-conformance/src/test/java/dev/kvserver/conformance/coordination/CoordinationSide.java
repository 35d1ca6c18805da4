package dev.kvserver.conformance.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.OpenCall;
import dev.kvserver.conformance.watch.WatchConnection;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.proto.mvccpb.Event;

/**
 * One of the servers: a connection for each client, another for calls that return
 * immediately, and a watch of all keys.
 */
final class CoordinationSide implements AutoCloseable {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

	private final int port;

	private final Connection control;

	private final Map<Integer, Connection> clients = new TreeMap<>();

	private final Map<Integer, OpenCall> calls = new TreeMap<>();

	private final WatchConnection watch;

	private final List<Event> events = new ArrayList<>();

	CoordinationSide(int port) {
		this.port = port;
		this.control = new Connection(port);
		this.watch = new WatchConnection(this.control.channel());
		this.watch.create(WatchCreateRequest.newBuilder().setKey(ALL).setRangeEnd(ALL).setPrevKv(true).build());
		if (this.watch.await(WatchResponse::getCreated, 1, TIMEOUT) == null) {
			throw new AssertionError("No watch: " + this.watch.end());
		}
	}

	/** Starts a call that returns immediately. */
	OpenCall ask(Call call) {
		return OpenCall.start(this.control, call);
	}

	/** Starts a call that may take long, on the connection of a client. */
	void start(int client, Call call) {
		Connection connection = this.clients.computeIfAbsent(client, (any) -> new Connection(this.port));
		this.calls.put(client, OpenCall.start(connection, call));
	}

	/** Returns the running call of a client. */
	OpenCall call(int client) {
		OpenCall call = this.calls.get(client);
		if (call == null) {
			throw new IllegalStateException("Client " + client + " has nothing under way");
		}
		return call;
	}

	/** Removes the completed call of a client. */
	void forget(int client) {
		this.calls.remove(client);
	}

	void cancel(int client) {
		call(client).cancel();
		forget(client);
	}

	/** Closes the connection of a client. Its next call opens another one. */
	void drop(int client) {
		Connection connection = this.clients.remove(client);
		if (connection != null) {
			connection.close();
		}
		forget(client);
	}

	/** Blocks until there were this many events, and returns all of them. */
	List<Event> awaitEvents(int count) {
		takeEvents();
		while (this.events.size() < count) {
			if (this.watch.await((any) -> true, 1, TIMEOUT) == null) {
				throw new AssertionError(
						"Only " + this.events.size() + " events, no " + count + "; the watch: " + this.watch.end());
			}
			takeEvents();
		}
		return this.events;
	}

	private void takeEvents() {
		for (WatchResponse response : this.watch.take((any) -> true)) {
			this.events.addAll(response.getEventsList());
		}
	}

	/** Returns the clients with calls that have ended unexpectedly. */
	List<Integer> over() {
		return this.calls.entrySet()
			.stream()
			.filter((call) -> call.getValue().isOver())
			.map(Map.Entry::getKey)
			.toList();
	}

	@Override
	public void close() {
		this.watch.close();
		this.clients.values().forEach(Connection::close);
		this.control.close();
	}

}
