package dev.kvserver.spring.cache;

import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvCodec;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ConfigurableObjectInputStream;

import static java.util.Objects.requireNonNull;

/**
 * Java's serialization, for allowed classes only. Whoever can write to the store could
 * otherwise run code in the application. Thread-safe.
 */
final class CacheSerialization implements KvCodec<Object> {

	/** Nested sets take exponential time to read. */
	private static final int DEPTH_MAX = 24;

	/** Hash tables are larger than their content, and some have a minimum size. */
	private static final int ELEMENTS_PER_BYTE_MAX = 4;

	/** Values and collections of the JDK, and their serial forms. */
	private static final Pattern JDK = Pattern.compile("java\\.(math\\.\\w+|time\\.\\w+|sql\\.(Date|Time|Timestamp)"
			+ "|lang\\.(Object|Enum|String|Number|Boolean|Character|Byte|Short|Integer|Long|Float|Double)|net\\.URI"
			+ "|util\\.(ArrayList|LinkedList|ArrayDeque|(Linked)?Hash(Map|Set)|Tree(Map|Set)|Enum(Map|Set)(\\$\\w+)?"
			+ "|RegularEnumSet|CollSer|ImmutableCollections\\$\\w+|Collections\\$\\w+|Arrays\\$ArrayList|Map\\$Entry"
			+ "|UUID|Date|Locale|Currency))");

	private final List<String> packages;

	private final @Nullable ClassLoader classLoader;

	CacheSerialization(List<String> packages, @Nullable ClassLoader classLoader) {
		this.packages = packages.stream().map((name) -> name + ".").toList();
		this.classLoader = classLoader;
	}

	/** Rejects a value that could not be read. */
	@Override
	public ByteString encode(Object value) {
		ByteString.Output bytes = ByteString.newOutput();
		List<Class<?>> classes = new ArrayList<>();
		try (ObjectOutputStream out = new ObjectOutputStream(bytes) {

			@Override
			protected void annotateClass(Class<?> type) {
				classes.add(type);
			}

		}) {
			out.writeObject(value);
		}
		catch (IOException ex) {
			throw new IllegalArgumentException("A " + value.getClass().getName() + " cannot be the value of a shared "
					+ "cache. Make it Serializable, or give the cache a codec: " + ex, ex);
		}
		for (Class<?> type : classes) {
			if (!isAllowed(type)) {
				throw new IllegalArgumentException("A " + type.getTypeName() + " is not allowed in the value of a "
						+ "shared cache. Add its package to 'kv.cache.allowed-packages', or give the cache a codec");
			}
		}
		return bytes.toByteString();
	}

	@Override
	public Object decode(ByteString bytes) {
		try (ObjectInputStream in = new ConfigurableObjectInputStream(bytes.newInput(), this.classLoader, false)) {
			// The filter of the JVM, if there is one, still applies.
			in.setObjectInputFilter(
					ObjectInputFilter.merge((info) -> check(info, bytes.size()), in.getObjectInputFilter()));
			return requireNonNull(in.readObject());
		}
		catch (IOException | ClassNotFoundException ex) {
			throw new IllegalArgumentException(ex.toString(), ex);
		}
	}

	private ObjectInputFilter.Status check(ObjectInputFilter.FilterInfo info, long sizeBytes) {
		boolean allowed = info.depth() <= DEPTH_MAX && info.arrayLength() <= ELEMENTS_PER_BYTE_MAX * sizeBytes
				&& (info.serialClass() == null || isAllowed(info.serialClass()));
		return allowed ? ObjectInputFilter.Status.ALLOWED : ObjectInputFilter.Status.REJECTED;
	}

	private boolean isAllowed(Class<?> type) {
		if (type.isArray()) {
			return isAllowed(type.getComponentType());
		}
		return type.isPrimitive() || JDK.matcher(type.getName()).matches()
				|| this.packages.stream().anyMatch(type.getName()::startsWith);
	}

}
