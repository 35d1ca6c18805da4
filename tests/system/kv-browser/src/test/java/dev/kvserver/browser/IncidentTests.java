package dev.kvserver.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import dev.kvserver.api.Clock;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.browser.Tab.expect;
import static java.util.Objects.requireNonNull;

/** What an operator decides by after a crash, with a full store, or without backups. */
class IncidentTests {

	private final Path directory;

	IncidentTests(@TempDir Path directory) {
		this.directory = directory;
	}

	@Test
	void afterACrashAChangeHasItsTimeOrThePeriodThatIsKnown() throws IOException {
		Path data = this.directory.resolve("data");
		Path crashed = this.directory.resolve("crashed");
		Clock past = new Clock() {

			@Override
			public long nanoTime() {
				return System.nanoTime();
			}

			@Override
			public Instant now() {
				return Instant.parse("2020-01-01T10:00:00Z");
			}

		};
		try (ConsoleServer first = new ConsoleServer(KvServerOptions.builder().dataDirectory(data).clock(past),
				false)) {
			first.client.put("saved", "1");
			Path times = data.resolve("revision-times");
			Waiting.await("the saved times").until(() -> Files.exists(times));
			byte[] saved = Files.readAllBytes(times);
			first.client.put("unsaved", "1");
			copy(data, crashed);
			Files.write(crashed.resolve("revision-times"), saved);
		}
		try (ConsoleServer kv = new ConsoleServer(ConsoleServer.options().dataDirectory(crashed), false);
				Tab tab = new Tab(kv.url(), new Browser.NewContextOptions().setTimezoneId("UTC"))) {
			kv.client.put("restarted", "1");
			expect(tab.show("history").find(".when small")).hasText(new Pattern[] { Pattern.compile("^[\\d:]+$"),
					Pattern.compile("^1 Jan 2020, 10:00 to [\\d:]+$"), Pattern.compile("^1 Jan 2020, 10:00$") });
		}
	}

	/** The files of a running server are what a kill of its process would leave. */
	private static void copy(Path from, Path to) throws IOException {
		try (Stream<Path> files = Files.walk(from)) {
			for (Path file : files.filter((each) -> !each.endsWith("LOCK")).toList()) {
				try {
					Files.copy(file, to.resolve(from.relativize(file)));
				}
				catch (NoSuchFileException _) {
					// The server has renamed a temporary file.
				}
			}
		}
	}

	@Test
	void unreadableBackupsAreExplainedAndKeepTheCompactedHistory() throws IOException {
		Path vault = requireNonNull(Files.createDirectories(this.directory.resolve("vault/timelines")).getParent());
		BackupOptions backup = BackupOptions.builder(BackupLocation.of("file:" + vault))
			.interval(Duration.ofMillis(100))
			.build();
		try (ConsoleServer kv = new ConsoleServer(
				ConsoleServer.options().store(StoreOptions.builder().backup(backup).build()), false);
				Tab tab = new Tab(kv.url())) {
			expect(tab.show("maintenance").find("dt:text('Last verified') + dd")).containsText("ago");
			Path away = Files.move(vault, this.directory.resolve("away"));
			// Not even root can follow a link to itself.
			Files.createSymbolicLink(vault, vault);
			List.of("1", "2", "3").forEach((value) -> kv.client.put("a", value));
			expect(tab.find(".notice")).containsText(vault + " cannot be read");
			expect(tab.find(".notice")).not().containsText(Pattern.compile("has no folder|Exception"));

			expect(tab.find(".revision b")).hasText(Long.toString(kv.revision()));
			tab.press("Compact");
			expect(tab.dialog()).containsText("may free nothing");
			tab.agree("Compact");
			expect(tab.find(".toasts")).containsText("kept until the backups have it, or until its space is needed");
			Locator compaction = tab.find(".task:has-text('Compaction')");
			expect(compaction).containsText("still takes space");

			Files.delete(vault);
			Files.move(away, vault);
			expect(compaction).not().containsText("still takes space");
		}
	}

	@Test
	void theGaugeLeavesOutWhatADefragmentationWouldRelease() {
		int quotaBytes = 8 << 20;
		StoreOptions store = StoreOptions.builder().dataDirectory(this.directory).quotaBytes(quotaBytes).build();
		byte[] value = new byte[1 << 20];
		new SplittableRandom(1).nextBytes(value);
		try (ConsoleServer kv = new ConsoleServer(ConsoleServer.options().store(store), false);
				Tab tab = new Tab(kv.url())) {
			// RocksDB releases some of the space by itself, at any time.
			while (kv.server.status().space().size() < quotaBytes / 2) {
				kv.server.store().put("a", ByteString.copyFrom(value), Duration.ofSeconds(30));
				kv.server.store()
					.compact(CompactionRequest.newBuilder().setRevision(kv.revision()).setPhysical(true).build())
					.join();
			}
			// The quota counts the value, and a buffer of up to 1 MB for the metadata.
			expect(tab.show("overview").find(".gauges > div").first())
				.containsText(Pattern.compile("\\s(1\\.\\d|2\\.0) MB of 8\\.0 MB"));
			expect(tab.find(".bar.bad")).hasCount(0);
			expect(tab.find(".top .state")).hasText("Healthy");
		}
	}

	@Test
	void oneDisarmCoversAllMembers() throws Exception {
		try (ConsoleServer kv = new ConsoleServer(); Tab tab = new Tab(kv.url())) {
			for (int member = 1; member <= 3; member++) {
				kv.post("maintenance/alarm",
						"{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\",\"memberID\":" + member + "}");
			}
			expect(tab.show("maintenance").row("NOSPACE")).containsText("1, 2, 3");
			tab.press("Disarm");
			tab.agree("Disarm");
			expect(tab.find(".top .state")).hasText("Healthy");
			kv.client.put("a", "1");
		}
	}

}
