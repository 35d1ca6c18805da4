package dev.kvserver.spring.boot.internal.embedded;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;

import io.grpc.ClientInterceptor;
import org.jspecify.annotations.Nullable;

import dev.kvserver.api.KvStore;

/**
 * What the beans of the client need from a server in the same application. Only
 * {@code kv-spring-boot-starter} has such a bean. Thread-safe.
 */
public interface EmbeddedServer extends DefaultSecret {

	KvStore store();

	/** Completes when the starting application no longer waits for its cluster. */
	CompletionStage<Boolean> majority();

	/** Returns an interceptor that sends all calls to the server, without a port. */
	ClientInterceptor redirect();

	/** Returns the address of the client port if it serves the application's services. */
	@Nullable InetSocketAddress serviceAddress();

	/** Whether instances on other hosts have servers with other data. */
	boolean isPrivate();

}
