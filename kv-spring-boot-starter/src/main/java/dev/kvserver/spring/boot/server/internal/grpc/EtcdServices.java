package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.KvGrpcServices;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import io.grpc.ServerInterceptor;

import org.springframework.util.function.SingletonSupplier;

/**
 * Creates etcd's services for the gRPC servers of the application, and ends their streams
 * when it stops. A server would otherwise wait for its whole grace period, since watches
 * do not end by themselves. Thread-safe.
 */
public final class EtcdServices extends PhasedLifecycle implements AutoCloseable {

	/** Lets the application's gRPC server serve the services. */
	public static final String EXPOSE = "kv.server.grpc.expose-on-application-server";

	/** The full names of the services. */
	public static final Set<String> NAMES = Set.of(KVGrpc.SERVICE_NAME, WatchGrpc.SERVICE_NAME, LeaseGrpc.SERVICE_NAME,
			AuthGrpc.SERVICE_NAME, MaintenanceGrpc.SERVICE_NAME, ClusterGrpc.SERVICE_NAME, ElectionGrpc.SERVICE_NAME,
			LockGrpc.SERVICE_NAME);

	/** The phase in which web servers wait for their active requests. */
	private static final int PHASE = DEFAULT_PHASE - 1024;

	private final KvServer server;

	private final Supplier<InterceptorChain> chain;

	/** Precede the chain. */
	private final List<ServerInterceptor> connectionChecks;

	private final List<KvGrpcServices> created = new CopyOnWriteArrayList<>();

	private final Supplier<KvGrpcServices> withWholeChain = with(InterceptorChain::interceptors);

	EtcdServices(KvServer server, Supplier<InterceptorChain> chain, List<ServerInterceptor> connectionChecks) {
		super(PHASE);
		this.connectionChecks = connectionChecks;
		this.server = server;
		this.chain = chain;
	}

	/** Returns a service with all interceptors of the client port. */
	EtcdService service(String name) {
		return new NamedEtcdService(name, this.withWholeChain);
	}

	/** Returns a set of the services, which is created when it is first used. */
	public Supplier<KvGrpcServices> with(Function<InterceptorChain, List<ServerInterceptor>> interceptors) {
		return withoutConnectionChecks(
				(current) -> Stream.concat(this.connectionChecks.stream(), interceptors.apply(current).stream())
					.toList());
	}

	/** Returns such a set for a server that does not tell how a call is protected. */
	Supplier<KvGrpcServices> withoutConnectionChecks(Function<InterceptorChain, List<ServerInterceptor>> interceptors) {
		return SingletonSupplier.of(() -> {
			InterceptorChain current = this.chain.get();
			KvGrpcServices services = ServerInternals.of(this.server)
				.grpcServices(interceptors.apply(current), current.authenticator());
			this.created.add(services);
			services.resume();
			return services;
		});
	}

	/** Accepts streams again. */
	@Override
	public void start() {
		setRunning(true);
		this.created.forEach(KvGrpcServices::resume);
	}

	/** Ends all streams, including later ones. */
	@Override
	public void stop() {
		setRunning(false);
		this.created.forEach(KvGrpcServices::drain);
	}

	/** Not paused between tests, just like Spring Boot's web servers. */
	@Override
	public boolean isPauseable() {
		return false;
	}

	@Override
	public void close() {
		this.created.forEach(KvGrpcServices::close);
	}

}
