package dev.kvserver.spring.boot.server.autoconfigure;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/** The data is where the user means it to be, or the start fails. */
class StoreLocationTests {

	private static final String DATA_DIR = "kv.server.store.data-dir=";

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(KvServerAutoConfiguration.class));

	@TempDir
	Path directory;

	@Test
	void starterForRocksDbNeedsADirectoryOnceItIsDeployed() throws IOException {
		URL[] starter = {
				Path.of("../modules/spring/kv-spring-boot-starter-rocksdb/src/main/resources").toUri().toURL() };
		try (URLClassLoader loader = new URLClassLoader(starter, getClass().getClassLoader())) {
			ApplicationContextRunner test = this.runner.withClassLoader(loader);
			ApplicationContextRunner deployed = test.withPropertyValues("spring.main.cloud-platform=heroku");
			assertFails(deployed, "loses its data", "'kv.server.store.data-dir'", "'kv.server.store.type=memory'");
			assertFails(deployed.withPropertyValues(DATA_DIR), "loses its data");
			for (ApplicationContextRunner each : List.of(test,
					deployed.withPropertyValues("kv.server.store.type=memory"),
					deployed.withPropertyValues("kv.server.store.type=auto"),
					deployed.withPropertyValues(DATA_DIR + this.directory))) {
				each.run((context) -> assertThat(context).hasNotFailed());
			}
		}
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
