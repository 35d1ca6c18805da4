package com.example.controlplane;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import com.example.controlplane.ControlPlane.Server;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** The guide shows the code of this package, and what it does. */
class ControlPlaneTests {

	private static final Path MODULE = Path.of(System.getProperty("basedir", "."));

	@Test
	void pageShowsTheCodeAndTheSettings() throws IOException {
		String page = Files.readString(MODULE.resolve("../../../docs/embed/control-plane.md"));
		List<MatchResult> blocks = Pattern.compile("(?s)```java\n(.*?class (\\w+) .*?)```")
			.matcher(page)
			.results()
			.toList();
		assertThat(blocks).hasSize(6);
		for (MatchResult block : blocks) {
			assertThat(MODULE.resolve("src/test/java/com/example/controlplane/" + block.group(2) + ".java"))
				.hasContent(block.group(1));
		}
		assertThat(page).contains(Files.readString(MODULE.resolve("src/test/resources/control-plane.yaml")) + "```");
	}

	@Nested
	@Tag("integration")
	@TestInstance(TestInstance.Lifecycle.PER_CLASS)
	class Running {

		@AutoClose
		private final ControlPlane plane = new ControlPlane(Server.CLIENT_PORT);

		@Test
		void tenantCanOnlyWriteItsOwnDataAndNotAfterItsRemoval() {
			try (Client etcd = addTenant("acme")) {
				put(etcd, "tenants/acme/data/1", 1);
				for (String key : List.of("tenants/acme/config", "tenants/acme2/data/1", "quotas/tenants/acme/",
						"api-keys/acme/other", "inventory/agents/acme/other")) {
					assertThatException().isThrownBy(() -> put(etcd, key, 1))
						.withMessageContaining("permission denied");
				}
				this.plane.client.put("quotas/tenants/acme/", "100MB");
				this.plane.tenants.remove("acme");
				assertThatException().isThrownBy(() -> put(etcd, "tenants/acme/data/2", 1))
					.withMessageContaining("invalid auth token");
				assertThat(this.plane.client.getAll("tenants/acme/")).isEmpty();
				assertThat(this.plane.client.getAll("quotas/tenants/acme/")).isEmpty();
			}
		}

		@Test
		void wrongKeysAndNamesAreRefused() {
			addTenant("initech").close();
			for (String apiKey : List.of("initech/first/guessed", "initech", "root//")) {
				try (Client etcd = connect(apiKey)) {
					assertThatException().isThrownBy(() -> put(etcd, "tenants/initech/data/1", 1))
						.withMessageContaining("invalid auth token");
				}
			}
			assertThatIllegalArgumentException().isThrownBy(() -> this.plane.tenants.add("initech/data"));
			assertThatIllegalArgumentException().isThrownBy(() -> this.plane.apiKeys.issue("root", "first"));
		}

		@Test
		void fullTenantLeavesRoomForOthersAndCanGetMore() {
			try (Client full = addTenant("globex"); Client other = addTenant("hooli")) {
				for (int i = 0; i < 10; i++) {
					put(full, "tenants/globex/data/" + i, 1_000_000);
				}
				assertThatException().isThrownBy(() -> put(full, "tenants/globex/data/more", 1_000_000))
					.withMessageContaining("the prefix is full");
				put(other, "tenants/hooli/data/1", 1_000_000);
				put(full, "agents/globex/first", 1);
				this.plane.client.put("quotas/tenants/globex/", "100MB");
				put(full, "tenants/globex/data/more", 1_000_000);
			}
		}

		@Test
		void inventoryFindsAnAgentThatHasLeftDuringAGap() {
			this.plane.client.put("agents/umbrella/present", "up");
			await().until(() -> this.plane.statusOf("umbrella", "present").equals("online"));
			this.plane.client.put("inventory/agents/umbrella/gone", "online");
			this.plane.context.publishEvent(KvDeletionsMissedEvent.of("inventory.changed", 1));
			assertThat(this.plane.statusOf("umbrella", "gone")).isEqualTo("offline");
			assertThat(this.plane.statusOf("umbrella", "present")).isEqualTo("online");
		}

		private Client addTenant(String tenant) {
			this.plane.tenants.add(tenant);
			return connect(this.plane.apiKeys.issue(tenant, "first"));
		}

		private Client connect(String apiKey) {
			return Client.builder().endpoints(this.plane.endpoint()).header("x-api-key", apiKey).build();
		}

		private static void put(Client etcd, String key, int bytes) {
			etcd.getKVClient()
				.put(ByteSequence.from(key, StandardCharsets.UTF_8), ByteSequence.from(new byte[bytes]))
				.join();
		}

	}

}
