package dev.kvserver.sample.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tests the pages of both samples with a headless Chromium. It is not a JUnit test, since
 * it needs a browser; the build runs it from its source:
 * {@code java PageCheck.java <browser> <profile directory> <web URL> <case>}, with the
 * environment variables of etcdctl. The case is {@code sample}, {@code instance} for the
 * cluster sample alone, or {@code cluster} followed by the process ID of another member.
 * Exits with code 1 and a message if the page does not show the expected content within
 * 30 seconds.
 */
final class PageCheck implements WebSocket.Listener {

	private static final Pattern DEVTOOLS = Pattern.compile("DevTools listening on ws://([^/]+)/");

	private static final Pattern SOCKET = Pattern.compile("\"webSocketDebuggerUrl\": \"([^\"]+)\"");

	private static final Pattern TEXT = Pattern.compile("\"value\":\"([^\"]*)\"");

	private static final HttpClient http = HttpClient.newHttpClient();

	private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();

	private final StringBuilder part = new StringBuilder();

	private int commands;

	/** The host and port of the browser's debugger. */
	private String debugger = "";

	public static void main(String[] args) throws Exception {
		Process browser = new ProcessBuilder(args[0], "--headless=new", "--no-sandbox", "--disable-gpu",
				"--disable-dev-shm-usage", "--no-first-run", "--disable-background-networking",
				"--disable-component-update", "--remote-debugging-port=0",
				"--user-data-dir=" + Path.of(args[1]).toAbsolutePath(), "about:blank")
			.redirectOutput(ProcessBuilder.Redirect.DISCARD)
			.start();
		try {
			PageCheck page = new PageCheck();
			page.debugger = find(DEVTOOLS,
					new BufferedReader(new InputStreamReader(browser.getErrorStream(), StandardCharsets.UTF_8)));
			WebSocket tab = page.open(args[2]);
			switch (args[3]) {
				case "sample" -> page.checkSample(tab, args[2]);
				case "instance" -> page.checkInstance(tab);
				case "cluster" -> page.checkCluster(tab, Long.parseLong(args[4]));
				default -> throw new IllegalArgumentException("There is no case " + args[3]);
			}
			tab.abort();
		}
		finally {
			browser.descendants().forEach(ProcessHandle::destroy);
			browser.destroy();
			if (!browser.waitFor(30, TimeUnit.SECONDS)) {
				browser.destroyForcibly();
			}
		}
	}

	private WebSocket open(String web) throws Exception {
		return attach(request("PUT", "http://" + this.debugger + "/json/new?" + web + "/", ""));
	}

	private WebSocket worker() throws Exception {
		String targets = request("GET", "http://" + this.debugger + "/json/list", "");
		return attach(targets.substring(targets.indexOf("\"shared_worker\"")));
	}

	private WebSocket attach(String page) {
		Matcher socket = SOCKET.matcher(page);
		if (!socket.find()) {
			throw new IllegalStateException("No page: " + page);
		}
		return http.newWebSocketBuilder().buildAsync(URI.create(socket.group(1)), this).join();
	}

	private void checkSample(WebSocket tab, String web) throws Exception {
		checkFlags(tab, web);
		checkNames(tab);
		checkStarter(tab);
		showsText(tab, "#store dd", "^Memory$");
		showsText(tab, "#interceptors dd", "^audit . callCounter$");
		showsText(tab, "#keepalive", "every 5\\xa0s.*after 1\\xa0min of silence, and waits 20\\xa0s");
		showsText(tab, "#calls", "\\d+ KV.Put");
		showsText(tab, "#ports li:last-child", "^grpc (localhost|127.0.0.1):\\d+ Spring Boot");
		showsText(tab, "#ports code",
				text(tab, "document.querySelector('#ports li:last-child').children[1].textContent"));
		if (command(tab, "#ports").inputReader().lines().noneMatch("flags/dark-mode"::equals)) {
			throw new IllegalStateException("Spring Boot's gRPC server does not serve the flags");
		}
		checkConsole(tab, web);
		checkTabs(web);
	}

