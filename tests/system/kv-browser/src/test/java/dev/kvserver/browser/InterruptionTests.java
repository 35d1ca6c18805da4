package dev.kvserver.browser;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Route;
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
		replaceTheStoreWithOneThatCountsFromOne();
		long revision = this.kv.client.put("motto", "first");
		this.tab.show("keys?key=motto").editor().fill("mine");
		// The page must not notice the new store before it saves.
		this.tab.page.route("**/api/kv/range", (route) -> route.abort());
		replaceTheStoreWithOneThatCountsFromOne();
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
		long revision = this.kv.revision();
		this.tab.agree("Save");
		expect(this.tab.find(".toasts")).hasText("Saved in revision " + revision + ".");
		assertThat(this.kv.revision()).isEqualTo(revision);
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

	@Test
	void aDeletionOfAPrefixIsRepeatedAfterItsResponseWasLost() {
		this.kv.client.put("orders/1", "");
		this.kv.client.put("orders/2", "");
		this.tab.show("keys?prefix=orders/").loaded("keys").press("Delete");
		this.tab.field("to confirm").fill("orders/");
		pressAndLoseTheResponse("Delete", "kv/deleterange");
		assertThat(this.kv.all("orders/")).isEmpty();
		this.kv.client.put("orders/3", "");
		this.tab.agree("Delete");
		expect(this.tab.find(".toasts")).hasText("The keys are deleted.");
		assertThat(this.kv.all("orders/")).isEmpty();
	}

	@Test
	void aRevocationAndACompactionAreRepeatedAfterTheirResponsesWereLost() {
		this.kv.client.put("leased", ByteString.EMPTY, this.kv.client.lease(Duration.ofHours(1), (lost) -> {
		}));
		this.tab.show("leases").press("Revoke");
		pressAndLoseTheResponse("Revoke", "lease/revoke");
		this.tab.agree("Revoke");
		assertThat(this.kv.get("leased")).isNull();
		expect(this.tab.find(".revision b")).hasText(Long.toString(this.kv.revision()));
		this.tab.show("maintenance").press("Compact");
		pressAndLoseTheResponse("Compact", "kv/compaction");
		this.tab.agree("Compact");
		assertThat(this.kv.server.status().compactRevision()).isEqualTo(this.kv.revision());
	}

	@Test
	void onlyTheStoreCanSayThatAUserIsAlreadyDeleted() {
		this.tab.show("access").press("Add user");
		this.tab.field("Name").fill("alice");
		this.tab.field("Password").fill("alice");
		this.tab.agree("Add");
		this.tab.press(this.tab.row("alice"), "Delete");
		pressAndLoseTheResponse("Delete", "auth/user/delete");
		// The response of a proxy that has lost its route to the server.
		this.tab.page.route("**/api/auth/user/delete", (route) -> route.fulfill(
				new Route.FulfillOptions().setStatus(404).setContentType("text/plain").setBody("404 page not found")));
		this.tab.press("Delete");
		expect(this.tab.dialog()).containsText("404 page not found");
		this.tab.page.unrouteAll();
		this.tab.agree("Delete");
		expect(this.tab.main()).containsText("No users");
	}

	private void replaceTheStoreWithOneThatCountsFromOne() {
		int port = this.kv.server.port();
		this.kv.close();
		this.kv = new ConsoleServer(KvServerOptions.builder(), false, port);
	}

	private void pressAndLoseTheResponse(String button, String call) {
		this.tab.page.route("**/api/" + call, (route) -> {
			route.fetch();
			route.abort();
		});
		this.tab.press(button);
		expect(this.tab.dialog()).containsText(LOST);
		this.tab.page.unrouteAll();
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
