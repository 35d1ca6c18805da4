/**
 * The JSON gateway, which serves etcd's methods over HTTP/1 (etcd-contract section 4.2).
 * It calls the services directly, with the same interceptors and checks as for gRPC.
 * <p>
 * Start reading at {@code GatewayRoutes}, {@code GatewayCall} and {@code ApiRoutes}.
 * <p>
 * {@code JsonSplitter} splits a stream into JSON messages, and {@code JsonRequest} reads
 * them with protobuf's {@code JsonFormat} after rejecting the input that {@code
 * JsonFormat} accepts but etcd does not.
 * <p>
 * A {@code KvWebUi}, such as the console, gets a second gateway below its path, with only
 * its methods. It is built at the first request. It has the same interceptor chain, with
 * the UI's interceptors after the application's, so the audit log records the calls that
 * the UI's interceptors reject. {@code AccessCheck} is stricter for everything below that
 * path ({@code WebPages}).
 * <p>
 * A {@code KvHttpApi}, such as the v2 API, gets {@code ServiceCalls}: gateway calls that
 * exchange protobuf messages instead of JSON. {@code ApiCalls} counts the memory of these
 * messages until the client has read the response.
 * <p>
 * Internal: may change in every release.
 */
@NullMarked
package dev.kvserver.server.internal.transport.gateway;

import org.jspecify.annotations.NullMarked;
