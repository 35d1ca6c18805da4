package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import dev.kvserver.etcd.internal.flags.ConfigUrlException;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogLevelException;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.etcd.internal.log.ProcessLog;
import dev.kvserver.server.internal.shared.flags.FlagException;
import dev.kvserver.server.internal.shared.flags.GoText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An invocation of the command, which results in a running server or an exit code.
 */
final class EtcdCommand {

	/** Returned instead of an exit code if the server is running. */
	static final int RUNNING = -1;

	private static final Logger logger = LoggerFactory.getLogger(EtcdCommand.class);

	/** The system property with the name by which the command was called. */
	static final String COMMAND_NAME = "kv.etcd.called-as";

	static final int FAILED = 1;

	static final int USAGE_ERROR = 2;

	/** The arguments, without the name of the command. */
	private final List<String> arguments;

	private final Map<String, String> environment;

	private final OutputStream out;

	private final OutputStream err;

	EtcdCommand(List<String> arguments, Map<String, String> environment, OutputStream out, OutputStream err) {
		this.arguments = arguments;
		this.environment = environment;
		this.out = out;
		this.err = err;
	}

	/**
	 * Runs the command.
	 * @return the exit code, or {@link #RUNNING}
	 * @throws IOException if printing fails
	 */
	int run() throws IOException {
		if (!this.arguments.isEmpty() && List.of("gateway", "grpc-proxy").contains(this.arguments.get(0))) {
			print(this.err, "etcd " + this.arguments.get(0) + " is not part of this server\n");
			return FAILED;
		}
		if (this.arguments.indexOf("backup") == 0) {
			return BackupCommand.run(this.arguments.subList(1, this.arguments.size()), this.environment, this.out,
					this.err);
		}
		if (this.arguments.indexOf("data") == 0) {
			return DataCommand.run(this.arguments.subList(1, this.arguments.size()), this.environment, this.out,
					this.err);
		}
		CommandArguments line;
		try {
			line = CommandArguments.parse(this.arguments, this.environment);
		}
		catch (UsageException ex) {
			print(this.err, ex.getMessage() + "\n" + HelpText.usage() + "\n");
			return USAGE_ERROR;
		}
		if (line.help()) {
			print(this.err, HelpText.usage() + "\n");
			print(this.out, HelpText.flags() + "\n");
			return 0;
		}
		if (line.rest() == null && line.values().bool(EtcdFlag.VERSION)) {
			print(this.out, version());
			return 0;
		}
		return start(line);
	}

	private static void print(OutputStream stream, String text) throws IOException {
		stream.write(text.getBytes(StandardCharsets.UTF_8));
		stream.flush();
	}

	/**
	 * Launchers parse the first line, and some expect the number of lines that etcd
	 * prints.
	 */
	private static String version() {
		String implementation = EtcdCommand.class.getPackage().getImplementationVersion();
		return "etcd Version: " + ServerOptions.ETCD_VERSION + "\nGit SHA: KV Server "
				+ ((implementation != null) ? implementation : "not packaged") + "\nGo Version: none, but Java "
				+ Runtime.version() + "\nGo OS/Arch: " + System.getProperty("os.name").toLowerCase(Locale.ROOT) + "/"
				+ System.getProperty("os.arch") + "\n";
	}

	private int start(CommandArguments line) throws IOException {
		try {
			FlagValues values = values(line);
			logArguments();
			ServerProcess process = new ServerProcess(values, this.environment);
			process.awaitReady(process.start());
			return RUNNING;
		}
		catch (ConfigUrlException ex) {
			print(this.err, ex.getMessage() + "\n");
			return FAILED;
		}
		catch (LogLevelException ex) {
			print(this.err, "panic: " + ex.getMessage() + "\n");
			return USAGE_ERROR;
		}
		catch (FlagException ex) {
			logArguments();
			logger.atWarn().addKeyValue("error", ex.getMessage()).log("failed to verify flags");
			if (ex instanceof NothingAdvertisedException) {
				logger.atWarn().addKeyValue("error", ex.getMessage()).log("advertise client URLs are not set");
			}
			return FAILED;
		}
		catch (FatalException ex) {
			logger.atError().addMarker(ProcessLog.FATAL).addKeyValue(ex.field(), ex.value()).log(ex.getMessage());
			return FAILED;
		}
	}

	private void logArguments() {
		List<String> all = new ArrayList<>(List.of(System.getProperty(COMMAND_NAME, "etcd")));
		all.addAll(LoggedSettings.hide(this.arguments));
		logger.atInfo().addKeyValue("args", all).log("Running: ");
	}

	private FlagValues values(CommandArguments line) throws FlagException, FatalException {
		if (line.rest() != null) {
			throw new FlagException(GoText.quote(LoggedSettings.hide(line.rest())) + " is not a valid flag");
		}
		String file = line.values().text(EtcdFlag.CONFIG_FILE);
		if (file.isEmpty()) {
			file = this.environment.getOrDefault(EtcdFlag.CONFIG_FILE.variable(), "");
		}
		FlagValues values;
		List<String> warnings = new ArrayList<>();
		if (file.isEmpty()) {
			values = line.values();
			EnvironmentVariables.read(this.environment, values);
		}
		else {
			values = FileSettings.read(file, warnings::add);
		}
		LogOutputs.configure(values);
		for (String warning : warnings) {
			logger.atWarn().addKeyValue("path", file).log(warning);
		}
		EnvironmentVariables.warnAboutRootPassword(this.environment);
		for (EtcdFlag flag : values.given()) {
			if (flag.deprecation() != null) {
				logger.warn(flag.deprecation());
			}
		}
		FlagChecks.check(values, !file.isEmpty());
		if (!file.isEmpty()) {
			logger.atInfo()
				.addKeyValue("path", file)
				.log("loaded server configuration, other configuration command line flags and environment variables "
						+ "will be ignored if provided");
		}
		return values;
	}

}
