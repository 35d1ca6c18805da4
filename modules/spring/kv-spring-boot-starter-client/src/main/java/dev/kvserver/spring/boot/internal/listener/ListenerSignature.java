package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/**
 * Finds the methods of which nobody could tell when their work ends, or that it fails.
 */
final class ListenerSignature {

	private ListenerSignature() {
	}

	/**
	 * Returns the rest of a sentence about the method, {@code null} if it can be used.
	 */
	static @Nullable String problem(Object bean, Method method) {
		Class<?> target = AopProxyUtils.ultimateTargetClass(bean);
		ResolvableType result = ResolvableType.forMethodReturnType(method, target);
		if (!Future.class.isAssignableFrom(result.toClass()) && isAsync(bean, target, method)) {
			return "is @Async, so its end and its failure would go unnoticed. Remove @Async, since listeners have "
					+ "their own threads, or return a CompletableFuture";
		}
		boolean nested = Stream.concat(Stream.of(result.getGenerics()), Stream.of(result.getComponentType()))
			.map(ResolvableType::toClass)
			.anyMatch((part) -> ListenerResult.canFollow(part) || ListenerResult.cannotFollow(part));
		return (nested || ListenerResult.cannotFollow(result.toClass())) ? ListenerResult.refusal(result.toString())
				: null;
	}

	/** A proxy may have another annotation, and a woven class has no proxy. */
	private static boolean isAsync(Object bean, Class<?> target, Method method) {
		Method specific = AopUtils.getMostSpecificMethod(method, target);
		return AnnotatedElementUtils.hasAnnotation(specific, Async.class)
				|| AnnotatedElementUtils.hasAnnotation(specific.getDeclaringClass(), Async.class)
				|| (bean instanceof Advised proxy && Stream.of(proxy.getAdvisors())
					.anyMatch((advisor) -> advisor.getAdvice() instanceof AsyncExecutionInterceptor
							&& advisor instanceof PointcutAdvisor where
							&& where.getPointcut().getClassFilter().matches(target)
							&& where.getPointcut().getMethodMatcher().matches(method, target)));
	}

}
