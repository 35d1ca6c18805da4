package dev.kvserver.browser;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.ConsoleMessage;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.LocatorAssertions;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import dev.kvserver.testing.Waiting;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A page in Chromium, or in the program that the property {@code kv.browser} names, with
 * a storage of its own. Closing it fails the test if the browser has logged an error or a
 * warning, which includes violations of the security policy, or if the page has addressed
 * another host. Used by one thread.
 */
final class Tab implements AutoCloseable {

	/** The screens, by the names in their URLs. */
	static final List<String> SCREENS = List.of("overview", "keys", "history", "live", "application", "locks", "leases",
			"services", "configuration", "load", "access", "maintenance");

	private static final int TIMEOUT_MILLIS = 30_000;

	private static final String PROGRAM = System.getProperty("kv.browser", "chromium");

	private static final Path DOWNLOADS = Path.of("target", "downloads", UUID.randomUUID().toString()).toAbsolutePath();

	private static final Browser BROWSER = launch();

	final Page page;

	private final String url;

	private final List<String> complaints = new ArrayList<>();

	private final List<String> mayFail = new ArrayList<>();

	/**
	 * Does not load anything yet. The URL is that of the console, with its final slash.
	 */
	Tab(String url) {
		this(url, new Browser.NewContextOptions().setViewportSize(1360, 820));
	}

	Tab(String url, Browser.NewContextOptions options) {
		this.url = url;
		this.page = BROWSER.newContext(options).newPage();
		this.page.setDefaultTimeout(TIMEOUT_MILLIS);
		this.page.onConsoleMessage(this::logged);
		this.page.onPageError(this.complaints::add);
		this.page.onRequest((request) -> {
			if (!request.url().contains("//" + URI.create(url).getAuthority() + "/")) {
				this.complaints.add("Request to " + request.url());
			}
		});
	}

	/** The driver ends the browser when this JVM exits. */
	private static Browser launch() {
		Path program = Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
			.map((directory) -> Path.of(directory, PROGRAM))
			.filter(Files::isExecutable)
			.findFirst()
			.orElseThrow(() -> new IllegalStateException("These tests need '" + PROGRAM + "' on the PATH"));
		PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
		Playwright playwright = Playwright
			.create(new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
		BrowserType.LaunchOptions options = new BrowserType.LaunchOptions().setExecutablePath(program)
			.setDownloadsPath(DOWNLOADS);
		// This channel speaks WebDriver BiDi, so Firefox needs no patches of Playwright.
		return PROGRAM.startsWith("firefox") ? playwright.firefox().launch(options.setChannel("moz-firefox"))
				: playwright.chromium().launch(options.setArgs(List.of("--disable-gpu")));
	}

	private void logged(ConsoleMessage message) {
		boolean expected = message.text().startsWith("Failed to load resource")
				&& this.mayFail.stream().anyMatch((path) -> message.location().contains("/api/" + path));
		if (!expected && (message.type().equals("error") || message.type().equals("warning"))) {
			this.complaints.add(message.text() + " at " + message.location());
		}
	}

	/** Begins an assertion that waits until it holds. */
	static LocatorAssertions expect(Locator locator) {
		return PlaywrightAssertions.assertThat(locator);
	}

	/**
	 * Allows calls to fail whose paths begin like these. Chromium logs each response with
	 * an error status, however the page handles it.
	 */
	Tab mayFail(String... paths) {
		this.mayFail.addAll(List.of(paths));
		return this;
	}

	/** Shows a screen, as in "keys?key=a". */
	Tab show(String route) {
		this.page.navigate(this.url + "#/" + route);
		return this;
	}

	/** Waits until a screen has all its data. */
	Tab loaded(String screen) {
		expect(find("kv-" + screen + " h1")).isVisible();
		expect(find(".loading")).hasCount(0);
		return this;
	}

	/**
	 * Opens the console, which asks for a login, and enters the user's name as the
	 * password.
	 */
	Tab logIn(String user) {
		mayFail("inspect/overview").show("");
		field("User").fill(user);
		field("Password").fill(user);
		press("Log in");
		expect(find("kv-login")).hasCount(0);
		return this;
	}

	Locator find(String selector) {
		return this.page.locator(selector);
	}

	Locator main() {
		return find("main");
	}

	Locator dialog() {
		return find("dialog");
	}

	Locator editor() {
		return find("kv-editor .cm-content");
	}

	/** Selects the editor's text, and types over it. */
	void edit(String text) {
		editor().press("Control+a");
		this.page.keyboard().type(text);
	}

	/** The rows of tables and of the tree, and the transactions, that contain a text. */
	Locator row(String text) {
		return find("tbody tr, [role=treeitem], .transaction, .version")
			.filter(new Locator.FilterOptions().setHasText(text));
	}

	/** An input of the open dialog or the login, or else of the screen. */
	Locator field(String label) {
		return front().getByLabel(label).last();
	}

	/** Fills in an input, and presses Enter. */
	void enter(String label, String text) {
		field(label).fill(text);
		field(label).press("Enter");
	}

	/** Clicks a button of the open dialog or the login, or else of the page. */
	void press(String button) {
		press(front(), button);
	}

	void press(Locator within, String button) {
		within.getByRole(AriaRole.BUTTON, new Locator.GetByRoleOptions().setName(button).setExact(true)).click();
	}

	/** Agrees to the open dialog, and waits until it has done its work. */
	void agree(String button) {
		press(dialog(), button);
		expect(dialog()).hasCount(0);
	}

	/**
	 * Agrees to a download, and returns the file. Playwright does not report downloads of
	 * Firefox that a script has created.
	 */
	byte[] download() throws IOException {
		List<Path> earlier = downloads();
		agree("Download");
		Waiting.await("the download").until(() -> !earlier.containsAll(downloads()));
		return Files
			.readAllBytes(downloads().stream().filter((file) -> !earlier.contains(file)).findFirst().orElseThrow());
	}

	private static List<Path> downloads() throws IOException {
		try (Stream<Path> files = Files.list(Files.createDirectories(DOWNLOADS))) {
			return files
				.filter((file) -> file.toFile().length() > 0 && !file.toString().matches(".*\\.(part|crdownload)"))
				.toList();
		}
	}

	private Locator front() {
		Locator cover = find("dialog, kv-login");
		return (cover.count() > 0) ? cover : find("body");
	}

	@Override
	public void close() {
		this.page.context().close();
		assertThat(this.complaints).as("the console of the browser").isEmpty();
	}

}
