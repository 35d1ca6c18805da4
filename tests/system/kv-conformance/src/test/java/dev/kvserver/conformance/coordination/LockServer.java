package dev.kvserver.conformance.coordination;

import java.time.Duration;

import com.google.protobuf.Message;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.LocalServer;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;

/** A server in this JVM with a clock that only the test advances. Any thread. */
final class LockServer implements AutoCloseable {

	private final MovedClock clock = new MovedClock();

	private final KvServer server;

	private final Connection connection;

	LockServer() {
		this.server = LocalServer.start(KvServerOptions.builder().clock(this.clock));
		this.connection = new Connection(this.server.port());
	}

	/** Opens a new connection. */
	Connection connect() {
		return new Connection(this.server.port());
	}

	long grant(long ttlSeconds) {
		LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
		Message granted = this.connection.run(Call.of(LeaseGrpc.getLeaseGrantMethod(), request)).message();
		return ((LeaseGrantResponse) granted).getID();
	}

	/** Advances the clock. The new lease makes the server check for expired ones. */
	void pass(Duration time) {
		this.clock.advance(time);
		grant(1);
	}

	@Override
	public void close() {
		this.connection.close();
		this.server.close();
	}

}
