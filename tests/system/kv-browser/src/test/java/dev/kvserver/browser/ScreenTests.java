package dev.kvserver.browser;

import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

import com.deque.html.axecore.playwright.AxeBuilder;
import com.google.gson.Gson;
import com.google.gson.JsonParser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.console.internal.KvConsole;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.browser.Tab.expect;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Each screen with the data of a shop, which no test changes. */
class ScreenTests {

	@AutoClose
	private static final ConsoleServer kv = new ConsoleServer();

	@AutoClose
	private final Tab tab = new Tab(kv.url());

	@BeforeAll
	static void openShop() {
		Shop.open(kv.client);
	}

	@Test
	void theRootLeadsToTheOverview() {
		this.tab.page.navigate(kv.url().replace(KvConsole.PATH, "/"));
		expect(this.tab.find(".top")).containsText("Healthy");
		expect(this.tab.row("default")).containsText("leader");
		expect(this.tab.find("a.tile").first()).containsText(Long.toString(kv.server.status().keys()));
		expect(this.tab.find(".gauges")).containsText("Heap of the store");
		expect(this.tab.find("kv-chart canvas")).hasCount(2);
		expect(this.tab.show("nope").main()).containsText("There is no such screen");
		expect(this.tab.show("overview").find("kv-chart canvas")).hasCount(2);
		whileReading(() -> this.tab.find(".legend")
			.allInnerTexts()
			.toString()
			.matches("(?s).*Reads\\s+[1-9].*Read\\s+\\d.*"));
	}

	@Test
	void aSingleServerShowsNothingAboutElectionsAndFormats() {
		expect(this.tab.show("overview").find(".tile").first()).containsText("default");
		expect(this.tab.main()).not().containsText(Pattern.compile("tolerated|term \\d|level \\d"));
	}

	@Test
	void theMarkOfThisMemberStaysOnOneLine() {
		try (ConsoleServer named = new ConsoleServer(ConsoleServer.options().name("sample-app"), false);
				Tab other = new Tab(named.url())) {
			Locator mark = other.show("overview").page.getByText("this one");
			for (int width : List.of(1360, 1100, 350)) {
				other.page.setViewportSize(width, 800);
				assertThat(mark.evaluate("(text) => text.getClientRects().length")).as("lines").isEqualTo(1);
			}
		}
	}

	@Test
	void locksShowWhoHoldsAndWhoWaits() {
		this.tab.show("locks?prefix=leaders/");
		KvEntry oldest = Collections.min(kv.client.getAll("leaders/"), Comparator.comparing(KvEntry::createRevision));
		expect(this.tab.row("leads")).containsText("checkout-0");
		expect(this.tab.row("leads").locator("td.number")).hasText(Long.toString(oldest.createRevision()));
		expect(this.tab.row("leads").locator("kv-time-left")).hasText(Pattern.compile("\\d+ (s|min)"));
		expect(this.tab.row("waits")).containsText(new String[] { "checkout-1", "checkout-2" });
		this.tab.enter("Prefix", "locks/");
		expect(this.tab.find("tbody .badge"))
			.hasText(new String[] { "holds, read", "holds, read", "holds", "holds", "waits", "holds", "waits" });
		expect(this.tab.find(".first small")).hasText(new String[] { "read-write lock", "semaphore of 2", "lock" });
		expect(this.tab.row(":" + ProcessHandle.current().pid())).hasCount(7);
	}

	@Test
	void leasesAndServicesAreListed() {
		this.tab.show("leases");
		expect(this.tab.row("payments/10.42.0.44:9090")).containsText("1 min");
		this.tab.show("services");
		expect(this.tab.find(".first small")).hasText(new String[] { "3 instances", "2 instances" });
		expect(this.tab.row("10.42.1.26:9090")).containsText("zone=eu-west-1b");
	}

	@Test
	void configurationShowsTheKeysOfTheStrongestSourceFirst() {
		this.tab.show("configuration?application=orders&profiles=prod");
		expect(this.tab.row("limits/").locator("a")).hasText(new String[] { "config/orders,prod/limits/timeout",
				"config/application,prod/limits/pool-size", "config/orders/limits/poolSize",
				"config/orders/limits/timeout", "config/application/limits/pool-size" });
		expect(this.tab.row("database/password")).not().containsText("hunter2");
	}

