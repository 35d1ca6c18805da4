package dev.kvserver.spring.boot.internal.lock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Persistence;
import jakarta.persistence.metamodel.EntityType;
import jakarta.persistence.metamodel.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Recognizes the entities of the application's persistence units, without loading
 * anything. Without JPA, it finds none. Thread-safe.
 */
final class Entities {

	static final boolean JPA = hasJpa(Entities.class.getClassLoader());

	/** Other iterables are left alone, since iterating may consume or load them. */
	private static final List<Class<?>> PAGES = Stream
		.of("org.springframework.data.domain.Slice", "org.springframework.data.domain.Window")
		.filter(Entities::isPresent)
		.<Class<?>>map((type) -> ClassUtils.resolveClassName(type, Entities.class.getClassLoader()))
		.toList();

	private final List<Unit> units = new CopyOnWriteArrayList<>();

	static boolean hasJpa(@Nullable ClassLoader classes) {
		return ClassUtils.isPresent("org.springframework.orm.jpa.EntityManagerHolder", classes)
				&& ClassUtils.isPresent("jakarta.persistence.EntityManager", classes);
	}

	static boolean isPresent(String type) {
		return ClassUtils.isPresent(type, Entities.class.getClassLoader());
	}

	/** Takes note of a bean if it is a persistence unit. */
	void observe(Object bean) {
		if (JPA && bean instanceof EntityManagerFactory factory) {
			this.units.add(new Unit(factory));
		}
	}

	boolean isEntity(Object value) {
		return this.units.stream().anyMatch((unit) -> unit.typeOf(value) != null);
	}

	/**
	 * Returns the type of an entity with an id that is one of the arguments, or that is
	 * in their arrays, collections, pages, maps and optionals.
	 */
	@Nullable Class<?> findWithId(@Nullable Object[] arguments) {
		if (this.units.isEmpty()) {
			return null;
		}
		Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
		Deque<Iterable<?>> open = new ArrayDeque<>();
		open.add(Arrays.asList(arguments));
		while (!open.isEmpty()) {
			for (Object value : open.remove()) {
				if (value == null || BeanUtils.isSimpleValueType(value.getClass()) || !seen.add(value)) {
					continue;
				}
				for (Unit unit : this.units) {
					EntityType<?> type = unit.typeOf(value);
					if (type != null && unit.hasId(value, type)) {
						return type.getJavaType();
					}
				}
				open.addAll(contents(value));
			}
		}
		return null;
	}

	private static List<Iterable<?>> contents(Object value) {
		return switch (value) {
			case Object[] array -> List.of(Arrays.asList(array));
			case Optional<?> optional -> List.of(optional.stream().toList());
			case Collection<?> elements when isLoaded(elements) -> List.of(copy(elements));
			case Map<?, ?> map when isLoaded(map) -> List.of(copy(map.keySet()), copy(map.values()));
			case Iterable<?> page when PAGES.stream().anyMatch((type) -> type.isInstance(page)) -> List.of(page);
			default -> List.of();
		};
	}

	/** The lock's current holder may be changing it, which would fail an iterator. */
	private static List<?> copy(Collection<?> elements) {
		return new ArrayList<>(elements);
	}

	private static boolean isLoaded(Object collection) {
		return Persistence.getPersistenceUtil().isLoaded(collection);
	}

	private static final class Unit {

		private final EntityManagerFactory factory;

		/** Read on first use, since the factory may be starting in the background. */
		private final Supplier<Map<Class<?>, EntityType<?>>> types = SingletonSupplier.of(this::readTypes);

		Unit(EntityManagerFactory factory) {
			this.factory = factory;
		}

		private Map<Class<?>, EntityType<?>> readTypes() {
			Map<Class<?>, EntityType<?>> types = new HashMap<>();
			this.factory.getMetamodel().getEntities().forEach((type) -> types.put(type.getJavaType(), type));
			return types;
		}

		/** The class of a proxy extends that of its entity. */
		@Nullable EntityType<?> typeOf(Object value) {
			if (BeanUtils.isSimpleValueType(value.getClass()) || !this.factory.isOpen()) {
				return null;
			}
			EntityType<?> found = null;
			for (Class<?> type = value.getClass(); type != null && found == null; type = type.getSuperclass()) {
				found = this.types.get().get(type);
			}
			return found;
		}

		boolean hasId(Object entity, EntityType<?> type) {
			Object id;
			try {
				id = this.factory.getPersistenceUnitUtil().getIdentifier(entity);
			}
			catch (IllegalArgumentException ex) {
				// Its class extends that of an entity, but is not mapped.
				return false;
			}
			if (id instanceof Number number && number.longValue() == 0) {
				// A primitive id is 0 until it is generated.
				Type<?> declared = type.getIdType();
				return declared == null || !declared.getJavaType().isPrimitive();
			}
			return id != null;
		}

	}

}
