package dev.kvserver.browser;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.options.FilePayload;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.browser.Tab.expect;
import static org.assertj.core.api.Assertions.assertThat;

/** Exporting and importing keys. */
class ImportTests {

	private static final String EXPORT = """
			{"prefix": "", "entries": [{"key": "place", "value": "café"}]}\r
			""";

	/**
	 * What etcdctl prints for the key old/a/b with the value 1, and has left out more.
	 */
	private static final String LIMITED = """
			{"header":{},"kvs":[{"key":"b2xkL2EvYg==","value":"MQ=="}],"more":true,"count":2}""";

	@AutoClose
	private final ConsoleServer kv = new ConsoleServer();

	private final Tab tab = new Tab(this.kv.url());

	@AfterEach
	void closeTab() {
		this.tab.close();
	}

	@Test
	void anExportIsImportedUnderAnotherPrefixAfterAPreview() throws IOException {
		this.kv.client.put("old/text", "größer");
		this.kv.client.put("old/empty", "");
		this.kv.client.put("old/binary", ByteString.fromHex("ff00"));
		this.kv.client.put("new/text", "before");
		this.tab.show("keys?prefix=old/").press("Export");
		expect(this.tab.dialog()).containsText("3 keys");
		byte[] file = this.tab.download();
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
	void aFileWithoutValuesOnlyEmptiesKeysOnRequest() {
		byte[] empty = "{\"kvs\":[{\"key\":\"YQ==\"},{\"key\":\"Yg==\"}]}".getBytes(StandardCharsets.UTF_8);
		this.kv.client.put("a", "1");
		this.tab.show("keys").press("Import");
		preview(empty);
		expect(this.tab.dialog().last()).containsText("--keys-only");
		this.tab.agree("Import");
		assertThat(Stream.of("a", "b").map(this.kv::get)).containsExactly("1", "");
		this.tab.press("Import");
		preview(empty);
		this.tab.field("Also empty").check();
		expect(this.tab.dialog().last()).containsText("This changes 1 key");
		this.tab.agree("Import");
		assertThat(this.kv.get("a")).isEmpty();
	}

	@Test
	void anEmptyValueAmongOthersIsImported() {
		this.kv.client.put("a", "1");
		this.tab.show("keys").press("Import");
		preview("{\"kvs\":[{\"key\":\"YQ==\"},{\"key\":\"Yg==\",\"value\":\"Mg==\"}]}"
			.getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog().last()).containsText("This changes 1 key and creates 1 key");
	}

	@ParameterizedTest
	@ValueSource(strings = { "UTF-8", "UTF-16LE" })
	void aFileOfPowerShellIsImported(Charset charset) {
		this.tab.show("keys").press("Import");
		preview(("\uFEFF" + EXPORT).getBytes(charset));
		expect(this.tab.dialog().last()).containsText("This creates 1 key");
		this.tab.agree("Import");
		assertThat(this.kv.get("place")).isEqualTo("café");
	}

	@Test
	void aFileInLatin1IsRefusedUntilItIsSavedAsUtf8() {
		this.tab.show("keys").press("Import");
		preview(EXPORT.getBytes(StandardCharsets.ISO_8859_1));
		expect(this.tab.dialog().last()).containsText("This file is not UTF-8");
		preview(EXPORT.getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog().last()).containsText("café");
	}

	@Test
	void anExportSaysThatKeysWithALeaseAreNotImported() {
		this.kv.client.put("plain", "1");
		this.kv.client.put("leased", ByteString.EMPTY, this.kv.client.lease(Duration.ofHours(1), (lost) -> {
		}));
		this.tab.show("keys").press("Export");
		expect(this.tab.dialog()).containsText("An import will skip 1 key with a lease");
	}

	@Test
	void aFileThatALimitHasCutShortIsCalledPartial() {
		this.tab.show("keys").press("Import");
		preview(LIMITED.getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog().last()).containsText("This file is partial");
	}

	@Test
	void theOtherPrefixReplacesThatOfTheOutputOfEtcdctl() {
		this.tab.show("keys").press("Import");
		this.tab.field("Other prefix").fill("new/");
		preview(LIMITED.getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog().last()).containsText("new/ replaces old/a/");
		this.tab.agree("Import");
		assertThat(this.kv.get("new/b")).isEqualTo("1");
		this.tab.press("Import");
		this.tab.field("Prefix to replace").fill("old/");
		this.tab.field("Other prefix").fill("new/");
		preview(LIMITED.getBytes(StandardCharsets.UTF_8));
		expect(this.tab.dialog().last()).containsText("new/ replaces old/.");
		this.tab.agree("Import");
		assertThat(this.kv.get("new/a/b")).isEqualTo("1");
	}

	private void preview(byte[] file) {
		this.tab.field("File").setInputFiles(new FilePayload("keys.json", "application/json", file));
		this.tab.press("Preview");
	}

}
