package dev.kvserver.browser;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import com.microsoft.playwright.Locator;
import dev.kvserver.backup.BackupLocation;
import dev.kvserver.backup.BackupOptions;
import dev.kvserver.server.ServerCluster;
import dev.kvserver.server.options.AutopilotOptions;
import dev.kvserver.server.options.StoreOptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.browser.Tab.expect;

/** The consoles of a cluster in which one of three members has died. */
class DeadMemberTests {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void eachMemberShowsItAsDownAndCountsWithoutIt(boolean autopilot, @TempDir Path directory) throws IOException {
		Path vault = Files.createDirectories(directory.resolve("vault/timelines")).getParent();
		// Starting Chromium beside the cluster could cause an election.
		new Tab("http://localhost/").close();
		try (ServerCluster cluster = new ServerCluster(directory, 3)) {
			BackupOptions backup = BackupOptions.builder(BackupLocation.of("file:" + vault)).build();
			cluster.customize((options) -> options.store(StoreOptions.builder()
				.dataDirectory(options.build().store().dataDirectory())
				.backup(backup)
				.build()));
			for (int member = 0; member < 3; member++) {
				cluster.launch(member, (peers) -> peers.electionTimeout(Duration.ofSeconds(3))
					.autopilot(autopilot ? AutopilotOptions.builder().build() : null));
			}
			cluster.awaitReady();
			List<String> urls = cluster.connected().stream().map(ConsoleServer::addConsole).toList();
			int leader = cluster.leader();
			int follower = (leader + 1) % 3;
			String dead = ServerCluster.name((leader + 2) % 3);
			try (Tab ofLeader = new Tab(urls.get(leader)).mayFail("inspect/overview");
					Tab ofFollower = new Tab(urls.get(follower))) {
				expect(ofFollower.show("overview").find(".top .state")).hasText("Healthy");
				ofLeader.show("maintenance").press(member(ofLeader, ServerCluster.name(leader)), "Remove");
				expect(ofLeader.dialog()).containsText("serves the console that you are using");
				ofLeader.agree("Cancel");
				ofLeader.press(member(ofLeader, dead), "Make leader");
				expect(ofLeader.dialog()).containsText("Writes wait for a moment");
				cluster.kill((leader + 2) % 3);
				expect(ofLeader.dialog()).containsText(dead + " is down");
				expect(ofLeader.find("dialog button.primary")).isDisabled();
				ofLeader.agree("Cancel");
				for (Tab tab : List.of(ofFollower, ofLeader)) {
					showsAsDown(tab, dead);
					refusesToLoseTheMajority(tab, dead, ServerCluster.name(follower));
				}
				ofFollower.press("Back up now");
				expect(ofFollower.dialog()).containsText("Only the leader makes backups");
				expect(ofFollower.find("dialog button.primary")).isDisabled();
				ofFollower.agree("Cancel");
				ofFollower.press("Make leader");
				expect(ofFollower.dialog()).containsText("Open the console of " + ServerCluster.name(leader));
				expect(ofFollower.dialog().locator("a")).containsText(":" + cluster.get(leader).port());
				ofFollower.agree("Cancel");

				cluster.stop(leader);
				expect(ofFollower.main()).containsText("The cluster has no leader");
				expect(ofFollower.find("td button:has-text('Make leader')")).hasCount(0);
				expect(ofFollower.find(".notice.bad")).containsText("recovery.md");
				ofFollower.press(member(ofFollower, dead), "Remove");
				expect(ofFollower.dialog()).containsText("No member can be removed");
				expect(ofFollower.dialog()).containsText("recovery.md");
			}
		}
	}

	private static void showsAsDown(Tab tab, String dead) {
		expect(member(tab.show("overview"), dead).locator(".state")).hasText("down");
		expect(tab.find(".top .state")).hasText("Degraded");
		expect(tab.find(".notice")).containsText(dead);
		expect(tab.find(".notice")).containsText("The cluster can bear no further failure");
		expect(tab.find(".notice")).not().containsText("Exception");
		expect(tab.find(".tile b").first()).hasText("0");
	}

	private static void refusesToLoseTheMajority(Tab tab, String dead, String alive) {
		expect(member(tab.show("maintenance"), dead).locator("button")).hasText("Remove");
		tab.press(member(tab, alive), "Remove");
		expect(tab.dialog()).containsText("of which 1 is down, so the cluster would have no majority");
		expect(tab.find("dialog button.danger")).isDisabled();
		tab.agree("Cancel");
		tab.press(member(tab, dead), "Remove");
		expect(tab.dialog()).containsText("This leaves 2 voting members, of which 0 can fail");
		tab.agree("Cancel");
	}

	private static Locator member(Tab tab, String name) {
		return tab.find("tbody tr:has(b:text-is('" + name + "'))");
	}

}
