package com.example.controlplane;

import java.util.concurrent.atomic.AtomicInteger;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Primary;
import org.springframework.grpc.server.lifecycle.GrpcServerLifecycle;

/** The application of the guide, on one of the two servers. */
final class ControlPlane implements AutoCloseable {

	final Server server;

	final ConfigurableApplicationContext context;

	final KvClient client;

	final Tenants tenants;

	final UnreliableApiKeys apiKeys;

	ControlPlane(Server server) {
		this.server = server;
		this.context = new SpringApplicationBuilder(ControlPlaneApplication.class, UnreliableApiKeys.class)
			.web(WebApplicationType.NONE)
			.properties("spring.config.name=control-plane", "KV_ROOT_PASSWORD=of-the-test",
					"spring.main.banner-mode=off", "kv.server.auth.bcrypt-cost=4", "kv.server.auth.recheck-interval=1s",
					"kv.client.request-timeout=60s")
			.properties(server.properties)
			.run();
		this.client = this.context.getBean(KvClient.class);
		this.tenants = this.context.getBean(Tenants.class);
		this.apiKeys = this.context.getBean(UnreliableApiKeys.class);
	}

	String port() {
		return (this.server == Server.CLIENT_PORT)
				? this.context.getEnvironment().getRequiredProperty("local.kv.server.port")
				: Integer.toString(this.context.getBean(GrpcServerLifecycle.class).getPort());
	}

	String endpoint() {
		return "http://127.0.0.1:" + port();
	}

	String statusOf(String tenant, String agent) {
		KvEntry status = this.client.get("inventory/agents/" + tenant + "/" + agent);
		return (status != null) ? status.text() : "unknown";
	}

	@Override
	public void close() {
		this.context.close();
	}

	enum Server {

		CLIENT_PORT("kv.server.listen.addresses=127.0.0.1:0"),

		SPRING_GRPC("kv.server.grpc.expose-on-application-server=true", "kv.server.listen.enabled=false",
				"spring.grpc.server.address=127.0.0.1", "spring.grpc.server.port=0");

		@SuppressWarnings("ImmutableEnumChecker") // never changed
		private final String[] properties;

		Server(String... properties) {
			this.properties = properties;
		}

	}

	/** Stands for keys in a database that can be down. */
	@Primary
	static class UnreliableApiKeys extends ApiKeys {

		final AtomicInteger failures = new AtomicInteger();

		volatile boolean down;

		UnreliableApiKeys(KvClient client) {
			super(client);
		}

		@Override
		String tenantOf(String apiKey) {
			if (this.down) {
				this.failures.incrementAndGet();
				throw new IllegalStateException("The database is down");
			}
			return super.tenantOf(apiKey);
		}

	}

}
