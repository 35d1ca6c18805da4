package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.concurrent.Executor;

import dev.kvserver.server.internal.access.ServerInternals;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerExecutorProvider;
import org.springframework.grpc.server.ServerBuilderCustomizer;

/**
 * Chooses the threads for etcd's calls on Spring Boot's server. gRPC's default executor
 * wakes a thread for each event in a call, and the wakeups cost more than reading a key.
 * The threads of this executor process many events in a row instead. As with the default
 * executor, a global interceptor may block without delaying other calls.
 *
 * @param <T> the type of the builder
 */
public final class EtcdCallExecutor<T extends ServerBuilder<T>>
		implements ServerBuilderCustomizer<T>, ServerCallExecutorSupplier {

	private final Executor threads = ServerInternals.newCallThreads();

	private final ListableBeanFactory beans;

	public EtcdCallExecutor(ListableBeanFactory beans) {
		this.beans = beans;
	}

	/**
	 * Sets this executor, unless the application may have its own executor, which must
	 * take precedence. Any other customizer counts as a possible source of an executor,
	 * since the builder does not reveal whether an executor was set.
	 */
	@Override
	public void customize(T builder) {
		if (count(GrpcServerExecutorProvider.class) == 0 && count(ServerBuilderCustomizer.class) == 1) {
			builder.callExecutor(this);
		}
	}

	private int count(Class<?> type) {
		return BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beans, type).length;
	}

	@Override
	public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
		return EtcdServices.includes(call.getMethodDescriptor().getServiceName()) ? this.threads : null;
	}

}
