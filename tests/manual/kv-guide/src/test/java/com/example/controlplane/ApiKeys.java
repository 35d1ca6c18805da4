package com.example.controlplane;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

import com.google.common.hash.Hashing;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import org.springframework.stereotype.Service;

@Service
class ApiKeys {

	private final KvClient client;

	ApiKeys(KvClient client) {
		this.client = client;
	}

	/** Returns a new key for an agent, which replaces its previous one. */
	String issue(String tenant, String agent) {
		String apiKey = tenant + "/" + agent + "/" + UUID.randomUUID();
		this.client.put(location(tenant, agent), hash(apiKey));
		return apiKey;
	}

	void revoke(String tenant, String agent) {
		this.client.delete(location(tenant, agent));
	}

	/** Returns the tenant of a key, and throws a SecurityException if it is not valid. */
	String tenantOf(String apiKey) {
		String[] parts = apiKey.split("/", -1);
		KvEntry stored = (parts.length == 3) ? this.client.get("api-keys/" + parts[0] + "/" + parts[1]) : null;
		if (stored == null || !stored.text().equals(hash(apiKey))) {
			throw new SecurityException("Unknown API key");
		}
		return parts[0];
	}

	private static String location(String tenant, String agent) {
		return "api-keys/" + Tenants.checked(tenant) + "/" + Tenants.checked(agent);
	}

	private static String hash(String apiKey) {
		return Hashing.sha256().hashString(apiKey, StandardCharsets.UTF_8).toString();
	}

}
