package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

import dev.kvserver.api.internal.SavedText;
import dev.kvserver.etcd.internal.flags.ConfigFile;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;

/** etcd's configuration file, YAML or JSON. */
final class FileSettings {

	private static final String NO_YAML = "error converting YAML to JSON: yaml: ";

	private FileSettings() {
	}

	/** Reads a file without reporting what it ignores. */
	static FlagValues read(String file) throws FlagException {
		return read(file, (warning) -> {
		});
	}

	/**
	 * Reads a file. As in etcd, unknown keys and all documents but the first are ignored.
	 * @param file the file
	 * @param warnings receives a message for each part that is ignored
	 * @return the flags in it
	 * @throws FlagException if it cannot be read, or a value is invalid
	 */
	static FlagValues read(String file, Consumer<String> warnings) throws FlagException {
		List<@Nullable Object> documents = documents(file);
		if (documents.stream().skip(1).anyMatch(Objects::nonNull)) {
			warnings.accept("ignoring everything after the first document of the configuration file; remove the '---'");
		}
		FlagValues values = new FlagValues();
		List<ConfigFile.Setting> settings = ConfigFile.settings(documents.isEmpty() ? null : documents.get(0));
		boolean autopilot = settings.stream().anyMatch((setting) -> setting.flag() == EtcdFlag.AUTOPILOT);
		for (ConfigFile.Setting setting : settings) {
			if (setting.flag() == null) {
				warnings
					.accept("ignoring the unknown key " + GoText.quote(setting.key()) + " of the configuration file");
			}
			else if (autopilot && setting.flag() == EtcdFlag.FORCE_NEW_CLUSTER) {
				values.put(EtcdFlag.FORCE_NEW_CLUSTER, setting.content().toString());
			}
			else if (!setting.selectsDefault()) {
				values.put(setting.flag(), setting.read());
			}
		}
		return values;
	}

	private static List<@Nullable Object> documents(String file) throws FlagException {
		try {
			return GoYaml.documents(SavedText.decode(Files.readAllBytes(Path.of(file)), file));
		}
		catch (IOException ex) {
			throw new FlagException(GoFiles.cannotOpen(file, ex));
		}
		catch (MarkedYAMLException ex) {
			throw new FlagException(NO_YAML + YamlProblem.text(ex));
		}
		catch (YAMLException | IllegalArgumentException ex) {
			throw new FlagException(NO_YAML + ex.getMessage());
		}
	}

}
