package dev.kvserver.server.internal.engine.serving;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.server.extension.KvAuthenticator;
import dev.kvserver.server.internal.engine.Engine;
import dev.kvserver.server.internal.service.auth.AuthInterceptor;
import dev.kvserver.server.internal.service.cluster.ClusterService;
import dev.kvserver.server.internal.service.coordination.ElectionService;
import dev.kvserver.server.internal.service.coordination.LockService;
import dev.kvserver.server.internal.service.guard.LeaseLookup;
import dev.kvserver.server.internal.service.interceptor.ClosedCallInterceptor;
import dev.kvserver.server.internal.service.interceptor.StreamRechecks;
import dev.kvserver.server.internal.service.kv.KvService;
import dev.kvserver.server.internal.service.kv.RangeStreams;
import dev.kvserver.server.internal.service.lease.LeaseService;
import dev.kvserver.server.internal.service.maintenance.MaintenanceService;
import dev.kvserver.server.internal.service.maintenance.SnapshotStreams;
import dev.kvserver.server.internal.service.rpc.OpenCalls;
import dev.kvserver.server.internal.service.watch.grpc.CallWatchAuthorizer;
import dev.kvserver.server.internal.service.watch.grpc.WatchService;
import dev.kvserver.server.internal.shared.extension.CallStep;
import dev.kvserver.server.internal.shared.options.MemoryPlan;
import dev.kvserver.server.internal.shared.options.MemoryShare;
import dev.kvserver.server.internal.store.snapshot.SnapshotMember;
import dev.kvserver.server.internal.transport.port.KvPort;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.report.KvClusterStatus;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import org.jspecify.annotations.Nullable;

/**
 * etcd's services and their interceptors, for one engine and one gRPC server. Every call
 * passes the {@link #interceptors}, starting with the application's, and then reaches a
 * service from {@link #bind()}. New services are needed after {@link #endStreams()}.
 */
public final class Services {

	private final KvServerOptions options;

	private final Engine engine;

	private final Supplier<List<String>> clientUrls;

	/** Services besides etcd's. */
	private final List<ServerServiceDefinition> others = new ArrayList<>();

	private final ClusterService cluster;

	private final LeaseService leases;

	private final WatchService watch;

	private final OpenCalls coordination = new OpenCalls();

	private Services(KvServerOptions options, Engine engine, Supplier<List<String>> clientUrls) {
		this.options = options;
		this.engine = engine;
		this.clientUrls = clientUrls;
		this.cluster = new ClusterService(engine.headers(), engine.membership(), engine.consensus(), engine.barrier(),
				engine.auth().authorizer(), engine.largeResponses());
		this.leases = new LeaseService(engine.lessor(), engine.proposer(), engine.headers(), engine.leaseTimes(),
				engine.quota(), engine.workers().readers(), engine.memory(),
				MemoryPlan.of(options).bytes(MemoryShare.PROPOSALS), engine.auth().authorizer());
		this.watch = new WatchService(engine.watches(), CallWatchAuthorizer.of(engine.auth().authorizer()));
	}

	/** The client URLs are read when they are needed, since they can change. */
	public static Services forClients(KvServerOptions options, Engine engine, Supplier<List<String>> clientUrls) {
		engine.replication().beforeClients();
		return new Services(options, engine, clientUrls);
	}

	/** Creates services that are not notified when the client port opens. */
	public static Services withoutPort(KvServerOptions options, Engine engine, Supplier<List<String>> clientUrls) {
		Services services = new Services(options, engine, clientUrls);
		services.cluster.advertise(clientUrls);
		return services;
	}

	/** Returns the services with all permissions, including their interceptors. */
	static List<ServerServiceDefinition> forEmbedder(KvServerOptions options, Engine engine,
			Supplier<List<String>> clientUrls) {
		Services services = withoutPort(options, engine, clientUrls);
		services.add(services.inspect(() -> null));
		return KvPort.intercept(services.bind(), List.of(ofEmbedder(engine)));
	}

	/** Adds a service besides etcd's. Must be called before {@link #bind()}. */
	public void add(ServerServiceDefinition service) {
		this.others.add(service);
	}

	/** Returns the interceptors of calls that have all permissions. */
	public static CompositeInterceptor ofEmbedder(Engine engine) {
		return new CompositeInterceptor(List.of(new FailureInterceptor(engine.failure()::isBroken),
				new CompositeInterceptor(engine.replication().embedderInterceptors()), AuthInterceptor.ofEmbedder()));
	}

	/** Returns the descriptors of the services in {@link #bind()}. */
	public static List<ServiceDescriptor> descriptors(KvServerOptions options) {
		List<ServiceDescriptor> descriptors = new ArrayList<>(List.of(KVGrpc.getServiceDescriptor(),
				WatchService.DESCRIPTOR, LeaseGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(),
				MaintenanceGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor()));
		if (options.electionService()) {
			descriptors.add(ElectionGrpc.getServiceDescriptor());
		}
		if (options.lockService()) {
			descriptors.add(LockGrpc.getServiceDescriptor());
		}
		return descriptors;
	}

