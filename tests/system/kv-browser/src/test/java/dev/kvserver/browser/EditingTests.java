package dev.kvserver.browser;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
	void tabTypesATabAndLeavesTheEditorAfterEscape() {
		this.tab.show("keys?key=table").edit("a");
		expect(this.tab.main()).containsText("press Esc and then Tab");
		this.tab.page.keyboard().press("Tab");
		this.tab.page.keyboard().type("b");
		this.tab.page.keyboard().press("Escape");
		expect(this.tab.editor()).isFocused();
		this.tab.page.keyboard().press("Tab");
		// Without a later control, Firefox keeps the element active while its own bars
		// have the focus.
		expect(this.tab.find("kv-editor .cm-focused")).hasCount(0);
		save(this.tab);
		assertThat(this.kv.get("table")).isEqualTo("a\tb");
	}

	@Test
	void aKeyIsCreatedChangedAndDeletedAndTheTreeFollows() {
		expect(this.tab.show("keys").main()).containsText("The store is empty");
		this.tab.press("New key");
		this.tab.enter("Key", "flags/beta");
		this.tab.edit("off");
		save(this.tab);
		expect(this.tab.find("[role=treeitem]:has-text('flags/')")).containsText("13 B");
		this.tab.edit("on");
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
			this.tab.show("keys?key=motto").edit("mine");
			this.tab.press("Review and save");
			other.show("keys?key=motto").edit("theirs");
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

	@ParameterizedTest
	@ValueSource(strings = { "\r\n", "\n" })
	void typingAtTheEndOfALineKeepsAllLineEnds(String second) {
		this.kv.client.put("file", "port=80\r\nhost=a\rb" + second + "gone\r\nlast\r\n");
		Locator lines = this.tab.show("keys?key=file").editor().locator(".cm-line");
		lines.first().click();
		this.tab.page.keyboard().type("80");
		this.tab.page.keyboard().press("Enter");
		this.tab.page.keyboard().type("new");
		lines.nth(3).click();
		IntStream.rangeClosed(0, "gone".length()).forEach((i) -> this.tab.page.keyboard().press("Delete"));
		save(this.tab);
		assertThat(this.kv.get("file")).isEqualTo("port=8080\r\nnew\r\nhost=a\rb" + second + "gone\r\n");
	}

	@Test
	void enterKeepsTheTabsOfAnIndentation() {
		this.kv.client.put("Makefile", "all:\n\tcc a.c\n    # spaces\n  \tmixed\n\tlast\n");
		Locator lines = this.tab.show("keys?key=Makefile").editor().locator(".cm-line");
		lines.nth(4).click();
		List.of("Home", "Home", "Enter").forEach(this.tab.page.keyboard()::press);
		for (int line = 3; line >= 0; line--) {
			lines.nth(line).click();
			this.tab.page.keyboard().press((line == 3) ? "Shift+Enter" : "Enter");
			this.tab.page.keyboard().type("x");
		}
		save(this.tab);
		assertThat(this.kv.get("Makefile"))
			.isEqualTo("all:\nx\n\tcc a.c\n\tx\n    # spaces\n    x\n  \tmixed\n  \tx\n\n\tlast\n");
	}

	@Test
	void aClosingBraceIsIndentedWithTheTabsOfItsValue() {
		this.kv.client.put("a.json", "{\n\t\"a\": {\n\t\t\"b\": 1\n}");
		this.tab.show("keys?key=a.json").editor().locator(".cm-line").nth(2).click();
		this.tab.page.keyboard().press("Enter");
		this.tab.page.keyboard().type("}");
		save(this.tab);
		assertThat(this.kv.get("a.json")).isEqualTo("{\n\t\"a\": {\n\t\t\"b\": 1\n\t}\n}");
	}

	@Test
	void typingReplacesASelectionOfSeveralLines() {
		this.kv.client.put("file.yml", "a: 1\nb: 2\n");
		this.tab.show("keys?key=file.yml").edit("c: 3");
		save(this.tab);
		assertThat(this.kv.get("file.yml")).isEqualTo("c: 3");
	}

	@Test
	void pastedLinesGetTheLineEndsOfTheValue() {
		this.kv.client.put("file", "a\r\n");
		this.tab.show("keys?key=file").editor().press("Control+End");
		paste("b\nc\r\n");
		save(this.tab);
		assertThat(this.kv.get("file")).isEqualTo("a\r\nb\r\nc\r\n");
	}

	@Test
	void aNewValueKeepsTheLineEndsThatArePasted() {
		this.tab.show("keys?key=file").editor().focus();
		paste("a\r\nb\nc\r\n");
		this.tab.page.keyboard().press("Enter");
		save(this.tab);
		assertThat(this.kv.get("file")).isEqualTo("a\r\nb\nc\r\n\r\n");
	}

	@Test
	void textThatIsPastedOverEverythingKeepsItsLineEnds() {
		this.kv.client.put("file", "a\nb\n");
		this.tab.show("keys?key=file").editor().press("Control+a");
		paste("c\r\nd\r\n");
		expect(this.tab.find("kv-editor")).hasJSProperty("text", "c\r\nd\r\n");
		this.tab.page.keyboard().press("Control+z");
		expect(this.tab.find("kv-editor")).hasJSProperty("text", "a\nb\n");
		List.of("Control+y", "Control+End", "Enter").forEach(this.tab.page.keyboard()::press);
		save(this.tab);
		assertThat(this.kv.get("file")).isEqualTo("c\r\nd\r\n\r\n");
	}

	@Test
	void copiedTextHasItsLineEnds() {
		this.kv.client.put("file", "a\nb\r\nc\nd");
		this.tab.show("keys?key=file").editor().press("Control+Home");
		List.of("ArrowDown", "Control+Shift+End", "Control+c").forEach(this.tab.page.keyboard()::press);
		expect(this.tab.show("keys?key=copy").main()).containsText("Saving creates it");
		this.tab.editor().press("Control+v");
		save(this.tab);
		assertThat(this.kv.get("copy")).isEqualTo("b\r\nc\nd");
	}

	@Test
	void undoAndRedoBringBackEachLineEnd() {
		String mixed = "a\r\nb\nc\r\nd\ne\n";
		this.kv.client.put("file", mixed);
		this.tab.show("keys?key=file").editor().press("Control+End");
		IntStream.range(0, 6).forEach((i) -> this.tab.page.keyboard().press("Backspace"));
		expect(this.tab.find("kv-editor")).hasJSProperty("text", "a\r\nb\n");
		List.of("Control+a", "Delete", "Control+z").forEach(this.tab.page.keyboard()::press);
		expect(this.tab.find("kv-editor")).hasJSProperty("text", "a\r\nb\n");
		IntStream.range(0, 6).forEach((i) -> this.tab.page.keyboard().press("Control+z"));
		expect(this.tab.find("kv-editor")).hasJSProperty("text", mixed);
		IntStream.range(0, 7).forEach((i) -> this.tab.page.keyboard().press("Control+y"));
		expect(this.tab.find("kv-editor")).hasJSProperty("text", "");
		IntStream.range(0, 7).forEach((i) -> this.tab.page.keyboard().press("Control+z"));
		List.of("Control+End", "f").forEach(this.tab.page.keyboard()::press);
		save(this.tab);
		assertThat(this.kv.get("file")).isEqualTo(mixed + "f");
	}

	@Test
	void indentedJsonKeepsItsLineEnd() {
		this.kv.client.put("json", "{\"a\":1}\r\n");
		this.tab.show("keys?key=json").press("Indent");
		this.tab.editor().getByText("\"a\": 1").click();
		List.of("End", "0").forEach(this.tab.page.keyboard()::press);
		save(this.tab);
		assertThat(this.kv.get("json")).isEqualTo("{\r\n  \"a\": 10\r\n}\r\n");
	}

	@Test
	void theDifferenceMarksTheWordsThatHaveChanged() {
		this.kv.client.put("json", "{\"size\": 25, \"on\": true,\n\"name\": \"größer\"}");
		this.kv.client.put("json", "{\"size\": 250, \"on\": true,\n\"name\": \"<b>\",\n\"x\": 1}");
		this.tab.show("keys?key=json&view=versions");
		expect(this.tab.find("del mark")).hasText(new String[] { "25", "größer" });
		expect(this.tab.find("ins mark")).containsText(new String[] { "250", "<b>", "x" });
		expect(this.tab.find("ins"))
			.hasText(new String[] { "{\"size\": 250, \"on\": true,", "\"name\": \"<b>\",", "\"x\": 1}" });
	}

	@Test
	void theReviewShowsThatJsonIsReformatted() {
		this.kv.client.put("json", "{\"a\":1,\"b\":2}");
		this.tab.show("keys?key=json").press("Indent");
		this.tab.editor().getByText("\"b\": 2").click();
		this.tab.page.keyboard().press("End");
		this.tab.page.keyboard().type("0");
		this.tab.press("Review and save");
		expect(this.tab.dialog().locator("del")).hasText("{\"a\":1,\"b\":2}");
		expect(this.tab.dialog().locator("ins")).hasText(new String[] { "{", "\"a\": 1,", "\"b\": 20", "}" });
		this.tab.agree("Save");
		assertThat(this.kv.get("json")).isEqualTo("{\n  \"a\": 1,\n  \"b\": 20\n}");
		expect(this.tab.show("keys?key=json&view=versions").find("ins")).hasCount(4);
	}

	@Test
	void compactJsonIsReviewedAsItIsAndIndentedInTheHistory() {
		this.kv.client.put("json", "{\"a\":1,\"b\":2}");
		this.tab.show("keys?key=json").edit("{\"a\":1,\"b\":3}");
		this.tab.press("Review and save");
		expect(this.tab.dialog().locator("ins")).hasText("{\"a\":1,\"b\":3}");
		expect(this.tab.dialog().locator("mark")).hasText(new String[] { "2", "3" });
		this.tab.agree("Save");
		expect(this.tab.show("keys?key=json&view=versions").find("ins")).hasText("\"b\": 3");
	}

	@Test
	void goingBackClosesADialog() {
		this.kv.client.put("a", "1");
		this.tab.show("overview").loaded("overview").show("keys?key=a");
		expect(this.tab.editor()).hasText("1");
		this.tab.press("Delete");
		expect(this.tab.dialog()).isVisible();
		this.tab.page.evaluate("history.back()");
		this.tab.loaded("overview");
		expect(this.tab.dialog()).hasCount(0);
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
		this.tab.edit("ff 0");
		this.tab.press("Review and save");
		expect(this.tab.main()).containsText("two hexadecimal digits");
		this.tab.edit("fe 01 02");
		save(this.tab);
		assertThat(this.kv.all("binary")).containsValue(ByteString.fromHex("fe0102"));
		this.tab.show("keys?key=json").press("Indent");
		expect(this.tab.editor()).containsText("\"id\": 9007199254740993");
		this.tab.edit("a: [");
		for (String format : List.of("JSON", "YAML")) {
			this.tab.field("Format").selectOption(format.toLowerCase(Locale.ROOT));
			this.tab.press("Review and save");
			expect(this.tab.dialog()).containsText("This is not valid " + format);
			this.tab.agree("Cancel");
		}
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

	private void paste(String text) {
		this.tab.editor().evaluate("""
				(editor, text) => editor.dispatchEvent(Object.assign(new Event('paste', { bubbles: true }),
					{ clipboardData: { getData: () => text } }))""", text);
	}

	static void save(Tab tab) {
		tab.press("Review and save");
		tab.agree("Save");
	}

}
