package dev.kvserver.testing;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.api.internal.format.Build;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The frozen samples of all formats. Each level that was ever released needs all of them,
 * since stored data opens in every later release. {@code -Dkv.fixtures.create=true}
 * creates those that are missing, and never replaces one.
 */
public final class FormatFixtures {

	/** The secret of all encrypted values in fixtures. */
	public static final String SECRET = "the-secret-of-fixtures-0123456789";

	private static final String MODULE = "tests/kv-test-support";

	private static final String CREATE = "kv.fixtures.create";

	private static final String ADVICE = " A released format must not change, and neither must its fixtures. "
			+ "See docs/contribute/formats.md.";

	private FormatFixtures() {
	}

	/**
	 * Checks that files of each level can be read. They are kept in a ZIP archive.
	 * @param work an empty directory
	 * @param writer fills a directory, if the fixture has to be created
	 * @param reader checks a copy of that directory
	 */
	public static void checkFiles(String name, Path work, Step writer, Step reader) throws Exception {
		check(name + ".zip", (level, file) -> {
			Path written = Files.createTempDirectory(work, "written");
			writer.run(level, written);
			try (FileSystem zip = FileSystems.newFileSystem(file, Map.of("create", "true"))) {
				copy(written, zip.getPath("/"));
			}
		}, (level, file) -> {
			Path unpacked = Files.createTempDirectory(work, "unpacked");
			try (FileSystem zip = FileSystems.newFileSystem(file)) {
				copy(zip.getPath("/"), unpacked);
			}
			reader.run(level, unpacked);
		});
	}

	/**
	 * Checks a list of definitions, such as the fields of messages. It must contain those
	 * of each level.
	 */
	public static void checkDefinitions(String name, List<String> lines) throws Exception {
		check(name + ".txt", (level, file) -> Files.write(file, lines), (level, file) -> {
			List<String> lost = Files.readAllLines(file).stream().filter((line) -> !lines.contains(line)).toList();
			assertEquals(List.of(), lost, "removed or changed");
		});
	}

	/**
	 * Checks that a store has the keys of the default level, and that the keys of each
	 * level can be read.
	 * @param store has what this build has written; its keys are then replaced
	 * @param stable describes a key and its value without their random parts
	 * @param reader checks the content of the store
	 */
	public static void checkKeys(String name, KvStore store, Function<KeyValue, String> stable, Reader reader)
			throws Exception {
		List<KeyValue> written = store.range(Requests.prefix(ByteString.EMPTY).build()).join().getKvsList();
		Function<KeyValue, String> describe = (entry) -> stable.apply(entry)
				+ ((entry.getLease() != 0) ? " leased" : "");
		Step writer = (level, file) -> Files.write(file, written.stream().map(FormatFixtures::line).toList());
		check(name + ".tsv", writer, (level, file) -> {
			List<KeyValue> frozen = Files.readAllLines(file).stream().map(FormatFixtures::entry).toList();
			if (level == Build.CURRENT.defaultLevel()) {
				assertEquals(frozen.stream().map(describe).sorted().toList(),
						written.stream().map(describe).sorted().toList(), "the written keys");
			}
			load(frozen, store);
			reader.run();
		});
	}

	/** Describes a key and a value that may be binary. */
	public static String text(ByteString key, ByteString value) {
		return TextFormat.escapeBytes(key) + "\t" + TextFormat.escapeBytes(value);
	}

	private static String line(KeyValue entry) {
		return text(entry.getKey(), entry.getValue()) + "\t" + Long.toHexString(entry.getLease());
	}

	private static KeyValue entry(String line) {
		String[] parts = line.split("\t", -1);
		try {
			return KeyValue.newBuilder()
				.setKey(TextFormat.unescapeBytes(parts[0]))
				.setValue(TextFormat.unescapeBytes(parts[1]))
				.setLease(Long.parseLong(parts[2], 16))
				.build();
		}
		catch (IOException ex) {
			throw new IllegalArgumentException(line, ex);
		}
	}

	private static void load(List<KeyValue> entries, KvStore store) {
		store.deleteRange(Requests.deletePrefix(ByteString.EMPTY)).join();
		TxnRequest.Builder puts = TxnRequest.newBuilder();
		for (KeyValue entry : entries) {
			if (entry.getLease() != 0) {
				// The lease may exist. After any other failure, the put fails, too.
				store.leaseGrant(LeaseGrantRequest.newBuilder().setID(entry.getLease()).setTTL(3600).build())
					.handle((granted, failure) -> true)
					.join();
			}
			puts.addSuccess(Requests.putOp(entry.getKey(), entry.getValue(), entry.getLease()));
		}
		store.txn(puts.build()).join();
	}

	private static void check(String name, Step writer, Step reader) throws Exception {
		Path root = Path.of("").toAbsolutePath();
		while (!Files.exists(root.resolve(MODULE))) {
			root = requireNonNull(root.getParent(), MODULE);
		}
		assertTrue(Build.CURRENT.supports(Build.FIRST_LEVEL),
				"Every release reads the data of all earlier ones." + ADVICE);
		for (int level = Build.FIRST_LEVEL; level <= Build.CURRENT.maxLevel(); level++) {
			Path directory = root.resolve(MODULE + "/src/test/resources/formats/level-" + level);
			Path file = directory.resolve(name);
			if (!Files.exists(file)) {
				assertTrue(Boolean.getBoolean(CREATE),
						file + " is missing. For a new level, create it with -D" + CREATE + "=true." + ADVICE);
				Files.createDirectories(directory);
				writer.run(level, file);
			}
			try {
				reader.run(level, file);
			}
			catch (Exception | AssertionError ex) {
				throw new AssertionError("This build does not match " + file + "." + ADVICE + " " + ex, ex);
			}
		}
	}

	/** Copies the content of a directory, without the files that describe the machine. */
	public static void copy(Path from, Path to) throws IOException {
		try (Stream<Path> files = Files.walk(from)) {
			for (Path file : files.skip(1)
				.filter((each) -> !String.valueOf(each.getFileName()).matches("LOG.*|OPTIONS-.*"))
				.sorted()
				.toList()) {
				Files.copy(file, to.resolve(from.relativize(file).toString()));
			}
		}
	}

	/** Writes or checks the fixture of a level. */
	@FunctionalInterface
	public interface Step {

		void run(int level, Path path) throws Exception;

	}

	/** Checks what was loaded into a store. */
	@FunctionalInterface
	public interface Reader {

		void run() throws Exception;

	}

}
