package dev.kvserver.server.internal.transport.port;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import dev.kvserver.server.internal.service.rpc.Statuses;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The methods of an {@link InProcessPort}. Unknown methods fail with the same errors as
 * on the port. Thread-safe.
 */
final class InProcessMethods extends HandlerRegistry {

	private static final MethodDescriptor.Marshaller<InputStream> BYTES = new MethodDescriptor.Marshaller<>() {

		@Override
		public InputStream stream(InputStream value) {
			return value;
		}

		@Override
		public InputStream parse(InputStream stream) {
			return new ByteArrayInputStream(new byte[0]);
		}

	};

	private final Map<String, ServerMethodDefinition<?, ?>> byPath = new ConcurrentHashMap<>();

	private final KnownServices services = new KnownServices();

	void expectMore() {
		this.services.expectMore();
	}

	void complete(List<ServerServiceDefinition> added) {
		this.services.complete(added,
				(method) -> this.byPath.put(method.getMethodDescriptor().getFullMethodName(), method));
	}

	@Override
	public ServerMethodDefinition<?, ?> lookupMethod(String path, @Nullable String authority) {
		ServerMethodDefinition<?, ?> method = this.byPath.get(path);
		return (method != null) ? method : refusing(path, this.services.missing(path));
	}

	private static ServerMethodDefinition<?, ?> refusing(String path, Status status) {
		MethodDescriptor<InputStream, InputStream> descriptor = MethodDescriptor.newBuilder(BYTES, BYTES)
			.setType(MethodDescriptor.MethodType.UNKNOWN)
			.setFullMethodName(path)
			.build();
		return ServerMethodDefinition.create(descriptor, (call, headers) -> Statuses.refuse(call, status));
	}

}
