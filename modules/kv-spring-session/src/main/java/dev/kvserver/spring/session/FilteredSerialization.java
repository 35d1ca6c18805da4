package dev.kvserver.spring.session;

import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.KvCodec;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ConfigurableObjectInputStream;
import org.springframework.core.NestedExceptionUtils;

/**
 * Java's serialization, restricted to allowed classes. Whoever can write to the store
 * could otherwise run the code of any serializable class of any library. Other classes
 * are also refused when they are written, so that the mistake shows where it is made.
 * Thread-safe.
 */
final class FilteredSerialization implements KvCodec<Object> {

	/** Values and collections of the JDK, and what Spring keeps in sessions. */
	private static final List<String> DEFAULTS = List.of("java.lang.*", "java.math.*", "java.time.**", "java.util.*",
			"java.util.concurrent.**", "java.util.regex.Pattern", "java.net.URI", "java.net.URL", "java.sql.Date",
			"java.sql.Time", "java.sql.Timestamp", "sun.util.calendar.ZoneInfo", "org.springframework.security.**",
			"org.springframework.context.support.DefaultMessageSourceResolvable", "org.springframework.http.*",
			"org.springframework.util.*", "org.springframework.validation.**",
			"org.springframework.web.servlet.FlashMap", "org.springframework.web.util.*");

	/**
	 * What Spring keeps for a bean of the session scope that has a destroy method. A
	 * forged one could call any method, and Spring Session does not call it when a
	 * session ends. So only a placeholder is stored.
	 */
	private static final String DESTRUCTION_CALLBACK = "org.springframework.web.context.request."
			+ "DestructionCallbackBindingListener";

	/** Keeps a value from overflowing the stack. */
	private static final int DEPTH_MAX = 200;

	/** A hash table can have more slots than its entries take bytes. */
	private static final int ELEMENTS_PER_BYTE_MAX = 8;

	private final ObjectInputFilter patterns;

	private final @Nullable ClassLoader classLoader;

	/**
	 * Creates the codec.
	 * @param allowed patterns of {@link ObjectInputFilter.Config#createFilter}, which
	 * come before the defaults
	 * @param classLoader loads the classes of the application
	 */
	FilteredSerialization(List<String> allowed, @Nullable ClassLoader classLoader) {
		this.patterns = ObjectInputFilter.Config
			.createFilter(String.join(";", Stream.concat(allowed.stream(), DEFAULTS.stream()).toList()));
		this.classLoader = classLoader;
	}

	@Override
	public ByteString encode(Object value) {
		ByteString.Output bytes = ByteString.newOutput();
		try (ObjectOutputStream out = new ObjectOutputStream(bytes) {

			@Override
			protected void annotateClass(Class<?> type) {
				check(type);
			}

			@Override
			protected void annotateProxyClass(Class<?> type) {
				check(Proxy.class);
			}

		}) {
			out.writeObject(value.getClass().getName().equals(DESTRUCTION_CALLBACK) ? "" : value);
		}
		catch (IOException ex) {
			throw new IllegalArgumentException(ex.toString(), ex);
		}
		return bytes.toByteString();
	}

	@Override
	public Object decode(ByteString bytes) {
		try (ObjectInputStream in = new ConfigurableObjectInputStream(bytes.newInput(), this.classLoader)) {
			// The filter of the JVM, if there is one, still applies.
			in.setObjectInputFilter(
					ObjectInputFilter.merge((info) -> check(info, bytes.size()), in.getObjectInputFilter()));
			return in.readObject();
		}
		catch (IOException | ClassNotFoundException ex) {
			throw new IllegalArgumentException(reason(NestedExceptionUtils.getMostSpecificCause(ex)), ex);
		}
	}

	private static String reason(Throwable cause) {
		return (cause instanceof IllegalArgumentException) ? String.valueOf(cause.getMessage()) : cause.toString();
	}

	private ObjectInputFilter.Status check(ObjectInputFilter.FilterInfo info, long sizeBytes) {
		if (info.depth() > DEPTH_MAX || info.arrayLength() > ELEMENTS_PER_BYTE_MAX * sizeBytes) {
			throw new IllegalArgumentException("The value is nested too deeply, or has too large an array");
		}
		if (info.serialClass() != null) {
			check(info.serialClass());
		}
		return ObjectInputFilter.Status.ALLOWED;
	}

	/** Spring Security keeps the exception of a failed login, with any cause. */
	private void check(Class<?> type) {
		if (type.isArray()) {
			check(type.getComponentType());
			return;
		}
		boolean allowed = switch (this.patterns.checkInput(new ClassInfo(type))) {
			case ALLOWED -> true;
			case REJECTED -> false;
			case UNDECIDED -> type.isPrimitive() || type.isInterface() || Enum.class.isAssignableFrom(type)
					|| Throwable.class.isAssignableFrom(type);
		};
		if (!allowed) {
			throw new IllegalArgumentException("The class " + type.getName()
					+ " is not allowed in sessions. If you trust it, add it to kv.session.allowed-classes");
		}
	}

	private record ClassInfo(Class<?> serialClass) implements ObjectInputFilter.FilterInfo {

		@Override
		public long arrayLength() {
			return -1;
		}

		@Override
		public long depth() {
			return 1;
		}

		@Override
		public long references() {
			return 0;
		}

		@Override
		public long streamBytes() {
			return 0;
		}

	}

}