	/** The application has a data directory. */
	private void checkInstance(WebSocket tab) throws Exception {
		showsText(tab, "#status", "^live$");
		showsText(tab, "#store", "RocksDB.+data");
		showsText(tab, "#interceptors dd", "^audit$");
		showsText(tab, "#keepalive", "every 5\\xa0s.*after 2\\xa0h of silence, and waits 20\\xa0s");
		evaluate(tab, "location.pathname = '/cluster.html'");
		showsText(tab, "#instance-list", "leads cluster-sample@\\S+ serves this page");
		showsText(tab, "#cluster-leader", "^cluster-sample$");
	}

	/** One of three members is down, and the process of another one is killed. */
	private void checkCluster(WebSocket tab, long processId) throws Exception {
		showsText(tab, "#status", "^live$");
		evaluate(tab, "location.pathname = '/cluster.html'");
		shows(tab, "three members, of which one leads and one is down",
				"document.querySelectorAll('#members li').length === 3"
						+ " && document.querySelectorAll('#members .unhealthy').length === 1"
						+ " && /leads m\\d/.test(document.getElementById('members').textContent)");
		click(tab, "nav a");
		showsText(tab, "#store", "RocksDB");
		checkStarter(tab);

		ProcessHandle.of(processId).orElseThrow().destroyForcibly();
		showsText(tab, "#status", "the store is not available");
		evaluate(tab, "received({ data: [] })");
		showsText(tab, "#status", "the store is not available");
		evaluate(tab, "location.pathname = '/cluster.html'");
		showsText(tab, "#status", "the cluster has no majority");
	}

	private void checkFlags(WebSocket tab, String web) throws Exception {
		shows(tab, "the stream is open", "document.getElementById('status')?.textContent === 'live'");
		request("PUT", web + "/api/flags/page-rest", "one");
		shows(tab, "a flag set over REST", row("page-rest", "one"));
		run("etcdctl", "put", "flags/page-rest", "two");
		shows(tab, "the same flag set by etcdctl", row("page-rest", "two"));
		submit(tab, "page-form", "<b>3</b>");
		shows(tab, "a flag set by the form, as text", row("page-form", "<b>3</b>"));
		run("etcdctl", "put", "flags/<i>page/" + "long".repeat(50), "off");
		shows(tab, "a long name with marks, as text", row("<i>page/" + "long".repeat(50), "off"));
		click(tab, "[role=switch][aria-label^=\"<i>page\"]");
		shows(tab, "a switch that was turned on", row("<i>page/" + "long".repeat(50), "on"));
		click(tab, "[aria-label^=\"Delete <i>page\"]");
		shows(tab, "no row for a flag deleted by its button", "!document.querySelector('[aria-label*=\"<i>page\"]')");
		submit(tab, " ", "on");
		shows(tab, "an error for a flag without a name",
				"document.getElementById('error').textContent.includes('needs a name')");
		run("etcdctl", "del", "flags/page-rest");
		shows(tab, "no row for a deleted flag", "!(" + row("page-rest", "two") + ")");
		WebSocket worker = worker();
		evaluate(worker, "lost(); clearTimeout(timer)");
		showsText(tab, "#status", "connection lost");
		run("etcdctl", "put", "flags/page-form", "4");
		evaluate(worker, "lost()");
		shows(tab, "changes while the connection was lost", row("page-form", "4"));
		shows(tab, "that the stream is open again", "document.getElementById('status').textContent === 'live'");
	}

	/** None of these names may change the flag "page". */
	private void checkNames(WebSocket tab) throws Exception {
		run("etcdctl", "put", "flags/page", "kept");
		for (String name : List.of("w/../page", "./page", "..", "/page", "page;a", "page?name=page#", "a+%2F&b")) {
			submit(tab, name, "on");
			shows(tab, "the flag " + name, row(name, "on"));
			click(tab, "[aria-label=\"Delete " + name + "\"]");
			shows(tab, "no row for " + name, "!(" + row(name, "on") + ")");
			shows(tab, "the other flag", row("page", "kept"));
		}
	}

