package dev.kvserver.browser;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

import com.google.protobuf.ByteString;
import com.microsoft.playwright.Locator;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.shared.backup.EpochHistory;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.test.KvTestCluster;
import dev.kvserver.testing.ChildProcess;
import dev.kvserver.testing.Waiting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.browser.Tab.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Failures of members, maintenance, and proxies. */
class OperationTests {

	@Test
	void thePageExplainsAStoppedLeaderAndRecovers() {
		// Starting Chromium beside the cluster could cause an election.
		new Tab("http://localhost/").close();
		try (KvTestCluster cluster = KvTestCluster.start(3)) {
			int leader = cluster.leader();
			int follower = (leader + 1) % 3;
			try (Tab ofLeader = new Tab(ConsoleServer.addConsole(cluster.server(leader))).mayFail("");
					Tab ofFollower = new Tab(ConsoleServer.addConsole(cluster.server(follower)))) {
				expect(ofLeader.show("live").main()).containsText("Waiting for changes");
				expect(ofFollower.show("overview").row("member" + leader)).containsText("leader");
				expect(ofFollower.row("member" + leader))
					.containsText(ServerInternals.of(cluster.server(leader)).formats().build().version() + " level");
				expect(ofFollower.main()).containsText("format level 1");
				expect(ofFollower.find(".tile small").nth(1)).containsText("term ");
				Locator url = ofFollower.row("member" + follower).locator(".key");
				assertThat(url.evaluate("(text) => text.getClientRects().length")).as("lines").isEqualTo(1);
				cluster.stop(leader);
				expect(ofLeader.main()).containsText("The connection is lost");
				expect(ofFollower.row("member" + cluster.leader())).containsText("leader");
				cluster.server(follower).store().put("meanwhile", ByteString.EMPTY, Duration.ofSeconds(30));
				cluster.stop((leader + 2) % 3);
				expect(ofFollower.main()).containsText("The cluster has no leader");
				cluster.restart(leader);
				ConsoleServer.addConsole(cluster.server(leader));
				expect(ofLeader.find(".change a")).hasText("meanwhile");
				expect(ofLeader.find(".notice")).hasCount(0);
				expect(ofFollower.main()).not().containsText("The cluster has no leader");
			}
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void liveFollowsAServerInMemoryThatHasRestarted(boolean fromTheClock) {
		ConsoleServer first = new ConsoleServer(ConsoleServer.options().continueRevisions(fromTheClock), false);
		int port = first.server.port();
		try (Tab tab = new Tab(first.url()).mayFail("")) {
			try (first) {
				expect(tab.show("live").main()).containsText("Waiting for changes");
				first.client.put("before", "1");
				expect(tab.find(".change a")).hasText("before");
			}
			try (ConsoleServer second = new ConsoleServer(ConsoleServer.options().continueRevisions(fromTheClock),
					false, port)) {
				expect(tab.main()).containsText("Waiting for changes");
				second.client.put("after", "1");
				expect(tab.find(".change a")).hasText("after");
				expect(tab.find(".heading p")).hasText("2 changes since you began to watch; "
						+ "the list has begun again, since the store was compacted or replaced");
			}
		}
	}

	@Test
	void liveMissesNothingWhileAStoreOnDiskRestarts(@TempDir Path directory) {
		KvServerOptions.Builder options = ConsoleServer.options().dataDirectory(directory);
		ConsoleServer first = new ConsoleServer(options, false);
		int port = first.server.port();
		try (Tab tab = new Tab(first.url()).mayFail("")) {
			try (first) {
				expect(tab.show("live").main()).containsText("Waiting for changes");
				tab.press("Pause");
				first.client.put("before", "1");
				Waiting.await("a large gap in the revisions")
					.until(() -> EpochHistory.revisionAt(Instant.now()) > first.revision() + 100_000);
			}
			try (ConsoleServer second = new ConsoleServer(options, false, port)) {
				expect(tab.find(".revision b")).hasText(Long.toString(second.revision()));
				tab.press("Continue");
				expect(tab.find(".change a")).hasText("before");
				second.client.put("after", "1");
				expect(tab.find(".change a")).hasText(new String[] { "after", "before" });
				expect(tab.find(".heading p")).hasText("2 changes since you began to watch");
				expect(tab.show("history").main()).containsText("The history is complete");
			}
		}
	}

	@Test
	void keysOffersTheRevisionBeforeOneThatARestartHasSkipped(@TempDir Path directory) {
		KvServerOptions.Builder options = ConsoleServer.options().dataDirectory(directory);
		long before;
		try (ConsoleServer first = new ConsoleServer(options, false)) {
			IntStream.range(0, 30).forEach((i) -> first.client.put("a", "old"));
			before = first.client.put("a", "before");
			Waiting.await("a gap").until(() -> EpochHistory.revisionAt(Instant.now()) > before + 100);
		}
		try (ConsoleServer kv = new ConsoleServer(options, false);
				Tab tab = new Tab(kv.url()).mayFail("inspect/children")) {
			long restarted = kv.revision();
			kv.client.put("a", "after");
			for (String route : List.of("revision=" + (before + 1), "key=a&revision=" + (restarted - 1))) {
				expect(tab.show("keys?" + route).find(".notice"))
					.containsText("A restart has skipped revision " + route.replaceFirst(".*=", ""));
				expect(tab.find(".split")).hasCount(0);
				tab.find("a:has-text('before the gap')").click();
				expect(tab.find(".notice")).containsText("This is the store at revision " + before);
				expect(tab.find(".detail")).containsText("before");
			}
			expect(tab.show("keys?revision=" + restarted).row("before")).isVisible();
			expect(tab.show("keys?revision=" + (restarted + 2)).find(".notice")).containsText("does not exist yet");
			kv.client.put("a", "later");
			expect(tab.row("later")).isVisible();

			tab.show("maintenance").press("Compact");
			tab.field("Oldest revision").fill(Long.toString(before + 1));
			tab.agree("Compact");
			assertThat(kv.server.status().compactRevision()).isEqualTo(before);
			expect(tab.find(".toasts")).containsText("A restart has skipped revision " + (before + 1));
			expect(tab.find(".toasts")).containsText("The history begins at revision " + before + ".");
			expect(tab.find(".task:has-text('Compaction')")).containsText("begins at revision " + before);
			tab.press("Compact");
			tab.enter("Oldest revision", Long.toString(before + 2));
			expect(tab.dialog()).containsText("There is no history to discard before that gap");
		}
	}

	@Test
	void theAdviceOfAccessEnablesAuthentication() {
		try (ConsoleServer kv = new ConsoleServer(); Tab tab = new Tab(kv.url()).mayFail("")) {
			Locator commands = tab.show("access").find(".notice code:has-text('etcdctl')");
			expect(tab.find(".notice")).containsText("Run etcdctl");
			expect(tab.find(".notice")).not().containsText("kv.server");
			for (int left = 3; left > 0; left--) {
				tab.press("Refresh");
				expect(commands).hasCount(left);
				ChildProcess.of(commands.first().innerText().split(" ", -1))
					.arguments("--endpoints=127.0.0.1:" + kv.server.port())
					.arguments((left == 3) ? List.of("--new-user-password=root") : List.of())
					.run()
					.expect(0);
			}
			expect(tab.logIn("root").find(".top")).containsText("root");
		}
	}

	@Test
	void theLeaderIsMovedAndAMemberRemoved() {
		try (KvTestCluster cluster = KvTestCluster.start(3);
				Tab tab = new Tab(ConsoleServer.addConsole(cluster.server(cluster.leader())))) {
			String next = "member" + (cluster.leader() + 1) % 3;
			String last = "member" + (cluster.leader() + 2) % 3;
			expect(tab.show("overview").find(".tile b").first()).hasText("1");
			tab.show("maintenance").press(tab.row(last), "Remove");
			expect(tab.dialog()).containsText("This leaves 2 voting members, of which 0 can fail");
			tab.field("to confirm").fill(last);
			// Members must have been connected for some time.
			Waiting.await("the removal").pollInSameThread().until(() -> {
				tab.mayFail("cluster/member/remove").press("Remove");
				expect(tab.find("dialog button.danger:disabled")).hasCount(0);
				return tab.dialog().count() == 0;
			});
			expect(tab.row(last)).hasCount(0);
			tab.press(tab.row(next), "Make leader");
			tab.agree("Make leader");
			expect(tab.row(next).locator(".badge")).hasText("leader");
		}
	}

	@Test
	void onlyRootSeesTheBackupsAndTheirProblems(@TempDir Path directory) throws IOException {
		Path blocker = Files.createFile(directory.resolve("vault"));
		BackupOptions backup = BackupOptions.builder(BackupLocation.of("file:" + blocker))
			.interval(Duration.ofMillis(100))
			.build();
		// A server without data would wait for the location.
		StoreOptions.Builder store = StoreOptions.builder().dataDirectory(directory.resolve("data"));
		try (ConsoleServer first = new ConsoleServer(ConsoleServer.withUsers().store(store.build()), false)) {
			first.client.put("a", "1");
		}
		try (ConsoleServer kv = new ConsoleServer(ConsoleServer.withUsers().store(store.backup(backup).build()), false);
				Tab root = new Tab(kv.url());
				Tab editor = new Tab(kv.url())) {
			expect(root.logIn("root").find(".notice")).containsText("Changes are not archived");
			expect(root.find("dt:text('Last verified') + dd")).hasText("never");
			expect(root.find(".top .state.warn")).hasText("Backup problem");
			expect(editor.logIn("editor").main()).containsText("Keys you may read");
			expect(editor.main()).not().containsText("vault");

			Files.delete(blocker);
			Files.createDirectories(blocker.resolve("timelines"));
			expect(root.show("maintenance").find("dt:text('Last verified') + dd")).containsText("s ago");
			expect(root.find(".card > .facts")).containsText("file:" + blocker);
			expect(root.find(".notice")).hasCount(0);
			expect(root.find(".top .state.good")).hasText("Healthy");
		}
	}

	@Test
	void backUpNowReportsAFailureAndThenReachesTheRevisionOfTheMember(@TempDir Path directory) throws IOException {
		Path vault = directory.resolve("vault");
		Files.createDirectories(vault.resolve("timelines"));
		BackupOptions backup = BackupOptions.builder(BackupLocation.of("file:" + vault))
			.interval(Duration.ofHours(1))
			.build();
		try (ConsoleServer kv = new ConsoleServer(
				ConsoleServer.withUsers().store(StoreOptions.builder().backup(backup).build()), false);
				Tab tab = new Tab(kv.url()).mayFail("inspect/backup")) {
			expect(tab.logIn("root").find("dt:text('Last verified') + dd")).containsText("ago");
			String archived = Long.toString(kv.revision());
			String revision = Long.toString(kv.client.put("a", "1"));
			expect(tab.row("this one").locator(".number").first()).hasText(revision);
			expect(tab.row("Backup").locator(".number").first()).hasText(archived);

			Path away = Files.move(vault, directory.resolve("away"));
			tab.press("Back up now");
			tab.press("Back up");
			expect(tab.dialog()).containsText("backup has failed");
			Files.move(away, vault);
			tab.agree("Back up");
			expect(tab.find(".toasts")).hasText("The backup reaches to revision " + revision + ".");
			expect(tab.row("Backup").locator(".number").first()).hasText(revision);
		}
	}

	@Test
	void anAlarmShowsItsRemedyAndMaintenanceEndsIt(@TempDir Path directory) {
		try (ConsoleServer kv = new ConsoleServer(); Tab tab = new Tab(kv.url())) {
			kv.client.put("a", "1");
			long revision = kv.client.put("a", "2");
			ServerInternals.of(kv.server).controls().alarm(AlarmType.NOSPACE, true, Duration.ofSeconds(30));
			expect(tab.show("overview").main()).containsText("delete keys, compact and defragment");
			tab.show("maintenance").loaded("maintenance");
			for (String action : List.of("Compact", "Defragment", "Disarm")) {
				tab.press(action);
				tab.agree(action);
			}
			expect(tab.find(".top")).containsText("Healthy");
			assertThat(kv.server.status().compactRevision()).isEqualTo(revision);
			tab.press("Download");
			Path snapshot = tab.page.waitForDownload(() -> tab.agree("Download")).path();
			try (ConsoleServer restored = new ConsoleServer(
					ConsoleServer.options().dataDirectory(directory).restore(RestoreOptions.of(snapshot)), false)) {
				assertThat(restored.get("a")).isEqualTo("2");
			}
		}
	}

	@Test
	void disarmingAStoreThatIsStillFullSaysSo() {
		StoreOptions small = StoreOptions.builder().quotaBytes(1 << 20).build();
		try (ConsoleServer kv = new ConsoleServer(ConsoleServer.options().store(small), false);
				Tab tab = new Tab(kv.url())) {
			assertThatException()
				.isThrownBy(() -> IntStream.range(0, 100).forEach((i) -> kv.client.put("a" + i, "x".repeat(20_000))));
			expect(tab.show("maintenance").find(".notice")).containsText("Then disarm the alarm");
			expect(tab.main()).not().containsText("autopilot");
			tab.press("Disarm");
			tab.agree("Disarm");
			expect(tab.find(".toasts")).containsText("the store is still full");
			expect(tab.find(".top .state.bad")).hasText("Full");
			expect(tab.show("overview").find(".notice")).containsText("The store is full");
			expect(tab.find(".gauges .bar.bad")).hasCount(1);
			tab.show("maintenance");

			kv.client.deleteAll("a");
			assertThatException().isThrownBy(() -> kv.client.put("b", "x".repeat(200_000)));
			expect(tab.find(".revision b")).hasText(Long.toString(kv.revision()));
			for (String action : List.of("Compact", "Defragment", "Disarm")) {
				tab.press(action);
				tab.agree(action);
			}
			expect(tab.find(".toasts div").last()).hasText("The alarm is disarmed. It returns if its cause remains.");
			kv.client.put("b", "x".repeat(200_000));
		}
	}

	@Test
	void loadShowsSlowRequestsAndLeadsIntoALargePrefix() {
		KvServerOptions.Builder allAreSlow = ConsoleServer.options()
			.slowApply(Duration.ofNanos(1))
			.slowCall(Duration.ofNanos(1));
		try (ConsoleServer kv = new ConsoleServer(allAreSlow, false); Tab tab = new Tab(kv.url())) {
			kv.client.put("files/a", "1");
			kv.client.put("files/b", "1234");
			expect(tab.show("load").row("Applying a request")).isVisible();
			Locator large = tab.find(".card:has-text('Large prefixes') tbody a");
			large.click();
			expect(large).hasText(new String[] { "files/b", "files/a" });
		}
	}

	@Test
	void theConsoleWorksBehindAProxyUnderAnyPath() throws IOException {
		HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
		ExecutorService threads = Executors.newCachedThreadPool();
		String root = "http://localhost:" + proxy.getAddress().getPort() + "/tools/kv/";
		try (ConsoleServer kv = new ConsoleServer(); Tab tab = new Tab(root + "console/")) {
			HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
			proxy.createContext("/tools/kv/", (exchange) -> forward(exchange, client, kv.server.port()));
			proxy.setExecutor(threads);
			proxy.start();
			tab.page.navigate(root);
			tab.loaded("overview").show("keys?key=a").editor().fill("1");
			EditingTests.save(tab);
			assertThat(kv.get("a")).isEqualTo("1");
		}
		finally {
			proxy.stop(0);
			threads.shutdownNow();
		}
	}

	/** Removes the path of the proxy, and changes the host as proxies do by default. */
	private static void forward(HttpExchange exchange, HttpClient client, int port) throws IOException {
		String path = exchange.getRequestURI().getPath().substring("/tools/kv".length());
		HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
			.method(exchange.getRequestMethod(),
					HttpRequest.BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()));
		exchange.getRequestHeaders().forEach((name, values) -> {
			if (!Set.of("Host", "Connection", "Content-length").contains(name)) {
				request.header(name, values.get(0));
			}
		});
		try (exchange) {
			HttpResponse<byte[]> response = client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
				.join();
			response.headers().map().forEach(exchange.getResponseHeaders()::put);
			exchange.sendResponseHeaders(response.statusCode(),
					(response.body().length > 0) ? response.body().length : -1);
			exchange.getResponseBody().write(response.body());
		}
	}

}
