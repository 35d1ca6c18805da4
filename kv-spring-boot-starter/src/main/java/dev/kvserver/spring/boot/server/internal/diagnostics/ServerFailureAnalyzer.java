package dev.kvserver.spring.boot.server.internal.diagnostics;

import java.util.Optional;

import dev.kvserver.api.internal.format.UnsupportedFormatException;
import dev.kvserver.server.failure.PortException;
import dev.kvserver.server.failure.RestoreException;
import dev.kvserver.server.failure.StorageException;
import dev.kvserver.server.failure.TlsException;
import dev.kvserver.server.internal.shared.failure.BackupRestoreException;
import dev.kvserver.server.internal.shared.failure.DatabaseAccessException;
import dev.kvserver.server.internal.shared.failure.DatabaseStoreException;
import dev.kvserver.server.internal.shared.failure.DirectoryInUseException;
import dev.kvserver.server.internal.shared.failure.HistoryConflictException;
import dev.kvserver.server.internal.shared.failure.MembershipException;
import dev.kvserver.server.internal.shared.failure.MissingLibraryException;
import dev.kvserver.server.internal.shared.failure.NameInUseException;
import dev.kvserver.server.internal.shared.failure.NativeLibraryException;
import dev.kvserver.spring.boot.server.internal.options.MemoryFallback;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Names the properties to change when the embedded server cannot start. */
final class ServerFailureAnalyzer extends AbstractFailureAnalyzer<Throwable> {

	private static final String ADDRESSES = "'kv.server.listen.addresses'";

	private static final String SECOND_INSTANCE = "this one can use its server: set 'kv.server.mode=external', "
			+ "and 'kv.client.endpoints' to its address, as arguments of this instance only. "
			+ "For sessions, shared caches and encrypted values, also give "
			+ "both instances the same 'kv.encryption.secret', such as the output of 'openssl rand -base64 32'. ";

	/** Checks for each exception type before its supertypes. */
	@Override
	protected @Nullable FailureAnalysis analyze(Throwable failure, Throwable cause) {
		return find(failure, MissingLibraryException.class).map(ServerFailureAnalyzer::missingLibrary)
			.or(() -> find(failure, UnsupportedFormatException.class).map(ServerFailureAnalyzer::format))
			.or(() -> find(failure, NativeLibraryException.class).map(ServerFailureAnalyzer::nativeLibrary))
			.or(() -> find(failure, NameInUseException.class).map(ServerFailureAnalyzer::inProcessName))
			.or(() -> find(failure, HistoryConflictException.class).map(ServerFailureAnalyzer::history))
			.or(() -> find(failure, MembershipException.class).map(ServerFailureAnalyzer::membership))
			.or(() -> find(failure, PortException.class).map(ServerFailureAnalyzer::port))
			.or(() -> find(failure, BackupRestoreException.class).map(ServerFailureAnalyzer::backup))
			.or(() -> find(failure, RestoreException.class).map(ServerFailureAnalyzer::restore))
			.or(() -> find(failure, DatabaseStoreException.class).map(ServerFailureAnalyzer::databaseStore))
			.or(() -> find(failure, DatabaseAccessException.class).map(ServerFailureAnalyzer::databaseAccess))
			.or(() -> find(failure, StorageException.class).map(ServerFailureAnalyzer::storage))
			.or(() -> find(failure, TlsException.class).map(ServerFailureAnalyzer::tls))
			.orElse(null);
	}

	private <E extends Throwable> Optional<E> find(Throwable failure, Class<E> type) {
		return Optional.ofNullable(findCause(failure, type));
	}

	private static FailureAnalysis missingLibrary(MissingLibraryException cause) {
		return new FailureAnalysis("The KV server cannot start: " + cause.problem() + ".",
				cause.adviceForSpringBoot() + """

						Alternatively, do without the feature that needs it:
						- Without 'kv.server.store.jdbc.copy-dir', the copy of a database is in the heap.
						- Without 'kv.cluster.members', the server runs alone, and shares nothing with other instances.
						- With 'kv.server.store.type=memory', the server ignores 'kv.server.store.data-dir' and the \
						volume of a pod, and loses its data at each stop. Only set it in a profile for development.""",
				cause);
	}

	private static FailureAnalysis nativeLibrary(NativeLibraryException cause) {
		return new FailureAnalysis("The KV server cannot store data: " + cause.getMessage() + ".",
				"Set the environment variable 'ROCKSDB_SHAREDLIB_DIR' (or the system property 'java.io.tmpdir') to a "
						+ "directory that is writable and not mounted with 'noexec', and check that the jar "
						+ "'rocksdbjni' on the class path contains a library for this platform. "
						+ MemoryFallback.ON_PURPOSE,
				cause);
	}

	private static FailureAnalysis inProcessName(NameInUseException cause) {
		return new FailureAnalysis("The KV server could not start its in-process server: " + cause.getMessage() + ".",
				"Set 'kv.server.in-process.name' to another name. It must be unique in the JVM, which may contain "
						+ "several application contexts, for example in tests.",
				cause);
	}

