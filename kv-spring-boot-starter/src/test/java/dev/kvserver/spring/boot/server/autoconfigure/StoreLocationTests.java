package dev.kvserver.spring.boot.server.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.internal.settings.PathProperty;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.FileSystemUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** The data is where the user means it to be, or the start fails. */
class StoreLocationTests {

	private static final String DATA_DIR = "kv.server.store.data-dir=";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class));

	@TempDir
	Path directory;

	@Test
	void starterForRocksDbNeedsADirectoryOrAType() throws IOException {
		URL[] starter = {
				Path.of("../modules/spring/kv-spring-boot-starter-rocksdb/src/main/resources").toUri().toURL() };
		try (URLClassLoader loader = new URLClassLoader(starter, getClass().getClassLoader())) {
			ApplicationContextRunner durable = this.runner.withClassLoader(loader);
			assertFails(durable, "lose its data", "'kv.server.store.data-dir'", "'kv.server.store.type=memory'");
			assertFails(durable.withPropertyValues(DATA_DIR), "lose its data");
			for (ApplicationContextRunner each : List.of(durable.withPropertyValues("kv.server.store.type=memory"),
					durable.withPropertyValues("kv.server.store.type=auto"),
					durable.withPropertyValues(DATA_DIR + this.directory))) {
				each.run((context) -> assertThat(context).hasNotFailed());
			}
		}
	}

	@Test
	void eachPathCanBeAFileUrl() {
		Path data = this.directory.resolve("my data");
		Path wal = this.directory.resolve("wal");
		Path snapshot = this.directory.resolve("snapshot.db");
		ApplicationContextRunner plain = this.runner.withPropertyValues(DATA_DIR + data,
				"kv.server.store.wal-dir=" + wal);
		write(plain);
		plain.run((context) -> context.getBean(KvServer.class).saveSnapshot(snapshot));
		assertHasData(this.runner.withPropertyValues(DATA_DIR + data.toUri(), "kv.server.store.wal-dir=file:" + wal));
		assertHasData(this.runner.withPropertyValues(DATA_DIR + "file:" + this.directory.resolve("restored"),
				"kv.server.store.restore-from=" + snapshot.toUri()));
	}

	@ParameterizedTest
	@CsvSource({ "file:/data, /data", "file:///data, /data", "FILE://localhost/a%20b, /a b", "file:data, data",
			"file:/100%, /100%", "' /data ', /data", "/a%20b, /a%20b" })
	void valueNamesItsPath(String value, String path) {
		assertThat(PathProperty.parse(value)).isEqualTo(Path.of(path));
	}

	@ParameterizedTest
	@ValueSource(strings = { "s3://bucket/data", "classpath:data", "optional:file:/data", "file://host/data", "file:",
			"${NO_SUCH_VARIABLE}", "\"/data\"", "'/data'", "\u201c/data\u201d", "~/kv", "file:~/kv", "$HOME/kv",
			"%APPDATA%/kv", "./kv\\${user.name}" })
	void otherSchemesAndTheSyntaxOfAShellAreRefused(String value) {
		assertFails(this.runner.withPropertyValues(DATA_DIR + value), "kv.server.store.data-dir");
	}

	@Test
	@DisabledOnOs(OS.WINDOWS)
	void colonMayBePartOfAName() {
		for (String name : List.of("backup-10:30.db", "./data:1", "/data/s3:/x")) {
			assertThat(PathProperty.parse(name)).isEqualTo(Path.of(name));
		}
	}

	/** A relative folder lies in the working directory, which a test cannot change. */
	@Test
	@DisabledOnOs(OS.WINDOWS)
	void storeInAFolderNamedLikeTheUrlIsNotReplaced() throws IOException {
		Path meant = this.directory.resolve("data");
		Path literal = Path.of("file:" + meant).toAbsolutePath();
		try {
			write(this.runner.withPropertyValues(DATA_DIR + literal));
			ApplicationContextRunner url = this.runner.withPropertyValues(DATA_DIR + "file:" + meant);
			assertFails(url, "The data is in the folder '" + literal + "'", "move all its content into '" + meant + "'",
					"set the property to that path, without 'file:'");
			assertThat(meant).doesNotExist();
			FileSystemUtils.copyRecursively(literal, meant);
			FileSystemUtils.deleteRecursively(literal);
			assertHasData(this.runner.withPropertyValues(DATA_DIR + meant));
		}
		finally {
			FileSystemUtils.deleteRecursively(literal);
			// Another build may use the parents at the same time, so stop at one in use.
			File parent = literal.toFile().getParentFile();
			while (parent.delete()) {
				parent = parent.getParentFile();
			}
		}
	}

	@ParameterizedTest
	@DisabledOnOs(OS.WINDOWS)
	@CsvSource(quoteCharacter = '`', value = { "``, \"NAME\", It has quotes", "``, ~NAME, only a shell expands",
			"file:, ~NAME, only a shell expands" })
	void storeInAFolderThatAShellWouldHaveExpandedIsNamed(String scheme, String template, String cause)
			throws IOException {
		String name = template.replace("NAME", this.directory.getFileName().toString());
		Path literal = Path.of(name).toAbsolutePath();
		try {
			write(this.runner.withPropertyValues(DATA_DIR + literal));
			assertFails(this.runner.withPropertyValues(DATA_DIR + scheme + name),
					"The data is in the folder '" + literal + "'", cause);
			assertHasData(this.runner.withPropertyValues(DATA_DIR + "./" + name));
		}
		finally {
			FileSystemUtils.deleteRecursively(literal);
		}
	}

	@Test
	void directoryWithACommentIsRefusedAndKeepsItsData() {
		Path literal = this.directory.resolve("data # volume");
		assertFails(this.runner.withPropertyValues(DATA_DIR + literal), "It has a comment", "'%23'");
		write(this.runner.withPropertyValues(DATA_DIR + literal.toUri()));
		assertFails(this.runner.withPropertyValues(DATA_DIR + literal), "The data is in the folder '" + literal + "'");
		assertHasData(this.runner.withPropertyValues(DATA_DIR + literal.toUri()));
	}

	@Test
	void beanBesideAnotherDirectorySaysWhereTheDataIs() {
		Path used = this.directory.resolve("used");
		Path other = this.directory.resolve("other");
		write(this.runner.withPropertyValues(DATA_DIR + used));
		assertFails(withBean(used).withPropertyValues(DATA_DIR + other), "The data is in " + used + ". To keep it, set",
				DATA_DIR + used);
		assertFails(withBean(other).withPropertyValues(DATA_DIR + used),
				"The data is in " + used + ". To keep it, give");
		assertThat(other).doesNotExist();
		assertHasData(withBean(used).withPropertyValues("kv.server.store.type=rocksdb", DATA_DIR + used));
	}

	private ApplicationContextRunner withBean(Path data) {
		return this.runner.withBean(StoreOptions.class, () -> StoreOptions.builder().dataDirectory(data).build());
	}

	private static void write(ApplicationContextRunner application) {
		application.run((context) -> context.getBean(KvStore.class)
			.put("a", ByteString.copyFromUtf8("1"), Duration.ofMinutes(1)));
	}

	private static void assertHasData(ApplicationContextRunner application) {
		application.run((context) -> assertThat(context.getBean(KvStore.class)
			.range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build())
			.join()
			.getCount()).isOne());
	}

	private static void assertFails(ApplicationContextRunner application, String... messages) {
		application.run((context) -> assertThat(context).getFailure().rootCause().hasMessageContainingAll(messages));
	}

}
