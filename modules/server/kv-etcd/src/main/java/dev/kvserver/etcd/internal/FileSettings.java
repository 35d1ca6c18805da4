package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import dev.kvserver.etcd.internal.flags.ConfigFile;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.internal.shared.flags.FlagException;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;

/** etcd's configuration file, YAML or JSON. */
final class FileSettings {

	private FileSettings() {
	}

	/**
	 * Reads a file. As in etcd, unknown keys are ignored.
	 * @param file the file
	 * @return the flags in it
	 * @throws FlagException if it cannot be read, or a value is invalid
	 */
	static FlagValues read(String file) throws FlagException {
		FlagValues values = new FlagValues();
		List<ConfigFile.Setting> settings = ConfigFile.settings(content(file));
		boolean autopilot = settings.stream().anyMatch((setting) -> setting.flag() == EtcdFlag.AUTOPILOT);
		for (ConfigFile.Setting setting : settings) {
			if (autopilot && setting.flag() == EtcdFlag.FORCE_NEW_CLUSTER) {
				values.put(EtcdFlag.FORCE_NEW_CLUSTER, setting.content().toString());
			}
			else if (setting.flag() != null) {
				values.put(setting.flag(), setting.read());
			}
		}
		return values;
	}

	private static @Nullable Object content(String file) throws FlagException {
		try {
			String text = Files.readString(Path.of(file), StandardCharsets.UTF_8);
			return new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
		}
		catch (IOException ex) {
			throw new FlagException(GoFiles.cannotOpen(file, ex));
		}
		catch (MarkedYAMLException ex) {
			throw new FlagException("error converting YAML to JSON: yaml: " + YamlProblem.text(ex));
		}
		catch (YAMLException ex) {
			throw new FlagException("error converting YAML to JSON: yaml: " + ex.getMessage());
		}
	}

}
