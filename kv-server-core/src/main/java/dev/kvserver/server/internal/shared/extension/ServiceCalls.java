package dev.kvserver.server.internal.shared.extension;

import java.util.function.Function;

import com.google.protobuf.Message;
import dev.kvserver.server.extension.HttpStream;
import dev.kvserver.server.extension.KvHttpResponse;
import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Calls the server's own services on behalf of the client that sent an HTTP request. The
 * calls carry the client's address, and the metadata that the JSON gateway derives from
 * the request headers. They are canceled when the client disconnects. Must only be used
 * on the thread that runs {@link KvHttpApi#handle}.
 */
public interface ServiceCalls {

	/**
	 * Sets the token for subsequent calls. It takes precedence over the
	 * {@code Authorization} header.
	 * @param token the result of {@code Auth/Authenticate}
	 */
	void useToken(String token);

	/**
	 * Calls a unary method, and blocks until it completes. The last response and the
	 * largest earlier response count toward the memory limit until the HTTP response is
	 * sent. The caller must not retain any other response.
	 * @param <Q> the type of the request
	 * @param <A> the type of the response
	 * @param method the method, from the generated class of its service
	 * @param request the request
	 * @return the response
	 * @throws io.grpc.StatusRuntimeException if the call fails, or takes 10 seconds
	 */
	<Q extends Message, A> A call(MethodDescriptor<Q, A> method, Q request);

	/**
	 * Calls a method that streams its responses, and blocks until a response has produced
	 * the first part of the body. The call then proceeds as fast as the client reads. A
	 * large watch response is converted in several steps, all but the last with
	 * {@code fragment} set.
	 * @param <Q> the type of the request
	 * @param <A> the type of the responses
	 * @param method the method, from the generated class of its service
	 * @param request the only request
	 * @param encoder converts one response at a time, or returns {@code null} to leave it
	 * out. May block, on the threads of {@link KvServerInterceptor}s
	 * @return the body, which ends when the call completes or fails. The call is canceled
	 * if another call follows, or if the HTTP response does not use this body
	 * @throws io.grpc.StatusRuntimeException if the call ends before the first part
	 */
	<Q extends Message, A extends Message> HttpStream stream(MethodDescriptor<Q, A> method, Q request,
			Function<A, @Nullable Part> encoder);

	/**
	 * Adds a body to a response. A large body is sent in chunks, each of which is created
	 * when the client is ready for it. No further calls may be made afterward.
	 * @param head the status and the headers
	 * @param text the body in parts of a few kilobytes at most, sent as UTF-8. A part
	 * that ends a line also ends a chunk. The text is iterated once, by one thread at a
	 * time, and must not block. It may refer to the request and to responses of
	 * {@link #call}
	 * @return the response, which {@link KvHttpApi#handle} has to return
	 */
	KvHttpResponse withBody(KvHttpResponse head, Iterable<String> text);

	/**
	 * A part of a body.
	 *
	 * @param text as for {@link #withBody}; may be empty, and may refer to the response
	 * @param last whether the body ends with it
	 */
	record Part(Iterable<String> text, boolean last) {
	}

}
