package dev.kvserver.raft;

import java.lang.reflect.Field;

/** Provides access to private fields of the engine, to work around its faults. */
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
			throw new IllegalStateException("this is another version of SOFAJRaft than expected", ex);
		}
	}

}
