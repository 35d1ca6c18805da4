package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import dev.kvserver.api.internal.FileChecks;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.log.GoFiles;
import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.KvDataDirectory.SetAside;
import dev.kvserver.server.KvSnapshot;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;

import static dev.kvserver.etcd.internal.BackupOutput.row;

/**
 * An invocation of {@code etcd data}.
 */
final class DataCommand {

	private static final String HELP = """
			Usage:

			  etcd data list
			    Show the data that the autopilot has set aside.

			  etcd data snapshot [--set-aside NAME] --output FILE
			    Save data that was set aside as a new snapshot file. Without --set-aside, save the data of the
			    directory itself, whose server must be stopped. Needs space for a copy of the data beside the file.

			These commands never change the data, and use no network.

			Flags of all commands:
			  --data-dir DIR      The data directory of the command or of an application.
			  --wal-dir DIR       The directory of the log, if the server has one.
			  --config-file FILE  A server's file with these two. Default: $ETCD_CONFIG_FILE

			Without --data-dir and such a file, the defaults are $ETCD_DATA_DIR and $ETCD_WAL_DIR.
			""";

	private static final Set<String> COMMON_FLAGS = Set.of("data-dir", "wal-dir", "config-file");

	private static final Map<String, Set<String>> FLAGS_BY_COMMAND = Map.of("list", Set.of(), "snapshot",
			Set.of("set-aside", "output"));

	private final SubcommandArguments arguments;

	DataCommand(SubcommandArguments arguments) {
		this.arguments = arguments;
	}

	/** Takes the arguments after {@code data}, and returns the exit code. */
	static int run(List<String> arguments, Map<String, String> environment, OutputStream output, OutputStream errors) {
		return new Subcommand("data", HELP).run(arguments, output, errors,
				new DataCommand(new SubcommandArguments("data", arguments, environment))::result);
	}

	private String result(CommandProgress progress) throws UsageException, FlagException {
		Set<String> allowed = FLAGS_BY_COMMAND.get(this.arguments.command());
		if (allowed == null) {
			throw new UsageException("expected list or snapshot after 'etcd data'");
		}
		this.arguments.read((name) -> COMMON_FLAGS.contains(name) || allowed.contains(name), Set.of());
		return this.arguments.command().equals("list") ? list(directory()) : snapshot(directory(), progress);
	}

	private KvDataDirectory directory() throws UsageException, FlagException {
		String data = this.arguments.ofServer(EtcdFlag.DATA_DIR);
		if (data.isEmpty()) {
			throw new UsageException("set --data-dir or ETCD_DATA_DIR to the data directory");
		}
		if (!isDirectory(Path.of(data))) {
			throw new FlagException("--data-dir: " + data + " is not a directory");
		}
		// With an explicit --data-dir, ignore the configured server's log directory.
		String log = this.arguments.has("data-dir") ? this.arguments.text("wal-dir")
				: this.arguments.ofServer(EtcdFlag.WAL_DIR);
		EtcdDirectories named = new EtcdDirectories(Path.of(data).toAbsolutePath(),
				log.isEmpty() ? null : Path.of(log));
		return new KvDataDirectory(isDirectory(named.member()) ? named.member() : named.directory(), named.log());
	}

	private static boolean isDirectory(Path path) throws FlagException {
		try {
			return FileChecks.isDirectory(path);
		}
		catch (IOException ex) {
			throw new FlagException("--data-dir: " + GoFiles.cannotOpen(path.toString(), ex));
		}
	}

	private static String list(KvDataDirectory directory) {
		List<SetAside> found = directory.listSetAside();
		return found.isEmpty() ? "Nothing was set aside in " + directory.dataDirectory() + ".\n"
				: found.stream().map(DataCommand::describe).collect(Collectors.joining("\n"));
	}

	private static String describe(SetAside aside) {
		Path log = aside.data().walDirectory();
		return aside.name() + "\n" + row("Set aside", aside.time()) + row("Cluster", id(aside.clusterId()))
				+ row("Member", id(aside.memberId())) + row("Size", BackupOutput.size(aside.sizeBytes()))
				+ row("Data", aside.data().dataDirectory()) + ((log != null) ? row("Log", log) : "");
	}

	private static String id(long id) {
		return (id != 0) ? Long.toHexString(id) : "unknown";
	}

	private String snapshot(KvDataDirectory directory, CommandProgress progress) throws UsageException, FlagException {
		if (!this.arguments.has("output")) {
			throw new UsageException("set --output to the new snapshot file");
		}
		KvDataDirectory source = this.arguments.has("set-aside") ? chosen(directory) : directory;
		Path file = Path.of(this.arguments.text("output")).toAbsolutePath();
		progress.update("Reading " + source.dataDirectory(), 0, 0);
		try {
			KvSnapshot saved = source.saveSnapshot(file);
			return "Saved " + file + "\n" + row("Revision", saved.revision())
					+ row("Size", BackupOutput.size(saved.sizeBytes()))
					+ "\nTo look at the keys, restore it into a separate server. The file is not encrypted.\n";
		}
		catch (IOException ex) {
			String failed = (ex instanceof FileSystemException named) ? named.getFile() : null;
			throw new FlagException(GoFiles.cannotOpen((failed != null) ? failed : file.toString(), ex));
		}
	}

	private KvDataDirectory chosen(KvDataDirectory directory) throws FlagException {
		String name = this.arguments.text("set-aside");
		return directory.listSetAside()
			.stream()
			.filter((each) -> each.name().equals(name))
			.findFirst()
			.orElseThrow(() -> new FlagException(
					"nothing was set aside as " + GoText.quote(name) + ". 'etcd data list' shows the names"))
			.data();
	}

}
