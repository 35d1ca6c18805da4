package dev.kvserver.browser;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import com.google.protobuf.ByteString;

import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.naming.KvServiceInstance;
import dev.kvserver.client.naming.KvServices;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.testing.Waiting;

import static java.util.Objects.requireNonNull;

/** The data of a small web shop, with something for each screen. */
final class Shop {

	static final String CHECKOUT = """
			{
			  "enabled": true,
			  "rollout": { "percent": %d, "regions": ["eu-west", "eu-central"] },
			  "paymentMethods": ["card", "sepa", "invoice"],
			  "owner": "team-checkout"
			}
			""";

	private static final Duration MINUTE = Duration.ofMinutes(1);

	private Shop() {
	}

	/** Fills a store. Leases and watches last until the client is closed. */
	static void open(KvClient client) {
		for (int i = 0; i < 240; i++) {
			client.put("orders/2026-" + (10_410 + i), order(i));
		}
		for (int i = 0; i < 60; i++) {
			client.put("stock/sku-" + (4_100 + 7 * i), Integer.toString(3 + i * 37 % 90));
		}
		for (String object : List.of("pods/shop/web-7d9c5b6f4-x2k8p", "deployments/shop/web", "secrets/shop/database",
				"configmaps/shop/web", "services/specs/shop/web")) {
			client.put("/registry/" + object, kubernetes(object.substring(0, object.indexOf("s/")) + ".bin"));
		}
		register(client);
		coordinate(client);
		configure(client);
		for (String prefix : List.of("config/", "flags/", "orders/")) {
			client.watch(KvWatchRequest.prefix(prefix), (events) -> {
			});
		}
	}

	static String order(int number) {
		return "{\"customer\":\"c-%d\",\"items\":%d,\"total\":%d.90,\"state\":\"%s\"}".formatted(
				2_000 + number * 53 % 700, 1 + number % 4, 12 + number * 29 % 180,
				List.of("paid", "shipped", "open").get(number % 3));
	}

	/** A file that Kubernetes' own serializers have written. */
	static ByteString kubernetes(String name) {
		try (InputStream file = requireNonNull(Shop.class.getResourceAsStream("/kubernetes/" + name))) {
			return ByteString.readFrom(file);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private static void register(KvClient client) {
		KvServices services = new KvServices(client, MINUTE);
		for (int i = 0; i < 5; i++) {
			services.register((i < 3) ? "checkout" : "payments", KvServiceInstance
				.of("10.42." + i % 3 + "." + (17 + 9 * i) + ":9090")
				.withMetadata(
						Map.of("zone", "eu-west-1" + "abc".charAt(i % 3), "version", (i < 3) ? "2.14.0" : "1.8.3")));
		}
	}

	@SuppressWarnings("FutureReturnValueIgnored") // some wait until the client is closed
	private static void coordinate(KvClient client) {
		for (int i = 0; i < 3; i++) {
			KvLocks locks = new KvLocks(client, "locks/", MINUTE);
			KvElection.join(client, "leaders/checkout/", "scheduler", "checkout-" + i, MINUTE, MINUTE, (leadership) -> {
			});
			locks.semaphore("exports", 2).acquireAsync();
			if (i < 2) {
				locks.acquireAsync("invoices");
				locks.readWriteLock("catalog").acquireReadAsync();
			}
			int joined = i + 1;
			Waiting.await("the keys of an instance")
				.until(() -> client.getAll("leaders/").size() == joined
						&& client.getAll("locks/").size() == joined + 2 * Math.min(joined, 2));
		}
	}

	private static void configure(KvClient client) {
		client.put("config/application/logging/level/root", "warn");
		client.put("config/application/mail/host", "mx.example.org");
		client.put("config/application/limits/pool-size", "10");
		client.put("config/application,prod/limits/pool-size", "40");
		client.put("config/orders/limits/poolSize", "25");
		client.put("config/orders/limits/timeout", "5s");
		client.put("config/orders/database/password", "hunter2");
		client.put("config/orders,prod/limits/timeout", "2s");
		client.put("config/payments/retries", "3");
		client.put("flags/checkout", CHECKOUT.formatted(5));
		client.put("flags/dark-mode", "on");
		client.put("flags/recommendations", "off");
		client.put("flags/summer-sale", "on");
		client.txn(TxnRequest.newBuilder()
			.addSuccess(put("stock/sku-4107", "39"))
			.addSuccess(put("orders/2026-10650", order(650)))
			.build());
		client.delete("flags/summer-sale");
		client.put("flags/checkout", CHECKOUT.formatted(25));
	}

	static RequestOp put(String key, String value) {
		return Requests.putOp(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), 0);
	}

}
