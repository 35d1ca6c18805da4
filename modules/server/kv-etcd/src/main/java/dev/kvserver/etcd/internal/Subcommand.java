package dev.kvserver.etcd.internal;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.etcd.internal.log.LogOutputs;
import dev.kvserver.server.internal.shared.flags.FlagException;

/**
 * A subcommand, which does not start a server. The result goes to the standard output,
 * the progress and errors to the standard error.
 */
final class Subcommand {

	/** The word after {@code etcd}. */
	private final String name;

	/** The text for {@code --help}. */
	private final String help;

	Subcommand(String name, String help) {
		this.name = name;
		this.help = help;
	}

	/** Takes the arguments after the name, and returns the exit code. */
	int run(List<String> arguments, OutputStream output, OutputStream errors, Work work) {
		PrintStream out = new PrintStream(output, true, StandardCharsets.UTF_8);
		PrintStream err = new PrintStream(errors, true, StandardCharsets.UTF_8);
		if (arguments.contains("--help") || arguments.contains("-h") || arguments.indexOf("help") == 0) {
			out.print(this.help);
			return 0;
		}
		CommandProgress progress = CommandProgress.start(err);
		try {
			logOnlyWarnings();
			out.print(work.result(progress));
			return 0;
		}
		catch (UsageException ex) {
			err.println("Error: " + ex.getMessage() + "\nSee 'etcd " + this.name + " --help'.");
			return EtcdCommand.USAGE_ERROR;
		}
		catch (FlagException | RuntimeException ex) {
			err.println("Error: "
					+ (progress.isCancelled() ? "interrupted" : Objects.toString(ex.getMessage(), ex.toString())));
			if (progress.hasWrittenKeys()) {
				err.println("Some keys may have been restored. Run the command again to restore the others.");
			}
			return EtcdCommand.FAILED;
		}
		catch (ExceptionInInitializerError | UnsatisfiedLinkError ex) {
			err.println("Error: " + ex + "\nA native library is unpacked into " + System.getProperty("java.io.tmpdir")
					+ ". Set another directory with JAVA_OPTS=-Djava.io.tmpdir=DIR.");
			return EtcdCommand.FAILED;
		}
		finally {
			progress.end();
		}
	}

	private static void logOnlyWarnings() throws FlagException {
		FlagValues log = new FlagValues();
		log.set(EtcdFlag.LOG_LEVEL, "warn");
		log.set(EtcdFlag.LOG_FORMAT, "console");
		LogOutputs.configure(log);
	}

	@FunctionalInterface
	interface Work {

		String result(CommandProgress progress) throws UsageException, FlagException;

	}

}
