package dev.kvserver.spring.boot.lock;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;

import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpEntity;
import org.springframework.scheduling.annotation.Async;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

/** Recognizes the handler methods of Spring MVC whose work goes on after they return. */
final class AsyncHandlers {

	private static final List<Class<?>> RESULTS = List.of(Callable.class, WebAsyncTask.class, DeferredResult.class,
			Future.class, CompletionStage.class, ResponseBodyEmitter.class, StreamingResponseBody.class);

	private AsyncHandlers() {
	}

	static boolean isAsync(HandlerMethod method) {
		ResolvableType declared = ResolvableType.forMethodParameter(method.getReturnType());
		Class<?> result = (HttpEntity.class.isAssignableFrom(declared.toClass())
				? declared.as(HttpEntity.class).getGeneric() : declared)
			.toClass();
		return RESULTS.stream().anyMatch((type) -> type.isAssignableFrom(result))
				|| ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null
				|| KotlinDetector.isSuspendingFunction(method.getMethod()) || method.hasMethodAnnotation(Async.class)
				|| AnnotatedElementUtils.hasAnnotation(method.getBeanType(), Async.class);
	}

}
