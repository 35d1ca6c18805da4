package dev.kvserver.spring.boot.server.observation;

import java.util.Set;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import org.jspecify.annotations.Nullable;

/**
 * Observation context for a call. The call's metadata is the carrier for trace headers,
 * so the client's span becomes the parent span.
 */
public final class KvServerObservationContext extends ReceiverContext<Metadata> {

	private static final Set<String> LISTS = Set.of("baggage", "tracestate");

	private final ServerCall<?, ?> call;

	private volatile @Nullable Status status;

	/** Creates the context of a call that has arrived with these headers. */
	public KvServerObservationContext(ServerCall<?, ?> call, Metadata headers) {
		super(KvServerObservationContext::header, Kind.SERVER);
		this.call = call;
		setCarrier(headers);
		setRemoteServiceName("etcd client");
	}

	/**
	 * Returns the value of a header. Joins the values of list headers, such as
	 * {@code baggage}, which can be spread over several headers.
	 */
	private static @Nullable String header(Metadata headers, String name) {
		Metadata.Key<String> key = Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
		Iterable<String> values = LISTS.contains(key.name()) ? headers.getAll(key) : null;
		return (values != null) ? String.join(",", values) : headers.get(key);
	}

	/**
	 * Returns the call, which provides its attributes and its method. The call must not
	 * be used to send a response.
	 * @return the call
	 */
	public ServerCall<?, ?> getCall() {
		return this.call;
	}

	/**
	 * The status of the call.
	 * @return the status, {@code null} while the call is active
	 */
	public @Nullable Status getStatus() {
		return this.status;
	}

	/** Records the status with which the call has ended. */
	public void setStatus(Status status) {
		this.status = status;
	}

}
