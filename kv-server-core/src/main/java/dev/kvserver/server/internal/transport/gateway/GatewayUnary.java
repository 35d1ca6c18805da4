package dev.kvserver.server.internal.transport.gateway;

import java.util.concurrent.Executor;

import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.Message;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A call with one request and one response. It runs on the threads of the connection and
 * of the service. Only large messages are converted on threads of the gateway.
 *
 * @param <Q> the request
 * @param <S> the response
 */
class GatewayUnary<Q, S> extends GatewayCall<Q, S> {

	private volatile @Nullable Message response;

	GatewayUnary(GatewayMethod<Q, S> method, ReceivedRequest request, MemoryAccount account) {
		super(method, request, account);
	}

	@Override
	Executor newExecutor() {
		return MoreExecutors.newSequentialExecutor(Runnable::run);
	}

	@Override
	public void sendMessage(S message) {
		this.response = method().message(message);
	}

	final @Nullable Message response() {
		return this.response;
	}

	@Override
	void end(Status status) {
		Message message = this.response;
		this.response = null;
		if (!status.isOk() || message == null) {
			complete(GatewayReplies.error(status.isOk() ? Status.INTERNAL : status));
		}
		else if (message.getSerializedSize() < LARGE_BYTES) {
			complete(reply(message));
		}
		else if (!jobs().tryLarge(JSON_FACTOR * message.getSerializedSize(), () -> run(() -> completeLarge(message)))) {
			complete(GatewayReplies.error(overloaded()));
		}
	}

	private void completeLarge(Message message) {
		KvHttpResponse reply = reply(message);
		long bytes = MemoryAccount.arrayBytes(reply.body().size());
		jobs().memory().take(bytes);
		try {
			complete(reply);
		}
		finally {
			releaseAfterHandoff(bytes);
		}
	}

	private static KvHttpResponse reply(Message message) {
		return GatewayReplies.ok(JsonText.of("", message, ""));
	}

}
