package dev.kvserver.etcd.internal.log;

import java.util.Map;
import java.util.Objects;

import dev.kvserver.server.flags.FlagException;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/**
 * The rotation of the log file: {@code --log-rotation-config-json}.
 *
 * @param maxBytes the maximum size of a file
 * @param maxAgeDays the number of days to keep old files, 0 for ever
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
			// JSON is also YAML, for which there is a parser.
			content = new Yaml(new SafeConstructor(new LoaderOptions())).load(json);
		}
		catch (YAMLException ex) {
			throw new FlagException("improperly formatted log rotation config: " + ex.getMessage());
		}
		if (!(content instanceof Map<?, ?> map)) {
			throw new FlagException("improperly formatted log rotation config: not an object");
		}
		long megabytes = number(map, "maxsize");
		return new Rotation(((megabytes == 0) ? MEGABYTES_DEFAULT : megabytes) * MEGABYTE, number(map, "maxage"),
				number(map, "maxbackups"), bool(map, "localtime"), bool(map, "compress"));
	}

	private static int number(Map<?, ?> map, String key) throws FlagException {
		Object value = Objects.requireNonNullElse(map.get(key), 0);
		if (!(value instanceof Integer number)) {
			throw invalid(value, key, "int");
		}
		return number;
	}

	private static boolean bool(Map<?, ?> map, String key) throws FlagException {
		Object value = Objects.requireNonNullElse(map.get(key), false);
		if (!(value instanceof Boolean bool)) {
			throw invalid(value, key, "bool");
		}
		return bool;
	}

	private static FlagException invalid(Object value, String key, String type) {
		String found = (value instanceof String) ? "string" : (value instanceof Boolean) ? "bool" : "number " + value;
		return new FlagException("invalid log rotation config: json: cannot unmarshal " + found
				+ " into Go struct field logRotationConfig.Logger." + key + " of type " + type);
	}

}
