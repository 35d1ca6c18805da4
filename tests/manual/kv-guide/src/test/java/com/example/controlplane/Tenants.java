package com.example.controlplane;

import java.util.Set;

import dev.kvserver.client.KvClient;
import dev.kvserver.server.KvAdmin;
import dev.kvserver.server.KvServer;
import org.springframework.stereotype.Service;
import org.springframework.util.Assert;

@Service
class Tenants {

	private final KvAdmin admin;

	private final KvClient client;

	Tenants(KvServer server, KvClient client) {
		this.admin = server.admin();
		this.client = client;
	}

	/** A name with a slash could reach into the keys of another tenant. */
	static String checked(String name) {
		Assert.isTrue(name.matches("[a-z0-9-]{1,63}") && !name.equals("root"), "Invalid name");
		return name;
	}

	void add(String tenant) {
		String home = "tenants/" + checked(tenant) + "/";
		String agents = "agents/" + tenant + "/";
		Set<String> read = Set.of(home, agents);
		Set<String> write = Set.of(home + "data/", home + "elections/", agents);
		this.admin.putUser(tenant, null, read, write);
	}

	void configure(String tenant, String configuration) {
		this.client.put("tenants/" + checked(tenant) + "/config", configuration);
	}

	void remove(String tenant) {
		this.admin.deleteUser(checked(tenant));
		this.client.deleteAll("api-keys/" + tenant + "/");
		this.client.deleteAll("tenants/" + tenant + "/");
		this.client.deleteAll("agents/" + tenant + "/");
		this.client.delete("quotas/tenants/" + tenant + "/");
	}

}