	private void checkConsole(WebSocket tab, String web) throws Exception {
		String before = request("GET", web + "/api/calls", "");
		evaluate(tab, "location = document.querySelector('nav .button').href + '#/keys?key=flags/page'");
		showsText(tab, "kv-key .facts", "Version");
		String after = request("GET", web + "/api/calls", "");
		if (!after.equals(before)) {
			throw new IllegalStateException("The console has changed the calls from " + before + " to " + after);
		}
	}

	/** A browser has only six connections to a server. */
	private void checkTabs(String web) throws Exception {
		for (int i = 0; i < 7; i++) {
			WebSocket tab = open(web);
			shows(tab, "the flags in tab " + i, row("page", "kept"));
			submit(tab, "page-tab", "tab " + i);
			shows(tab, "a flag set in tab " + i, row("page-tab", "tab " + i));
		}
	}

	private void checkStarter(WebSocket tab) throws Exception {
		showsText(tab, ".brand", "KV Server");
		if (command(tab, "#flag-card").waitFor() != 0) {
			throw new IllegalStateException("The command for a flag has failed");
		}
		shows(tab, "the flag of its command", row("dark-mode", "on"));
		checkLink(tab, "Console", "<html");
		checkLink(tab, "/health", "\"health\":\"true\"");
		checkLink(tab, "/version", "etcdserver");
		checkLink(tab, "/metrics", "etcd_server_has_leader 1");
		checkLink(tab, "Actuator", "/actuator/kv");
		checkContest(tab, "#lock", "Take the lock", "holds", "Release", "An etcd client");
		checkContest(tab, "#election", "Join the election", "leads", "Resign", "terminal");
	}

	private void checkLink(WebSocket tab, String label, String expected) throws Exception {
		String url = text(tab,
				"[...document.links].find((link) => !link.hidden && link.textContent === '" + label + "').href");
		if (!request("GET", url, "").contains(expected)) {
			throw new IllegalStateException(url + " does not contain " + expected);
		}
	}

	/** The page and the command that it shows each wait for the other. */
	private void checkContest(WebSocket tab, String card, String join, String wins, String giveUp, String rival)
			throws Exception {
		press(tab, card, join);
		showsQueue(tab, card, wins + " This page");
		Process etcdctl = command(tab, card);
		try {
			showsQueue(tab, card, wins + " This page", "waits " + rival);
			if (etcdctl.inputReader().ready()) {
				throw new IllegalStateException("etcdctl does not wait for " + card);
			}
			press(tab, card, giveUp);
			showsQueue(tab, card, wins + " " + rival);
			// It prints its key when it has won.
			CompletableFuture.supplyAsync(() -> etcdctl.inputReader().lines().findFirst().orElseThrow())
				.get(30, TimeUnit.SECONDS);
			press(tab, card, join);
			showsQueue(tab, card, wins + " " + rival, "waits This page");
			press(tab, card, "Stop waiting");
			showsQueue(tab, card, wins + " " + rival);
			press(tab, card, join);
			showsQueue(tab, card, wins + " " + rival, "waits This page");
			run("sh", "-c", "kill -INT " + etcdctl.pid());
			showsQueue(tab, card, wins + " This page");
			press(tab, card, giveUp);
			showsText(tab, card + " ol", "^$");
		}
		finally {
			etcdctl.destroyForcibly();
		}
	}

	/** Starts the command of a card, which must find the server by itself. */
	private Process command(WebSocket tab, String card) throws Exception {
		showsText(tab, card + " footer code", "^etcdctl ");
		String line = text(tab, "document.querySelector('" + card + " footer code').textContent");
		ProcessBuilder shell = new ProcessBuilder("sh", "-c", "exec " + line);
		shell.environment().remove("ETCDCTL_ENDPOINTS");
		return shell.redirectError(ProcessBuilder.Redirect.INHERIT).start();
	}

	private void press(WebSocket tab, String card, String label) throws Exception {
		showsText(tab, card + " header button", "^" + label + "$");
		click(tab, card + " header button");
	}

	private void showsQueue(WebSocket tab, String card, String... rows) throws Exception {
		String token = " fencing token \\d+";
		showsText(tab, card + " ol", "^" + String.join(token, rows) + token + "$");
	}

