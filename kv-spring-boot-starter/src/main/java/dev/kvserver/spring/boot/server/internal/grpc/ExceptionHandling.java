package dev.kvserver.spring.boot.server.internal.grpc;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import dev.kvserver.server.extension.KvServerInterceptor;
import dev.kvserver.server.internal.shared.extension.KvBuiltInInterceptor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

import org.springframework.context.ApplicationContext;
import org.springframework.grpc.server.advice.GrpcAdvice;
import org.springframework.grpc.server.advice.GrpcAdviceDiscoverer;
import org.springframework.grpc.server.advice.GrpcAdviceExceptionHandler;
import org.springframework.grpc.server.advice.GrpcExceptionHandlerMethodResolver;
import org.springframework.grpc.server.exception.CompositeGrpcExceptionHandler;
import org.springframework.grpc.server.exception.GrpcExceptionHandler;
import org.springframework.grpc.server.exception.GrpcExceptionHandlerInterceptor;

import static java.util.Objects.requireNonNull;

/**
 * Converts the application's exceptions into statuses, using its
 * {@link GrpcExceptionHandler} beans and {@code @GrpcAdvice}. etcd's services report
 * their errors as statuses without a cause, so those errors never reach a handler. A
 * handler runs on the thread on which the exception was thrown.
 */
final class ExceptionHandling implements KvServerInterceptor, KvBuiltInInterceptor {

	private static final Log logger = LogFactory.getLog(ExceptionHandling.class);

	/** Limits the log rate, since clients can cause any number of failures. */
	private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(6);

	/** When each type of exception was last logged for a method. */
	private final Map<String, Long> loggedAt = new ConcurrentHashMap<>();

	private final ServerInterceptor handlers;

	/**
	 * Uses the application's exception handler interceptor, or creates one if it is
	 * missing. Spring Boot only defines that interceptor if the application has a gRPC
	 * server.
	 */
	ExceptionHandling(ApplicationContext context, Collection<ServerInterceptor> beans) {
		List<ServerInterceptor> defined = beans.stream().filter(GrpcLibraries::isSpringsExceptionHandling).toList();
		this.handlers = (defined.size() == 1) ? defined.get(0)
				: context.getBeanProvider(GrpcExceptionHandlerInterceptor.class).getIfUnique(() -> create(context));
	}

	private static GrpcExceptionHandlerInterceptor create(ApplicationContext context) {
		List<GrpcExceptionHandler> handlers = new ArrayList<>(
				context.getBeanProvider(GrpcExceptionHandler.class).orderedStream().toList());
		if (context.getBeanNamesForAnnotation(GrpcAdvice.class).length > 0) {
			GrpcAdviceDiscoverer advice = new GrpcAdviceDiscoverer(context);
			advice.afterPropertiesSet();
			GrpcExceptionHandlerMethodResolver methods = new GrpcExceptionHandlerMethodResolver(advice);
			methods.afterPropertiesSet();
			handlers.add(0, new GrpcAdviceExceptionHandler(methods));
		}
		return new GrpcExceptionHandlerInterceptor(
				new CompositeGrpcExceptionHandler(handlers.toArray(GrpcExceptionHandler[]::new)));
	}

	/**
	 * True if the application has replaced Spring gRPC's interceptor with a subclass,
	 * which may read the messages.
	 */
	@Override
	public boolean needsMessages() {
		return this.handlers.getClass() != GrpcExceptionHandlerInterceptor.class;
	}

	@Override
	public boolean isNonBlocking() {
		return !needsMessages();
	}

	@Override
	public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
			ServerCallHandler<Q, A> next) {
		return this.handlers.interceptCall(new SimpleForwardingServerCall<>(call) {

			@Override
			public void close(Status status, Metadata trailers) {
				if (status.getCode() == Status.Code.UNKNOWN && status.getDescription() == null
						&& status.getCause() != null) {
					super.close(unhandled(getMethodDescriptor().getFullMethodName(), status), trailers);
				}
				else {
					super.close(status, trailers);
				}
			}

		}, headers, next);
	}

	private Status unhandled(String method, Status status) {
		String kind = method + requireNonNull(status.getCause()).getClass().getName();
		Long last = this.loggedAt.get(kind);
		long now = System.nanoTime();
		if (last == null || now - last >= LOG_INTERVAL_NANOS) {
			this.loggedAt.put(kind, now);
			logger.error("A call of " + method + " failed with an exception that has no handler", status.getCause());
		}
		return status.withDescription("unexpected error, see the log of the server");
	}

}
