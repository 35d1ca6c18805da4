package dev.kvserver.spring.boot.server.internal.grpc;

/**
 * A bean of this type says that the application has Spring Security, so that its store
 * must not be open to everyone by default.
 */
public final class SecuredApplication {

}
