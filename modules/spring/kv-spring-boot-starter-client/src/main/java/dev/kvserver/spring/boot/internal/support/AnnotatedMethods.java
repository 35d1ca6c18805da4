package dev.kvserver.spring.boot.internal.support;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Map;

import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ReflectionUtils;

/**
 * Finds methods with an annotation, which may be inherited or on another annotation. Each
 * bean of an application is searched, and nearly none has such a method. Resolving
 * overridden methods is slow, so it is only done for types that have an annotated method.
 */
public final class AnnotatedMethods {

	private AnnotatedMethods() {
	}

	/** Returns the methods of a type that have an annotation, each with its values. */
	public static <A extends Annotation> Map<Method, A> find(Class<?> type, Class<A> annotation) {
		if (!existIn(type, annotation.getName())) {
			return Map.of();
		}
		return MethodIntrospector.selectMethods(type,
				(MethodIntrospector.MetadataLookup<@Nullable A>) (method) -> AnnotatedElementUtils
					.findMergedAnnotation(method, annotation));
	}

	/**
	 * Whether a type or one of its supertypes declares a method with an annotation.
	 * @param annotation the name of the annotation's class
	 */
	public static boolean existIn(Class<?> type, String annotation) {
		if (!AnnotationUtils.isCandidateClass(type, annotation)) {
			return false;
		}
		for (Method method : declaredMethods(type)) {
			if (method.getDeclaredAnnotations().length > 0 && MergedAnnotations.from(method).isPresent(annotation)) {
				return true;
			}
		}
		for (Class<?> implemented : type.getInterfaces()) {
			if (existIn(implemented, annotation)) {
				return true;
			}
		}
		Class<?> parent = type.getSuperclass();
		return parent != null && existIn(parent, annotation);
	}

	private static Method[] declaredMethods(Class<?> type) {
		try {
			return ReflectionUtils.getDeclaredMethods(type);
		}
		catch (IllegalStateException ex) {
			// A bean that is never created can refer to a missing library.
			return new Method[0];
		}
	}

}
