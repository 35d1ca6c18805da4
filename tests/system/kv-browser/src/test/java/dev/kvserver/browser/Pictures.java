package dev.kvserver.browser;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import org.junit.jupiter.api.Test;

import dev.kvserver.client.KvClient;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.boot.test.KvTestCluster;
import dev.kvserver.testing.Waiting;

/**
 * Takes a picture of each screen, light, dark and narrow, into target/pictures. Not part
 * of the build; see docs/contribute/CONTRIBUTING.md.
 */
class Pictures {

	private static final Map<String, String> PARAMETERS = Map.of("keys", "?key=flags/checkout", "configuration",
			"?application=orders&profiles=prod", "access", "?key=flags/checkout");

	@Test
	void take() {
		ScheduledExecutorService customers = Executors.newSingleThreadScheduledExecutor();
		try (KvTestCluster cluster = KvTestCluster.start(3, ConsoleServer.withUsers().build().auth());
				KvClient client = KvClient.builder(cluster.server(cluster.leader()).store()).build();
				Tab tab = new Tab(ConsoleServer.addConsole(cluster.server(cluster.leader())),
						new Browser.NewContextOptions().setViewportSize(1280, 760).setDeviceScaleFactor(1.5))) {
			Shop.open(client);
			tab.logIn("root").show("history").loaded("history");
			tab.find("summary").first().click();
			take(tab, "history");
			tab.press(tab.row("orders/2026-10650"), "Undo");
			take(tab, "undo");
			tab.agree("Cancel");
			customers.execute(() -> buy(client));
			for (String screen : Tab.SCREENS) {
				if (!screen.equals("history") && !screen.equals("overview")) {
					take(tab.show(screen + PARAMETERS.getOrDefault(screen, "")).loaded(screen), screen);
				}
			}
			take(tab.show("keys?prefix=orders/"), "folder");
			take(tab.show("keys?key=flags/checkout&view=versions"), "versions");
			take(tab.show("keys?key=/registry/deployments/shop/web"), "kubernetes");
			take(tab.show("overview"), "overview");
			customers.shutdownNow();
		}
	}

	private static void buy(KvClient client) {
		SplittableRandom random = new SplittableRandom(1);
		for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
			String item = "stock/sku-" + (4_100 + 7 * random.nextInt(60));
			for (int j = (int) (14 + 5 * Math.sin(i / 90.0)); j > 0; j--) {
				client.get((j % 4 == 0) ? item : (j % 4 == 1) ? "config/orders/limits/timeout" : "flags/checkout");
			}
			client.txn(TxnRequest.newBuilder()
				.addSuccess(Shop.put(item, Integer.toString(random.nextInt(90))))
				.addSuccess(Shop.put("orders/2026-" + (10_651 + i), Shop.order(i)))
				.build());
			Waiting.pause(Duration.ofMillis(25));
		}
	}

	private static void take(Tab tab, String name) {
		Waiting.pause(Duration.ofSeconds(2));
		save(tab, name);
		tab.page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
		// Charts take their colors with the next sample.
		Waiting.pause(Duration.ofMillis(name.equals("overview") ? 1_500 : 0));
		save(tab, name + "-dark");
		tab.page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.LIGHT));
		tab.page.setViewportSize(390, 760);
		save(tab, name + "-narrow");
		tab.page.setViewportSize(1280, 760);
	}

	private static void save(Tab tab, String name) {
		tab.page.screenshot(new Page.ScreenshotOptions().setPath(Path.of("target/pictures", name + ".png")));
	}

}
