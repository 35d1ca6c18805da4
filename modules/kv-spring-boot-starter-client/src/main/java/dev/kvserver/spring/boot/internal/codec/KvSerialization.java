package dev.kvserver.spring.boot.internal.codec;

import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.StreamCorruptedException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.value.KvCodec;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.ConfigurableObjectInputStream;

import static java.util.Objects.requireNonNull;

/**
 * Java's serialization for a store that others can write to. They could otherwise run the
 * code of any serializable class of any library, or keep a thread busy for years with a
 * few bytes. So only allowed classes are read, and only values whose cost is limited.
 * Other values are also refused when they are written, so that the mistake shows where it
 * is made. Both fail with an {@link IllegalArgumentException}. Thread-safe.
 */
public final class KvSerialization implements KvCodec<Object> {

	/**
	 * Values and collections of the JDK, and their serial forms. Sets that can be backed
	 * by a list are left out, since they are compared in quadratic time.
	 */
	private static final Pattern JDK = Pattern.compile("java\\.(math\\.\\w+|time\\.[\\w.]+|sql\\.(Date|Time|Timestamp)"
			+ "|lang\\.(Object|Number|Boolean|Character|Byte|Short|Integer|Long|Float|Double|String(Builder|Buffer)?"
			+ "|StackTraceElement)|net\\.UR[IL]|util\\.(ArrayList|LinkedList|ArrayDeque|Vector|Stack|Hashtable"
			+ "|Properties|(Linked)?Hash(Map|Set)|Tree(Map|Set)|Enum(Map|Set)(\\$\\w+)?|(Regular|Jumbo)EnumSet|CollSer"
			+ "|ImmutableCollections\\$\\w+|Collections\\$(?!CopiesList|.*Entry)[\\w$]+|Arrays\\$ArrayList"
			+ "|AbstractMap\\$\\w+|BitSet|UUID|Date|(Gregorian)?Calendar|(Simple)?TimeZone|Locale|Currency"
			+ "|concurrent\\.(ConcurrentHashMap[\\w$]*|ConcurrentLinked(Queue|Deque)|CopyOnWriteArrayList"
			+ "|(atomic|locks)\\.[\\w$]+)))"
			+ "|java\\.lang\\.String\\$CaseInsensitiveComparator|sun\\.util\\.calendar\\.ZoneInfo");

	/** What Spring keeps in sessions, and the pages of Spring Data. */
	private static final List<String> SPRING = List.of("org.springframework.security.**",
			"org.springframework.context.support.DefaultMessageSourceResolvable", "org.springframework.data.domain.*",
			"org.springframework.http.*", "org.springframework.util.*", "org.springframework.validation.**",
			"org.springframework.web.servlet.FlashMap", "org.springframework.web.util.*");

	private static final Pattern PATTERN = Pattern
		.compile("!?[\\p{javaJavaIdentifierPart}.]*(\\p{javaJavaIdentifierPart}|\\*|\\w\\.\\*\\*)");

	/** A hash table can have more slots than its entries take bytes. */
	private static final int ELEMENTS_PER_BYTE_MAX = 8;

	private final String property;

	private final List<String> patterns;

	private final @Nullable ClassLoader classLoader;

	/**
	 * Creates the codec.
	 * @param property the name of the property with the further classes, for messages
	 * @param allowed the further classes: names, or packages with {@code .*} or
	 * {@code .**}. A leading {@code !} refuses classes, and the first match decides
	 * @param packages those of the application, which are allowed with all below them
	 * @param classLoader loads the classes of the application; {@code null} for the
	 * default of Java's serialization
	 * @throws InvalidConfigurationPropertyValueException if a pattern is invalid
	 */
	public KvSerialization(String property, List<String> allowed, Collection<String> packages,
			@Nullable ClassLoader classLoader) {
		for (String pattern : allowed) {
			if (!PATTERN.matcher(pattern).matches()) {
				throw new InvalidConfigurationPropertyValueException(property, pattern,
						"Expected the name of a class, or that of a package followed by '.*' or '.**'.");
			}
		}
		this.property = property;
		this.patterns = Stream.of(allowed, packages.stream().map((name) -> name + ".**").toList(), SPRING)
			.flatMap(List::stream)
			.toList();
		this.classLoader = classLoader;
	}

	@Override
	public ByteString encode(Object value) {
		ByteString.Output output = ByteString.newOutput();
		Set<String> records = new HashSet<>();
		try (ObjectOutputStream out = new CheckedOutput(output, records)) {
			out.writeObject(value);
		}
		catch (IOException ex) {
			throw new IllegalArgumentException("A " + value.getClass().getName() + " cannot be stored. Make it "
					+ "Serializable, or use another codec: " + ex, ex);
		}
		catch (StackOverflowError ex) {
			throw new IllegalArgumentException("The value is nested too deeply", ex);
		}
		ByteString bytes = output.toByteString();
		records.retainAll(DeserializationLimits.check(bytes));
		if (!records.isEmpty()) {
			throw new IllegalArgumentException(
					"The value refers back to a record, which Java's serialization cannot read: " + records);
		}
		return bytes;
	}

	@Override
	public Object decode(ByteString bytes) {
		try (ObjectInputStream in = new CheckedInput(bytes, DeserializationLimits.check(bytes))) {
			return requireNonNull(in.readObject());
		}
		catch (IOException | ClassNotFoundException | StackOverflowError ex) {
			throw (ex.getCause() instanceof IllegalArgumentException refusal) ? refusal
					: new IllegalArgumentException(ex.toString(), ex);
		}
	}

