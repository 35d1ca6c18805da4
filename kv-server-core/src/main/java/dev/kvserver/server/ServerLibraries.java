package dev.kvserver.server;

import java.util.function.ObjIntConsumer;

import dev.kvserver.api.internal.Libraries;
import dev.kvserver.server.options.KvServerOptions;
import io.grpc.ServerCall;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ServerCallStreamObserver;
import io.netty.channel.Channel;
import io.netty.channel.IoHandler;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Ticker;

/**
 * Checks that gRPC and Netty are recent enough, by probing for the newest features that
 * the server uses. Each jar is checked, since Maven chooses the version of each one
 * separately.
 */
final class ServerLibraries {

	private static final String GRPC = "grpc-java 1.64.0";

	private static final String NETTY = "Netty 4.2.5";

	private ServerLibraries() {
	}

	static void require(KvServerOptions options) {
		if (options.port().reflection()) {
			Libraries.require("grpc-java 1.66.0", HealthGrpc.class, () -> ServerReflectionGrpc.class);
		}
		Libraries.require(GRPC, ServerCall.class,
				() -> (ObjIntConsumer<ServerCall<?, ?>>) ServerCall::setOnReadyThreshold);
		Libraries.require(GRPC, ServerCallStreamObserver.class,
				() -> (ObjIntConsumer<ServerCallStreamObserver<?>>) ServerCallStreamObserver::setOnReadyThreshold);
		Libraries.require(NETTY, EventExecutor.class, () -> Ticker.class);
		Libraries.require(NETTY, Channel.class, () -> IoHandler.class);
		Libraries.require(NETTY, HttpMessage.class, () -> new HttpDecoderConfig().setStrictLineParsing(true));
	}

}
