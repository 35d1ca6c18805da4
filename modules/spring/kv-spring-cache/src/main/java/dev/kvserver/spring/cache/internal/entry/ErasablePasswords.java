package dev.kvserver.spring.cache.internal.entry;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import dev.kvserver.client.value.KvCodec;
import org.jspecify.annotations.Nullable;

import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.Slice;
import org.springframework.data.domain.SliceImpl;
import org.springframework.security.core.CredentialsContainer;
import org.springframework.util.ClassUtils;

/**
 * Finds the objects of Spring Security whose password is erased after each login. A value
 * with such an object is always copied.
 */
final class ErasablePasswords {

	/** Ends the search in a collection that contains itself. */
	private static final int MAX_DEPTH = 3;

	private static final ClassLoader LOADER = ErasablePasswords.class.getClassLoader();

	/**
	 * Spring Security is recognized by another class than the one that is needed. If that
	 * one were to move, the caches would fail instead of sharing passwords.
	 */
	private static final boolean SECURITY = ClassUtils.isPresent("org.springframework.security.core.Authentication",
			LOADER);

	private static final boolean SPRING_DATA = ClassUtils.isPresent("org.springframework.data.domain.Slice", LOADER);

	private ErasablePasswords() {
	}

	/** Whether a value is such an object, or has one among its elements. */
	static boolean areIn(@Nullable Object value) {
		return SECURITY && contains(CredentialsContainer.class, value, MAX_DEPTH);
	}

	/** Returns the codec that copies such a value. */
	static KvCodec<Object> codecFor(Object value, KvCodec<Object> codec) {
		return SPRING_DATA ? Pages.codecFor(value, codec) : codec;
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
			case Iterable<?> page when SPRING_DATA && page instanceof Slice -> page;
			default -> List.of();
		};
	}

	/** A separate class, so that the outer one can be loaded without Spring Data. */
	private static final class Pages {

		/**
		 * An unpaged page cannot be serialized, so only its content is. The class of any
		 * other page could be lost in {@link Slice#map}.
		 */
		static KvCodec<Object> codecFor(Object value, KvCodec<Object> codec) {
			if (!(value instanceof Slice<?> page && page.getPageable().isUnpaged()
					&& (page.getClass() == PageImpl.class || page.getClass() == SliceImpl.class))) {
				return codec;
			}
			Slice<Boolean> shape = page.map((element) -> true);
			return KvCodec.of((same) -> codec.encode(new ArrayList<>(((Slice<?>) same).getContent())), (bytes) -> {
				Iterator<?> copies = ((List<?>) codec.decode(bytes)).iterator();
				return shape.map((place) -> copies.next());
			});
		}

	}

}
