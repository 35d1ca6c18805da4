package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.google.common.hash.HashCode;
import com.google.common.hash.Hashing;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.server.KvDataDirectory;
import dev.kvserver.server.KvDataDirectory.SetAside;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.testing.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** The commands {@code etcd data}, on the files of real servers. */
@Tag("integration")
class DataCommandTests {

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final ByteString VALUE = ByteString.copyFromUtf8("value");

	private final Map<String, Integer> ports = new LinkedHashMap<>();

	private final List<KvServer> servers = new ArrayList<>();

	@TempDir
	private Path directory;

	@AfterEach
	void close() {
		this.servers.forEach(KvServer::close);
	}

	@Test
	void theDataOfARemovedMemberIsListedAndSavedWhileItsSuccessorRuns() throws Exception {
		voters("a", "b", "c");
		KvServer first = start("a", "");
		start("b", "");
		KvServer replaced = start("c", "wal");
		await().until(() -> requireNonNull(replaced.cluster()).complete());
		long revision = put(replaced, "before");
		await().until(() -> replaced.status().revision() == revision);
		assertThat(output("list --data-dir @/c")).startsWith("Nothing was set aside");
		String id = Long.toHexString(replaced.status().memberId());
		KvDataDirectory data = new KvDataDirectory(path("c/member"), path("wal"));
		await().ignoreExceptions().until(() -> !data.listSetAside().isEmpty() || first.admin().remove(id) != 0);
		SetAside aside = await().until(data::listSetAside, (found) -> found.size() == 1).get(0);
		put(first, "after");

		Map<String, String> variables = Map.of("ETCD_DATA_DIR", path("c").toString(), "ETCD_WAL_DIR",
				path("wal").toString());
		assertThat(Call.of(this.directory, variables, "data", "list").out()).startsWith(aside.name())
			.contains(id, path("wal/set-aside").toString());
		String snapshot = "snapshot --data-dir @/c --output @/out.db --set-aside " + aside.name();
		assertThat(failure(snapshot)).contains("there is no log in", "--wal-dir");
		output(snapshot + " --wal-dir @/wal");
		assertSaved("before", revision);
	}

	@ParameterizedTest
	@CsvSource({ "false, ''", "false, wal", "true, ''", "true, wal" })
	void writesThatAreOnlyInTheLogAreSavedAndNoFileChanges(boolean member, String wal) throws Exception {
		long revision = writeAndRevert(member, wal, "a/member/db");
		Map<Path, HashCode> before = hashes();
		// An application has its files directly in its data directory.
		String source = wal.isEmpty() ? "@/a" : "@/a/member --wal-dir @/wal";
		assertThat(output("snapshot --output @/out.db --data-dir " + source))
			.containsPattern("Revision: +" + revision + "\n");
		assertThat(hashes()).containsAllEntriesOf(before).hasSize(before.size() + 1);
		assertSaved("second", revision);
	}

	@Test
	void aLogWithoutAllAcknowledgedWritesIsRefused() throws Exception {
		writeAndRevert(true, "", "a/member/db", "a/member/log");
		assertThat(failure("snapshot --data-dir @/a --output @/out.db")).contains(path("a/member/log").toString(),
				"but the member has acknowledged entry");
	}

	@ParameterizedTest
	@CsvSource({ "false, /meta", "false, .sst", "true, .sst", "true, 1.log", "false, 1.log" })
	void damageIsReportedWithTheOriginalFile(boolean member, String suffix) throws Exception {
		writeAndRevert(member, "");
		for (Path file : files(path("a"))) {
			if (file.toString().endsWith(suffix) && Files.size(file) > 0) {
				Files.writeString(file, "damage".repeat(100), StandardOpenOption.WRITE);
			}
		}
		assertThat(failure("snapshot --data-dir @/a --output @/out.db"))
			.contains("No snapshot can be made of", "damaged", path("a/member") + "/")
			.doesNotContain("unfinished", "empty it", "member remove");
	}

