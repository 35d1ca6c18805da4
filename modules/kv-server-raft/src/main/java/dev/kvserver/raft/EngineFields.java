package dev.kvserver.raft;

import java.lang.reflect.Field;

import static java.util.Objects.requireNonNull;

/** Provides access to private fields of the engine. */
final class EngineFields {

	private EngineFields() {
	}

	static Field of(Class<?> type, String name) {
		try {
			Field field = type.getDeclaredField(name);
			field.setAccessible(true);
			return field;
		}
		catch (ReflectiveOperationException ex) {
			throw unexpected(ex);
		}
	}

	/** Reads a field that the class of an object declares, and that is not null. */
	static Object get(Object owner, String name) {
		try {
			return requireNonNull(of(owner.getClass(), name).get(owner), name);
		}
		catch (IllegalAccessException ex) {
			throw unexpected(ex);
		}
	}

	private static IllegalStateException unexpected(ReflectiveOperationException cause) {
		return new IllegalStateException("this is another version of SOFAJRaft than expected", cause);
	}

}
