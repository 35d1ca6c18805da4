package dev.kvserver.coexistence;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.kvserver.raft.internal.RaftProvider;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/** What the build publishes of kv-server-raft. */
class RaftJarTests {

	@Test
	void noFileCanCollideWithOneOfTheApplication() throws IOException, URISyntaxException {
		assertThat(files()).filteredOn((name) -> !name.startsWith("dev/kvserver/"))
			.filteredOn((name) -> !name.startsWith("META-INF/services/dev.kvserver."))
			.filteredOn((name) -> !name.startsWith("META-INF/maven/dev.kvserver/"))
			.containsExactlyInAnyOrder("META-INF/MANIFEST.MF", "META-INF/LICENSE", "META-INF/NOTICE");
	}

	/** The Shade plugin accepts a pattern that matches nothing. */
	@Test
	void eachRelocatedLibraryIsInTheJar() throws IOException, URISyntaxException {
		assertThat(files()).filteredOn((name) -> name.startsWith("dev/kvserver/shaded/"))
			.map((name) -> name.split("/", -1)[3])
			.containsOnly("asm", "disruptor", "jctools", "jraft", "lang3", "metrics");
	}

	/** SOFAJRaft logs each request that it rejects. */
	@Test
	void messagesOfSofaJRaftAreLimited() throws ReflectiveOperationException {
		Class<?> type = Class.forName("dev.kvserver.shaded.jraft.entity.PeerId");
		Logger logger = (Logger) LoggerFactory.getLogger(type);
		ListAppender<ILoggingEvent> events = new ListAppender<>();
		events.start();
		logger.setAdditive(false);
		logger.addAppender(events);

		for (int i = 0; i < 1_000; i++) {
			type.getMethod("parsePeer", String.class).invoke(null, "member:port" + i);
		}

		assertThat(events.list).hasSizeBetween(1, 20);
	}

	@Test
	void pomDoesNotDependOnSofaJRaft() throws IOException, URISyntaxException {
		assertThat(Files.readString(jar().resolveSibling("dependency-reduced-pom.xml")))
			.contains("<artifactId>kv-server-core</artifactId>")
			.doesNotContain("<artifactId>jraft-core</artifactId>");
	}

	private static List<String> files() throws IOException, URISyntaxException {
		try (ZipFile jar = new ZipFile(jar().toFile())) {
			return jar.stream().filter((entry) -> !entry.isDirectory()).map(ZipEntry::getName).toList();
		}
	}

	private static Path jar() throws URISyntaxException {
		return Path.of(RaftProvider.class.getProtectionDomain().getCodeSource().getLocation().toURI());
	}

}