	private void showsText(WebSocket tab, String selector, String pattern) throws Exception {
		String element = "document.querySelector('" + selector + "')";
		shows(tab, pattern + " in " + selector,
				element + "?.checkVisibility() && /" + pattern + "/.test(" + element + ".textContent)");
	}

	private String text(WebSocket tab, String expression) throws Exception {
		return TEXT.matcher(evaluate(tab, expression)).results().findFirst().orElseThrow().group(1);
	}

	private void submit(WebSocket tab, String name, String value) throws Exception {
		evaluate(tab, "(() => { const form = document.getElementById('set'); form.elements.name.value = '" + name
				+ "'; form.elements.value.value = '" + value + "'; form.requestSubmit(); return true; })()");
	}

	private void click(WebSocket tab, String button) throws Exception {
		evaluate(tab, "document.querySelector('" + button + "').click()");
	}

	private static String row(String name, String value) {
		return "[...document.querySelectorAll('#flags tr')].some((row) => row.cells[0].textContent === '" + name
				+ "' && row.cells[1].textContent === '" + value + "')";
	}

	/** Waits for a condition in the page. */
	private void shows(WebSocket tab, String what, String condition) throws Exception {
		String result = evaluate(tab,
				"new Promise((shown) => { const look = () => { if (" + condition
						+ ") shown(true); }; new MutationObserver(look).observe(document, "
						+ "{ subtree: true, childList: true, characterData: true }); look();"
						+ " setTimeout(() => shown(document.documentElement.outerHTML), 30000); })");
		if (!result.contains("\"value\":true")) {
			throw new IllegalStateException("The page does not show " + what + ": " + result);
		}
	}

	private String evaluate(WebSocket tab, String expression) throws Exception {
		int id = ++this.commands;
		String json = expression.replace("\\", "\\\\").replace("\"", "\\\"");
		tab.sendText("{\"id\":" + id + ",\"method\":\"Runtime.evaluate\",\"params\":{\"returnByValue\":true,"
				+ "\"awaitPromise\":true,\"expression\":\"" + json + "\"}}", true)
			.join();
		for (;;) {
			String message = this.messages.poll(60, TimeUnit.SECONDS);
			if (message == null || message.contains("\"exceptionDetails\"")) {
				throw new IllegalStateException("The browser returns " + message + " for " + expression);
			}
			if (message.startsWith("{\"id\":" + id + ",")) {
				// The evaluation fails if the page is still loading.
				return message.contains("\"error\"") ? evaluate(tab, expression) : message;
			}
		}
	}

	private static String find(Pattern pattern, BufferedReader output) throws IOException {
		for (String line = output.readLine(); line != null; line = output.readLine()) {
			Matcher matcher = pattern.matcher(line);
			if (matcher.find()) {
				Thread drain = new Thread(() -> drain(output));
				drain.setDaemon(true);
				drain.start();
				return matcher.group(1);
			}
		}
		throw new IllegalStateException("The browser does not start");
	}

	/** The browser would block if its output were not read. */
	private static void drain(BufferedReader output) {
		try {
			output.transferTo(Writer.nullWriter());
		}
		catch (IOException ex) {
			// The browser has exited.
		}
	}

	private static String request(String method, String url, String body) throws Exception {
		HttpRequest request = HttpRequest.newBuilder(URI.create(url))
			.header("Content-Type", "text/plain")
			.method(method, HttpRequest.BodyPublishers.ofString(body))
			.build();
		HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
		if (response.statusCode() != 200) {
			throw new IllegalStateException(url + ": " + response.statusCode() + " " + response.body());
		}
		return response.body();
	}

	private static void run(String... command) throws Exception {
		Process process = new ProcessBuilder(List.of(command)).redirectErrorStream(true).start();
		String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
		if (process.waitFor() != 0) {
			throw new IllegalStateException(String.join(" ", command) + ": " + output);
		}
	}

	@Override
	public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
		this.part.append(data);
		if (last) {
			this.messages.add(this.part.toString());
			this.part.setLength(0);
		}
		socket.request(1);
		return CompletableFuture.allOf();
	}

}
