package dev.kvserver.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.server.KvInterceptors;
import dev.kvserver.server.extension.KvServerExtensions;
import dev.kvserver.server.options.AuthOptions;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.browser.Tab.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Logins, permissions, other origins, and hostile data. */
class SafetyTests {

	private static final String MARKUP = "<img src=x onerror=console.error(1)>";

	@AutoClose
	private final ConsoleServer kv = new ConsoleServer(ConsoleServer.withUsers(), false);

	private final Tab tab = new Tab(this.kv.url());

	@AfterEach
	void closeTab() {
		this.tab.close();
	}

	@Test
	void withoutALoginNoScreenShowsAnythingAndTheTokenIsNotStored() {
		this.tab.mayFail("inspect/overview", "auth/authenticate");
		for (String screen : Tab.SCREENS) {
			expect(this.tab.show(screen).find("kv-login form")).isVisible();
			expect(this.tab.find(".frame")).hasCount(0);
		}
		this.tab.field("User").fill("root");
		this.tab.enter("Password", "wrong");
		expect(this.tab.find("kv-login")).containsText("The name or the password is wrong");
		this.tab.logIn("root").loaded("overview");
		assertThat(this.tab.page.context().storageState()).isEqualTo("{\"cookies\":[],\"origins\":[]}");
		assertThat(this.tab.page.evaluate("sessionStorage.length")).isEqualTo(0);
		this.tab.show("keys?key=a").editor().fill("draft");
		this.tab.show("overview").loaded("overview").press("Log out");
		expect(this.tab.dialog()).containsText("unsaved changes of 1 key");
		this.tab.agree("Discard and log out");
		expect(this.tab.find(".frame")).hasCount(0);
		expect(this.tab.logIn("root").find("kv-chart canvas")).hasCount(2);
		this.tab.press("Log out");
		expect(this.tab.find(".frame")).hasCount(0);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void loggingOutSaysHowLongTheTokenLives(boolean signed, @TempDir Path directory) throws IOException {
		Path key = Files.writeString(directory.resolve("key"), "k".repeat(32));
		AuthOptions auth = ConsoleServer.withUsers()
			.build()
			.auth()
			.toBuilder()
			.token(signed ? "jwt,sign-method=HS256,priv-key=" + key : "simple")
			.tokenTimeToLive(Duration.ofMinutes(7))
			.build();
		try (ConsoleServer own = new ConsoleServer(ConsoleServer.options().auth(auth), false);
				Tab other = new Tab(own.url())) {
			other.logIn("root").press("Log out");
			expect(other.find(".toasts")).containsText(Pattern
				.compile("stays valid until " + (signed ? ".*\\d\\d:\\d\\d" : "it has not been used for 7 min")));
			expect(other.find("kv-login form")).isVisible();
			assertThat(other.find(".toasts")
				.evaluate("(toasts) => Number(getComputedStyle(toasts).zIndex)"
						+ " > Number(getComputedStyle(document.querySelector('.cover')).zIndex)"))
				.as("above the login")
				.isEqualTo(true);
		}
	}

	@Test
	void aRestrictedUserSeesOnlyItsRanges() {
		Shop.open(this.kv.client);
		this.tab.logIn("editor");
		for (String screen : Tab.SCREENS) {
			assertThat(this.tab.show(screen).loaded(screen).main().innerText()).as(screen)
				.doesNotContain("stock", "registry", "payments", "invoices", "mx.example.org", "2026-1");
		}
		for (String route : List.of("locks", "history?prefix=stock/", "history?prefix=stock/&view=deleted",
				"keys?search=stock")) {
			this.tab.show("overview").loaded("overview");
			expect(this.tab.show(route).main()).containsText("Nothing in your ranges");
		}
		expect(this.tab.show("keys").row("All keys").locator(".count")).hasText("6");
		this.tab.enter("Search", "e");
		expect(this.tab.find(".matches a")).hasCount(6);
		expect(this.tab.show("keys?key=config/orders/limits/timeout").editor()).hasText("5s");
		expect(this.tab.main()).not().containsText("Review and save");
		expect(this.tab.mayFail("kv/range").show("keys?key=stock/sku-4100").main()).containsText("do not allow this");
		expect(this.tab.show("live").main()).containsText("Waiting for changes");
		List.of("stock/sku-1", "flags/new").forEach((key) -> this.kv.client.put(key, "1"));
		expect(this.tab.find(".change a")).hasText("flags/new");
	}

	@Test
	void aUserBehindAGuardSeesNoTotalsAndOpensItsPrefix() {
		this.kv.client.put("flags/beta", "on");
		this.kv.server.stopListening();
		this.kv.server.listen(KvServerExtensions.builder()
			.interceptors(List.of(KvInterceptors.guard((effect) -> effect.isWithin("flags/"))))
			.build());
		expect(this.tab.mayFail("inspect/children").logIn("root").main())
			.containsText("the application restricts them");
		expect(this.tab.main()).not().containsText("Heap");
		this.tab.find(".tile:has-text('Keys')").click();
		this.tab.loaded("keys").enter("Prefix", "flags/");
		expect(this.tab.row("beta")).containsText("on");
	}

	@Test
	void aDraftSurvivesTheEndOfALogin() {
		try (Tab root = new Tab(this.kv.url()).logIn("root")) {
			addUser(root, "guest", "flags");
			this.tab.logIn("guest").mayFail("").show("keys?key=flags/beta").editor().fill("draft");
			this.tab.press("Review and save");
			expect(this.tab.dialog()).isVisible();
			root.press(root.row("guest"), "Password");
			root.field("Password").fill("next");
			root.agree("Change");
		}
		expect(this.tab.find("kv-login")).containsText("your user or its password was changed");
		expect(this.tab.dialog()).hasCount(0);
		this.tab.enter("Password", "next");
		expect(this.tab.find("kv-login")).hasCount(0);
		EditingTests.save(this.tab);
		assertThat(this.kv.get("flags/beta")).isEqualTo("draft");
	}

	@Test
	void liveStopsAndIsEmptiedWhenTheLoginEnds() {
		try (Tab root = new Tab(this.kv.url()).logIn("root")) {
			addUser(root, "guest", "flags");
			this.tab.logIn("guest").mayFail("").show("live").loaded("live");
			this.kv.client.put("flags/beta", "seen");
			expect(this.tab.row("flags/beta")).containsText("seen");
			root.press(root.row("guest"), "Password");
			root.field("Password").fill("next");
			root.agree("Change");
		}
		expect(this.tab.find("kv-login")).containsText("your user or its password was changed");
		expect(this.tab.main()).isEmpty();
		Waiting.await("the end of the watch").until(() -> this.kv.server.status().watches().watchers() == 0);
		this.tab.enter("Password", "next");
		this.tab.loaded("live");
		this.kv.client.put("flags/beta", "again");
		expect(this.tab.row("flags/beta")).containsText("again");
	}

	@Test
	void grantingToReadTakesWritingAwayOrSaysWhyNot() {
		this.tab.logIn("root").show("access").press("Add role");
		this.tab.field("Name").fill("warehouse");
		this.tab.agree("Add");
		grant("READWRITE", "stock/");
		grant("READ", "stock/v");
		expect(this.tab.find(".toasts"))
			.containsText("The role may read the prefix stock/v. It may still read and write the prefix stock/.");
		grant("READ", "stock/");
		expect(this.tab.row("warehouse").locator(".badge"))
			.hasText(new String[] { "read the prefix stock/", "read the prefix stock/v" });
	}

	@Test
	void rootChangesAccessAndAsksWhoCanWrite() {
		this.tab.logIn("root").show("access").press("Add role");
		this.tab.field("Name").fill("warehouse");
		this.tab.agree("Add");
		grant("WRITE", "stock/");
		addUser(this.tab, "clerk", "warehouse");
		this.kv.client.put("stock/visible", "1");
		this.kv.client.put("stock/hidden", "1");
		grant("READ", "stock/v");
		try (Tab clerk = new Tab(this.kv.url()).logIn("clerk")) {
			expect(clerk.show("keys?prefix=stock/").find("kv-folder header")).containsText("1 key");
			expect(clerk.find("kv-folder header")).not().containsText("Delete");
			grant("READ", "stock/");
			expect(this.tab.row("warehouse").last()).containsText("read and write the prefix stock/");
		}
		Locator users = this.tab.show("access?key=stock/1").find(".card:has-text('Who can write') td b");
		expect(users).hasText(new String[] { "clerk", "root" });
		this.tab.press("Revoke read and write the prefix stock/");
		expect(this.tab.dialog()).containsText("This affects clerk");
		this.tab.agree("Revoke");
		expect(users).hasText(new String[] { "root" });
		expect(this.tab.row("declared in the settings").locator("b"))
			.hasText(new String[] { "editor", "root", "flags" });
		expect(this.tab.row("declared in the settings").locator("button")).hasCount(0);
	}

	private void grant(String type, String prefix) {
		this.tab.press(this.tab.find(".card:has(h2:text-is('Roles')) tr:has-text('warehouse')"), "Grant");
		this.tab.field("Permission").selectOption(type);
		this.tab.dialog().locator("[name=key]").fill(prefix);
		this.tab.agree("Grant");
		expect(this.tab.main()).containsText("the prefix " + prefix);
	}

	private static void addUser(Tab root, String name, String role) {
		root.show("access").press("Add user");
		root.field("Name").fill(name);
		root.field("Password").fill(name);
		root.agree("Add");
		root.press(root.row(name), "Grant");
		root.field("Role").selectOption(role);
		root.agree("Grant");
	}

	@Test
	void aReadOnlyConsoleOffersNoChange() {
		try (ConsoleServer readOnly = new ConsoleServer(ConsoleServer.options(), true);
				Tab viewer = new Tab(readOnly.url())) {
			Shop.open(readOnly.client);
			for (String screen : Tab.SCREENS) {
				assertThat(viewer.show(screen).loaded(screen).find("main button").allInnerTexts()).as(screen)
					.isSubsetOf("Export", "Refresh", "Pause", "Download");
			}
		}
	}

	@Test
	void aPageOfAnotherOriginCanNeitherWriteNorFrameTheConsole() {
		try (ConsoleServer open = new ConsoleServer();
				BrowserContext other = requireNonNull(this.tab.page.context().browser()).newContext()) {
			Page page = other.newPage();
			page.navigate("http://127.0.0.1:" + this.kv.server.port() + "/version");
			assertThat(page.evaluate("""
					async (url) => {
						const body = '{"success":[{"request_put":{"key":"YQ=="}}]}';
						await fetch(`${url}api/kv/txn`, { method: 'POST', mode: 'no-cors', body }).catch(() => {});
						const frame = Object.assign(document.createElement('iframe'), { src: url });
						await new Promise((loaded) => (document.body.appendChild(frame).onload = loaded));
						const overview = fetch(`${url}api/inspect/overview`, { method: 'POST' });
						return overview.then(() => 'read', () => 'refused');
					}""", open.url())).isEqualTo("refused");
			assertThat(open.get("a")).isNull();
			assertThat(page.frames().get(1).locator("kv-console").count()).isZero();
		}
	}

	@Test
	void markupAndInvalidBytesAreShownAsText() {
		ByteString key = ByteString.copyFromUtf8(MARKUP + "/../%2F&#+\u202e\\").concat(ByteString.fromHex("ff00"));
		String shown = MARKUP + "/../%2F&#+\\xe2\\x80\\xae\\\\\\xff\\x00";
		try (ConsoleServer hostile = new ConsoleServer(ConsoleServer.options().name(MARKUP), false);
				Tab viewer = new Tab(hostile.url())) {
			expect(viewer.show("live").main()).containsText("Waiting for changes");
			hostile.client.txn(TxnRequest.newBuilder().addSuccess(Requests.putOp(key, key, 0)).build());
			expect(viewer.find(".change a")).hasText(shown);
			viewer.find(".change a").click();
			expect(viewer.find(".detail h2")).hasText(shown);
			expect(viewer.editor()).containsText("ff 00");
			addMarkup(hostile, viewer);
			for (String layout : List.of("caches/values/*/a", "sessions/*/data/a")) {
				hostile.client.put(layout.replace("*", MARKUP), MARKUP);
			}
			for (String screen : Tab.SCREENS) {
				if (!screen.equals("live")) {
					expect(viewer.show(screen).loaded(screen).main()).containsText(MARKUP);
					expect(viewer.find("main img")).hasCount(0);
				}
			}
		}
	}

	@Test
	void hugeKeysAndValuesDoNotFreezeThePage() {
		ByteString huge = ByteString.fromHex("ff".repeat(1_000_000));
		this.kv.client.txn(TxnRequest.newBuilder().addSuccess(Requests.putOp(huge, ByteString.EMPTY, 0)).build());
		this.kv.client.put("/".repeat(4_000), "deep");
		this.kv.client.put("nested.json", "[".repeat(50_000) + "]".repeat(50_000));
		this.kv.client.put("open.json", "[" + "\"\\".repeat(400_000));
		this.kv.client.put("config/a.properties", "a" + " ".repeat(100_000) + "b\u2028c\rd=e");
		this.tab.logIn("root").show("keys").find("a.entry:has-text('xff')").click();
		expect(this.tab.main()).containsText("This key is too long for a link");
		expect(this.tab.show("keys?key=" + "/".repeat(4_000)).editor()).hasText("deep");
		expect(this.tab.find(".detail h2 a")).hasCount(32);
		expect(this.tab.show("keys?view=versions&key=nested.json").find(".gap")).hasText("98,999 more lines");
		expect(this.tab.show("keys?view=versions&key=open.json").find("ins")).hasCount(1);
		expect(this.tab.show("configuration?format=files&application=a").row("config/a.properties")).isVisible();
	}

	@Test
	void hostileDocumentsAndDifferencesDoNotFreezeThePage() {
		this.kv.client.put("config/a.yml",
				"a: &a [" + "{},".repeat(10_000) + "]\nb: [" + "{<<: *a},".repeat(10_000) + "]");
		this.kv.client.put("replaced", "a\n".repeat(500_000));
		this.kv.client.put("replaced", "b\n".repeat(500_000));
		this.kv.client.put("grown", "a");
		this.kv.client.put("grown", "\n".repeat(1_000_000));
		this.tab.logIn("root").show("keys?key=config/a.yml").editor().press("Enter");
		this.tab.press("Review and save");
		expect(this.tab.dialog()).containsText("This cannot be checked as YAML: It is too large");
		expect(this.tab.show("keys?view=versions&key=replaced").find("del")).hasCount(1_000);
		expect(this.tab.show("keys?view=versions&key=grown").find("del")).hasText("a");
	}

	@Test
	void secretsAreRecognizedInValues() {
		List<String> secrets = List.of("{\"secretKey\":\"abc\"}", "aws_secret_access_key=abc", "private_key: abc",
				"password  = abc", "redis://:pw@h", "<password>x</password>");
		secrets.forEach((value) -> this.kv.client.put("a" + secrets.indexOf(value), value));
		this.kv.client.put("b", "http://host:80/a@b");
		Locator excerpts = this.tab.logIn("root").show("keys").find(".excerpt");
		expect(excerpts.last()).hasText("http://host:80/a@b");
		assertThat(excerpts.allInnerTexts()).filteredOn((text) -> text.contains("••••")).hasSameSizeAs(secrets);
	}

	private static void addMarkup(ConsoleServer kv, Tab tab) {
		kv.client.put("config/application/" + MARKUP, MARKUP);
		new KvServices(kv.client).register(MARKUP, KvServiceInstance.of("a:1").withMetadata(Map.of(MARKUP, MARKUP)));
		KvElection.join(kv.client, "", MARKUP, MARKUP, Duration.ofSeconds(10), Duration.ofSeconds(20), (leadership) -> {
		});
		tab.show("access").press("Add role");
		tab.field("Name").fill(MARKUP);
		tab.agree("Add");
	}

}
