package dev.kvserver.server.internal.transport.port;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Supplier;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import dev.kvserver.server.internal.support.proto.UnknownFields;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import io.grpc.reflection.v1.ErrorResponse;
import io.grpc.reflection.v1.ExtensionNumberResponse;
import io.grpc.reflection.v1.ExtensionRequest;
import io.grpc.reflection.v1.FileDescriptorResponse;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/**
 * gRPC's reflection service, which describes the available services to tools. The
 * implementation in grpc-java cannot be used, since it only works with grpc-java's own
 * server. Immutable.
 */
public final class ReflectionService {

	/** The previous name of the service, which older tools use. */
	private static final String OLDER = "grpc.reflection.v1alpha.ServerReflection";

	private final TreeSet<String> services = new TreeSet<>(List.of(ServerReflectionGrpc.SERVICE_NAME, OLDER));

	private final Map<String, FileDescriptor> files = new LinkedHashMap<>();

	/** Maps the full name of each symbol to the file that defines it. */
	private final Map<String, FileDescriptor> symbols = new LinkedHashMap<>();

	/** The extensions, keyed by the full name of the extended type. */
	private final ListMultimap<String, FieldDescriptor> extensions = ArrayListMultimap.create();

	/**
	 * Creates a description of the given services and of the reflection service itself.
	 */
	public ReflectionService(List<ServerServiceDefinition> described) {
		add(ServerReflectionRequest.getDescriptor().getFile());
		add(io.grpc.reflection.v1alpha.ServerReflectionRequest.getDescriptor().getFile());
		for (ServerServiceDefinition service : described) {
			this.services.add(service.getServiceDescriptor().getName());
			if (service.getServiceDescriptor().getSchemaDescriptor() instanceof ProtoFileDescriptorSupplier file) {
				add(file.getFileDescriptor());
			}
		}
	}

	/**
	 * Creates both versions of the service.
	 * @param reflection supplies the current description; invoked for each call
	 * @return the services
	 */
	public static List<ServerServiceDefinition> services(Supplier<ReflectionService> reflection) {
		return List.of(service(ServerReflectionGrpc.SERVICE_NAME, reflection), service(OLDER, reflection));
	}

	private static ServerServiceDefinition service(String name, Supplier<ReflectionService> reflection) {
		var method = ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder();
		method.setFullMethodName(MethodDescriptor.generateFullMethodName(name, "ServerReflectionInfo"));
		return ServerServiceDefinition.builder(name)
			.addMethod(method.build(),
					ServerCalls.asyncBidiStreamingCall((responses) -> new Responder(reflection.get(), responses)))
			.build();
	}

	private void add(FileDescriptor file) {
		if (this.files.putIfAbsent(file.getName(), file) != null) {
			return;
		}
		file.getDependencies().forEach(this::add);
		for (ServiceDescriptor service : file.getServices()) {
			this.symbols.put(service.getFullName(), file);
			service.getMethods().forEach((method) -> this.symbols.put(method.getFullName(), file));
		}
		file.getMessageTypes().forEach(this::add);
		file.getEnumTypes().forEach(this::add);
		file.getExtensions().forEach(this::add);
	}

	private void add(Descriptor type) {
		this.symbols.put(type.getFullName(), type.getFile());
		type.getNestedTypes().forEach(this::add);
		type.getEnumTypes().forEach(this::add);
		type.getExtensions().forEach(this::add);
	}

	private void add(EnumDescriptor type) {
		this.symbols.put(type.getFullName(), type.getFile());
	}

	private void add(FieldDescriptor extension) {
		this.symbols.put(extension.getFullName(), extension.getFile());
		this.extensions.put(extension.getContainingType().getFullName(), extension);
	}

	private ServerReflectionResponse respond(ServerReflectionRequest request) {
		ServerReflectionResponse.Builder response = ServerReflectionResponse.newBuilder()
			.setValidHost(request.getHost())
			.setOriginalRequest(request);
		switch (request.getMessageRequestCase()) {
			case FILE_BY_FILENAME -> addFile(response, this.files.get(request.getFileByFilename()));
			case FILE_CONTAINING_SYMBOL -> addFile(response, this.symbols.get(request.getFileContainingSymbol()));
			case FILE_CONTAINING_EXTENSION -> addFile(response, file(request.getFileContainingExtension()));
			case ALL_EXTENSION_NUMBERS_OF_TYPE -> addNumbers(response, request.getAllExtensionNumbersOfType());
			case LIST_SERVICES -> this.services
				.forEach((name) -> response.getListServicesResponseBuilder().addServiceBuilder().setName(name));
			case MESSAGEREQUEST_NOT_SET -> addError(response, Status.Code.UNIMPLEMENTED, "not implemented");
		}
		return response.build();
	}

	private @Nullable FileDescriptor file(ExtensionRequest wanted) {
		for (FieldDescriptor extension : this.extensions.get(wanted.getContainingType())) {
			if (extension.getNumber() == wanted.getExtensionNumber()) {
				return extension.getFile();
			}
		}
		return null;
	}

	private void addNumbers(ServerReflectionResponse.Builder response, String type) {
		if (!this.symbols.containsKey(type)) {
			addError(response, Status.Code.NOT_FOUND, "unknown type " + type);
			return;
		}
		ExtensionNumberResponse.Builder numbers = response.getAllExtensionNumbersResponseBuilder()
			.setBaseTypeName(type);
		this.extensions.get(type).forEach((extension) -> numbers.addExtensionNumber(extension.getNumber()));
	}

	/** Adds a file and all its dependencies, so that tools need no further requests. */
	private static void addFile(ServerReflectionResponse.Builder response, @Nullable FileDescriptor file) {
		if (file == null) {
			addError(response, Status.Code.NOT_FOUND, "not found");
			return;
		}
		Map<String, FileDescriptor> needed = new LinkedHashMap<>();
		collect(file, needed);
		FileDescriptorResponse.Builder files = response.getFileDescriptorResponseBuilder();
		needed.values().forEach((each) -> files.addFileDescriptorProto(each.toProto().toByteString()));
	}

	private static void collect(FileDescriptor file, Map<String, FileDescriptor> needed) {
		if (needed.putIfAbsent(file.getName(), file) == null) {
			file.getDependencies().forEach((dependency) -> collect(dependency, needed));
		}
	}

	private static void addError(ServerReflectionResponse.Builder response, Status.Code code, String text) {
		response.setErrorResponse(ErrorResponse.newBuilder().setErrorCode(code.value()).setErrorMessage(text));
	}

	/**
	 * Handles one call. The next request is only read when the client is ready to receive
	 * a response.
	 */
	private static final class Responder implements StreamObserver<ServerReflectionRequest> {

		private final ReflectionService reflection;

		private final ServerCallStreamObserver<ServerReflectionResponse> responses;

		private boolean requested;

		Responder(ReflectionService reflection, StreamObserver<ServerReflectionResponse> responses) {
			this.reflection = reflection;
			this.responses = (ServerCallStreamObserver<ServerReflectionResponse>) responses;
			this.responses.disableAutoRequest();
			this.responses.setOnReadyHandler(this::requestNext);
		}

		private void requestNext() {
			if (!this.requested && this.responses.isReady()) {
				this.requested = true;
				this.responses.request(1);
			}
		}

		@Override
		public void onNext(ServerReflectionRequest request) {
			this.responses.onNext(this.reflection.respond(UnknownFields.without(request)));
			this.requested = false;
			requestNext();
		}

		@Override
		public void onError(Throwable cancelled) {
			// There is nothing to cancel.
		}

		@Override
		public void onCompleted() {
			this.responses.onCompleted();
		}

	}

}
