package dev.kvserver.server.internal.shared.extension;

import dev.kvserver.server.extension.KvServerInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.ServerInterceptor;

/**
 * A built-in interceptor that passes on watch responses without reading them, so that
 * they stay in the encoded form that their watchers share. Any other interceptor receives
 * protobuf messages if it wraps the call.
 */
public interface KvBuiltInInterceptor extends ServerInterceptor {

	/**
	 * Whether this interceptor delegates to an application's interceptor, which needs
	 * protobuf messages.
	 * @return {@code false} unless overridden
	 */
	default boolean needsMessages() {
		return false;
	}

	/**
	 * Whether this interceptor may block in a step of a method's calls.
	 * @return the same for all steps and methods unless overridden
	 */
	default boolean mayBlockIn(CallStep step, MethodDescriptor<?, ?> method) {
		return KvServerInterceptor.mayBlock(this);
	}

	/**
	 * Whether this interceptor may look up the user or the keys of a lease in a later
	 * step than the start of a call. Such a lookup blocks if it has to ask an
	 * authenticator or another instance.
	 * @return {@code false} unless overridden
	 */
	default boolean makesLookupsIn(CallStep step, MethodDescriptor<?, ?> method) {
		return false;
	}

	/**
	 * Whether an interceptor of any type needs the pool for a step of all calls to a
	 * method. For an interceptor of the application, that only concerns the start. Its
	 * other steps depend on what it wraps in each call.
	 */
	static boolean mayBlock(ServerInterceptor interceptor, CallStep step, MethodDescriptor<?, ?> method) {
		return (interceptor instanceof KvBuiltInInterceptor own) ? own.mayBlockIn(step, method)
				: step == CallStep.START && KvServerInterceptor.mayBlock(interceptor);
	}

	/**
	 * Whether an interceptor shows responses to the application's code.
	 * @param interceptor an interceptor of any type
	 * @return {@code false} only if it is built-in and needs no messages
	 */
	static boolean readsResponses(ServerInterceptor interceptor) {
		return !(interceptor instanceof KvBuiltInInterceptor own) || own.needsMessages();
	}

}
