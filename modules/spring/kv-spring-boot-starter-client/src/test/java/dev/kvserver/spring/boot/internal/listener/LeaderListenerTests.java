package dev.kvserver.spring.boot.internal.listener;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.proto.authpb.Permission;
import dev.kvserver.proto.etcdserverpb.AuthGrpc;
import dev.kvserver.proto.etcdserverpb.AuthRoleAddRequest;
import dev.kvserver.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvserver.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvserver.proto.etcdserverpb.AuthenticateRequest;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.spring.boot.internal.actuator.ListenerMeters;
import dev.kvserver.spring.boot.leader.KvLeaderOnly;
import dev.kvserver.spring.boot.listener.KvDeletionsMissedEvent;
import dev.kvserver.spring.boot.listener.KvListener;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.beans.BeanUtils;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/**
 * A listener with {@code @KvLeaderOnly} continues where the previous leader has stopped.
 */
@Tag("more-integration")
@ExtendWith(OutputCaptureExtension.class)
class LeaderListenerTests extends ListenerInstances {

	/** What the listeners of all instances have begun to handle. */
	private final List<String> received = new CopyOnWriteArrayList<>();

	/** Holds each call for the value "slow". */
	private final CompletableFuture<Void> slow = new CompletableFuture<>();

	@AfterEach
	void release() {
		this.slow.complete(null);
	}

	static Stream<Class<?>> kindsOfMethods() {
		return Stream.of(Blocking.class, Lists.class, Deferred.class, OnAnExecutor.class, Reactive.class);
	}

	@Test
	void onlyTheLeaderReceivesWhatIsWrittenRightAfterTheFirstStart() {
		put("orders/old", "0");
		put("leaders/shop/1", "an instance without the listener");
		start("a", Blocking.class);
		start("b", Blocking.class);
		put("orders/1", "new");
		delete("leaders/shop/1");
		awaitReceived("a: orders/1=new");
	}

	@ParameterizedTest
	@MethodSource("kindsOfMethods")
	void handOverCompletesTheCurrentRevisionAndRepeatsNothing(Class<? extends Orders> type) {
		Instance leader = start("a", type);
		start("b", type);
		putTogether(List.of("orders/1", "orders/2"), "slow");
		await().until(() -> !this.received.isEmpty());
		put("orders/3", "later");
		CompletableFuture<Void> handedOver = leader.elections().stepDown(ROLE);
		assertThat(leader.leadership()).as("the leadership, with which the call can fence its writes").isNotNull();
		this.slow.complete(null);
		handedOver.join();
		awaitReceived("a: orders/1=slow", "a: orders/2=slow", "b: orders/3=later");
	}

	@Test
	void handOverCompletesARevisionThatArrivesInParts() {
		List<String> keys = Stream.of(1, 2, 3, 4, 5, 6).map((number) -> "orders/" + number).toList();
		keys.forEach((key) -> put(key, "x".repeat(1_000_000)));
		Instance leader = start("a", Deletions.class);
		start("b", Deletions.class);
		this.client.deleteAll("orders/");
		awaitReceived("a: orders/1=slow");
		CompletableFuture<Void> handedOver = leader.elections().stepDown(ROLE);
		this.slow.complete(null);
		handedOver.join();
		put("orders/last", "small");
		delete("orders/last");
		awaitReceived(Stream.concat(keys.stream().map((key) -> "a: " + key + "=slow"), Stream.of("b: orders/last=slow"))
			.toArray(String[]::new));
	}

	@Test
	void shutdownWaitsForTheCallAndRepeatsNothing() {
		Instance leader = start("a", Deferred.class);
		start("b", Deferred.class);
		put("orders/1", "slow");
		awaitReceived("a: orders/1=slow");
		Thread closing = Thread.ofPlatform().start(leader.context::close);
		await("the hand-over").until(() -> closing.getState() == Thread.State.WAITING);
		this.slow.complete(null);
		await().until(() -> !closing.isAlive());
		put("orders/2", "later");
		awaitReceived("a: orders/1=slow", "b: orders/2=later");
	}

	@ParameterizedTest
	@MethodSource("kindsOfMethods")
	void callThatOutlastsTheLeadershipIsRepeated(Class<? extends Orders> type) {
		Instance leader = start("a", type);
		start("b", type);
		put("orders/1", "slow");
		awaitReceived("a: orders/1=slow");
		leader.expire();
		awaitReceived("a: orders/1=slow", "b: orders/1=slow");
	}

	@Test
	void callThatOutlastsTheHandOverTimeoutIsRepeated() {
		Instance leader = start("a", Blocking.class, "kv.leader.hand-over-timeout=50ms");
		start("b", Blocking.class);
		put("orders/1", "slow");
		awaitReceived("a: orders/1=slow");
		leader.close();
		awaitReceived("a: orders/1=slow", "b: orders/1=slow");
	}