	private static FailureAnalysis format(UnsupportedFormatException cause) {
		return new FailureAnalysis(cause.problem(), cause.action(), cause);
	}

	private static FailureAnalysis history(HistoryConflictException cause) {
		return new FailureAnalysis(cause.problem() + ".", cause.action() + ".", cause);
	}

	private static FailureAnalysis membership(MembershipException cause) {
		return new FailureAnalysis("The KV server cannot join its cluster: " + cause.problem() + ".",
				cause.action() + ". 'etcdctl member list' shows the members of the cluster.", cause);
	}

	private static FailureAnalysis port(PortException cause) {
		String action = cause.isInUse() ? actionWhenInUse() : actionOtherwise();
		return new FailureAnalysis("The KV server could not open its port: " + cause.getMessage() + ".",
				cause.isPeerPort() ? actionForMembers() : action, cause);
	}

	private static String actionForMembers() {
		return "If another member on this machine uses the port, set 'kv.server.name' to the name of a member that is "
				+ "not running. Each member has its own name and port in 'kv.cluster.members'. Otherwise set "
				+ "'kv.cluster.listen-addresses' to an address of this machine with a free port.";
	}

	private static String actionWhenInUse() {
		return "Set " + ADDRESSES + " to another port, such as 'localhost:12379', or 'localhost:0' for a free one. "
				+ "If no other process needs the store, set 'kv.server.listen.enabled=false' to open no port. "
				+ "If another instance of this application uses the port, " + SECOND_INSTANCE
				+ "With another port or none, each instance would have its own data, locks and leader, "
				+ "unless the store is in a database.";
	}

	private static String actionOtherwise() {
		return "Set " + ADDRESSES + " to an address of this machine, or '*' for all interfaces, "
				+ "and to a free port that this user may open. "
				+ "The transport 'kv.server.grpc.transport=auto' is supported on every machine.";
	}

	private static FailureAnalysis backup(BackupRestoreException cause) {
		return new FailureAnalysis(cause.getMessage() + ".",
				"Check 'kv.backup.location', its credentials and 'kv.backup.encryption-keys', and start again. "
						+ "If the newest backup is damaged, restore an earlier one (docs/operate/backup.md). "
						+ "To start without the data, set another 'kv.backup.location'.",
				cause);
	}

	private static FailureAnalysis restore(RestoreException cause) {
		return new FailureAnalysis("The KV server cannot restore its data: " + cause.getMessage() + ".",
				"Set 'kv.server.store.restore-from' to a snapshot made by 'etcdctl snapshot save', or to the file "
						+ "'member/snap/db' of a stopped etcd, and 'kv.server.store.data-dir' (and "
						+ "'kv.server.store.wal-dir', if it is set) to an empty directory, unless the store "
						+ "is in a database. Remove 'kv.server.store.restore-from' after the data was restored.",
				cause);
	}

	private static FailureAnalysis storage(StorageException cause) {
		// A second instance fails on the directory lock before it tries the port.
		String shared = (cause instanceof DirectoryInUseException)
				? "If another instance of this application uses the directory, " + SECOND_INSTANCE : "";
		return new FailureAnalysis("The KV server cannot use its data: " + cause.getMessage(),
				shared + "Fix the directory, or set 'kv.server.store.data-dir' (and 'kv.server.store.wal-dir', if it "
						+ "is set) to another one. A directory must be readable and writable, can only be used by one "
						+ "server at a time, and must be used together with its log. Use "
						+ "'kv.server.store.restore-from' to import the data of an etcd. "
						+ "For a store in a database, the directory is "
						+ "'kv.server.store.jdbc.copy-dir', whose disk needs room for the data and its history. "
						+ MemoryFallback.ON_PURPOSE,
				cause);
	}

	private static FailureAnalysis databaseStore(DatabaseStoreException cause) {
		return new FailureAnalysis("The KV server cannot use its database: " + cause.getMessage(),
				"Correct this as described above, and start again (see docs/operate/database.md).", cause);
	}

	private static FailureAnalysis databaseAccess(DatabaseAccessException cause) {
		String action = """
				Check that the database runs, that its driver is on the class path, and the 'url', 'username' \
				and 'password' in 'spring.datasource' or 'kv.server.store.jdbc'. With \
				'spring.config.import=kv:', set them beside the import or in environment variables, since the \
				files of profiles come too late.""";
		return new FailureAnalysis("The KV server cannot use its database: " + cause.getMessage(), action, cause);
	}

	private static FailureAnalysis tls(TlsException cause) {
		return new FailureAnalysis("The KV server cannot use TLS: " + cause.getMessage() + ".",
				"Fix the file, or remove it: with 'kv.server.tls.auto=true', a missing certificate is generated. "
						+ "Otherwise, set 'kv.server.tls.bundle' to an SSL bundle, and 'kv.server.tls.crl' to a "
						+ "readable certificate revocation list.",
				cause);
	}

}
