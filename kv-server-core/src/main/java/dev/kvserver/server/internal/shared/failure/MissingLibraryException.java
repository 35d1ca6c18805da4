package dev.kvserver.server.internal.shared.failure;

import dev.kvserver.api.internal.format.Build;
import dev.kvserver.server.failure.StorageException;

/**
 * Thrown when an option needs a library that is not on the class path.
 */
public final class MissingLibraryException extends StorageException {

	private static final long serialVersionUID = 1L;

	private static final String ROCKSDB_VERSION = "11.14.0";

	private final String problem;

	private final String moduleForSpringBoot;

	private MissingLibraryException(String problem, String advice, String moduleForSpringBoot) {
		super(problem + ". " + advice, null);
		this.problem = problem;
		this.moduleForSpringBoot = moduleForSpringBoot;
	}

	/**
	 * Checks that RocksDB, which is an optional dependency, is on the class path. This
	 * does not load its native library.
	 * @param user the feature that needs RocksDB, for the message
	 * @throws MissingLibraryException if it is missing
	 */
	public static void requireRocksDb(String user) {
		try {
			Class.forName("org.rocksdb.RocksDB", false, MissingLibraryException.class.getClassLoader());
		}
		catch (ClassNotFoundException ex) {
			throw new MissingLibraryException(user + " needs RocksDB, which is not on the class path",
					advice("org.rocksdb", "rocksdbjni", ROCKSDB_VERSION), "kv-spring-boot-starter-rocksdb");
		}
	}

	/**
	 * Creates the exception for a server that has a cluster or a peer port, but no Raft
	 * library.
	 * @return the exception
	 */
	public static MissingLibraryException ofCluster() {
		return new MissingLibraryException(
				"a cluster or a peer port needs a Raft library, which is not on the class path",
				advice("kv-server-raft"), "kv-server-raft");
	}

	private static String advice(String module) {
		return advice("dev.kvserver", module, Build.CURRENT.version());
	}

	private static String advice(String group, String artifact, String version) {
		return """
				Add the dependency '%1$s:%2$s'. With Maven:

				    <dependency>
				        <groupId>%1$s</groupId>
				        <artifactId>%2$s</artifactId>
				        <version>%3$s</version>
				    </dependency>

				With Gradle:

				    implementation '%1$s:%2$s:%3$s'
				""".formatted(group, artifact, version);
	}

	/**
	 * Returns what is missing, and what needs it.
	 * @return the beginning of the message, without the advice
	 */
	public String problem() {
		return this.problem;
	}

	/**
	 * Returns the advice for a Spring Boot application, which adds a starter if there is
	 * one. The advice in the message is for any other application.
	 * @return the lines that show the dependency for Maven and for Gradle
	 */
	public String adviceForSpringBoot() {
		return advice(this.moduleForSpringBoot);
	}

}
