package dev.kvserver.spring.cache;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

import org.springframework.util.ClassUtils;

/**
 * Finds the objects of Spring Security whose password is erased after each login. A value
 * with such an object is always copied.
 */
final class Credentials {

	/** Ends the search in a collection that contains itself. */
	private static final int MAX_DEPTH = 3;

	private static final @Nullable Class<?> CONTAINER = find("org.springframework.security.core.CredentialsContainer");

	private static final @Nullable Class<?> PAGE = find("org.springframework.data.domain.Slice");

	private Credentials() {
	}

	private static @Nullable Class<?> find(String name) {
		ClassLoader loader = Credentials.class.getClassLoader();
		return ClassUtils.isPresent(name, loader) ? ClassUtils.resolveClassName(name, loader) : null;
	}

	/** Whether a value is such an object, or has one among its elements. */
	static boolean areIn(@Nullable Object value) {
		return CONTAINER != null && contains(CONTAINER, value, MAX_DEPTH);
	}

	private static boolean contains(Class<?> type, @Nullable Object value, int depth) {
		if (value == null || depth == 0 || type.isInstance(value)) {
			return type.isInstance(value);
		}
		try {
			for (Object element : elements(value)) {
				if (contains(type, element, depth - 1)) {
					return true;
				}
			}
			return false;
		}
		catch (RuntimeException ex) {
			// For example, a lazy collection of a detached entity cannot be read.
			return false;
		}
	}

	/** Leaves out any other {@link Iterable}, since reading it might use it up. */
	private static Iterable<?> elements(Object value) {
		return switch (value) {
			case Collection<?> collection -> collection;
			case Map<?, ?> map -> map.values();
			case Object[] array -> Arrays.asList(array);
			case Optional<?> optional -> optional.stream().toList();
			case Iterable<?> page when PAGE != null && PAGE.isInstance(page) -> page;
			default -> List.of();
		};
	}

}
