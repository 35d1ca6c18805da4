package dev.kvserver.etcd.internal;

import java.io.OutputStream;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvException;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.internal.Backups;
import dev.kvserver.backup.internal.PrefixOption;
import dev.kvserver.backup.internal.RestorePoint;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.transport.GrpcKvStoreBuilder;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.server.internal.shared.flags.FlagException;

/**
 * An invocation of {@code etcd backup}. The result goes to the standard output, the
 * progress and errors to the standard error.
 */
final class BackupCommand {

	private final BackupArguments arguments;

	private final CommandProgress progress;

	BackupCommand(BackupArguments arguments, CommandProgress progress) {
		this.arguments = arguments;
		this.progress = progress;
	}

	/** Takes the arguments after {@code backup}, and returns the exit code. */
	static int run(List<String> arguments, Map<String, String> environment, OutputStream output, OutputStream errors) {
		return new Subcommand("backup", BackupArguments.HELP).run(arguments, output, errors,
				(progress) -> new BackupCommand(new BackupArguments(arguments, environment), progress).result());
	}

	private String result() throws UsageException, FlagException {
		RestorePoint point = this.arguments.point();
		String text = this.arguments.ofServer(EtcdFlag.BACKUP_LOCATION);
		if (text.isEmpty()) {
			throw new UsageException("set --backup-location or ETCD_BACKUP_LOCATION to the location of the backups");
		}
		BackupLocation location = BackupFlags.location(text);
		String keyFile = this.arguments.command().equals("list") ? ""
				: this.arguments.ofServer(EtcdFlag.BACKUP_KEY_FILE);
		try (Backups backups = new Backups(location, BackupFlags.keys(keyFile), this.progress)) {
			this.progress.update("Reading " + location, 0, 0);
			return switch (this.arguments.command()) {
				case "list" -> BackupOutput.list(backups.list());
				case "verify" -> BackupOutput.verified(backups.verify(point.timeline()));
				default -> restore(backups, point);
			};
		}
	}

	private String restore(Backups backups, RestorePoint point) throws UsageException, FlagException {
		if (this.arguments.has("output")) {
			Path file = Path.of(this.arguments.text("output")).toAbsolutePath();
			return BackupOutput.file(backups.restore(point, file, this.arguments.has("keep-revision")), file);
		}
		if (this.arguments.has("data-dir")) {
			EtcdDirectories target = new EtcdDirectories(Path.of(this.arguments.text("data-dir")).toAbsolutePath(),
					null);
			return BackupOutput.directory(new DirectoryRestore(target, this.progress).restore(backups, point), target);
		}
		String prefix = this.arguments.text("prefix");
		boolean dryRun = this.arguments.has("dry-run");
		Set<PrefixOption> options = EnumSet.allOf(PrefixOption.class);
		options.removeIf((option) -> !this.arguments.has(option.name().toLowerCase(Locale.ROOT).replace('_', '-')));
		try (GrpcKvStore store = connect()) {
			return BackupOutput.prefix(backups.restore(point, ByteString.copyFromUtf8(prefix), store, options), prefix,
					dryRun);
		}
		catch (KvException ex) {
			throw new FlagException("a call to " + this.arguments.ofClient("endpoints") + " failed: "
					+ reason(String.valueOf(ex.getMessage())));
		}
	}

	/**
	 * Shortens gRPC's message, which after a timeout contains the stack trace of the
	 * failed connection.
	 */
	static String reason(String message) {
		return message.replaceFirst("(?s).*?cause=[\\w.$]+: ([^\\n]*).*",
				"no connection ($1). Check --endpoints and the flags for TLS");
	}

	private GrpcKvStore connect() throws UsageException, FlagException {
		String endpoints = this.arguments.ofClient("endpoints");
		if (endpoints.isEmpty()) {
			throw new UsageException("--prefix requires --endpoints");
		}
		GrpcKvStoreBuilder builder = GrpcKvStore.builder(List.of(endpoints.split(",", -1)));
		logIn(builder);
		String authorities = this.arguments.ofClient("cacert");
		String certificate = this.arguments.ofClient("cert");
		String key = this.arguments.ofClient("key");
		if (certificate.isEmpty() != key.isEmpty()) {
			throw new UsageException("--cert and --key must be set together");
		}
		if (!authorities.isEmpty() || !certificate.isEmpty()) {
			try {
				new ClientTlsFiles(authorities, certificate, key, false).applyTo(builder);
			}
			catch (FlagException | RuntimeException ex) {
				throw new FlagException("--cacert, --cert or --key cannot be used: " + ex.getMessage());
			}
		}
		return builder.build();
	}

	private void logIn(GrpcKvStoreBuilder builder) throws UsageException {
		String user = this.arguments.ofClient("user");
		if (!user.isEmpty()) {
			String[] parts = user.split(":", 2);
			String password = (parts.length > 1) ? parts[1] : this.arguments.ofClient("password");
			if (password.isEmpty()) {
				throw new UsageException("--user needs a password: use NAME:PASSWORD, or set ETCDCTL_PASSWORD");
			}
			builder.user(parts[0], password);
		}
	}

}
