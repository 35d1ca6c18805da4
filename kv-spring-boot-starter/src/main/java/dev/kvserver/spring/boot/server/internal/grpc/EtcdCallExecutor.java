package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.Set;
import java.util.concurrent.Executor;

import dev.kvserver.server.internal.access.ServerInternals;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.inprocess.InProcessSocketAddress;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.grpc.server.autoconfigure.GrpcServerExecutorProvider;
import org.springframework.core.PriorityOrdered;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.grpc.server.service.GrpcServiceConfigurer;

/**
 * Chooses the threads for the calls on Spring Boot's server. Waking a thread costs more
 * than reading a key, so a call to one of etcd's services stays on the event loop if
 * {@link EtcdServiceConfigurer} has found that safe. All other calls run on a pool that
 * grows when its threads block, like gRPC's default executor, but whose threads process
 * many events in a row. An executor of the application replaces both.
 *
 * @param <T> the type of the builder
 */
public final class EtcdCallExecutor<T extends ServerBuilder<T>> implements ServerBuilderCustomizer<T>, PriorityOrdered {

	private final Executor threads = ServerInternals.newCallThreads();

	private final ListableBeanFactory beans;

	public EtcdCallExecutor(ListableBeanFactory beans) {
		this.beans = beans;
	}

	/** Comes first, so that any other customizer can replace the executor. */
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	@Override
	public void customize(T builder) {
		if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.beans,
				GrpcServerExecutorProvider.class).length > 0) {
			return;
		}
		GrpcServiceConfigurer configurer = this.beans.getBeanProvider(GrpcServiceConfigurer.class).getIfUnique();
		Set<String> nonBlocking = (configurer instanceof EtcdServiceConfigurer etcd) ? etcd.nonBlocking() : Set.of();
		if (nonBlocking.isEmpty()) {
			builder.executor(this.threads);
		}
		else {
			EventLoop loop = new EventLoop(nonBlocking, this.threads);
			builder.executor(loop).callExecutor(loop);
		}
	}

	/**
	 * Starts each call on the event loop, where gRPC looks up the method, and then moves
	 * it to the pool unless its service never blocks.
	 */
	private static final class EventLoop implements Executor, ServerCallExecutorSupplier {

		private final Set<String> nonBlocking;

		private final Executor pool;

		EventLoop(Set<String> nonBlocking, Executor pool) {
			this.nonBlocking = nonBlocking;
			this.pool = pool;
		}

		/**
		 * gRPC submits the events of a call as one task, which is an executor itself. It
		 * also submits a plain task that cancels the context of an aborted call. That
		 * task runs the application's listeners, so {@code directExecutor()} would not
		 * do.
		 */
		@Override
		public void execute(Runnable task) {
			if (task instanceof Executor) {
				task.run();
			}
			else {
				this.pool.execute(task);
			}
		}

		/** An in-process server has other definitions of the same services. */
		@Override
		public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
			String service = call.getMethodDescriptor().getServiceName();
			boolean stays = service != null && this.nonBlocking.contains(service)
					&& !(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress);
			return stays ? null : this.pool;
		}

	}

}
