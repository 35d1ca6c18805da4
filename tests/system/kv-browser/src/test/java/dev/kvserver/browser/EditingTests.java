package dev.kvserver.browser;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.options.FilePayload;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.client.lease.KvOwnership;

import static dev.kvserver.browser.Tab.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Changing keys. */
class EditingTests {

	@AutoClose
	private final ConsoleServer kv = new ConsoleServer();

	private final Tab tab = new Tab(this.kv.url());

	@AfterEach
	void closeTab() {
		this.tab.close();
	}

	@Test
	void aKeyIsCreatedChangedAndDeletedAndTheTreeFollows() {
		expect(this.tab.show("keys").main()).containsText("The store is empty");
		this.tab.press("New key");
		this.tab.enter("Key", "flags/beta");
		this.tab.editor().fill("off");
		save(this.tab);
		expect(this.tab.find("[role=treeitem]:has-text('flags/')")).containsText("13 B");
		this.tab.editor().fill("on");
		this.tab.press("Review and save");
		expect(this.tab.dialog().locator("del, ins")).hasText(new String[] { "off", "on" });
		assertThat(this.kv.get("flags/beta")).isEqualTo("off");
		this.tab.agree("Save");
		assertThat(this.kv.get("flags/beta")).isEqualTo("on");
		this.kv.client.put("flags/beta", "from outside");
		expect(this.tab.editor()).hasText("from outside");
		this.tab.press("Delete");
		this.tab.agree("Delete");
		expect(this.tab.find("[role=treeitem]")).hasCount(1);
	}

	@Test
	void theSecondOfTwoEditorsOverwritesNothing() {
		this.kv.client.put("motto", "first");
		try (Tab other = new Tab(this.kv.url())) {
			this.tab.show("keys?key=motto").editor().fill("mine");
			this.tab.press("Review and save");
			other.show("keys?key=motto").editor().fill("theirs");
			save(other);
		}
		this.tab.agree("Save");
		expect(this.tab.main()).containsText("Someone else has changed this key");
		expect(this.tab.find("del, ins")).hasText(new String[] { "first", "theirs" });
		expect(this.tab.editor()).hasText("mine");
		assertThat(this.kv.get("motto")).isEqualTo("theirs");
		this.tab.press("Continue with my text");
		this.tab.press("Review and save");
		expect(this.tab.dialog().locator("del, ins")).hasText(new String[] { "theirs", "mine" });
		this.tab.agree("Save");
		assertThat(this.kv.get("motto")).isEqualTo("mine");
	}

	@Test
	void savingKeepsTheLeaseAndAllOtherBytes() {
		String text = "\uFEFFa\r\nb\r\n";
		KvLease lease = this.kv.client.lease(Duration.ofMinutes(1), (lost) -> {
		});
		this.kv.client.put("file", ByteString.copyFromUtf8(text), lease);
		this.tab.show("keys?key=file").editor().press("Control+End");
		this.tab.page.keyboard().type("c");
		save(this.tab);
		assertThat(this.kv.get("file")).isEqualTo(text + "c");
		assertThat(requireNonNull(this.kv.client.get("file")).lease()).isEqualTo(lease.id());
	}

	@Test
	void theDifferenceShowsTheEndOfALongLineAndBothSidesOfALargeChange() {
		this.kv.client.put("line", "x".repeat(5_000) + "old");
		this.kv.client.put("line", "x".repeat(5_000) + "new");
		this.kv.client.put("lines", "old\n".repeat(3_000));
		this.kv.client.put("lines", "new\n".repeat(3_000));
		this.tab.show("keys?view=versions&key=line");
		expect(this.tab.find("del, ins")).containsText(new String[] { "xold", "xnew" });
		this.tab.show("keys?view=versions&key=lines");
		expect(this.tab.find("del")).hasCount(1_000);
		expect(this.tab.find("ins")).hasCount(1_000);
	}

	@Test
	void theDifferenceShowsTheFirstAndTheLastChangeOfALongLine() {
		this.kv.client.put("line", "x".repeat(3_000) + "one" + "y".repeat(5_000) + "two" + "z".repeat(3_000));
		this.kv.client.put("line", "x".repeat(3_000) + "ONE" + "y".repeat(5_000) + "TWO" + "z".repeat(3_000));
		this.tab.show("keys?view=versions&key=line");
		expect(this.tab.find("ins")).hasText(Pattern.compile("^…x+ONEy+ … 3,406 more characters … y+TWOz+…$"));
	}

