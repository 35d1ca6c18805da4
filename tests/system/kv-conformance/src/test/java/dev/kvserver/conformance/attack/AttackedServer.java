package dev.kvserver.conformance.attack;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

import dev.kvserver.conformance.attack.HeldState.Ports;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.process.OursProcess;
import dev.kvserver.proto.etcdserverpb.AuthEnableRequest;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthUserAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import dev.kvserver.testing.LeakCheck;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A running server with a small heap and all protocols, and with the data that the
 * {@link HeldState}s need.
 */
final class AttackedServer implements AutoCloseable {

	final ServerSetup setup;

	final OursProcess process;

	/** The states that are possible on the ports of this server. */
	final List<HeldState> states = new ArrayList<>(HeldConnections.all());

	/** The token of root if authentication is enabled, otherwise empty. */
	final String token;

	final LeakCheck leaks;

	AttackedServer(ServerSetup setup, boolean authentication) {
		this.setup = setup;
		OursProcess created = setup.create().withTls().withConsoleAndV2();
		this.process = setup.hasDirectory() ? created.withPeerPort() : created;
		this.process.start();
		try (Connection connection = new Connection(this.process.port())) {
			HeldCalls.prepare(connection);
			AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(connection.channel());
			ResponseHeader ids = addRoot(auth);
			this.states.addAll(HeldCalls.all());
			this.states.addAll(HeldCalls.ofPeers(ids));
			warmUp();
			this.token = authentication ? enableAuthentication(auth) : "";
		}
		this.states.removeIf((state) -> state.ports() == Ports.PEER && this.process.peerPort() == 0);
		this.leaks = this.process.leakCheck();
	}

	/** The first request of each protocol loads classes and descriptors, which stay. */
	private void warmUp() {
		Target target = new Target(this.process.port());
		try (Connection secure = Connection.overTls(this.process.port())) {
			assertThat(SmallHeapTests.count(secure)).isNotNegative();
			for (String request : List.of("POST /v3/kv/range", "POST /console/api/inspect/overview", "GET /console/",
					"GET /v2/keys/a", "GET /metrics")) {
				try (Socket socket = target.connect()) {
					socket.getOutputStream()
						.write(Http1Attacks
							.bytes(request + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"));
					assertThat(socket.getInputStream().readAllBytes()).isNotEmpty();
				}
			}
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	static ResponseHeader addRoot(AuthGrpc.AuthBlockingStub auth) {
		auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("secret").build());
		return auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build())
			.getHeader();
	}

	/** Returns the token of root. */
	static String enableAuthentication(AuthGrpc.AuthBlockingStub auth) {
		auth.authEnable(AuthEnableRequest.getDefaultInstance());
		return auth.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build())
			.getToken();
	}

	/** Chooses a port on which a state is possible. */
	int port(HeldState state, boolean prefersPeerPort) {
		boolean peer = state.ports() == Ports.PEER
				|| (state.ports() == Ports.BOTH && prefersPeerPort && this.process.peerPort() != 0);
		return peer ? this.process.peerPort() : this.process.port();
	}

	@Override
	public void close() {
		this.process.close();
	}

}
