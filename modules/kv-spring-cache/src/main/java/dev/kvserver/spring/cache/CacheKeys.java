package dev.kvserver.spring.cache;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Currency;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;
import org.springframework.util.ReflectionUtils;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

/**
 * Converts keys to text that is the same in each process, and different for keys that are
 * not equal. {@code toString()} is neither: it may contain an identity hash code, and is
 * the same for {@code 1} and {@code "1"}. Other types than those known here are rejected.
 */
final class CacheKeys {

	/** Longer texts are hashed. */
	private static final int LENGTH_MAX = 256;

	/** Types whose instances are equal exactly if their {@code toString()} is. */
	private static final Set<Class<?>> PLAIN = Set.of(Boolean.class, Byte.class, Short.class, Integer.class, Long.class,
			Float.class, Double.class, BigInteger.class, BigDecimal.class, UUID.class, Currency.class, Instant.class,
			LocalDate.class, LocalTime.class, LocalDateTime.class, OffsetTime.class, OffsetDateTime.class,
			ZonedDateTime.class, Year.class, YearMonth.class, MonthDay.class, Duration.class, Period.class);

	private CacheKeys() {
	}

	/**
	 * Returns the text of a key.
	 * @throws IllegalArgumentException if the key has no such text
	 */
	static String id(Object key) {
		String text = text(key);
		return (text.length() > LENGTH_MAX) ? "sha256:" + sha256(text) : text;
	}

	private static String text(@Nullable Object key) {
		if (key == null) {
			return "null";
		}
		if (key instanceof String string) {
			return quote(string);
		}
		Class<?> type = key.getClass();
		if (PLAIN.contains(type) || key instanceof ZoneId) {
			return type.getSimpleName() + ":" + escape(key.toString());
		}
		if (key instanceof Character) {
			return "Character:" + quote(key.toString());
		}
		if (key instanceof Locale locale) {
			return "Locale:" + quote(locale + " " + locale.toLanguageTag());
		}
		if (key instanceof Enum<?> constant) {
			return constant.getDeclaringClass().getName() + ":" + constant.name();
		}
		if (key instanceof Class<?> named && !named.isHidden()) {
			return "Class:" + quote(named.getName());
		}
		return composite(key);
	}

	private static String composite(Object key) {
		if (key.getClass() == SimpleKey.class) {
			return join("(", elements((SimpleKey) key).map(CacheKeys::argument), ")");
		}
		if (key instanceof List<?> list) {
			return join("[", list.stream().map(CacheKeys::text), "]");
		}
		if (key instanceof Set<?> set) {
			return join("Set[", set.stream().map(CacheKeys::text).sorted(), "]");
		}
		if (key instanceof Map<?, ?> map) {
			return join("{",
					map.entrySet().stream().map((each) -> text(each.getKey()) + "=" + text(each.getValue())).sorted(),
					"}");
		}
		if (key instanceof Optional<?> optional) {
			return "Optional[" + text(optional.orElse(null)) + "]";
		}
		if (key instanceof Record) {
			Stream<RecordComponent> components = Stream.of(key.getClass().getRecordComponents());
			return join(key.getClass().getName() + "(", components.map((each) -> text(read(each, key))), ")");
		}
		throw new IllegalArgumentException("A " + key.getClass().getTypeName() + " cannot be a cache key or a part "
				+ "of one, since other instances could not identify it. Use strings, numbers, enums, UUIDs, the types "
				+ "of java.time, or records and collections of them, for example with key = \"#order.id\"");
	}

	/** Only a {@link SimpleKey} compares arrays by their content. */
	private static String argument(@Nullable Object argument) {
		if (argument == null || !argument.getClass().isArray()) {
			return text(argument);
		}
		String type = (argument instanceof Object[]) ? "Object" : argument.getClass().getComponentType().getName();
		return join(type + "[", Stream.of(ObjectUtils.toObjectArray(argument)).map(CacheKeys::argument), "]");
	}

	/** Extracts the elements by serialization, since the key has no accessor. */
	private static Stream<@Nullable Object> elements(SimpleKey key) {
		try (ElementStream stream = new ElementStream()) {
			stream.writeObject(key);
			return Arrays.stream(requireNonNull(stream.elements));
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static @Nullable Object read(RecordComponent component, Object key) {
		Method accessor = component.getAccessor();
		ReflectionUtils.makeAccessible(accessor);
		return ReflectionUtils.invokeMethod(accessor, key);
	}

	private static String join(String open, Stream<String> parts, String close) {
		return parts.collect(Collectors.joining(",", open, close));
	}

	private static String quote(String text) {
		return '"' + escape(text) + '"';
	}

	/** UTF-8 would turn all unpaired surrogates into the same character. */
	private static String escape(String text) {
		StringBuilder escaped = new StringBuilder(text.length());
		for (int i = 0; i < text.length(); i++) {
			char next = text.charAt(i);
			if (next == '"' || next == '\\' || Character.isISOControl(next) || Character.isSurrogate(next)) {
				escaped.append("\\u").append(HexFormat.of().toHexDigits(next));
			}
			else {
				escaped.append(next);
			}
		}
		return escaped.toString();
	}

	private static String sha256(String text) {
		try {
			return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
		}
		catch (NoSuchAlgorithmException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/** Takes the array of a key instead of writing it. */
	private static final class ElementStream extends ObjectOutputStream {

		private @Nullable Object @Nullable [] elements;

		ElementStream() throws IOException {
			super(OutputStream.nullOutputStream());
			enableReplaceObject(true);
		}

		@Override
		protected @Nullable Object replaceObject(Object object) {
			if (object instanceof Object[] array) {
				this.elements = array;
				return null;
			}
			return object;
		}

	}

}
