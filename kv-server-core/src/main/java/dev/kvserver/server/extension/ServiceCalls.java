package dev.kvserver.server.extension;

import java.util.List;
import java.util.function.Function;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * Calls the server's own services for the client of an HTTP request. The calls have its
 * address, and the metadata that the JSON gateway makes of its headers. They are canceled
 * when the client disconnects. Only for the thread of {@link KvHttpApi#handle}.
 */
public interface ServiceCalls {

	/**
	 * Sets the token of the following calls, which precedes the header
	 * {@code Authorization}.
	 * @param token the result of {@code Auth/Authenticate}
	 */
	void useToken(String token);

	/**
	 * Calls a unary method, and blocks until it has ended. The memory of the response is
	 * counted until the next call, or until the HTTP response was sent.
	 * @param <Q> the type of the request
	 * @param <A> the type of the response
	 * @param method the method, from the generated class of its service
	 * @param request the request
	 * @return the response
	 * @throws io.grpc.StatusRuntimeException if the call fails, or takes 10 seconds
	 */
	<Q extends Message, A> A call(MethodDescriptor<Q, A> method, Q request);

	/**
	 * Calls a method that streams its responses, and blocks until one of them has become
	 * a part of the body. The call goes on as fast as the client reads.
	 * @param <Q> the type of the request
	 * @param <A> the type of the responses
	 * @param method the method, from the generated class of its service
	 * @param request the only request
	 * @param encoder converts one response at a time, or returns {@code null} to leave it
	 * out. May block, on the threads of {@link KvServerInterceptor}s
	 * @return the body, which ends with the call, also if that fails. The call is
	 * canceled if another one follows, or the HTTP response does not have this body
	 * @throws io.grpc.StatusRuntimeException if the call ends before the first part
	 */
	<Q extends Message, A> HttpStream stream(MethodDescriptor<Q, A> method, Q request,
			Function<A, @Nullable Part> encoder);

	/**
	 * A part of a body.
	 *
	 * @param chunks the bytes, each sent as one chunk; may be empty
	 * @param last whether the body ends with it
	 */
	record Part(List<ByteString> chunks, boolean last) {
	}

}
