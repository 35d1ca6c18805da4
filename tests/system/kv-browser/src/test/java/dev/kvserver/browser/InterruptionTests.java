package dev.kvserver.browser;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import dev.kvserver.server.options.KvServerOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static dev.kvserver.browser.Tab.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Changes during which a response is lost, or the store is replaced. */
class InterruptionTests {

	private static final String LOST = "The server does not respond";

	@AutoClose
	private ConsoleServer kv = new ConsoleServer();

	private final Tab tab = new Tab(this.kv.url()).mayFail("");

	@AfterEach
	void closeTab() {
		this.tab.close();
	}

	@Test
	void aDraftDoesNotOverwriteTheSameRevisionOfAnotherStore() {
		long revision = this.kv.client.put("motto", "first");
		this.tab.show("keys?key=motto").editor().fill("mine");
		// The page must not notice the new store before it saves.
		this.tab.page.route("**/api/kv/range", (route) -> route.abort());
		int port = this.kv.server.port();
		this.kv.close();
		this.kv = new ConsoleServer(KvServerOptions.builder(), false, port);
		assertThat(this.kv.client.put("motto", "theirs")).isEqualTo(revision);
		EditingTests.save(this.tab);
		assertThat(this.kv.get("motto")).isEqualTo("theirs");
		this.tab.page.unrouteAll();
		expect(this.tab.main()).containsText("Someone else has changed this key");
		expect(this.tab.find("del, ins")).hasText(new String[] { "first", "theirs" });
		this.tab.press("Continue with my text");
		EditingTests.save(this.tab);
		assertThat(this.kv.get("motto")).isEqualTo("mine");
	}

	@Test
	void aSaveIsRepeatedAfterItsResponseWasLost() {
		saveAndLoseTheResponse();
		this.tab.agree("Save");
		expect(this.tab.find(".toasts")).hasText("Saved in revision 3.");
		assertThat(this.kv.server.status().revision()).isEqualTo(3);
	}

	@Test
	void theEditorRecognizesItsOwnChange() {
		saveAndLoseTheResponse();
		this.tab.agree("Cancel");
		expect(this.tab.find("kv-value button:text-is('Discard')")).isDisabled();
		expect(this.tab.main()).not().containsText("Someone else");
		expect(this.tab.editor()).hasText("mine");
	}

	@Test
	void anUndoContinuesAfterAResponseWasLost() {
		IntStream.range(0, 300).forEach((i) -> this.kv.client.put("orders/" + i, "order " + i));
		Map<ByteString, ByteString> before = this.kv.all("orders/");
		this.kv.client.deleteAll("orders/");
		this.tab.show("history").press(this.tab.row("more keys"), "Undo");
		expect(this.tab.dialog()).containsText("its 3 transactions");
		loseTheResponseToWrite(2);
		this.tab.press("Undo");
		expect(this.tab.dialog()).containsText(LOST);
		assertThat(this.kv.all("orders/")).hasSize(256);
		this.tab.agree("Undo");
		expect(this.tab.find(".toasts")).hasText("300 keys written.");
		assertThat(this.kv.all("orders/")).isEqualTo(before);
	}

	private void saveAndLoseTheResponse() {
		this.kv.client.put("motto", "first");
		this.tab.show("keys?key=motto").editor().fill("mine");
		loseTheResponseToWrite(1);
		this.tab.press("Review and save");
		this.tab.press(this.tab.dialog(), "Save");
		expect(this.tab.dialog()).containsText(LOST);
		assertThat(this.kv.get("motto")).isEqualTo("mine");
	}

	private void loseTheResponseToWrite(int number) {
		AtomicInteger writes = new AtomicInteger();
		this.tab.page.route("**/api/kv/txn", (route) -> {
			if (requireNonNull(route.request().postData()).contains("request_put")
					&& writes.incrementAndGet() == number) {
				route.fetch();
				route.abort();
			}
			else {
				route.resume();
			}
		});
	}

}
