package dev.kvserver.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static dev.kvserver.browser.Tab.expect;
import static org.assertj.core.api.Assertions.assertThat;

/** Root changes the role of a user whose console is open. Their tokens are JWTs. */
class PermissionTests {

	private final ConsoleServer kv;

	private final Tab root;

	PermissionTests(@TempDir Path directory) throws IOException {
		Path key = Files.writeString(directory.resolve("key"), "key");
		this.kv = new ConsoleServer(ConsoleServer.withUsers("jwt,sign-method=HS256,priv-key=" + key), false);
		this.root = new Tab(this.kv.url()).logIn("root").show("access");
		this.root.press("Add role");
		this.root.field("Name").fill("warehouse");
		this.root.agree("Add");
	}

	@AfterEach
	void close() {
		try (this.kv) {
			this.root.close();
		}
	}

	@Test
	void nobodyIsLoggedOutForTheChangeOfAnotherRole() {
		try (Tab editor = new Tab(this.kv.url()).logIn("editor")) {
			grant("prefix", "stock/");
			this.root.agree("Grant");
			editor.page.route("**/api/inspect/overview",
					(route) -> route.fulfill(new Route.FulfillOptions().setStatus(400)
						.setContentType("application/json")
						.setBody("{\"code\":3,\"message\":\"etcdserver: revision of auth store is old\"}")),
					new Page.RouteOptions().setTimes(2));
			editor.page.waitForResponse((response) -> response.status() == 400, () -> {
			});
			String revision = Long.toString(this.kv.client.put("flags/a", "1"));
			for (Tab tab : new Tab[] { editor, this.root }) {
				expect(tab.find(".revision b")).hasText(revision);
				expect(tab.find("kv-login")).hasCount(0);
			}
		}
	}

	@Test
	void aVoidTokenIsExplainedAndTheLoginReturnsToTheScreen() {
		this.kv.client.put("stock/a", "7");
		grant("all", "");
		this.root.agree("Grant");
		expect(this.root.row("warehouse").locator(".badge")).hasText("read all keys");
		this.root.press("Add user");
		this.root.field("Name").fill("clerk");
		this.root.field("Password").fill("clerk");
		this.root.agree("Add");
		this.root.press(this.root.row("clerk"), "Grant");
		this.root.field("Role").selectOption("warehouse");
		this.root.agree("Grant");
		try (Tab clerk = new Tab(this.kv.url()).logIn("clerk").mayFail("")) {
			expect(clerk.show("keys?key=stock/a").editor()).hasText("7");
			this.root.press(this.root.row("clerk"), "Password");
			this.root.field("Password").fill("next");
			this.root.agree("Change");
			expect(clerk.find("kv-login")).containsText(Pattern.compile("(was|were) changed"));
			clerk.enter("Password", "next");
			expect(clerk.editor()).hasText("7");
		}
	}

	@Test
	void theUserSaysWhatATrailingStarMeans() {
		grant("prefix", "app/*");
		this.root.press("Grant");
		assertThat(this.root.dialog().locator("input:invalid").count()).as("unanswered").isEqualTo(2);
		this.root.field("Any ending: grant the prefix app/").check();
		this.root.agree("Grant");
		grant("key", "app/*");
		this.root.field("A part of the key: grant the key app/*").check();
		this.root.agree("Grant");
		grant("key", "*");
		this.root.field("Any ending: grant all keys").check();
		this.root.agree("Grant");
		expect(this.root.row("warehouse").locator(".badge"))
			.hasText(new String[] { "read all keys", "read the prefix app/", "read the key app/*" });
	}

	private void grant(String scope, String key) {
		this.root.press(this.root.row("warehouse"), "Grant");
		this.root.field("Applies to").selectOption(scope);
		if (!key.isEmpty()) {
			this.root.dialog().locator("[name=key]").fill(key);
		}
	}

}