	@ParameterizedTest
	@ValueSource(strings = { "key-value", "yaml", "properties", "files" })
	void hintOfAnEmptyConfigurationSetsAKeyOfThatApplication(String format) {
		try (ConsoleServer empty = new ConsoleServer(); Tab other = new Tab(empty.url())) {
			other.show("configuration?application=billing&prefix=settings/&format=" + format);
			String[] words = requireNonNull(other.find(".empty code").textContent()).split(" ", 4);
			assertThat(words[2]).startsWith("settings/billing");
			empty.client.put(words[2], words[3].replace("'", ""));
			expect(other.row("greeting")).containsText("hello");
		}
	}

	@Test
	void hintOfALockHasThePrefixAndQuotesItForAShell() {
		expect(this.tab.show("locks?prefix=jobs/").find(".empty code")).hasText("etcdctl lock jobs/example");
		expect(this.tab.show("locks?prefix=$(a)'").find(".empty code")).hasText("etcdctl lock '$(a)'\\''example'");
	}

	@ParameterizedTest
	@ValueSource(strings = { "sample-app", "checkout-service-7d9f8b6c5d-x2x9k.eu-west-1.compute.internal" })
	void tilesCutOffNoText(String name) {
		try (ConsoleServer named = new ConsoleServer(ConsoleServer.options().name(name), false);
				Tab other = new Tab(named.url())) {
			expect(other.show("overview").find(".tiles")).containsText(name);
			for (int width : List.of(1360, 1220, 350)) {
				other.page.setViewportSize(width, 800);
				assertThat(other.find(".tile, .tile *")
					.evaluateAll("(all) => all.filter((each) => each.scrollWidth > each.clientWidth).length"))
					.isEqualTo(0);
			}
		}
	}

	@Test
	void loadShowsPrefixesAndWatchers() {
		this.tab.show("load");
		expect(this.tab.find(".card:has-text('Large prefixes') tbody tr").first()).containsText("orders/");
		expect(this.tab.row("the prefix flags/")).containsText("this application");
		whileReading(() -> this.tab.find(".card:has-text('Hot prefixes') tbody tr:has-text('stock/')").count() > 0);
	}

	@Test
	void onAPhoneATappedKeyComesIntoView() {
		this.tab.page.setViewportSize(375, 600);
		this.tab.show("keys?prefix=flags/").find("[role=treeitem]:has-text('dark-mode')").last().click();
		expect(this.tab.editor()).hasText("on");
		expect(this.tab.editor().locator(".cm-line")).isInViewport();
	}

	@Test
	void searchFindsNamesAndValues() {
		this.tab.show("keys").enter("Search", "DARK");
		expect(this.tab.find(".matches a")).containsText(new String[] { "flags/dark-mode" });
		this.tab.enter("Search", "team-checkout");
		expect(this.tab.main()).containsText("No key matches");
		this.tab.field("and values").check();
		this.tab.find(".matches a").click();
		expect(this.tab.editor()).containsText("\"percent\": 25");
	}

	@ParameterizedTest
	@ValueSource(strings = { "pod", "deployment", "lease", "secret", "configmap", "service", "node" })
	void kubernetesObjectIsDecodedAsKubectlShowsIt(String kind) {
		Object json = this.tab.show("keys").page.evaluate("""
				async (value) => {
					const { decodeKubernetes } = await import('./js/data/kubernetes.js');
					return JSON.stringify(await decodeKubernetes(atob(value)));
				}""", Base64.getEncoder().encodeToString(Shop.kubernetes(kind + ".bin").toByteArray()));
		// Gson leaves out the members that are null.
		String expected = new Gson().toJson(JsonParser.parseString(Shop.kubernetes(kind + ".json").toStringUtf8()));
		assertThat(JsonParser.parseString((String) json)).isEqualTo(JsonParser.parseString(expected));
	}

	@Test
	void kubernetesObjectIsNotEditableAndASecretIsMasked() {
		this.tab.show("keys?key=/registry/deployments/shop/web");
		expect(this.tab.editor()).containsText("kind: Deployment");
		expect(this.tab.main()).not().containsText("Review and save");
		this.tab.show("keys?key=/registry/secrets/shop/database");
		expect(this.tab.main()).containsText("This looks like a secret");
		this.tab.press("Reveal");
		expect(this.tab.editor()).containsText("kind: Secret");
	}

