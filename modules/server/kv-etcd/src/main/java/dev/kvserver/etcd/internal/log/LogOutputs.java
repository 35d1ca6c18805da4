package dev.kvserver.etcd.internal.log;

import java.io.FileDescriptor;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import org.jspecify.annotations.Nullable;

/** Configures the log with etcd's flags. */
public final class LogOutputs {

	private static final String DEFAULT = "default";

	private static final String STANDARD_ERROR = "stderr";

	private static final String STANDARD_OUTPUT = "stdout";

	private static final String JOURNAL = "systemd/journal";

	/** If it is present, etcd ignores all other outputs. */
	private static final String NOWHERE = "/dev/null";

	private LogOutputs() {
	}

	/**
	 * Configures the log.
	 * @param flags the flags
	 * @throws FlagException if they are invalid, or an output cannot be opened
	 */
	public static void configure(FlagValues flags) throws FlagException {
		String logger = flags.text(EtcdFlag.LOGGER);
		if (!logger.equals("zap")) {
			throw new FlagException(logger.equals("capnslog") ? "--logger=capnslog is removed in v3.5"
					: "unknown logger option " + GoText.quote(logger));
		}
		List<String> names = flags.texts(EtcdFlag.LOG_OUTPUTS);
		if (names.size() > 1 && names.contains(DEFAULT)) {
			throw new FlagException("multi logoutput for " + GoText.quote(DEFAULT) + " is not supported yet");
		}
		Rotation rotation = null;
		if (flags.bool(EtcdFlag.ENABLE_LOG_ROTATION)) {
			requireOneFile(names);
			rotation = Rotation.parse(flags.text(EtcdFlag.LOG_ROTATION_CONFIG_JSON));
		}
		LogLevel level = LogLevel.of(flags.text(EtcdFlag.LOG_LEVEL));
		if (level == null) {
			throw new LogLevelException("unrecognized level: " + GoText.quote(flags.text(EtcdFlag.LOG_LEVEL)));
		}
		ProcessLog.configure(level, format(flags.text(EtcdFlag.LOG_FORMAT)), open(names, rotation));
	}

	private static void requireOneFile(List<String> names) throws FlagException {
		long files = names.stream().filter((name) -> !isStream(name)).count();
		if (files > 1 || (files == 0 && names.size() == 1)) {
			throw new FlagException(
					"--log-outputs requires a single file path when --log-rotate-config-json is defined");
		}
	}

	private static boolean isStream(String name) {
		return name.equals(DEFAULT) || name.equals(STANDARD_ERROR) || name.equals(STANDARD_OUTPUT);
	}

	private static LogFormat format(String name) throws FlagException {
		return switch (name) {
			case "json", "" -> LogFormat.JSON;
			case "console" -> LogFormat.CONSOLE;
			default -> throw new FlagException("unknown log format: " + name + ", supported values json, console");
		};
	}

	private static List<LogOutput> open(List<String> names, @Nullable Rotation rotation) throws FlagException {
		if (names.contains(JOURNAL)) {
			if (names.size() > 1) {
				throw new FlagException(
						"running with systemd/journal but other '--log-outputs' values (" + GoText.quote(names)
								+ ") are configured with 'default'; override 'default' value with something else");
			}
			return List.of(Journal.open());
		}
		if (names.contains(NOWHERE)) {
			return List.of();
		}
		Map<String, LogOutput> outputs = new LinkedHashMap<>();
		for (String name : names) {
			outputs.put(name.equals(DEFAULT) ? STANDARD_ERROR : name, open(name, rotation));
		}
		return new ArrayList<>(outputs.values());
	}

	private static LogOutput open(String name, @Nullable Rotation rotation) throws FlagException {
		if (name.equals(STANDARD_OUTPUT)) {
			return ProcessLog.stream(FileDescriptor.out);
		}
		if (isStream(name)) {
			return ProcessLog.stream(FileDescriptor.err);
		}
		try {
			if (rotation != null) {
				return new RotatingFile(Path.of(name), rotation);
			}
			OutputStream file = Files.newOutputStream(Path.of(name), StandardOpenOption.CREATE,
					StandardOpenOption.APPEND);
			return new LogOutput() {

				@Override
				public void write(LogLevel level, byte[] line) throws IOException {
					file.write(line);
				}

				@Override
				public void close() throws IOException {
					file.close();
				}

			};
		}
		catch (IOException ex) {
			throw new FlagException("open sink " + GoText.quote(name) + ": " + GoFiles.cannotOpen(name, ex));
		}
	}

}
