package dev.kvserver.spring.boot.internal.embedded;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;

import io.grpc.ClientInterceptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvStore;

/**
 * The embedded server, as the client's beans see it. Only {@code kv-spring-boot-starter}
 * defines this bean. Thread-safe.
 */
public interface EmbeddedServer extends DefaultSecret {

	KvStore store();

	/** Completes when the starting application no longer waits for its cluster. */
	CompletionStage<Boolean> majority();

	/** Returns an interceptor that sends all calls to the server, without a port. */
	ClientInterceptor redirect();

	/** Returns the address of the client port if it serves the application's services. */
	@Nullable InetSocketAddress serviceAddress();

	/** Whether the store is private, so that instances on other hosts do not share it. */
	boolean isPrivate();

}
