package dev.kvserver.spring.cache.internal.entry;

import java.io.File;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.FileSystems;
import java.nio.file.Path;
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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Longs;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.util.ObjectUtils;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

/**
 * Converts keys to text that is the same in each process, and different for keys that are
 * not equal. {@code toString()} guarantees neither: it may contain an identity hash code,
 * and is the same for {@code 1} and {@code "1"}. A key whose type has no such text is
 * <em>local</em>, which means that other instances cannot identify it.
 */
public final class CacheKeys {

	/** Longer texts are hashed. */
	private static final int MAX_LENGTH = 256;

	/**
	 * Delimits the type name of a key part that has no stable text. This character is
	 * escaped everywhere else.
	 */
	private static final String UNKNOWN = "\0";

	/** Types whose instances are equal if and only if their strings are equal. */
	private static final Set<Class<?>> PLAIN = Set.of(Boolean.class, Byte.class, Short.class, Integer.class, Long.class,
			Float.class, Double.class, BigInteger.class, BigDecimal.class, UUID.class, Currency.class, Instant.class,
			LocalDate.class, LocalTime.class, LocalDateTime.class, OffsetTime.class, OffsetDateTime.class,
			ZonedDateTime.class, Year.class, YearMonth.class, MonthDay.class, Duration.class, Period.class,
			OptionalInt.class, OptionalLong.class);

	/**
	 * Date types that are compared by their milliseconds. Listed by name, since the
	 * {@code java.sql} module is optional.
	 */
	private static final Set<String> DATES = Set.of("java.util.Date", "java.sql.Date", "java.sql.Time");

	private static final Pattern ESCAPED_OCTET = Pattern.compile("%\\p{XDigit}{2}");

	private CacheKeys() {
	}

	/** Each change calls this first, so a key that is refused here changes nothing. */
	public static EntryId id(Object key) {
		String text = textOrUnknown(requireNonNull(key, "The key of a cache entry must not be null"));
		if (text.contains(UNKNOWN)) {
			return EntryId.local(key);
		}
		return EntryId.of((text.length() > MAX_LENGTH) ? "sha256:" + Hashing.sha256().hashString(text, UTF_8) : text);
	}

	/** Whether a type is one of the JDK's immutable numbers, times and identifiers. */
	public static boolean isPlain(Class<?> type) {
		return PLAIN.contains(type);
	}

	/** Returns a whole number as a long, an int and a string, and else nothing. */
	public static List<Object> formsOfNumber(Object key) {
		Long number = (key instanceof Integer || key instanceof Long || key instanceof String)
				? Longs.tryParse(key.toString()) : null;
		if (number == null || !number.toString().equals(key.toString())) {
			return List.of();
		}
		return (number.longValue() == number.intValue()) ? List.of(number, number.intValue(), key.toString())
				: List.of(number, key.toString());
	}

	/** Returns the name of the type that makes a key local. */
	public static String unknownType(Object key) {
		String[] parts = textOrUnknown(key).split(UNKNOWN, 3);
		return (parts.length > 1) ? parts[1] : key.getClass().getName();
	}

	private static String textOrUnknown(Object key) {
		try {
			return text(key);
		}
		catch (RuntimeException ex) {
			// For example, a lazy collection of a detached entity cannot be read.
			return unknown(key);
		}
	}

	private static String unknown(Object part) {
		return UNKNOWN + part.getClass().getTypeName() + UNKNOWN;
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
		return withSeveralSpellings(key);
	}

