package dev.kvserver.server.internal.service.rpc;

import dev.kvserver.server.internal.support.memory.ResponseMemory;
import io.grpc.Context;
import org.jspecify.annotations.Nullable;

/** Keeps the memory of a call's response reserved until the transport counts it. */
public interface ResponseHolder {

	/** Set for calls with a single response on an application's own gRPC server. */
	Context.Key<ResponseHolder> ON_OTHER_SERVER = Context
		.key("dev.kvserver.server.internal.service.rpc.ResponseHolder");

	/** The holder of the current call, or {@code null} if its transport has none. */
	static @Nullable ResponseHolder current() {
		CallMemoryTracker port = CallMemoryTracker.CURRENT.get();
		return (port != null) ? port : ON_OTHER_SERVER.get();
	}

	/**
	 * Takes ownership of a response's memory before the response is sent. Any thread.
	 * @param taken the memory, which this holder releases
	 */
	void hold(ResponseMemory taken);

}
