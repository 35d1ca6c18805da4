package dev.kvserver.etcd.internal.log;

import java.util.Map;
import java.util.Objects;

import dev.kvserver.server.internal.shared.flags.FlagException;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The rotation of the log file: {@code --log-rotation-config-json}.
 *
 * @param maxBytes the maximum size of a file
 * @param maxAgeDays the number of days to keep old files, 0 for no limit
 * @param maxBackups the number of old files to keep, 0 for all
 * @param localTime whether their names have the local time instead of UTC
 * @param compress whether they are compressed
 */
record Rotation(long maxBytes, int maxAgeDays, int maxBackups, boolean localTime, boolean compress) {

	private static final long MEGABYTE = 1024 * 1024;

	private static final long MEGABYTES_DEFAULT = 100;

	/**
	 * Parses the configuration.
	 * @param json the flag's value
	 * @return the configuration
	 * @throws FlagException if it is invalid
	 */
	static Rotation parse(String json) throws FlagException {
		Object content;
		try {
			// JSON is valid YAML, so the YAML parser can read it.
			content = new Yaml(new SafeConstructor(new LoaderOptions())).load(json);
		}
		catch (YAMLException ex) {
			throw new FlagException("improperly formatted log rotation config: " + ex.getMessage());
		}
		if (!(content instanceof Map<?, ?> map)) {
			throw new FlagException("improperly formatted log rotation config: not an object");
		}
		long megabytes = (int) value(map, "maxsize", 0);
		return new Rotation(((megabytes == 0) ? MEGABYTES_DEFAULT : megabytes) * MEGABYTE,
				(int) value(map, "maxage", 0), (int) value(map, "maxbackups", 0),
				(boolean) value(map, "localtime", false), (boolean) value(map, "compress", false));
	}

	/** Returns the value of a key, which must have the type of its default. */
	private static Object value(Map<?, ?> map, String key, Object absent) throws FlagException {
		Object value = Objects.requireNonNullElse(map.get(key), absent);
		if (absent.getClass().isInstance(value)) {
			return value;
		}
		String found = describe(value);
		throw new FlagException("invalid log rotation config: json: cannot unmarshal " + found
				+ " into Go struct field logRotationConfig.Logger." + key + " of type "
				+ ((absent instanceof Boolean) ? "bool" : "int"));
	}

	private static String describe(@Nullable Object value) {
		if (value instanceof String) {
			return "string";
		}
		return (value instanceof Boolean) ? "bool" : "number " + value;
	}

}
