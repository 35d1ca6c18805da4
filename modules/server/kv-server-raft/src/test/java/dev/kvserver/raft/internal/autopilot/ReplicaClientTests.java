package dev.kvserver.raft.internal.autopilot;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;

import io.grpc.Status;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class ReplicaClientTests {

	@Test
	void connectionAndNotTheMessageTellsWhetherAReplicaIsUnreachable() throws IOException {
		InetSocketAddress address;
		try (ServerSocket peer = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
			address = (InetSocketAddress) peer.getLocalSocketAddress();
			assertThat(ReplicaClient.isUnconnected(failure("Connection reset: unreachable"), address)).isFalse();
		}
		assertThat(ReplicaClient.isUnconnected(failure("Das Netzwerk ist nicht erreichbar"), address)).isTrue();
	}

	private static Exception failure(String message) {
		return Status.UNAVAILABLE.withCause(new SocketException(message)).asRuntimeException();
	}

}
