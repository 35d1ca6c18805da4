package dev.kvserver.spring.boot.internal.listener;

import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import com.google.common.reflect.TypeToken;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/** Examines the declarations of listener methods. */
final class ListenerSignature {

	private ListenerSignature() {
	}

	/**
	 * Checks that the completion and the failure of a method's work can be detected.
	 * @return the error message to append to the method's name, {@code null} if the
	 * method can be used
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

	/**
	 * Returns the type of the first parameter, resolved against the bean class. Spring's
	 * resolver leaves type variables in arrays and wildcards unresolved.
	 */
	static Type valueType(Method method, Class<?> beanType) {
		return TypeToken.of(beanType).resolveType(method.getGenericParameterTypes()[0]).getType();
	}

	/**
	 * Checks both annotations and advisors: a proxy may use a custom async annotation,
	 * and a class woven by AspectJ has no proxy.
	 */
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
