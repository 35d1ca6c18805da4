package dev.kvserver.spring.boot.test;

import java.util.List;
import java.util.function.Predicate;

import dev.kvserver.spring.boot.server.internal.grpc.InterceptorChain;
import dev.kvserver.spring.boot.server.properties.InterceptorProperties;
import dev.kvserver.spring.boot.server.properties.KvServerProperties;
import io.grpc.BindableService;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;

/**
 * Removes the interceptors and services that a test slice does not contain from the
 * properties of the application. Their names would fail the start as unknown.
 */
final class SliceBeanNames implements BeanPostProcessor {

	private static final List<String> OWN_PACKAGES = List.of("etcdserverpb.", "v3electionpb.", "v3lockpb.",
			"inspectpb.", "grpc.");

	private final ListableBeanFactory beans;

	SliceBeanNames(ListableBeanFactory beans) {
		this.beans = beans;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof KvServerProperties properties) {
			InterceptorProperties interceptors = properties.getInterceptors();
			interceptors.setOrder(filter(interceptors.getOrder(), this::exists));
			interceptors.setExclude(filter(interceptors.getExclude(), this::exists));
			properties.getGrpc().setServices(filter(properties.getGrpc().getServices(), this::exists));
			if (this.beans.getBeanNamesForType(BindableService.class).length == 0) {
				InterceptorProperties.Deny deny = interceptors.getDeny();
				deny.setMethods(
						filter(deny.getMethods(), (method) -> OWN_PACKAGES.stream().anyMatch(method::startsWith)));
			}
		}
		return bean;
	}

	private boolean exists(String name) {
		return name.equals("*") || InterceptorChain.BUILT_IN_NAMES.contains(name) || this.beans.containsBean(name);
	}

	private static List<String> filter(List<String> names, Predicate<String> kept) {
		return names.stream().filter(kept).toList();
	}

}
