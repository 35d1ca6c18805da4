package dev.kvserver.server.internal.transport.gateway;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.internal.shared.extension.ReceivedRequest;
import dev.kvserver.server.internal.support.memory.MemoryAccount;
import dev.kvserver.server.internal.support.memory.MemoryBudget;
import dev.kvserver.server.internal.transport.http.AccountedBody;
import dev.kvserver.server.internal.transport.http.HttpHandler;
import dev.kvserver.server.internal.transport.http.HttpRoute;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;

import static java.util.Objects.requireNonNull;

/**
 * Serves a gRPC method over HTTP.
 *
 * @param <Q> its request
 * @param <S> its response
 */
final class GatewayMethod<Q, S> implements HttpHandler {

	/**
	 * With this type and the header X-HTTP-Method-Override, Go's gateway ignores the
	 * body.
	 */
	private static final String FORM = "application/x-www-form-urlencoded";

	/** The method, with its interceptors. */
	private final ServerMethodDefinition<Q, S> definition;

	/** The method's protobuf descriptor. */
	private final Descriptors.MethodDescriptor descriptor;

	/** The maximum size of a request. */
	private final int maxBodyBytes;

	/** The threads and the memory of the gateway. */
	private final GatewayJobs jobs;

	/**
	 * Counts large requests that the service still holds after their clients have
	 * disconnected.
	 */
	private final MemoryBudget abandoned;

	GatewayMethod(ServerMethodDefinition<Q, S> definition, Descriptors.MethodDescriptor descriptor, int maxBodyBytes,
			GatewayJobs jobs, MemoryBudget abandoned) {
		this.definition = definition;
		this.descriptor = descriptor;
		this.maxBodyBytes = maxBodyBytes;
		this.jobs = jobs;
		this.abandoned = abandoned;
	}

	ServerMethodDefinition<Q, S> definition() {
		return this.definition;
	}

	Descriptors.MethodDescriptor descriptor() {
		return this.descriptor;
	}

	GatewayJobs jobs() {
		return this.jobs;
	}

	MemoryBudget abandoned() {
		return this.abandoned;
	}

	/**
	 * Returns the methods of services, except for methods without a protobuf descriptor.
	 */
	static List<GatewayMethod<?, ?>> of(List<ServerServiceDefinition> services, int maxBodyBytes, GatewayJobs jobs) {
		List<GatewayMethod<?, ?>> methods = new ArrayList<>();
		services.stream().flatMap((service) -> service.getMethods().stream()).forEach((method) -> {
			if (method.getMethodDescriptor().getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema) {
				Descriptors.MethodDescriptor descriptor = schema.getMethodDescriptor();
				MemoryBudget abandoned = jobs.abandoned(descriptor.getService().getName());
				methods.add(new GatewayMethod<>(method, descriptor, maxBodyBytes, jobs, abandoned));
			}
		});
		return methods;
	}

	@Override
	public CompletionStage<KvHttpResponse> handle(ReceivedRequest sent) {
		ReceivedRequest query = sent;
		String otherMethod = query.header("x-http-method-override");
		if (!otherMethod.isEmpty() && query.header("content-type").equals(FORM)) {
			if (!otherMethod.equalsIgnoreCase("POST")) {
				return CompletableFuture.completedFuture(GatewayReplies.error(GatewayRoutes.NO_METHOD));
			}
			query = sent.withoutBody();
		}
		MemoryAccount account = ((AccountedBody) sent.content()).account();
		GatewayCall<Q, S> call = isStreaming() ? new GatewayStream<>(this, query, account)
				: new GatewayUnary<>(this, query, account);
		return call.respond();
	}

	HttpRoute route(String path) {
		return new HttpRoute("POST", path, this.maxBodyBytes, this.descriptor.isClientStreaming(), onlyAwaitsServer(),
				this);
	}

	/** Locks, campaigns, streams and an application's services can wait for anything. */
	private boolean onlyAwaitsServer() {
		return !isStreaming() && (this.descriptor.getFile().getPackage().equals("etcdserverpb")
				|| this.descriptor.getFullName().equals("v3electionpb.Election.Proclaim"));
	}

	boolean isStreaming() {
		return this.descriptor.isClientStreaming() || this.descriptor.isServerStreaming();
	}

	/** Creates the reader for the requests in a body. */
	GatewayRequests requests(ReceivedRequest query, MemoryAccount account) {
		var marshaller = (PrototypeMarshaller<Q>) this.definition.getMethodDescriptor().getRequestMarshaller();
		Message prototype = (Message) requireNonNull(marshaller.getMessagePrototype());
		return new GatewayRequests(query.content(), prototype, this.maxBodyBytes, this.descriptor.isClientStreaming(),
				account);
	}

	@SuppressWarnings("unchecked") // it was created from the request's prototype
	Q request(Message message) {
		return (Q) message;
	}

	/** The size of a response in protobuf's encoding. */
	int size(S response) {
		if (response instanceof Message message) {
			return message.getSerializedSize();
		}
		try {
			return this.definition.getMethodDescriptor().streamResponse(response).available();
		}
		catch (IOException ex) {
			throw new IllegalStateException("a response of " + this.descriptor.getFullName(), ex);
		}
	}

	/** Converts a response to a message, since some methods return encoded ones. */
	Message message(S response) {
		if (response instanceof Message message) {
			return message;
		}
		try {
			return DynamicMessage.parseFrom(this.descriptor.getOutputType(),
					this.definition.getMethodDescriptor().streamResponse(response));
		}
		catch (IOException ex) {
			throw new IllegalStateException("a response of " + this.descriptor.getFullName(), ex);
		}
	}

}