	private Class<?> check(Class<?> type) {
		if (!isAllowed(type)) {
			throw new IllegalArgumentException("The class " + type.getTypeName()
					+ " is not allowed in the store. If you trust it, add it to " + this.property);
		}
		return type;
	}

	private boolean isAllowed(Class<?> type) {
		if (type.isArray()) {
			return isAllowed(type.getComponentType());
		}
		String name = type.getName();
		for (String pattern : this.patterns) {
			boolean refuses = pattern.startsWith("!");
			if (matches(pattern.substring(refuses ? 1 : 0), type)) {
				return !refuses;
			}
		}
		return type.isPrimitive() || type.isInterface() || Enum.class.isAssignableFrom(type)
				|| (name.startsWith("java.") && Throwable.class.isAssignableFrom(type)) || JDK.matcher(name).matches();
	}

	private static boolean matches(String pattern, Class<?> type) {
		int star = pattern.indexOf('*');
		if (star < 0) {
			return type.getName().equals(pattern);
		}
		return type.getName().regionMatches(0, pattern, 0, star)
				&& (pattern.endsWith("**") || type.getName().indexOf('.', star) < 0);
	}

	private final class CheckedOutput extends ObjectOutputStream {

		private final Set<Throwable> causes = Collections.newSetFromMap(new IdentityHashMap<>());

		/** Receives the names of the records that are written. */
		private final Set<String> records;

		CheckedOutput(OutputStream out, Set<String> records) throws IOException {
			super(out);
			this.records = records;
			enableReplaceObject(true);
		}

		@Override
		protected void annotateClass(Class<?> type) {
			if (check(type).isRecord()) {
				this.records.add(type.getName());
			}
		}

		@Override
		protected void annotateProxyClass(Class<?> type) {
			check(Proxy.class);
		}

		/**
		 * Spring Security keeps the exception of a failed login, with any cause. Of one
		 * that is not allowed, the text and the stack trace are kept.
		 */
		@Override
		protected Object replaceObject(Object value) {
			if (!(value instanceof Throwable failure)) {
				return value;
			}
			Collections.addAll(this.causes, failure.getSuppressed());
			if (failure.getCause() != null) {
				this.causes.add(failure.getCause());
			}
			if (!this.causes.contains(failure) || isAllowedWithSuperclasses(failure.getClass())) {
				return failure;
			}
			Throwable substitute = new RuntimeException(failure.toString(), failure.getCause());
			substitute.setStackTrace(failure.getStackTrace());
			return substitute;
		}

		private boolean isAllowedWithSuperclasses(@Nullable Class<?> type) {
			return type == null || (isAllowed(type) && isAllowedWithSuperclasses(type.getSuperclass()));
		}

	}

	private final class CheckedInput extends ConfigurableObjectInputStream {

		private final Set<String> notRecords;

		/** Collections allocate their arrays before they read the elements. */
		private long elementsLeft;

		CheckedInput(ByteString bytes, Set<String> notRecords) throws IOException {
			super(bytes.newInput(), KvSerialization.this.classLoader, false);
			this.notRecords = notRecords;
			this.elementsLeft = (long) ELEMENTS_PER_BYTE_MAX * bytes.size();
			enableResolveObject(true);
			// The filter of the JVM, if there is one, still applies.
			setObjectInputFilter(ObjectInputFilter.merge(this::allocate, getObjectInputFilter()));
		}

		private ObjectInputFilter.Status allocate(ObjectInputFilter.FilterInfo info) {
			this.elementsLeft -= Math.max(0, info.arrayLength());
			if (this.elementsLeft < 0) {
				throw new IllegalArgumentException("The value has too large an array");
			}
			return ObjectInputFilter.Status.ALLOWED;
		}

		@Override
		protected Class<?> resolveClass(ObjectStreamClass description) throws IOException, ClassNotFoundException {
			Class<?> type = check(super.resolveClass(description));
			// DeserializationLimits relies on the name, and the JDK reads only the fields
			// of
			// records.
			if (!type.getName().equals(description.getName())
					|| (type.isRecord() && this.notRecords.contains(type.getName()))) {
				throw new StreamCorruptedException("Invalid description of " + type.getName());
			}
			return type;
		}

		@Override
		protected Object resolveObject(Object value) throws IOException {
			return (value instanceof URL url) ? new URL(null, url.toExternalForm(), new WithoutLookups(url)) : value;
		}

	}

	/**
	 * A URL asks the DNS for its host when it is compared or hashed. URLs cannot be
	 * refused, since the principals of OpenID Connect have them.
	 */
	private static final class WithoutLookups extends URLStreamHandler {

		private final URL original;

		WithoutLookups(URL original) {
			this.original = original;
		}

		@Override
		protected @Nullable InetAddress getHostAddress(URL url) {
			return null;
		}

		@Override
		protected int getDefaultPort() {
			return this.original.getDefaultPort();
		}

		@Override
		protected URLConnection openConnection(URL url) throws IOException {
			return new URL(url.toExternalForm()).openConnection();
		}

		@Override
		protected URLConnection openConnection(URL url, java.net.Proxy proxy) throws IOException {
			return new URL(url.toExternalForm()).openConnection(proxy);
		}

	}

}
