package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.grpc.BindableService;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;

import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.ClusterGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.WatchGrpc;
import dev.kvserver.proto.inspectpb.InspectGrpc;
import dev.kvserver.proto.v3electionpb.ElectionGrpc;
import dev.kvserver.proto.v3lockpb.LockGrpc;
import dev.kvserver.spring.boot.server.properties.InterceptorProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.service.DefaultGrpcServiceConfigurer;
import org.springframework.grpc.server.service.DefaultGrpcServiceDiscoverer;
import org.springframework.grpc.server.service.GrpcServiceConfigurer;
import org.springframework.grpc.server.service.GrpcServiceDiscoverer;
import org.springframework.grpc.server.service.GrpcServiceSpec;

/**
 * The application's gRPC services that the client port serves. Spring gRPC discovers and
 * configures them, as for the application's own server.
 */
public final class ApplicationServices {

	private static final String PROPERTY = "kv.server.grpc.services";

	private static final String ALL = "*";

	/** Contains the services. */
	private final ApplicationContext context;

	/** Names of beans, or {@code *} for all. */
	private final List<String> wanted;

	/** The properties that list the denied methods. Each listed method must exist. */
	private final InterceptorProperties properties;

	public ApplicationServices(ApplicationContext context, List<String> wanted, InterceptorProperties properties) {
		this.context = context;
		this.wanted = wanted;
		this.properties = properties;
	}

	/**
	 * Creates the services.
	 * @param chain the chain whose interceptors run before the ones that Spring gRPC
	 * applies
	 * @return the services with all their interceptors
	 */
	public List<ServerServiceDefinition> create(InterceptorChain chain) {
		if (this.wanted.isEmpty()) {
			return List.of();
		}
		if (!GrpcLibraries.SPRING_GRPC) {
			throw new InvalidConfigurationPropertyValueException(PROPERTY, this.wanted,
					"Spring gRPC configures these services. Do not exclude 'spring-boot-starter-grpc-server', "
							+ "but set 'spring.grpc.server.enabled=false'.");
		}
		Map<String, GrpcServiceSpec> found = discover();
		NameListValidator.checkBeans(this.context, PROPERTY,
				this.wanted.stream().filter((name) -> !name.equals(ALL)).toList(), "gRPC service bean", found.keySet());
		found.keySet().removeIf((name) -> !this.wanted.contains(ALL) && !this.wanted.contains(name));
		GrpcServiceConfigurer configurer = this.context.getBeanProvider(GrpcServiceConfigurer.class)
			.getIfAvailable(this::defaultConfigurer);
		List<ServerInterceptor> interceptors = chain.withoutGlobalOnes();
		List<ServerServiceDefinition> services = found.values()
			.stream()
			.map((spec) -> ServerInterceptors.interceptForward(configurer.configure(spec, null), interceptors))
			.toList();
		checkDenied(this.context, this.properties, services);
		return services;
	}

	/**
	 * Finds the service beans, except for services that the client port already provides,
	 * such as health.
	 */
	private Map<String, GrpcServiceSpec> discover() {
		GrpcServiceDiscoverer discoverer = this.context.getBeanProvider(GrpcServiceDiscoverer.class).getIfAvailable();
		List<GrpcServiceSpec> specs = (discoverer != null) ? discoverer.findServices()
				: new DefaultGrpcServiceDiscoverer(this.context).findServices();
		List<String> own = ownServices().map(ServiceDescriptor::getName).toList();
		Map<String, GrpcServiceSpec> found = new LinkedHashMap<>();
		this.context.getBeansOfType(BindableService.class).forEach((name, bean) -> {
			if (!own.contains(bean.bindService().getServiceDescriptor().getName())) {
				specs.stream().filter((spec) -> spec.service().equals(bean)).forEach((spec) -> found.put(name, spec));
			}
		});
		return found;
	}

	/** Spring Boot defines no configurer if its gRPC server is disabled. */
	private DefaultGrpcServiceConfigurer defaultConfigurer() {
		DefaultGrpcServiceConfigurer configurer = new DefaultGrpcServiceConfigurer(this.context);
		configurer.afterPropertiesSet();
		return configurer;
	}

	private static Stream<ServiceDescriptor> ownServices() {
		return Stream.of(KVGrpc.getServiceDescriptor(), WatchGrpc.getServiceDescriptor(),
				LeaseGrpc.getServiceDescriptor(), AuthGrpc.getServiceDescriptor(), ClusterGrpc.getServiceDescriptor(),
				MaintenanceGrpc.getServiceDescriptor(), ElectionGrpc.getServiceDescriptor(),
				LockGrpc.getServiceDescriptor(), InspectGrpc.getServiceDescriptor(), HealthGrpc.getServiceDescriptor(),
				ServerReflectionGrpc.getServiceDescriptor());
	}

	/**
	 * Fails unless all denied methods exist, since a typo would leave the intended method
	 * accessible.
	 * @param context the context that contains the services
	 * @param properties the properties that list the denied methods
	 * @param added the services that are served in addition to etcd's
	 */
	public static void checkDenied(ApplicationContext context, InterceptorProperties properties,
			List<ServerServiceDefinition> added) {
		for (String method : properties.getDeny().getMethods()) {
			List<ServiceDescriptor> services = Stream
				.concat(ownServices(), added.stream().map(ServerServiceDefinition::getServiceDescriptor))
				.toList();
			Set<String> known = new TreeSet<>();
			for (ServiceDescriptor service : services) {
				known.add(service.getName() + "/*");
				if (method.startsWith(service.getName() + "/")) {
					service.getMethods().forEach((each) -> known.add(each.getFullMethodName()));
				}
			}
			String property = InterceptorProperties.PREFIX + "deny.methods";
			if (services.stream().anyMatch((service) -> method.startsWith(service.getName() + "/"))) {
				NameListValidator.check(property, List.of(method), "method", known);
			}
			else {
				NameListValidator.checkBeans(context, property, List.of(method), "method", known);
			}
		}
	}

}