	/**
	 * Handles types whose {@code toString()} can differ for equal keys, or omits a part
	 * of the key.
	 */
	@SuppressWarnings("JavaUtilDate")
	private static String withSeveralSpellings(Object key) {
		if (key instanceof URI uri) {
			return join("URI(", parts(uri).map(CacheKeys::text), ")");
		}
		if (key instanceof Date date && DATES.contains(key.getClass().getName())) {
			return "Date:" + date.getTime();
		}
		if (key instanceof Date date && key.getClass().getName().equals("java.sql.Timestamp")) {
			return "Timestamp:" + date.toInstant();
		}
		if (key instanceof InetAddress address) {
			return "InetAddress:" + HexFormat.of().formatHex(address.getAddress());
		}
		if (key instanceof Charset charset) {
			return "Charset:" + charset.name();
		}
		if (key.getClass() == File.class
				|| (key instanceof Path path && path.getFileSystem().equals(FileSystems.getDefault()))) {
			// Windows ignores the case.
			String name = (File.separatorChar == '/') ? key.toString() : key.toString().toLowerCase(Locale.ROOT);
			return ((key instanceof Path) ? "Path:" : "File:") + quote(name);
		}
		return composite(key);
	}

	/**
	 * Normalizes the case of the scheme, the host and escaped octets, which
	 * {@link URI#equals} ignores.
	 */
	private static Stream<@Nullable String> parts(URI uri) {
		String authority = uri.getRawAuthority();
		if (uri.getHost() != null) {
			authority = ((uri.getRawUserInfo() != null) ? uri.getRawUserInfo() + "@" : "")
					+ uri.getHost().toLowerCase(Locale.ROOT) + ((uri.getPort() >= 0) ? ":" + uri.getPort() : "");
		}
		String scheme = (uri.getScheme() != null) ? uri.getScheme().toLowerCase(Locale.ROOT) : null;
		String path = uri.isOpaque() ? uri.getRawSchemeSpecificPart() : uri.getRawPath();
		return Stream.<@Nullable String>of(scheme, authority, path, uri.getRawQuery(), uri.getRawFragment())
			.<@Nullable String>map((part) -> (part != null)
					? ESCAPED_OCTET.matcher(part).replaceAll((octet) -> octet.group().toUpperCase(Locale.ROOT)) : null);
	}

	private static String composite(Object key) {
		if (key.getClass() == SimpleKey.class) {
			return join("(", elements((SimpleKey) key).map(CacheKeys::argument), ")");
		}
		// Comparing with a copy detects subclasses that define equality differently.
		if (key instanceof List<?> list && key.equals(new ArrayList<>(list))) {
			return join("[", list.stream().map(CacheKeys::text), "]");
		}
		if (key instanceof Set<?> set && key.equals(new HashSet<>(set))) {
			return join("Set[", set.stream().map(CacheKeys::text).sorted(), "]");
		}
		if (key instanceof Map<?, ?> map && key.equals(new HashMap<>(map))) {
			return join("{",
					map.entrySet().stream().map((each) -> text(each.getKey()) + "=" + text(each.getValue())).sorted(),
					"}");
		}
		if (key instanceof Optional<?> optional) {
			return "Optional[" + text(optional.orElse(null)) + "]";
		}
		return (key instanceof Record && RecordEquality.isImplicit(key.getClass())) ? components(key) : unknown(key);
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

	/**
	 * Reads a record's fields rather than its accessors, as the implicit {@code equals}
	 * does.
	 */
	private static String components(Object key) {
		Class<?> type = key.getClass();
		try {

			StringJoiner text = new StringJoiner(",", type.getName() + "(", ")");
			for (RecordComponent component : type.getRecordComponents()) {
				Field field = type.getDeclaredField(component.getName());
				text.add(field.trySetAccessible() ? text(field.get(key)) : unknown(key));
			}
			return text.toString();
		}
		catch (ReflectiveOperationException ex) {
			return unknown(key);
		}
	}

	private static String join(String open, Stream<String> parts, String close) {
		return parts.collect(Collectors.joining(",", open, close));
	}

	private static String quote(String text) {
		return '"' + escape(text) + '"';
	}

	/**
	 * Also escapes surrogates, since UTF-8 encoding would turn all unpaired surrogates
	 * into the same character.
	 */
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

	/** Captures the element array of a {@link SimpleKey} instead of writing it. */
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
