package dev.kvserver.spring.boot.internal.lock;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.sql.Blob;
import java.sql.Clob;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.proxy.HibernateProxy;
import org.hibernate.proxy.LazyInitializer;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Compares values by what the database would store, so that they can come from different
 * sessions, and need no {@code equals} method.
 */
final class StoredValues {

	private final SessionImplementor session;

	StoredValues(SessionImplementor session) {
		this.session = session;
	}

	/**
	 * Compares basic values or references to entities. Two {@linkplain #isLocator
	 * locators} count as different.
	 */
	boolean isSame(Type type, @Nullable Object first, @Nullable Object second) {
		if (first == null || second == null || first == second) {
			return first == second;
		}
		return (!type.isAssociationType() && type.isEqual(first, second))
				|| Objects.equals(essence(type, first), essence(type, second));
	}

	/** Whether a value only refers to its content, which is costly to read. */
	static boolean isLocator(@Nullable Object value) {
		return value instanceof Blob || value instanceof Clob;
	}

	/** Reads two locators. Returns {@code false} if one of them has expired. */
	static boolean hasSameContent(@Nullable Object first, @Nullable Object second) {
		try {
			return isLocator(first) && isLocator(second) && content(first).equals(content(second));
		}
		catch (SQLException ex) {
			return false;
		}
	}

	private static Object content(@Nullable Object locator) throws SQLException {
		if (locator instanceof Blob blob) {
			return ByteBuffer.wrap(blob.getBytes(1, Math.toIntExact(blob.length())));
		}
		Clob clob = (Clob) Objects.requireNonNull(locator);
		return clob.getSubString(1, Math.toIntExact(clob.length()));
	}

	/**
	 * Whether a column would store one value as the other, for example without the
	 * nanoseconds of {@code Instant.now()}.
	 */
	static boolean isRounded(@Nullable Object saved, @Nullable Object stored) {
		if (saved instanceof BigDecimal exact && stored instanceof BigDecimal rounded) {
			return exact.scale() > rounded.scale()
					&& exact.setScale(rounded.scale(), RoundingMode.HALF_UP).compareTo(rounded) == 0;
		}
		Instant exact = instant(saved);
		Instant rounded = instant(stored);
		if (exact == null || rounded == null) {
			return false;
		}
		long unit = 1_000_000_000;
		while (rounded.get(ChronoField.NANO_OF_SECOND) % unit != 0) {
			unit /= 1000;
		}
		return Duration.between(exact, rounded).abs().compareTo(Duration.ofNanos(unit)) < 0;
	}

	@SuppressWarnings("JavaUtilDate") // entities can have such properties
	private static @Nullable Instant instant(@Nullable Object value) {
		if (value instanceof LocalDateTime local) {
			return local.toInstant(ZoneOffset.UTC);
		}
		if (value instanceof LocalTime time) {
			return Instant.EPOCH.plusNanos(time.toNanoOfDay());
		}
		if (value instanceof TemporalAccessor time && time.isSupported(ChronoField.INSTANT_SECONDS)) {
			return Instant.from(time);
		}
		return (value instanceof Date date) ? Instant.ofEpochMilli(date.getTime()) : null;
	}

	/** Compares two snapshots of a collection, which are lists, maps or arrays. */
	boolean hasSameElements(CollectionPersister persister, Type elementType, Object first, Object second) {
		return elements(persister, elementType, first).equals(elements(persister, elementType, second));
	}

	/** Counts the elements, together with their keys or positions if those are mapped. */
	private Map<List<@Nullable Object>, Integer> elements(CollectionPersister persister, Type type, Object snapshot) {
		Map<List<@Nullable Object>, Integer> counts = new HashMap<>();
		if (snapshot instanceof Map<?, ?> map) {
			map.forEach((key, element) -> counts.merge(
					Arrays.asList(persister.hasIndex() ? key(persister, key) : null, essence(type, element)), 1,
					Integer::sum));
			return counts;
		}
		int size = (snapshot instanceof List<?> list) ? list.size() : Array.getLength(snapshot);
		for (int i = 0; i < size; i++) {
			Object element = (snapshot instanceof List<?> list) ? list.get(i) : Array.get(snapshot, i);
			counts.merge(
					Arrays.asList((persister.hasIndex() || persister.hasOrdering()) ? i : null, essence(type, element)),
					1, Integer::sum);
		}
		return counts;
	}

	private Object key(CollectionPersister persister, Object key) {
		return (persister.getAttributeMapping().getIndexDescriptor() instanceof EntityValuedModelPart) ? reference(key)
				: key;
	}

	/** Reduces a value to objects that can be compared with {@code equals}. */
	private @Nullable Object essence(Type type, @Nullable Object value) {
		if (value == null) {
			return null;
		}
		if (type instanceof ComponentType embedded) {
			Object[] parts = embedded.getPropertyValues(value);
			List<@Nullable Object> essences = new ArrayList<>();
			for (int i = 0; i < embedded.getSubtypes().length; i++) {
				essences.add(essence(embedded.getSubtypes()[i], parts[i]));
			}
			return essences;
		}
		if (type.isAssociationType()) {
			return reference(value);
		}
		Object column = (type instanceof BasicType<?> basic) ? column(basic, value) : value;
		if (column instanceof BigDecimal number) {
			return number.stripTrailingZeros();
		}
		if (column instanceof byte[] bytes) {
			return ByteBuffer.wrap(bytes);
		}
		return (column instanceof Object[] array) ? Arrays.asList(array) : column;
	}

	private Object reference(Object entity) {
		LazyInitializer lazy = HibernateProxy.extractLazyInitializer(entity);
		EntityPersister persister = (lazy != null)
				? this.session.getFactory().getMappingMetamodel().getEntityDescriptor(lazy.getEntityName())
				: this.session.getEntityPersister(null, entity);
		Object id = (lazy != null) ? lazy.getInternalIdentifier() : persister.getIdentifier(entity, this.session);
		return Arrays.asList(persister.getRootEntityName(), essence(persister.getIdentifierType(), id));
	}

	private @Nullable Object column(BasicType<?> type, Object value) {
		if (type.getValueConverter() != null) {
			return type.convertToRelationalValue(value);
		}
		return type.getJdbcType().isJson() ? type.disassemble(value, this.session, null) : value;
	}

}