	/** Returns the services, without interceptors. */
	public List<ServerServiceDefinition> bind() {
		List<BindableService> services = new ArrayList<>(List.of(kv(), this.watch, this.leases,
				this.engine.auth().service(this.engine), maintenance(), this.cluster));
		if (this.options.electionService()) {
			services.add(new ElectionService(this.engine::callerStore, this.engine.requests(), this.coordination,
					this.engine.acquisitions()));
		}
		if (this.options.lockService()) {
			services.add(new LockService(this.engine::callerStore, this.coordination, this.engine.acquisitions()));
		}
		return Stream.concat(services.stream().map(BindableService::bindService), this.others.stream()).toList();
	}

	/**
	 * Creates the Inspect service, without interceptors. It is not part of
	 * {@link #bind()}, so its classes are only loaded if this method is called. Each
	 * instance of the service has its own limit on a user's calls.
	 * @param cluster returns the state of all servers, {@code null} if it is not known
	 */
	public ServerServiceDefinition inspect(Supplier<@Nullable KvClusterStatus> cluster) {
		return InspectProvider.find().create(this.options, this.engine, this.clientUrls, cluster).bindService();
	}

	/**
	 * Returns the interceptors in the order in which a call passes them.
	 * @param onCallerThread whether the added interceptors may block the thread that
	 * delivers a unary call
	 */
	public static List<ServerInterceptor> interceptors(Engine engine, List<ServerInterceptor> added,
			@Nullable KvAuthenticator authenticator, boolean onCallerThread) {
		StreamRechecks rechecks = engine.workers().rechecks();
		AuthInterceptor auth = engine.auth().interceptor(rechecks.including(authenticator));
		List<ServerInterceptor> interceptors = new ArrayList<>();
		if (!added.isEmpty() || authenticator != null) {
			interceptors.add(auth.first());
			interceptors.add(LeaseLookup.of(engine.lessor(), engine.barrier()));
			interceptors.add(
					new AddedInterceptors(added, engine.workers().extensions(), authenticator != null, onCallerThread));
			interceptors.add(rechecks);
			interceptors.add(new ClosedCallInterceptor());
		}
		interceptors.add(engine.metrics().slowCalls());
		interceptors.add(new FailureInterceptor(engine.failure()::isBroken));
		List<ServerInterceptor> delaying = engine.replication().interceptors();
		interceptors.addAll(delaying);
		if (authenticator != null && !delaying.isEmpty()) {
			// A delayed call resumes on a server thread, so move it back to the extension
			// threads, where the authenticator may block.
			interceptors.addAll(engine.workers().extensions().around(List.of(), Set.of(CallStep.START)));
		}
		interceptors.add(auth);
		return interceptors;
	}

	private KvService kv() {
		RangeStreams streams = new RangeStreams(this.engine.store(), this.engine.barrier(), this.engine.headers(),
				this.engine.workers().readers(), this.options.port().maxRequestBytes(), this.engine.memory(),
				this.engine.auth().authorizer());
		return new KvService(this.engine.requests(), streams);
	}

	private MaintenanceService maintenance() {
		return new MaintenanceService(this.options.version(), this.engine.maintenanceParts(), this.engine.proposer(),
				this.engine.headers(), this.engine.workers().maintenance(),
				new SnapshotStreams(this.engine.data().storage(), this::member, this.engine.workers().snapshots(),
						this.engine.memory().maxBytes() / 2, this.engine.store().metrics().maintenance()));
	}

	private SnapshotMember member() {
		return this.engine.snapshotMember(this.options, this.clientUrls.get());
	}

	/** Updates the client URLs in the list of members. */
	public void advertise() {
		List<String> urls = this.clientUrls.get();
		this.cluster.advertise(() -> urls);
		this.engine.replication().advertise(urls);
	}

	/** Ends all streams. Streams that are opened later end immediately. */
	public void endStreams() {
		this.coordination.drain();
		this.leases.drain();
		this.watch.drain();
	}

	/** Chooses one of two chains for each call. */
	public static final class Choice implements ServerInterceptor {

		private final BiPredicate<ServerCall<?, ?>, Metadata> condition;

		private final CompositeInterceptor then;

		private final CompositeInterceptor otherwise;

		public Choice(BiPredicate<ServerCall<?, ?>, Metadata> condition, CompositeInterceptor then,
				CompositeInterceptor otherwise) {
			this.condition = condition;
			this.then = then;
			this.otherwise = otherwise;
		}

		@Override
		public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
				ServerCallHandler<Q, A> next) {
			return (this.condition.test(call, headers) ? this.then : this.otherwise).interceptCall(call, headers, next);
		}

	}

}
