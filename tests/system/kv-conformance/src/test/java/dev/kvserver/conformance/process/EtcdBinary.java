package dev.kvserver.conformance.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import dev.kvserver.testing.ChildProcess;
import org.jspecify.annotations.Nullable;

/**
 * An executable of the etcd project and its version.
 *
 * @param path the executable
 * @param version for example {@code 3.7.3}
 */
public record EtcdBinary(Path path, String version) {

	private static final Pattern VERSION = Pattern.compile("(?:etcd Version|etcdctl version|etcdutl version): (\\S+)");

	/** Each executable is only run once for its version. */
	private static final Map<Path, String> VERSIONS = new ConcurrentHashMap<>();

	/**
	 * Returns the reference: the file in the system property {@code kv.etcd} or the
	 * environment variable {@code KV_ETCD}, otherwise the one in the directory {@code
	 * etcd} of this module, otherwise the first {@code etcd} in the path.
	 * @return the binary
	 * @throws AssertionError if there is none, so that the tests are not skipped
	 */
	public static EtcdBinary reference() {
		return named(System.getProperty("kv.etcd", System.getenv("KV_ETCD")), "etcd", "--version");
	}

	/**
	 * Returns the command line client of the distribution: the file in {@code kv.etcdctl}
	 * or {@code KV_ETCDCTL}, otherwise the first {@code etcdctl} in the path.
	 * @return the binary
	 * @throws AssertionError if there is none
	 */
	public static EtcdBinary etcdctl() {
		return named(System.getProperty("kv.etcdctl", System.getenv("KV_ETCDCTL")), "etcdctl", "version");
	}

	/**
	 * Returns the etcd of the distribution, which still has the v2 API: the file in
	 * {@code kv.etcd.v2}, otherwise the first {@code etcd} in the path.
	 * @return the binary
	 * @throws AssertionError if there is none
	 */
	public static EtcdBinary withV2() {
		String file = System.getProperty("kv.etcd.v2");
		return named((file != null) ? file : onPath("etcd").toString(), "etcd", "--version");
	}

	/**
	 * Returns the newest command line client, which is in the directory {@code etcd} of
	 * this module.
	 * @return the binary, or empty if it was not built
	 */
	public static Optional<EtcdBinary> newestEtcdctl() {
		Path built = builtHere("etcdctl");
		return Files.isExecutable(built) ? Optional.of(new EtcdBinary(built, version(built, "version")))
				: Optional.empty();
	}

	/**
	 * Returns the newest etcdutl, which is in the directory {@code etcd} of this module.
	 * @return the binary, or empty if it was not built
	 */
	public static Optional<EtcdBinary> newestEtcdutl() {
		Path built = builtHere("etcdutl");
		return Files.isExecutable(built) ? Optional.of(new EtcdBinary(built, version(built, "version")))
				: Optional.empty();
	}

	/**
	 * Whether this is the given version or a later one.
	 * @param major the first number
	 * @param minor the second number
	 * @return whether the version is sufficient
	 */
	public boolean isAtLeast(int major, int minor) {
		String[] numbers = this.version.split("\\.", -1);
		int ownMajor = Integer.parseInt(numbers[0]);
		return ownMajor > major || (ownMajor == major && Integer.parseInt(numbers[1]) >= minor);
	}

	private static EtcdBinary named(@Nullable String file, String name, String versionArgument) {
		Path path = (file != null) ? Path.of(file) : builtHere(name);
		if (file == null && (name.equals("etcdctl") || !Files.isExecutable(path))) {
			path = onPath(name);
		}
		if (!Files.isExecutable(path)) {
			throw new AssertionError("No executable at " + path);
		}
		return new EtcdBinary(path, version(path, versionArgument));
	}

	private static Path builtHere(String name) {
		return Path.of(System.getProperty("basedir", "."), "etcd", "bin", name).toAbsolutePath();
	}

	private static Path onPath(String name) {
		String path = Optional.ofNullable(System.getenv("PATH")).orElse("");
		return Stream.of(path.split(File.pathSeparator, -1))
			.map((directory) -> Path.of(directory, name))
			.filter(Files::isExecutable)
			.findFirst()
			.orElseThrow(() -> new AssertionError("No " + name + " on the path, and none built in this module"));
	}

	private static String version(Path path, String argument) {
		return VERSIONS.computeIfAbsent(path, (executable) -> askForVersion(executable, argument));
	}

	private static String askForVersion(Path path, String argument) {
		ChildProcess.Result result = CommandLine.run(List.of(path.toString(), argument), "");
		Matcher matcher = VERSION.matcher(result.output());
		if (!matcher.find()) {
			throw new AssertionError(path + " has no version: " + result);
		}
		return matcher.group(1);
	}

}
