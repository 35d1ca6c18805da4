package dev.kvserver.server.extension;

import io.grpc.ServerInterceptor;

/**
 * An interceptor for all calls on the client port: those of etcd's services, over gRPC
 * and the JSON gateway, and those of {@link KvGrpcService}s. This is a separate type so
 * that interceptors for other gRPC servers of the application are not applied to etcd's
 * clients. Called on event loops, and for responses also on the thread that applies
 * writes, so it must not block. If it has nothing to do for a call, it should pass the
 * call on without wrapping it.
 */
public interface KvServerInterceptor extends ServerInterceptor {

}
