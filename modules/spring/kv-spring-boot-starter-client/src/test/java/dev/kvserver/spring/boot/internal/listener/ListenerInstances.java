package dev.kvserver.spring.boot.internal.listener;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.spring.boot.autoconfigure.KvClientAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvCoordinationAutoConfiguration;
import dev.kvserver.spring.boot.autoconfigure.KvListenerAutoConfiguration;
import dev.kvserver.spring.boot.fixture.RemoteServer;
import dev.kvserver.spring.boot.leader.KvLeadership;
import dev.kvserver.testing.Ports;
import dev.kvserver.testing.TcpProxy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.scheduling.annotation.EnableAsync;

import static dev.kvserver.testing.Waiting.await;

/** Instances of an application, each with its own connection to one server. */
@Timeout(300)
abstract class ListenerInstances {

	static final String ROLE = "shop";

	static final String POSITION = "leaders/%listeners/shop/orders.changed";

	static final Duration TIMEOUT = Duration.ofSeconds(30);

	final RemoteServer server = new RemoteServer(null);

	final KvStore store = this.server.server().store();

	final KvClient client = KvClient.builder(this.store).requestTimeout(TIMEOUT).build();

	final List<Instance> instances = new CopyOnWriteArrayList<>();

	@AfterEach
	void stopAll() {
		this.instances.forEach(Instance::close);
		this.client.close();
		this.server.close();
	}

	long put(String key, String value) {
		return this.store.put(key, ByteString.copyFromUtf8(value), TIMEOUT);
	}

	long delete(String key) {
		return KvStore.await(this.store.deleteRange(Requests.delete(ByteString.copyFromUtf8(key))), TIMEOUT)
			.getHeader()
			.getRevision();
	}

	/** Puts several keys in one revision. */
	long putTogether(List<String> keys, String value) {
		TxnRequest.Builder request = TxnRequest.newBuilder();
		keys.forEach((key) -> request
			.addSuccess(Requests.putOp(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), 0)));
		return KvStore.await(this.store.txn(request.build()), TIMEOUT).getHeader().getRevision();
	}

	/** Compacts all earlier changes. */
	void compact() {
		put("other", "");
		KvStore.await(this.store.compact(CompactionRequest.newBuilder().setRevision(put("other", "")).build()),
				TIMEOUT);
	}

	/** Returns the stored position, 0 if nobody has saved one. */
	long position() {
		KvEntry entry = this.client.get(POSITION);
		return (entry != null && !entry.value().isEmpty()) ? Long.parseLong(entry.text()) : 0;
	}

	final class Instance {

		final String name;

		final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

		final TcpProxy proxy = new TcpProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve()),
				new InetSocketAddress(InetAddress.getLoopbackAddress(), ListenerInstances.this.server.server().port()));

		Instance(String name, String... properties) {
			this.name = name;
			TestPropertyValues
				.of("kv.server.mode=external", "kv.client.endpoints=127.0.0.1:" + this.proxy.port(),
						"kv.client.request-timeout=30s", "spring.application.name=" + ROLE,
						"kv.leader.identity=" + name, "kv.leader.time-to-live=5m", "kv.leader.hand-over-timeout=2m")
				.and(properties)
				.applyTo(this.context);
			this.context.register(Application.class);
			ListenerInstances.this.instances.add(this);
		}

		/** Starts with the bean {@code orders}, and waits until it is a candidate. */
		<T> Instance start(Class<T> type, Supplier<T> bean) {
			this.context.registerBean("orders", type, bean);
			this.context.refresh();
			return awaitCandidacy();
		}

		Instance awaitCandidacy() {
			await("a candidacy").until(() -> candidacy() != null);
			return this;
		}

		@Nullable KvEntry candidacy() {
			return ListenerInstances.this.client.getAll("leaders/" + ROLE + "/")
				.stream()
				.filter((entry) -> entry.text().equals(this.name))
				.findFirst()
				.orElse(null);
		}

		KvLeadership elections() {
			return this.context.getBean(KvLeadership.class);
		}

		@Nullable KvOwnership leadership() {
			return elections().leadership(ROLE);
		}

		/** Cuts this instance off. It does not notice that before {@link #reconnect}. */
		void disconnect() {
			this.proxy.refuse();
			this.proxy.cut();
		}

		void reconnect() {
			this.proxy.listen();
		}

		/** Ends the candidacy, as the server does after the death of an instance. */
		void expire() {
			KvEntry candidacy = candidacy();
			if (candidacy != null) {
				ListenerInstances.this.store.leaseRevoke(Requests.leaseRevoke(candidacy.lease()))
					.exceptionally((alreadyGone) -> null)
					.join();
			}
		}

		void close() {
			reconnect();
			this.context.close();
			this.proxy.close();
			ListenerInstances.this.instances.remove(this);
		}

	}

	@EnableAsync
	@EnableResilientMethods
	@ImportAutoConfiguration({ KvClientAutoConfiguration.class, KvCoordinationAutoConfiguration.class,
			KvListenerAutoConfiguration.class })
	static class Application {

	}

}