	@Test
	void successorGetsTheKeysAsTheyWereAtThePositionAndThenEachChange() {
		put("orders/1", "first");
		Instance leader = start("a", WithValues.class);
		start("b", WithValues.class);
		long handled = put("orders/2", "second");
		await("the save").until(() -> position() > handled);
		leader.disconnect();
		put("orders/1", "changed");
		delete("orders/2");
		leader.expire();
		awaitReceived("a: orders/1=first", "a: orders/2=second", "b: orders/1=first", "b: orders/2=second",
				"b: orders/1=changed", "b: orders/2=");
	}

	@ParameterizedTest
	@ValueSource(classes = { Blocking.class, WithValues.class })
	void compactedPositionIsAGapThatIsReportedOnce(Class<? extends Orders> type) {
		start("a", type).close();
		put("orders/gone", "1");
		delete("orders/gone");
		long kept = put("orders/kept", "2");
		compact();
		Instance next = start("b", type);
		awaitReceived("b: gap", "b: orders/kept=2");
		await("the save").until(() -> position() > kept);
		next.close();
		this.received.clear();
		start("c", type);
		put("orders/new", "3");
		await().until(() -> this.received.contains("c: orders/new=3"));
		assertThat(this.received).doesNotContain("c: gap");
	}

	@ParameterizedTest
	@ValueSource(strings = { "soon", "-5", "9000000000000000000" })
	void positionThatIsNoRevisionOfTheStoreIsAGap(String position) {
		put("orders/1", "old");
		put(POSITION, position);
		start("a", Blocking.class);
		awaitReceived("a: gap", "a: orders/1=old");
	}

	@Test
	void deletedPositionLosesNoChange() {
		Instance leader = start("a", Blocking.class);
		start("b", Blocking.class);
		leader.disconnect();
		put("orders/1", "new");
		delete(POSITION);
		leader.expire();
		awaitReceived("b: orders/1=new");
	}

	@Test
	void firstLeaderBeginsAtTheDeclaredRevisionAndTheNextAtThePosition() {
		put("orders/1", "old");
		Instance leader = start("a", FromTheBeginning.class);
		awaitReceived("a: orders/1=old");
		leader.close();
		start("b", FromTheBeginning.class);
		put("orders/2", "new");
		awaitReceived("a: orders/1=old", "b: orders/2=new");
	}

	@Test
	void exceptionCountsAsHandledOnceTheRetriesAreUsedUp() {
		Instance leader = start("a", Failing.class);
		start("b", Blocking.class);
		put("orders/1", "bad");
		await().until(() -> !this.received.isEmpty());
		leader.close();
		put("orders/2", "good");
		awaitReceived("a: orders/1=bad", "a: orders/1=bad", "a: orders/1=bad", "b: orders/2=good");
	}

	@Test
	void declaredNameKeepsThePositionOfARenamedMethod() {
		start("a", Blocking.class).close();
		put("orders/1", "new");
		start("b", Renamed.class);
		awaitReceived("b: orders/1=new");
	}

	@Test
	void twoListenersWithOneNameFailTheStart() {
		assertThatRuntimeException().isThrownBy(() -> start("a", Overloaded.class))
			.withStackTraceContaining("both have the name")
			.withStackTraceContaining("@KvLeaderOnly(name");
	}

	@Test
	void noListenerReceivesPositions() {
		start("a", Everything.class);
		long handled = put("orders/1", "new");
		await("the save").until(() -> position() > handled);
		put("orders/2", "last");
		await().until(() -> this.received.stream().filter("a: orders/2=last"::equals).count() == 2);
		assertThat(this.received).noneMatch((event) -> event.contains("%listeners"));
	}

	@Test
	void meterShowsHowFarTheLeaderIsBehind() {
		Instance leader = start("a", Blocking.class);
		Instance follower = start("b", Blocking.class);
		MeterRegistry meters = meters(leader);
		long first = put("orders/1", "slow");
		put("orders/2", "waits");
		long last = put("orders/3", "waits");
		await().until(() -> meters.get("kv.listener.lag").gauge().value() >= last - first + 1);
		this.slow.complete(null);
		await().until(() -> meters.get("kv.listener.lag").gauge().value() == 0);
		assertThat(meters(follower).get("kv.listener.lag").gauge().value()).isNaN();
		assertThat(meters(follower).get("kv.listener.running").gauge().value()).isOne();
	}

	@Test
	void startFailsWithoutAccessToThePositionAndSucceedsWithIt() {
		this.server.enableAuth();
		allow("leaders/shop/", "orders/");
		String[] login = { "kv.client.username=app", "kv.client.password=secret" };
		assertThatRuntimeException().isThrownBy(() -> start("a", Blocking.class, login))
			.withStackTraceContaining(POSITION)
			.withStackTraceContaining("Allow the application to read and write that key");
		allow(POSITION);
		start("b", Blocking.class, login);
		put("orders/1", "new");
		awaitReceived("b: orders/1=new");
	}

