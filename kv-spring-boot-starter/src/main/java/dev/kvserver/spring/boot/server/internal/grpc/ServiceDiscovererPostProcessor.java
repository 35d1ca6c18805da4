package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.List;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.service.DefaultGrpcServiceDiscoverer;
import org.springframework.grpc.server.service.GrpcServiceDiscoverer;
import org.springframework.grpc.server.service.GrpcServiceSpec;

/**
 * Decides what Spring gRPC finds of etcd's services. By itself, it would serve each
 * {@code BindableService} bean. It gets etcd's only if {@value EtcdServices#EXPOSE} says
 * so, and then without the global interceptors, since it adds those itself.
 */
final class ServiceDiscovererPostProcessor implements BeanPostProcessor {

	private final ApplicationContext context;

	ServiceDiscovererPostProcessor(ApplicationContext context) {
		this.context = context;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		return (bean instanceof GrpcServiceDiscoverer discoverer) ? new Discoverer(discoverer, this.context) : bean;
	}

	/** Has the type of Spring Boot's bean, by which an application may inject it. */
	private static final class Discoverer extends DefaultGrpcServiceDiscoverer {

		private final GrpcServiceDiscoverer delegate;

		private final ObjectProvider<ExposedServices> exposed;

		Discoverer(GrpcServiceDiscoverer delegate, ApplicationContext context) {
			super(context);
			this.delegate = delegate;
			this.exposed = context.getBeanProvider(ExposedServices.class);
		}

		@Override
		public List<GrpcServiceSpec> findServices() {
			List<GrpcServiceSpec> found = new ArrayList<>();
			for (GrpcServiceSpec spec : this.delegate.findServices()) {
				if (spec.service() instanceof EtcdService service) {
					this.exposed.ifAvailable((services) -> found
						.add(new GrpcServiceSpec(services.withoutGlobalInterceptors(service), spec.serviceInfo())));
				}
				else {
					found.add(spec);
				}
			}
			return found;
		}

		@Override
		public List<String> listServiceNames() {
			return findServices().stream()
				.map((spec) -> spec.service().bindService().getServiceDescriptor().getName())
				.toList();
		}

	}

}
