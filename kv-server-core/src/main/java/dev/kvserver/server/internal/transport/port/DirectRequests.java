package dev.kvserver.server.internal.transport.port;

import java.util.function.BooleanSupplier;

import dev.kvserver.server.internal.service.rpc.KvRequests;
import dev.kvserver.server.internal.service.rpc.SlowCalls;

/**
 * The direct path of unary KV requests to the store, without the objects that gRPC and
 * its interceptors need. The responses are the same.
 *
 * @param requests processes the requests
 * @param slow logs slow requests
 * @param open whether currently no interceptor needs such calls; called for each of them,
 * on an event loop
 */
public record DirectRequests(KvRequests requests, SlowCalls slow, BooleanSupplier open) {
}
