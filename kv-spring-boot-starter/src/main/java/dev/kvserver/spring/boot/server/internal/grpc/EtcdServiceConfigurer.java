package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

import dev.kvserver.spring.boot.server.properties.InterceptorProperties;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.GrpcServerFactory;
import org.springframework.grpc.server.NettyGrpcServerFactory;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.grpc.server.ShadedNettyGrpcServerFactory;
import org.springframework.grpc.server.service.DefaultGrpcServiceConfigurer;
import org.springframework.grpc.server.service.GrpcServiceInfo;
import org.springframework.grpc.server.service.GrpcServiceSpec;

/**
 * Adds the interceptors to etcd's services on Spring gRPC's servers. If that server would
 * put no code of the application in front of them, the services get the chain of the
 * client port. It may run on an event loop, since it leaves the loop for anything that
 * can block.
 * <p>
 * Otherwise, Spring gRPC applies the global interceptors, and the chain leaves them out,
 * so that they run once. That chain also keeps the responses off the threads that apply
 * writes and send events, since the interceptors in front of it see the responses too.
 * Any other server that collects the same service beans gets the whole chain.
 */
public final class EtcdServiceConfigurer extends DefaultGrpcServiceConfigurer {

	private static final Log logger = LogFactory.getLog(EtcdServiceConfigurer.class);

	private final ApplicationContext context;

	private final Set<String> nonBlocking = ConcurrentHashMap.newKeySet();

	/** The interceptors for which a filter was ignored. */
	private final Set<String> reported = ConcurrentHashMap.newKeySet();

	public EtcdServiceConfigurer(ApplicationContext context) {
		super(context);
		this.context = context;
	}

	@Override
	public ServerServiceDefinition configure(GrpcServiceSpec spec, @Nullable GrpcServerFactory factory) {
		if (!(spec.service() instanceof EtcdServices.Service etcd)) {
			return super.configure(spec, factory);
		}
		InterceptorChain chain = etcd.chain();
		if (isBootsNettyServer(factory) && !hasCustomizers() && !hasInterceptors(spec.serviceInfo())
				&& !chain.needsGlobalOnes()) {
			ServerServiceDefinition service = etcd.bindService();
			this.nonBlocking.add(service.getServiceDescriptor().getName());
			return service;
		}
		GrpcServiceSpec withoutGlobalOnes = new GrpcServiceSpec(etcd::bindWithoutGlobalOnes, spec.serviceInfo());
		ServerServiceDefinition intercepted = (factory != null) ? withGlobalOnes(withoutGlobalOnes, factory, chain)
				: super.configure(withoutGlobalOnes, null);
		return ServerInterceptors.interceptForward(intercepted, chain.beforeGlobalOnes());
	}

	/**
	 * Lets Spring gRPC apply the global interceptors. With Spring Security, that takes
	 * two steps, so that {@link SecurityRecheck} sees a call before later interceptors
	 * change it. The service's own interceptors can be sorted in between the global ones,
	 * which only works in a single step.
	 */
	private ServerServiceDefinition withGlobalOnes(GrpcServiceSpec spec, GrpcServerFactory factory,
			InterceptorChain chain) {
		List<ServerInterceptor> first = chain.globalOnesUpToSecurity();
		if (first.isEmpty() || hasInterceptors(spec.serviceInfo())) {
			return super.configure(spec, new ProtectingFactory(factory, chain, (interceptor) -> true));
		}
		ServerServiceDefinition rest = super.configure(spec,
				new ProtectingFactory(factory, chain, Predicate.not(first::contains)));
		ServerServiceDefinition noting = ServerInterceptors.intercept(rest, SecurityRecheck::noteAdmission);
		return super.configure(new GrpcServiceSpec(() -> noting, spec.serviceInfo()),
				new ProtectingFactory(factory, chain, first::contains));
	}

	/** Returns the names of the services whose calls may stay on Netty's event loop. */
	Set<String> nonBlocking() {
		return Set.copyOf(this.nonBlocking);
	}

	/**
	 * Sending a response can block in a servlet container, and calls the client in the
	 * same process. A subclass or a child context can add interceptors.
	 */
	private boolean isBootsNettyServer(@Nullable GrpcServerFactory factory) {
		return factory != null
				&& (factory.getClass() == NettyGrpcServerFactory.class
						|| factory.getClass() == ShadedNettyGrpcServerFactory.class)
				&& this.context.getBeanNamesForType(factory.getClass(), false, false).length > 0;
	}

	/** A builder does not reveal whether a customizer has added an interceptor. */
	private boolean hasCustomizers() {
		return Stream
			.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.context, ServerBuilderCustomizer.class))
			.anyMatch((name) -> !this.context.isTypeMatch(name, EtcdCallExecutor.class));
	}

	private static boolean hasInterceptors(@Nullable GrpcServiceInfo service) {
		return service != null && (service.interceptors().length > 0 || service.interceptorNames().length > 0);
	}

	/** Keeps a filter from removing an interceptor that the client port applies. */
	private final class ProtectingFactory implements GrpcServerFactory {

		private final GrpcServerFactory factory;

		private final InterceptorChain chain;

		/** The global interceptors that the current step applies. */
		private final Predicate<ServerInterceptor> inStep;

		ProtectingFactory(GrpcServerFactory factory, InterceptorChain chain, Predicate<ServerInterceptor> inStep) {
			this.factory = factory;
			this.chain = chain;
			this.inStep = inStep;
		}

		@Override
		public boolean supports(ServerInterceptor interceptor, ServerServiceDefinition service) {
			if (!this.inStep.test(interceptor)) {
				return false;
			}
			if (this.factory.supports(interceptor, service) || this.chain.isLoginLimit(interceptor)) {
				return true;
			}
			String name = this.chain.nameOf(interceptor);
			if (name != null && EtcdServiceConfigurer.this.reported.add(name)) {
				logger.warn("The ServerInterceptorFilter is ignored for the interceptor '" + name
						+ "' on etcd's services, since that interceptor may protect the KV store. To remove it from "
						+ "these services on all ports, also list it in '" + InterceptorProperties.PREFIX + "exclude'");
			}
			return name != null;
		}

		@Override
		public Server createServer() {
			return this.factory.createServer();
		}

		@Override
		public void addService(ServerServiceDefinition service) {
			this.factory.addService(service);
		}

	}

}