	@Test
	void formatsAreChecked() {
		this.kv.client.put("binary", ByteString.fromHex("ff00"));
		this.kv.client.put("json", "{\"id\":9007199254740993}");
		expect(this.tab.show("keys?key=binary").editor()).hasText("ff 00");
		this.tab.editor().fill("ff 0");
		this.tab.press("Review and save");
		expect(this.tab.main()).containsText("two hexadecimal digits");
		this.tab.editor().fill("fe 01 02");
		save(this.tab);
		assertThat(this.kv.all("binary")).containsValue(ByteString.fromHex("fe0102"));
		this.tab.show("keys?key=json").press("Indent");
		expect(this.tab.editor()).containsText("\"id\": 9007199254740993");
		this.tab.editor().fill("a: [");
		for (String format : List.of("JSON", "YAML")) {
			this.tab.field("Format").selectOption(format.toLowerCase(Locale.ROOT));
			this.tab.press("Review and save");
			expect(this.tab.dialog()).containsText("This is not valid " + format);
			this.tab.agree("Cancel");
		}
	}

	@Test
	void anExportIsImportedUnderAnotherPrefixAfterAPreview() throws IOException {
		this.kv.client.put("old/text", "größer");
		this.kv.client.put("old/empty", "");
		this.kv.client.put("old/binary", ByteString.fromHex("ff00"));
		this.kv.client.put("new/text", "before");
		this.tab.show("keys?prefix=old/").press("Export");
		expect(this.tab.dialog()).containsText("3 keys");
		byte[] file = Files.readAllBytes(this.tab.page.waitForDownload(() -> this.tab.agree("Download")).path());
		this.tab.press("Import");
		preview("[1]".getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog()).containsText("neither an export");
		this.tab.field("Other prefix").fill("new/");
		preview(file);
		expect(this.tab.dialog().last()).containsText("This creates 2 keys and changes 1 key, in one transaction");
		assertThat(this.kv.all("new/")).hasSize(1);
		this.tab.agree("Import");
		assertThat(this.kv.all("new/").values()).containsExactlyInAnyOrderElementsOf(this.kv.all("old/").values());
	}

	@Test
	void aListOfKeysWithoutValuesIsNotImported() {
		this.kv.client.put("a", "1");
		this.tab.show("keys").press("Import");
		preview("{\"header\":{},\"kvs\":[{\"key\":\"YQ==\"}]}".getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog().last()).containsText("--keys-only");
		preview("{\"kvs\":[{\"key\":\"YQ==\"},{\"key\":\"Yg==\",\"value\":\"Mg==\"}]}"
			.getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog().last()).containsText("This changes 1 key and creates 1 key");
	}

	@Test
	void releasingALockShowsItsKeyAndLetsTheNextOneIn() throws InterruptedException {
		new KvLocks(this.kv.client, "", Duration.ofSeconds(10)).acquire("report");
		CompletableFuture<KvOwnership> next = new KvLocks(this.kv.client, "", Duration.ofSeconds(10))
			.acquireAsync("report");
		expect(this.tab.show("locks").row("waits")).isVisible();
		this.tab.press("Release");
		expect(this.tab.dialog()).containsText("deletes its 1 key");
		assertThat(next).isNotDone();
		this.tab.agree("Release");
		assertThat(next).succeedsWithin(Duration.ofSeconds(30));
	}

	@Test
	void documentsOfConfigurationFollowTheirProfiles() {
		this.kv.client.put("config/orders.yml", """
				mail: { host: a, ports: [25] }
				---
				spring.config.activate.on-profile: prod & !eu
				mail.host: b
				""");
		this.kv.client.put("config/orders-eu.properties", "# Europe\nmail.host = c\nserver.port: ${p}");
		this.tab.show("configuration?format=files&application=orders&profiles=prod");
		expect(this.tab.find("td b")).hasText(new String[] { "b", "25" });
		this.tab.enter("Profiles", "prod,eu");
		expect(this.tab.find("td b")).hasText(new String[] { "c", "25", "${p}" });
		expect(this.tab.find("del")).hasText("a");
		expect(this.tab.row("server.port")).containsText("only if the application allows expressions");
		this.kv.client.put("config/orders-default.properties", "mail.host=d");
		this.tab.enter("Profiles", "");
		expect(this.tab.row("mail.host").locator("b")).hasText("d");
	}

	@Test
	void scalarsOfYamlStayTextAndMapsAreMerged() {
		this.kv.client.put("config/orders/data",
				"a: &a { day: 2026-01-02 }\nb: { <<: *a }\nc: [1.0, 9007199254740993]");
		expect(this.tab.show("configuration?format=yaml&application=orders").find("td b"))
			.hasText(new String[] { "2026-01-02", "2026-01-02", "1.0", "9007199254740993" });
		expect(this.tab.row("b.day")).isVisible();
	}

	private void preview(byte[] file) {
		this.tab.field("File").setInputFiles(new FilePayload("keys.json", "application/json", file));
		this.tab.press("Preview");
	}

	static void save(Tab tab) {
		tab.press("Review and save");
		tab.agree("Save");
	}

}
