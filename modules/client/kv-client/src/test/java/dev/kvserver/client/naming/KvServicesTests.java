package dev.kvserver.client.naming;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.lease.OwnKeyWatch;
import dev.kvserver.client.internal.runtime.Recoverable;
import dev.kvserver.client.watch.KvWatch;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.testing.Waiting;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

/**
 * Registration and discovery with a virtual time for server and client.
 */
class KvServicesTests {

	private static final KvServiceInstance A = KvServiceInstance.of("10.0.0.1:80");

	private static final KvServiceInstance B = KvServiceInstance.of("10.0.0.2:80").withMetadata(Map.of("zone", "b"));

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer((options) -> options.clock(this.timer));

	private final KvStore direct = this.server.server().store();

	private final AtomicInteger writes = new AtomicInteger();

	private final KvStore counted = new ForwardingStore(this.direct) {

		@Override
		public CompletableFuture<TxnResponse> txn(TxnRequest request) {
			return super.txn(request)
				.whenComplete((response, failure) -> KvServicesTests.this.writes.incrementAndGet());
		}

	};

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(this.counted), this.timer)
		.executor(Runnable::run)
		.build();

	private final KvServices services = new KvServices(this.client);

	private final BlockingQueue<List<KvServiceInstance>> received = new LinkedBlockingQueue<>();

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	private void put(String key, String value) {
		this.client.put(key, value);
	}

	private List<KvServiceInstance> next() {
		return EventLog.next(this.received);
	}

	@Test
	void keysAndValuesAreThoseOfTheGoClient() {
		this.services.register("orders", A).registered().join();
		this.services.register("orders", B).registered().join();
		assertThat(this.client.getAll("orders/")).extracting(KvEntry::keyText, KvEntry::text)
			.containsExactly(tuple("orders/10.0.0.1:80", "{\"Op\":0,\"Addr\":\"10.0.0.1:80\",\"Metadata\":null}"),
					tuple("orders/10.0.0.2:80", "{\"Op\":0,\"Addr\":\"10.0.0.2:80\",\"Metadata\":{\"zone\":\"b\"}}"));
		assertThat(this.services.instances("orders")).containsExactly(A, B);
	}

	@Test
	void invalidValuesAreIgnored() {
		put("orders/a", "{\"addr\":\"a:1\",\"Metadata\":{\"weight\":3}}");
		put("orders/b", "{\"Op\":0,\"Addr\":\"b:1\",\"Metadata\":\"text\"}");
		put("orders/c", "no json");
		put("orders/d", "{\"Addr\":\"\"}");
		put("orders/e", "[]");
		assertThat(this.services.instances("orders")).containsExactly(
				new KvServiceInstance("a", "a:1", Map.of("weight", "3")), new KvServiceInstance("b", "b:1", Map.of()));
	}

	@Test
	void instanceIsRegisteredAgainAfterItsLeaseWasLost() {
		KvRegistration registration = this.services.register("orders", A);
		registration.registered().join();
		long lease = requireNonNull(this.client.get("orders/10.0.0.1:80")).lease();
		this.direct.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
		assertThat(this.client.get("orders/10.0.0.1:80")).isNull();
		this.services.watch("orders", this.received::add);
		assertThat(next()).isEmpty();
		this.timer.advance(Duration.ofSeconds(4));
		assertThat(next()).containsExactly(A);
		// Events may come before the response.
		Waiting.await("the new registration").until(registration::isRegistered);
		assertThat(requireNonNull(this.client.get("orders/10.0.0.1:80")).lease()).isNotEqualTo(lease);
	}

	@Test
	void longerNameIsAnotherService() {
		this.services.register("orders", A).registered().join();
		this.services.register("orders/v2", B).registered().join();
		assertThat(this.services.instances("orders")).containsExactly(A);
		assertThat(this.services.instances("orders/v2")).containsExactly(B);
		assertThatIllegalArgumentException()
			.isThrownBy(() -> this.services.register("orders", new KvServiceInstance("v2/a", "a:1", Map.of())))
			.withMessageContaining("no slash");
	}

	@Test
	void replacedInstanceThatLosesItsLeaseLeavesItsSuccessorAlone() {
		String key = "orders/10.0.0.1:80";
		KvRegistration former = this.services.register("orders", A);
		former.registered().join();
		long lease = requireNonNull(this.client.get(key)).lease();
		KvRegistration successor = this.services.register("orders", A.withMetadata(Map.of("zone", "a")));
		successor.registered().join();
		KvEntry entry = requireNonNull(this.client.get(key));
		int writes = this.writes.get();
		this.direct.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()).join();
		Recoverable recovery = (Recoverable) former;
		// The renewal fails, and the instance grants a lease, with which it recovers.
		this.timer.advance(Duration.ofSeconds(4));
		await().until(() -> this.writes.get() > writes && recovery.recover() == Recoverable.Progress.DONE);
		assertThat(requireNonNull(this.client.get(key)).modRevision()).isEqualTo(entry.modRevision());
		successor.close();
		await().until(() -> {
			this.timer.advance(OwnKeyWatch.DELAY);
			KvEntry current = this.client.get(key);
			return current != null && current.lease() != entry.lease() && former.isRegistered();
		});
	}

	@Test
	void updateKeepsTheKeyAndOutlastsALateWrite() {
		KvRegistration registration = this.services.register("orders", A);
		registration.registered().join();
		KvEntry first = requireNonNull(this.client.get("orders/10.0.0.1:80"));
		registration.update(A.withMetadata(Map.of("zone", "a")));
		await().until(() -> requireNonNull(this.client.get(first.keyText())).text().contains("zone"));
		this.direct.put(Requests.put(first.key(), first.value(), first.lease())).join();
		this.timer.advance(OwnKeyWatch.DELAY);
		await().until(() -> requireNonNull(this.client.get(first.keyText())).text().contains("zone"));
		assertThat(requireNonNull(this.client.get(first.keyText())).createRevision()).isEqualTo(first.createRevision());
	}

	@Test
	void closedInstanceIsNotRegisteredAgain() {
		KvRegistration registration = this.services.register("orders", A);
		registration.registered().join();
		registration.close();
		// This write is applied after the revocation.
		put("other", "1");
		assertThat(this.client.get("orders/10.0.0.1:80")).isNull();
		this.timer.advance(Duration.ofMinutes(1));
		assertThat(this.client.get("orders/10.0.0.1:80")).isNull();
		assertThat(registration.isRegistered()).isFalse();
	}

	@Test
	void listenersReceiveAllChangesExceptAShortAbsence() {
		KvRegistration a = this.services.register("orders", A);
		a.registered().join();
		this.services.watch("orders", this.received::add);
		assertThat(next()).containsExactly(A);
		KvRegistration b = this.services.register("orders", B);
		assertThat(next()).containsExactly(A, B);
		a.close();
		assertThat(next()).containsExactly(B);
		b.close();
		put("orders/c", "{\"Addr\":\"c:1\"}");
		assertThat(next()).extracting(KvServiceInstance::id).containsExactly("c");
		assertThat(this.services.instances("orders")).hasSize(1);
	}

	@Test
	void lastInstancesDisappearAfterTheirTimeToLive() {
		KvRegistration a = this.services.register("orders", A);
		a.registered().join();
		this.services.watch("orders", this.received::add);
		assertThat(next()).containsExactly(A);
		a.close();
		while (this.received.isEmpty()) {
			assertThat(this.services.instances("orders")).hasSizeLessThanOrEqualTo(1);
			this.timer.advance(Duration.ofSeconds(1));
		}
		assertThat(next()).isEmpty();
	}

	/** Each instance notices the loss at the next renewal of its lease. */
	@Test
	@Tag("integration")
	void instancesRemainWhileTheyRegisterAgainAfterLostData() {
		TestServer first = new TestServer();
		try (KvClient remote = first.client()) {
			remote.put("orders/a", "{\"Addr\":\"a:1\"}");
			remote.put("orders/b", "{\"Addr\":\"b:1\"}");
			new KvServices(remote, Duration.ofSeconds(5)).watch("orders", this.received::add);
			assertThat(next()).extracting(KvServiceInstance::id).containsExactly("a", "b");
			int port = first.server().port();
			first.close();
			try (TestServer second = new TestServer((options) -> options, port)) {
				put(second, "orders/a", "{\"Addr\":\"a:1\"}");
				put(second, "orders/c", "{\"Addr\":\"c:1\"}");
				assertThat(next()).extracting(KvServiceInstance::id).containsExactly("a", "b", "c");
				assertThat(next()).extracting(KvServiceInstance::id).containsExactly("a", "c");
			}
		}
	}

	private static void put(TestServer to, String key, String value) {
		to.server().store().put(key, ByteString.copyFromUtf8(value), Duration.ofSeconds(30));
	}

	/** The future must not complete while locks are held that another thread needs. */
	@Test
	void dependentStagesCanWaitForOtherCallers() throws Exception {
		try (KvClient remote = this.server.client()) {
			KvServices shared = new KvServices(remote);
			List<KvServiceInstance> found = shared.instancesAsync("orders")
				.thenApply((instances) -> CompletableFuture.supplyAsync(() -> shared.instances("orders")).join())
				.get(30, TimeUnit.SECONDS);
			assertThat(found).isEmpty();
		}
	}

	@Test
	void allCallersShareOneWatchThatEndsWhenItIsUnused() {
		KvWatch first = this.services.watch("orders", this.received::add);
		KvWatch second = this.services.watch("orders", this.received::add);
		assertThat(this.services.instances("orders")).isEmpty();
		assertThat(watchers()).isEqualTo(1);
		first.close();
		this.timer.advance(Duration.ofMinutes(11));
		assertThat(watchers()).isEqualTo(1);
		second.close();
		this.timer.advance(Duration.ofMinutes(4));
		assertThat(watchers()).isEqualTo(1);
		this.timer.advance(Duration.ofMinutes(7));
		// If the stream is still being opened, that thread closes it.
		await().until(() -> watchers() == 0);
	}

	private int watchers() {
		// Waits until the thread of the watches has processed the cancellation.
		ServerInternals.of(this.server.server()).slowestWatchers(1).join();
		return this.server.server().status().watches().watchers();
	}

	@ParameterizedTest
	@CsvSource({ "a:1,a,1", "10.0.0.1:80,10.0.0.1,80", "[::1]:80,::1,80", "[::1],::1,0", "::1,::1,0", "a,a,0",
			"a:b,a,0" })
	void addressHasHostAndPort(String address, String host, int port) {
		assertThat(KvServiceInstance.of(address).host()).isEqualTo(host);
		assertThat(KvServiceInstance.of(address).port()).isEqualTo(port);
	}

}
