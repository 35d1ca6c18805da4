package dev.kvserver.conformance.programs;

import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import dev.kvserver.conformance.process.ProgramProcess;
import dev.kvserver.testing.Ports;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Two nodes of Vault, which keep their secrets and their lock in the store. */
final class VaultProgram implements Program {

	private static final String CONFIGURATION = """
			storage "etcd" {
			  address = "http://%1$s"
			  ha_enabled = "true"
			  sync = "false"
			}
			listener "tcp" {
			  address = "127.0.0.1:%2$d"
			  cluster_address = "127.0.0.1:%3$d"
			  tls_disable = true
			}
			api_addr = "http://127.0.0.1:%2$d"
			cluster_addr = "https://127.0.0.1:%3$d"
			disable_mlock = true
			""";

	private final HttpClient http = HttpClient.newBuilder()
		.version(HttpClient.Version.HTTP_1_1)
		.followRedirects(HttpClient.Redirect.NORMAL)
		.build();

	/** The active node, and then the standby. */
	private final List<ProgramProcess> nodes;

	private String token = "";

	private String unsealKey = "";

	private String activeSince = "";

	private int secrets;

	VaultProgram(List<String> endpoints) {
		this.nodes = new ArrayList<>(List.of(node(endpoints), node(endpoints)));
	}

	private static ProgramProcess node(List<String> endpoints) {
		ProgramProcess node = new ProgramProcess(List.of("vault", "server", "-config=vault.hcl"), "server started");
		node.write("vault.hcl",
				CONFIGURATION.formatted(String.join(",http://", endpoints), node.port(), Ports.reserve()));
		return node;
	}

	@Override
	public void start() {
		active().start();
		JsonObject keys = call(active(), "PUT", "sys/init", "{\"secret_shares\":1,\"secret_threshold\":1}");
		this.token = keys.get("root_token").getAsString();
		this.unsealKey = keys.getAsJsonArray("keys").get(0).getAsString();
		unseal(active());
		await("the first node of Vault").until(() -> isActive(active()));
		call(active(), "POST", "sys/mounts/secret", "{\"type\":\"kv\"}");
		this.activeSince = activeTime();
		startStandby();
	}

	private void startStandby() {
		standby().start();
		unseal(standby());
	}

	private void unseal(ProgramProcess node) {
		call(node, "PUT", "sys/unseal", "{\"key\":\"" + this.unsealKey + "\"}");
	}

	/** Reads through the standby, which looks up the active node in the store. */
	@Override
	public void verifyService() {
		this.secrets++;
		call(active(), "PUT", "secret/" + this.secrets, "{\"value\":" + this.secrets + "}");
		for (int secret = 1; secret <= this.secrets; secret++) {
			JsonObject data = call(standby(), "GET", "secret/" + secret, "").getAsJsonObject("data");
			assertThat(data.get("value").getAsInt()).isEqualTo(secret);
		}
		assertThat(activeNodes()).containsExactly(active());
	}

	@Override
	public void verifyLeaseWasKept() {
		assertThat(activeTime()).as("the time at which Vault became active").isEqualTo(this.activeSince);
	}

	private String activeTime() {
		return call(active(), "GET", "sys/leader", "").get("active_time").getAsString();
	}

	@Override
	public void awaitOutage() {
		awaitActiveNodes(0);
	}

	@Override
	public void awaitRecovery() {
		if (awaitActiveNodes(1).contains(standby())) {
			Collections.reverse(this.nodes);
		}
		assertThat(activeTime()).isNotEqualTo(this.activeSince);
	}

	@Override
	public void killHolder() {
		active().kill();
		Collections.reverse(this.nodes);
	}

	@Override
	public void awaitExpiry() {
		await("the failover of Vault").until(() -> isActive(active()));
		startStandby();
	}

	private List<ProgramProcess> awaitActiveNodes(int count) {
		return await(count + " active nodes of Vault").pollInterval(Duration.ofMillis(500))
			.until(this::activeNodes, (active) -> active.size() == count);
	}

	private List<ProgramProcess> activeNodes() {
		return this.nodes.stream().filter(this::isActive).toList();
	}

	private boolean isActive(ProgramProcess node) {
		return send(node, "GET", "sys/health", "").statusCode() == HttpURLConnection.HTTP_OK;
	}

	private JsonObject call(ProgramProcess node, String method, String path, String json) {
		HttpResponse<String> response = send(node, method, path, json);
		assertThat(response.statusCode()).as("%s: %s", response, response.body()).isBetween(200, 204);
		return response.body().isEmpty() ? new JsonObject() : JsonParser.parseString(response.body()).getAsJsonObject();
	}

	private HttpResponse<String> send(ProgramProcess node, String method, String path, String json) {
		HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/v1/" + path))
			.header("X-Vault-Token", this.token)
			.method(method, HttpRequest.BodyPublishers.ofString(json))
			.timeout(Duration.ofMinutes(2))
			.build();
		return this.http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
	}

	private ProgramProcess active() {
		return this.nodes.get(0);
	}

	private ProgramProcess standby() {
		return this.nodes.get(1);
	}

	@Override
	public String output() {
		return "Vault's active node:\n" + String.join("\n", active().output()) + "\nVault's standby:\n"
				+ String.join("\n", standby().output());
	}

	@Override
	public void close() {
		this.nodes.forEach(ProgramProcess::close);
	}

}