	@Test
	void mistakesAreExplained() throws Exception {
		KvServer server = start("a", "");
		assertThat(failure("snapshot --data-dir @/a --output @/out.db")).contains("a server is using it");
		server.close();
		assertThat(failure("snapshot --data-dir @/a --output @/a/member/meta")).contains("file exists");
		assertThat(failure("snapshot --data-dir @/a --output @/no/out.db")).contains("no such file or directory");
		assertThat(failure("snapshot --data-dir @/a --output @/out.db --set-aside x")).contains("etcd data list");
		assertThat(failure("snapshot --data-dir @ --output @/out.db")).contains("no file 'meta'");
		assertThat(failure("snapshot --data-dir @/a")).contains("set --output", "etcd data --help");
		assertThat(failure("list --data-dir @/b")).contains("is not a directory");
		assertThat(failure("list --output x")).contains("is not a flag of 'etcd data list'");
		assertThat(failure("list")).contains("set --data-dir");
		assertThat(failure("show")).contains("expected list or snapshot");
	}

	/** Writes in two runs, and gives some directories their state after the first. */
	private long writeAndRevert(boolean member, String wal, String... reverted) throws Exception {
		if (member) {
			voters("a");
		}
		try (KvServer server = start("a", wal)) {
			put(server, "first");
		}
		Map<Path, byte[]> old = new HashMap<>();
		for (String name : reverted) {
			for (Path file : files(path(name))) {
				old.put(file, Files.readAllBytes(file));
			}
		}
		long revision;
		try (KvServer server = start("a", wal)) {
			revision = put(server, "second");
		}
		assertThat(new KvDataDirectory(path("a/member"), null).belongsToCluster()).isEqualTo(member);
		for (String name : reverted) {
			for (Path file : files(path(name))) {
				Files.delete(file);
			}
		}
		for (Map.Entry<Path, byte[]> file : old.entrySet()) {
			Files.write(file.getKey(), file.getValue());
		}
		return revision;
	}

	private void voters(String... names) throws IOException {
		for (String name : names) {
			this.ports.put(name, Ports.reserve());
		}
	}

	private KvServer start(String name, String wal) throws Exception {
		FlagValues flags = MemberFlags.of(this.directory, name, this.ports.getOrDefault(name, 0));
		if (!wal.isEmpty()) {
			flags.set(EtcdFlag.WAL_DIR, path(wal).toString());
		}
		if (!this.ports.isEmpty()) {
			flags.set(EtcdFlag.AUTOPILOT, "true");
			flags.set(EtcdFlag.INITIAL_CLUSTER,
					this.ports.entrySet()
						.stream()
						.map((each) -> each.getKey() + "=http://127.0.0.1:" + each.getValue())
						.collect(Collectors.joining(",")));
		}
		KvServer server = new ServerProcess(flags, Map.of()).start();
		this.servers.add(server);
		return server;
	}

	private static long put(KvServer server, String key) {
		return await().ignoreExceptions()
			.until(() -> server.store().put(key, VALUE, TIMEOUT), (revision) -> revision > 0);
	}

	private void assertSaved(String key, long revision) {
		try (KvServer restored = KvServer.open(KvServerOptions.builder()
			.dataDirectory(path("restored"))
			.restore(RestoreOptions.of(path("out.db")))
			.build())) {
			assertThat(restored.store().get(key, TIMEOUT)).isEqualTo(VALUE);
			assertThat(restored.status().revision()).isEqualTo(revision);
		}
	}

	private Map<Path, HashCode> hashes() throws IOException {
		Map<Path, HashCode> hashes = new HashMap<>();
		for (Path file : files(this.directory)) {
			hashes.put(file, MoreFiles.asByteSource(file).hash(Hashing.crc32c()));
		}
		// The messages of this JVM go there.
		hashes.remove(path("log"));
		return hashes;
	}

	private static List<Path> files(Path root) throws IOException {
		try (Stream<Path> files = Files.walk(root)) {
			return files.filter(Files::isRegularFile).toList();
		}
	}

	private String output(String line) throws IOException {
		Call call = call(line);
		assertThat(call.code()).as(call.err()).isZero();
		return call.out();
	}

	private String failure(String line) throws IOException {
		Call call = call(line);
		assertThat(call.code()).as(call.out()).isPositive();
		assertThat(this.directory.toFile().list()).noneMatch((name) -> name.matches("(out|unfinished).*"));
		return call.err();
	}

	private Call call(String line) throws IOException {
		String[] words = Stream.of(("data " + line).split(" ", -1))
			.map((word) -> word.replace("@", this.directory.toString()))
			.toArray(String[]::new);
		return Call.of(this.directory, words);
	}

	private Path path(String name) {
		return this.directory.resolve(name);
	}

}