	@Test
	void theTreeWorksWithTheKeyboard() {
		this.tab.show("keys").loaded("keys");
		this.tab.row("All keys").focus();
		List.of("End", "ArrowRight").forEach(this.tab.page.keyboard()::press);
		expect(this.tab.find("[role=treeitem]:has-text('sku-4100')")).isVisible();
		List.of("ArrowDown", "ArrowDown", "Enter").forEach(this.tab.page.keyboard()::press);
		expect(this.tab.editor()).hasText("39");
		List.of("ArrowLeft", "ArrowLeft").forEach(this.tab.page.keyboard()::press);
		expect(this.tab.find("[role=treeitem]:has-text('sku-4100')")).hasCount(0);
	}

	@Test
	void aLargeFolderHasPagesAndALinkFindsItsKey() {
		this.tab.show("keys?key=orders/2026-10600");
		expect(this.tab.find("[aria-selected=true]")).containsText("2026-10600");
		this.tab.row("Back to the first").click();
		expect(this.tab.find("[aria-level='3']")).hasCount(101);
		this.tab.row("Next 100").click();
		expect(this.tab.row("2026-10510")).isVisible();
	}

	@ParameterizedTest
	@CsvSource({ "LIGHT, 1360", "DARK, 390" })
	void allScreensAreAccessibleAndFitTheWindow(ColorScheme scheme, int width) {
		this.tab.page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(scheme));
		this.tab.page.setViewportSize(width, 800);
		for (String screen : Tab.SCREENS) {
			this.tab.show(screen + (screen.equals("keys") ? "?key=flags/checkout" : "")).loaded(screen);
			assertThat(new AxeBuilder(this.tab.page).setLegacyMode(true)
				.withTags(List.of("wcag2a", "wcag2aa"))
				.analyze()
				.getViolations()).as(screen)
				.extracting((rule) -> rule.getId() + ": " + rule.getNodes().get(0).getHtml())
				.isEmpty();
			assertThat(this.tab.page.evaluate("document.documentElement.scrollWidth")).as(screen).isEqualTo(width);
		}
	}

	@Test
	void aPhoneShowsValuesAndAllButtons() {
		this.tab.page.setViewportSize(360, 760);
		Locator value = this.tab.show("keys?prefix=orders/").find(".excerpt").first();
		assertThat(requireNonNull(value.boundingBox()).width).isGreaterThan(120);
		for (String route : List.of("locks", "leases", "history?view=deleted")) {
			Locator buttons = this.tab.show(route).loaded(route.split("\\?", -1)[0]).find("td button");
			assertThat(buttons.all()).as(route)
				.isNotEmpty()
				.extracting(Locator::boundingBox)
				.allMatch((box) -> box.x + box.width < 360);
		}
	}

	@Test
	void revisionsAreShownWholeAndCanBeCopied() {
		try (ConsoleServer own = new ConsoleServer(); Tab other = new Tab(own.url())) {
			own.client.put("flags/checkout", "off");
			expect(other.show("live").main()).containsText("Waiting for changes");
			String revision = Long.toString(own.client.put("flags/checkout", "on"));
			assertThat(revision).hasSize(14);
			for (String route : List.of("live", "history", "overview", "keys?prefix=flags/",
					"keys?key=flags/checkout&view=versions", "keys?key=flags/checkout&revision=" + revision)) {
				expect(other.show(route).loaded(route.split("\\?", -1)[0]).main()).containsText(revision);
				for (int width : List.of(1360, 1000, 350)) {
					other.page.setViewportSize(width, 800);
					assertThat(other.find("html, .when, .version summary, .transaction, .tile b, .heading input")
						.evaluateAll("(all) => all.filter((each) => each.scrollWidth > each.clientWidth).length"))
						.as("%s at %d", route, width)
						.isEqualTo(0);
					assertThat(other.page.getByText(Pattern.compile("^\\d{14}$")).evaluateAll("""
							(all) => all.filter((each) => {
								const range = document.createRange();
								range.selectNodeContents(each);
								return new Set([...range.getClientRects()].map(({ top }) => top)).size > 1;
							}).length""")).as("wrapped in %s at %d", route, width).isEqualTo(0);
				}
			}
		}
	}

	private static void whileReading(Supplier<Boolean> shown) {
		Waiting.await("reads on the page")
			.pollInSameThread()
			.until(() -> kv.client.get("stock/sku-4100") != null && shown.get());
	}

}
