package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.access.ServiceDefinitions;
import dev.kvserver.spring.boot.internal.support.PhasedLifecycle;
import dev.kvserver.spring.boot.server.KvGrpcServices;
import dev.kvserver.spring.boot.server.internal.ports.ProtectionCheck;
import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

import org.springframework.context.ApplicationContext;
import org.springframework.util.Assert;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates etcd's services for the gRPC servers of the application, and ends their streams
 * when the application stops. A server would otherwise wait for its whole grace period,
 * since watches do not end by themselves. Thread-safe.
 */
public final class EtcdServices extends PhasedLifecycle implements KvGrpcServices, AutoCloseable {

	/** The property that exposes the services on the application's gRPC server. */
	public static final String EXPOSE = "kv.server.grpc.expose-on-application-server";

	/** The full names of the services. */
	public static final Set<String> NAMES = Set.of(KVGrpc.SERVICE_NAME, WatchGrpc.SERVICE_NAME, LeaseGrpc.SERVICE_NAME,
			AuthGrpc.SERVICE_NAME, MaintenanceGrpc.SERVICE_NAME, ClusterGrpc.SERVICE_NAME, ElectionGrpc.SERVICE_NAME,
			LockGrpc.SERVICE_NAME);

	/** The phase in which web servers wait for their active requests. */
	private static final int PHASE = DEFAULT_PHASE - 1024;

	private final KvServer server;

	private final ApplicationContext context;

	private final Supplier<InterceptorChain> chain;

	/** The interceptors that check a call's connection before the chain runs. */
	private final List<ServerInterceptor> connectionChecks;

	private final List<ServiceDefinitions> created = new CopyOnWriteArrayList<>();

	private final Supplier<ServiceDefinitions> withWholeChain;

	private final Supplier<ServiceDefinitions> withoutGlobalOnes;

	/**
	 * Creates the services. The chain is not resolved until a server binds a service.
	 */
	public EtcdServices(KvServer server, Supplier<InterceptorChain> chain, ProtectionCheck protection,
			ApplicationContext context) {
		super(PHASE);
		this.server = server;
		this.chain = chain;
		this.connectionChecks = protection.connectionChecks();
		this.withWholeChain = SingletonSupplier.of(() -> create(chain.get().interceptors(), false));
		this.withoutGlobalOnes = SingletonSupplier
			.of(() -> create(chain.get().behindGlobalOnes(), chain.get().suitsThreadsOfSpring()));
		this.context = context;
	}

	/** Whether a service with that full name is one of etcd's. */
	public static boolean includes(@Nullable String service) {
		return service != null && NAMES.contains(service);
	}

	@Override
	public BindableService kv() {
		return new Service(KVGrpc.SERVICE_NAME);
	}

	@Override
	public BindableService watch() {
		return new Service(WatchGrpc.SERVICE_NAME);
	}

	@Override
	public BindableService lease() {
		return new Service(LeaseGrpc.SERVICE_NAME);
	}

	@Override
	public BindableService auth() {
		return new Service(AuthGrpc.SERVICE_NAME);
	}

	@Override
	public BindableService cluster() {
		return new Service(ClusterGrpc.SERVICE_NAME);
	}

	@Override
	public BindableService maintenance() {
		return new Service(MaintenanceGrpc.SERVICE_NAME);
	}

	@Override
	public BindableService election() {
		Assert.state(this.server.options().electionService(),
				"The service Election is disabled. See 'kv.server.election.enabled'");
		return new Service(ElectionGrpc.SERVICE_NAME);
	}

	@Override
	public BindableService lock() {
		Assert.state(this.server.options().lockService(), "The service Lock is disabled. See 'kv.server.lock.enabled'");
		return new Service(LockGrpc.SERVICE_NAME);
	}

	@Override
	public List<BindableService> all() {
		List<BindableService> all = new ArrayList<>(List.of(kv(), watch(), lease(), auth(), cluster(), maintenance()));
		if (this.server.options().electionService()) {
			all.add(election());
		}
		if (this.server.options().lockService()) {
			all.add(lock());
		}
		return List.copyOf(all);
	}

	/**
	 * Returns all services, and adds another gRPC starter's global interceptors to their
	 * chain.
	 */
	List<ServerServiceDefinition> withFurther(List<ServerInterceptor> global) {
		return create(this.chain.get().interceptors(global), false).definitions();
	}

	private static ServerServiceDefinition find(String name, ServiceDefinitions services) {
		return services.definitions()
			.stream()
			.filter((service) -> service.getServiceDescriptor().getName().equals(name))
			.findFirst()
			.orElseThrow();
	}

	private ServiceDefinitions create(List<ServerInterceptor> interceptors, boolean onCallerThread) {
		List<ServerInterceptor> all = new ArrayList<>();
		if (ServletGrpcServer.existsIn(this.context)) {
			all.add(new HeadersBeforeStatus());
		}
		all.addAll(this.connectionChecks);
		all.addAll(interceptors);
		this.chain.get().gate().report();
		ServiceDefinitions services = ServerInternals.of(this.server)
			.grpcServices(all, this.chain.get().authenticator(), onCallerThread);
		this.created.add(services);
		services.resume();
		return services;
	}

	/** Accepts streams again. */
	@Override
	public void start() {
		setRunning(true);
		this.created.forEach(ServiceDefinitions::resume);
	}

	/** Ends all open streams, and any stream that is opened later. */
	@Override
	public void stop() {
		setRunning(false);
		this.created.forEach(ServiceDefinitions::drain);
	}

	/**
	 * The services are not paused between tests. Spring Boot's web servers behave the
	 * same way.
	 */
	@Override
	public boolean isPauseable() {
		return false;
	}

	@Override
	public void close() {
		this.created.forEach(ServiceDefinitions::close);
	}

	/** One of the services. It is only created when a server binds it. */
	final class Service implements BindableService {

		private final String name;

		private Service(String name) {
			this.name = name;
		}

		@Override
		public ServerServiceDefinition bindService() {
			return find(this.name, EtcdServices.this.withWholeChain.get());
		}

		InterceptorChain chain() {
			return EtcdServices.this.chain.get();
		}

		ServerServiceDefinition bindWithoutGlobalOnes() {
			return find(this.name, EtcdServices.this.withoutGlobalOnes.get());
		}

	}

}
