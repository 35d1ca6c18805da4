package dev.kvserver.ownjraft;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import dev.kvserver.raft.RaftProvider;
import org.junit.jupiter.api.Test;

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
