package dev.kvserver.snippets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

import org.springframework.boot.convert.DurationStyle;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * The page on the keepalive policy agrees with the properties, and with its own advice.
 */
class KeepalivePageTests {

	private static final Path PAGE = Path.of(System.getProperty("basedir", "."), "../../../docs/embed/keepalive.md");

	private static final String PREFIX = "kv.server.grpc.keepalive.";

	/** How often etcdctl pings. */
	private static final Duration CLIENT_PINGS = Duration.ofSeconds(10);

	@Test
	void tableHasEachPropertyWithItsDefault() throws IOException {
		assertThat(Pattern.compile("(?m)^\\| `([a-z.-]+)` \\| `(\\w+)` \\|").matcher(Files.readString(PAGE)).results())
			.map((row) -> PREFIX + row.group(1) + "=" + row.group(2))
			.containsExactlyInAnyOrderElementsOf(PropertiesPageTests.properties()
				.entrySet()
				.stream()
				.filter((property) -> property.getKey().startsWith(PREFIX))
				.map((property) -> property.getKey() + "=" + property.getValue().get("defaultValue"))
				.toList());
	}

	@Test
	void examplesPermitThePingsOfEtcdctl() throws IOException {
		assertThat(Pattern.compile("permit\\.time: (\\w+)").matcher(Files.readString(PAGE)).results()).isNotEmpty()
			.allSatisfy(
					(example) -> assertThat(DurationStyle.detectAndParse(example.group(1))).isLessThan(CLIENT_PINGS));
	}

}
