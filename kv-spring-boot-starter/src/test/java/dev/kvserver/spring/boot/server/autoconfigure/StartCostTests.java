package dev.kvserver.spring.boot.server.autoconfigure;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import com.google.protobuf.DescriptorProtos;
import dev.kvserver.testing.ChildProcess;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;

import static org.assertj.core.api.Assertions.assertThat;

/** Loading classes is the largest cost of a start, and can be counted without timing. */
@Tag("integration")
class StartCostTests {

	/** About a tenth above what is needed. */
	private static final int MAX_OWN_CLASSES = 2_350;

	@Test
	void startLoadsNothingThatOnlyCallsNeed(@TempDir Path directory) throws Exception {
		List<String> classes = loadedClasses(directory);
		assertThat(classes).filteredOn(DescriptorProtos.class.getName()::equals).isEmpty();
		assertThat(classes).filteredOn((name) -> name.endsWith(".Http2Connection")).isEmpty();
		assertThat(classes.stream().filter((name) -> name.startsWith("dev.kvserver.")).count())
			.as("our classes and lambdas")
			.isPositive()
			.isLessThan(MAX_OWN_CLASSES);
	}

	private static List<String> loadedClasses(Path directory) throws Exception {
		ChildProcess
			.java(Application.class, "-Xlog:class+load:file=classes:none", "-XX:TieredStopAtLevel=1",
					"-Dspring.devtools.restart.enabled=false")
			.arguments("--spring.main.web-application-type=none", "--kv.server.listen.addresses=127.0.0.1:0")
			.directory(directory)
			.run()
			.expect(0);
		return Files.readAllLines(directory.resolve("classes")).stream().map((line) -> line.split(" ", 2)[0]).toList();
	}

	@EnableAutoConfiguration
	static class Application {

		public static void main(String[] args) {
			SpringApplication.run(Application.class, args).close();
		}

	}

}
