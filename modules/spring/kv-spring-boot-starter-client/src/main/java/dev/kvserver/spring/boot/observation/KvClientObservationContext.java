package dev.kvserver.spring.boot.observation;

import java.util.concurrent.CancellationException;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.kvserver.api.KvException;
import dev.kvserver.proto.etcdserverpb.ResponseHeader;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import org.jspecify.annotations.Nullable;

/**
 * Observation context for a client request. Its carrier is the gRPC metadata that is sent
 * to an external server.
 */
public final class KvClientObservationContext extends SenderContext<Metadata> {

	private final MethodDescriptor<?, ?> method;

	private final Message request;

	private volatile Status.@Nullable Code statusCode;

	private volatile long revision;

	/** Creates the context of a request, whose trace is written to the headers. */
	public KvClientObservationContext(MethodDescriptor<?, ?> method, Message request, Metadata headers) {
		super(KvClientObservationContext::put, Kind.CLIENT);
		this.method = method;
		this.request = request;
		setCarrier(headers);
		setRemoteServiceName("etcd");
	}

	private static void put(@Nullable Metadata headers, String name, String value) {
		if (headers != null) {
			headers.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
		}
	}

	/**
	 * The method of etcd's API, even if the server is embedded.
	 * @return the method
	 */
	public MethodDescriptor<?, ?> getMethod() {
		return this.method;
	}

	/**
	 * The request. Its keys and values may be secret.
	 * @return etcd's request, without the namespace of the client
	 */
	public Message getRequest() {
		return this.request;
	}

	/**
	 * The outcome as a gRPC status code.
	 * @return the code, {@code null} while the request is active
	 */
	public Status.@Nullable Code getStatusCode() {
		return this.statusCode;
	}

	/**
	 * The revision of the response.
	 * @return the revision, 0 if it is not known
	 */
	public long getRevision() {
		return this.revision;
	}

	/** Records the outcome, and returns whether it is an error. */
	public boolean end(@Nullable Object result, @Nullable Throwable failure) {
		if (result instanceof Message response) {
			FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
			this.revision = ((ResponseHeader) response.getField(header)).getRevision();
		}
		this.statusCode = (failure != null) ? code(failure) : Status.Code.OK;
		return failure != null;
	}

	private static Status.Code code(Throwable failure) {
		if (failure instanceof KvException known) {
			return known.code();
		}
		return (failure instanceof CancellationException) ? Status.Code.CANCELLED
				: Status.fromThrowable(failure).getCode();
	}

}
