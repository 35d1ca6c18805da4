package dev.kvserver.spring.boot.server.internal.grpc;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.grpc.BindableService;
import org.aopalliance.intercept.MethodInterceptor;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.grpc.server.service.DefaultGrpcServiceDiscoverer;
import org.springframework.grpc.server.service.GrpcServiceDiscoverer;
import org.springframework.grpc.server.service.GrpcServiceSpec;
import org.springframework.util.ClassUtils;

/**
 * Decides what Spring gRPC finds of etcd's services. By itself, it would serve each
 * {@code BindableService} bean. It gets etcd's only if {@value EtcdServices#EXPOSE} says
 * so, and then without the global interceptors, since it adds those itself.
 */
final class ServiceDiscovererPostProcessor implements BeanPostProcessor {

	static final String DISCOVERER = "org.springframework.grpc.server.service.GrpcServiceDiscoverer";

	private final ApplicationContext context;

	ServiceDiscovererPostProcessor(ApplicationContext context) {
		this.context = context;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String name) {
		if (!(bean instanceof GrpcServiceDiscoverer original)) {
			return bean;
		}
		Discoverer discoverer = new Discoverer(original, this.context);
		if (bean.getClass() == DefaultGrpcServiceDiscoverer.class || !canBeOverridden(bean.getClass())) {
			return discoverer;
		}
		// The application may inject a discoverer of its own by its class.
		ProxyFactory proxy = new ProxyFactory(bean);
		proxy.setProxyTargetClass(true);
		proxy.addAdvice((MethodInterceptor) (call) -> switch (call.getMethod().getName()) {
			case "findServices" -> discoverer.findServices();
			case "listServiceNames" -> discoverer.listServiceNames();
			default -> call.proceed();
		});
		return proxy.getProxy(this.context.getClassLoader());
	}

	private static boolean canBeOverridden(Class<?> type) {
		return !Modifier.isFinal(type.getModifiers()) && Stream.of("findServices", "listServiceNames")
			.noneMatch((name) -> Modifier.isFinal(ClassUtils.getMethod(type, name).getModifiers()));
	}

	/** A child context finds the beans of its parent, but not its post-processors. */
	static final class ForChildContexts implements ApplicationContextInitializer<ConfigurableApplicationContext> {

		@Override
		public void initialize(ConfigurableApplicationContext context) {
			if (context.getParent() != null && ClassUtils.isPresent(DISCOVERER, context.getClassLoader())) {
				context.getBeanFactory().addBeanPostProcessor(new ServiceDiscovererPostProcessor(context));
			}
		}

	}

	/** Has the type of Spring Boot's bean, by which an application may inject it. */
	private static final class Discoverer extends DefaultGrpcServiceDiscoverer {

		private final GrpcServiceDiscoverer delegate;

		private final ApplicationContext context;

		Discoverer(GrpcServiceDiscoverer delegate, ApplicationContext context) {
			super(context);
			this.delegate = delegate;
			this.context = context;
		}

		@Override
		public List<GrpcServiceSpec> findServices() {
			// Only the server of the context that has the store is checked and reported.
			Optional<ExposedServices> exposed = this.context.getBeansOfType(ExposedServices.class)
				.values()
				.stream()
				.findFirst();
			List<GrpcServiceSpec> found = new ArrayList<>();
			for (GrpcServiceSpec spec : this.delegate.findServices()) {
				if (spec.service() instanceof EtcdService service) {
					exposed
						.map((services) -> new GrpcServiceSpec(services.withoutGlobalInterceptors(service),
								spec.serviceInfo()))
						.ifPresent(found::add);
				}
				else if (exposed.isPresent() || !wrapsEtcdService(spec.service())) {
					found.add(spec);
				}
			}
			return found;
		}

		/** A bean of the application stays, even if it implements a service of etcd. */
		private boolean wrapsEtcdService(BindableService service) {
			return this.context.getBeanProvider(BindableService.class).stream().noneMatch(service::equals)
					&& EtcdServices.NAMES.contains(service.bindService().getServiceDescriptor().getName());
		}

		@Override
		public List<String> listServiceNames() {
			return findServices().stream()
				.map((spec) -> spec.service().bindService().getServiceDescriptor().getName())
				.toList();
		}

	}

}