	@Test
	void listenerThatCouldNotCreateItsPositionBeginsWithAGap(CapturedOutput output) {
		Instance instance = new Instance("a", "kv.client.request-timeout=1s");
		instance.disconnect();
		instance.context.registerBean("orders", Blocking.class, () -> create("a", Blocking.class));
		instance.context.refresh();
		put("orders/1", "new");
		// The first request must have failed, or it would still create the position.
		await().until(() -> output.getAll().contains("could not be created at the start"));
		instance.reconnect();
		awaitReceived("a: gap", "a: orders/1=new");
	}

	private void allow(String... prefixes) {
		ManagedChannel channel = ManagedChannelBuilder.forTarget(this.server.endpoint()).usePlaintext().build();
		Metadata token = new Metadata();
		token.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
				AuthGrpc.newBlockingStub(channel)
					.authenticate(AuthenticateRequest.newBuilder().setName("root").setPassword("secret").build())
					.getToken());
		AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(channel)
			.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token));
		for (String prefix : prefixes) {
			ByteString key = ByteString.copyFromUtf8(prefix);
			auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(prefix).build());
			auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
				.setName(prefix)
				.setPerm(Permission.newBuilder()
					.setPermType(Permission.Type.READWRITE)
					.setKey(key)
					.setRangeEnd(Keys.prefixEnd(key)))
				.build());
			auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser("app").setRole(prefix).build());
		}
		channel.shutdownNow();
	}

	private static MeterRegistry meters(Instance instance) {
		MeterRegistry meters = new SimpleMeterRegistry();
		new ListenerMeters(instance.context.getBeanProvider(KvListenerBeanPostProcessor.class)).bindTo(meters);
		return meters;
	}

	private <T extends Orders> Instance start(String name, Class<T> type, String... properties) {
		return new Instance(name, properties).start(type, () -> create(name, type));
	}

	private <T extends Orders> T create(String name, Class<T> type) {
		T orders = BeanUtils.instantiateClass(type);
		orders.work = (text) -> {
			this.received.add(name + ": " + text);
			return text.endsWith("=slow") ? this.slow.copy() : CompletableFuture.completedFuture(null);
		};
		return orders;
	}

	private void awaitReceived(String... expected) {
		await().untilAsserted(() -> assertThat(this.received).hasSizeGreaterThanOrEqualTo(expected.length));
		assertThat(this.received).containsExactly(expected);
	}

	abstract static class Orders {

		Function<String, CompletableFuture<Void>> work = (text) -> new CompletableFuture<>();

		CompletableFuture<Void> begin(KvEvent event) {
			return this.work.apply(event.keyText() + "=" + event.entry().text());
		}

		@EventListener(KvDeletionsMissedEvent.class)
		void missed() {
			this.work.apply("gap").join();
		}

	}

	static class Blocking extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		void changed(KvEvent event) throws Exception {
			begin(event).get();
		}

	}

	static class Lists extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		void changed(List<KvEvent> events) throws Exception {
			for (KvEvent event : events) {
				begin(event).get();
			}
		}

	}

	static class Deferred extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		CompletableFuture<Void> changed(KvEvent event) {
			return begin(event);
		}

	}

	static class OnAnExecutor extends Orders {

		@Async
		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		CompletableFuture<Void> changed(KvEvent event) throws Exception {
			return CompletableFuture.completedFuture(begin(event).get());
		}

	}

	static class Reactive extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		Mono<Void> changed(KvEvent event) {
			return Mono.fromFuture(() -> begin(event));
		}

	}

	static class WithValues extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/", initialValues = true)
		CompletableFuture<Void> changed(KvEvent event) {
			return begin(event);
		}

	}

	static class Deletions extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/", types = KvEvent.Type.DELETE, previousValues = true)
		CompletableFuture<Void> changed(KvEvent event) {
			return this.work.apply(event.keyText() + "=slow");
		}

	}

	static class FromTheBeginning extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/", fromRevision = 1)
		CompletableFuture<Void> changed(KvEvent event) {
			return begin(event);
		}

	}

	static class Failing extends Orders {

		@KvLeaderOnly
		@KvListener(prefix = "orders/")
		@Retryable(maxRetries = 2, delay = 50)
		void changed(KvEvent event) {
			begin(event).join();
			throw new IllegalStateException("The order cannot be handled");
		}

	}

	static class Renamed extends Orders {

		@KvLeaderOnly(name = "orders.changed")
		@KvListener(prefix = "orders/")
		CompletableFuture<Void> ship(KvEvent event) {
			return begin(event);
		}

	}

	static class Overloaded extends Blocking {

		@KvLeaderOnly
		@KvListener(prefix = "returns/")
		void changed(String value) {
		}

	}

	static class Everything extends Orders {

		@KvLeaderOnly
		@KvListener(initialValues = true)
		CompletableFuture<Void> changed(KvEvent event) {
			return begin(event);
		}

		@KvListener(initialValues = true)
		CompletableFuture<Void> changedInAnyInstance(KvEvent event) {
			return begin(event);
		}

	}

}
