package dev.kvserver.spring.boot.internal.ratelimit;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.TimeMeter;
import io.github.bucket4j.TokensInheritanceStrategy;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.proxy.optimization.DelayParameters;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.Clock;
import dev.kvserver.api.KvException;
import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvStore.Watch;
import dev.kvserver.api.KvStore.WatchListener;
import dev.kvserver.api.KvTimeoutException;
import dev.kvserver.api.internal.ForwardingKvStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.runtime.SystemTimer;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.StoreOptions;
import dev.kvserver.spring.boot.autoconfigure.KvBucket4jAutoConfiguration;
import dev.kvserver.spring.boot.fixture.MovedClock;
import dev.kvserver.spring.boot.internal.actuator.BudgetMeters;
import dev.kvserver.spring.boot.properties.KvRateLimitProperties;
import dev.kvserver.testing.FormatFixtures;
import dev.kvserver.testing.KeyLayoutPage;
import dev.kvserver.testing.Waiting;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Buckets on a server with a virtual clock. */
class BucketTests {

	private static final BucketConfiguration TEN = perHour(10);

	private final MovedClock clock = new MovedClock();

	private final SystemTimer timer = new SystemTimer();

	private final KvServer server = KvServer.open(KvServerOptions.builder().clock(this.clock).build());

	private final KvClient client = instance(this.server.store(), Duration.ZERO);

	private final ProxyManager<String> buckets = new KvProxyManager(this.client, withoutSecret());

	@AfterEach
	void close() {
		this.client.close();
		this.server.close();
		this.timer.close();
	}

	@Test
	void newNamesEndAtTheBudgetAndNoLimitIsReset() {
		KvServerOptions small = KvServerOptions.builder()
			.store(StoreOptions.builder().quotaBytes(160_000).build())
			.earlyCompaction(true)
			.build();
		try (KvServer full = KvServer.open(small); KvClient own = instance(full.store(), Duration.ZERO)) {
			ProxyManager<String> manager = manager(own, 8192);
			Budget budget = ClientInternals.of(own).budgets().get(BudgetKind.RATE_LIMITS, "rate-limits/");
			MeterRegistry registry = new SimpleMeterRegistry();
			BudgetMeters meters = new BudgetMeters(
					new StaticListableBeanFactory(Map.of("client", own)).getBeanProvider(KvClient.class));
			meters.bindTo(registry);
			meters.findClients();
			assertThat(bucket(manager, "known").tryConsume(9)).isTrue();
			await("a measurement").until(() -> budget.figures() != null);

			assertThatExceptionOfType(OverBudgetException.class).isThrownBy(() -> IntStream.range(0, 1_000)
				.forEach((name) -> bucket(manager, "stranger-" + name).tryConsume(1)));
			assertThat(bucket(manager, "known").tryConsume(1)).isTrue();
			assertThat(bucket(manager, "known").tryConsume(1)).isFalse();
			assertThat(registry.get("kv.budget.limit").tag("feature", "rate-limits").gauge().value())
				.isBetween(25_000.0, 30_000.0);
			await("the size").until(() -> registry.get("kv.budget.used").gauge().value() > 25_000);
			assertThat(registry.get("kv.budget.refusals").functionCounter().count()).isOne();
			assertThat(registry.get("kv.budget.evictions").functionCounter().count()).isZero();
		}
	}

	private void advance(Duration time) {
		this.clock.advance(this.server, time);
	}

	private long revision() {
		return this.server.status().revision();
	}

	private List<String> keys() {
		return this.client.getAll("").stream().map(KvEntry::keyText).toList();
	}

	private static BucketConfiguration perHour(int tokens) {
		return BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(tokens).refillGreedy(tokens, Duration.ofHours(1)))
			.build();
	}

	private static ProxyManager<String> manager(KvClient client, int slots) {
		return builder(client, slots).build();
	}

	private static KvProxyManager.Builder builder(KvClient client, int slots) {
		KvRateLimitProperties properties = withoutSecret();
		properties.setSlots(slots);
		return new KvProxyManager.Builder(client, properties);
	}

	private static Bucket bucket(ProxyManager<String> manager, String name) {
		return manager.getProxy(name, () -> TEN);
	}

	private static KvRateLimitProperties withoutSecret() {
		KvRateLimitProperties properties = new KvRateLimitProperties();
		properties.setSecret("");
		return properties;
	}

	private KvClient instance(KvStore store, Duration skew) {
		return ClientInternals.withTimer(KvClient.builder(store), new SkewedTimer(this.timer, this.clock, skew))
			.requestTimeout(Duration.ofMinutes(1))
			.build();
	}

	@Test
	void beanKeepsItsBucketsInTheStore() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(KvBucket4jAutoConfiguration.class))
			.withPropertyValues("kv.rate-limit.secret=")
			.withBean(KvClient.class, () -> instance(this.server.store(), Duration.ZERO))
			.run((context) -> assertThat(bucket(context.getBean(KvProxyManager.class), "a").tryConsume(3)).isTrue());
		assertThat(bucket(this.buckets, "a").getAvailableTokens()).isEqualTo(7);
	}

	@Test
	void rejectionWritesNothing() throws IOException {
		Bucket bucket = bucket(this.buckets, "a");
		assertThat(bucket.tryConsume(10)).isTrue();
		long revision = revision();
		advance(Duration.ofMinutes(1));
		assertThat(bucket.tryConsume(1)).isFalse();
		assertThat(bucket.tryConsumeAndReturnRemaining(1).getNanosToWaitForRefill())
			.isEqualTo(Duration.ofMinutes(5).toNanos());
		assertThat(revision()).isEqualTo(revision);
		KeyLayoutPage.assertDescribes("Rate limits", keys());
	}

	@Test
	void idleBucketExpiresAfterItIsFull() {
		ProxyManager<String> manager = manager(this.client, 1);
		assertThat(bucket(manager, "a").tryConsume(1)).isTrue();
		assertThat(bucket(manager, "a").tryConsume(9)).isTrue();
		assertThat(bucket(manager, "b").tryConsume(1)).isTrue();
		advance(Duration.ofSeconds(3_599));
		assertThat(bucket(manager, "a").getAvailableTokens()).isEqualTo(9);
		assertThat(manager.getProxyConfiguration("b")).isEmpty();
		advance(Duration.ofMinutes(31));
		assertThat(keys()).isEmpty();
	}

	/** Each of these reaches the store as another kind of command. */
	private static Stream<Consumer<ProxyManager<String>>> upgrades() {
		BucketConfiguration plan = perHour(20);
		TokensInheritanceStrategy reset = TokensInheritanceStrategy.RESET;
		Consumer<ProxyManager<String>> create = (manager) -> bucket(manager, "a").tryConsume(1);
		Consumer<ProxyManager<String>> replace = (manager) -> bucket(manager, "a").replaceConfiguration(plan, reset);
		Consumer<ProxyManager<String>> withVersion = (manager) -> manager.builder()
			.withImplicitConfigurationReplacement(1, reset)
			.build("a", () -> TEN)
			.replaceConfiguration(plan, reset);
		Consumer<ProxyManager<String>> createWithVersion = (manager) -> manager.builder()
			.withImplicitConfigurationReplacement(1, reset)
			.build("a", () -> TEN)
			.tryConsume(1);
		return Stream.of(replace, create.andThen(replace), withVersion, createWithVersion.andThen(withVersion),
				(manager) -> manager.getProxy("a", () -> plan).replaceConfiguration(plan, reset),
				(manager) -> bucket(manager, "a").asVerbose().replaceConfiguration(plan, reset),
				(manager) -> manager.builder()
					.withOptimization(Optimizations.delaying(new DelayParameters(1, Duration.ofSeconds(1))))
					.build("a", () -> TEN)
					.replaceConfiguration(plan, reset));
	}

	@Test
	void replacedConfigurationIsKept() {
		upgrades().forEach((upgrade) -> {
			upgrade.accept(this.buckets);
			advance(Duration.ofSeconds(13));
			assertThat(bucket(this.buckets, "a").tryConsume(15)).isTrue();
			advance(Duration.ofDays(400));
			assertThat(bucket(this.buckets, "a").getAvailableTokens()).isEqualTo(20);
			this.buckets.removeProxy("a");
		});
	}

	@Test
	void creditIsKeptUntilItIsUsed() {
		Bucket bucket = bucket(this.buckets, "a");
		bucket.forceAddTokens(90);
		advance(Duration.ofDays(400));
		assertThat(bucket.tryConsume(95)).isTrue();
		advance(Duration.ofHours(1));
		assertThat(keys()).isEmpty();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 30 })
	void initialTokensApplyOnce(int initial) {
		Bucket bucket = this.buckets.getProxy("a",
				() -> BucketConfiguration.builder()
					.addLimit(
							(limit) -> limit.capacity(10).refillGreedy(10, Duration.ofHours(1)).initialTokens(initial))
					.build());
		assertThat(bucket.tryConsumeAsMuchAsPossible()).isEqualTo(initial);
		advance(Duration.ofDays(400));
		assertThat(bucket.getAvailableTokens()).isEqualTo(10);
	}

	/** A bucket from whiche of ten tokens is taken is full after 360 seconds. */
	@Test
	void expiryCanBeChosen() {
		Map<Integer, ExpirationAfterWriteStrategy> lives = Map.of(1,
				ExpirationAfterWriteStrategy.fixedTimeToLive(Duration.ofSeconds(1)), 7_200,
				ExpirationAfterWriteStrategy.fixedTimeToLive(Duration.ofHours(2)), 361,
				ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(Duration.ofSeconds(1)));
		lives.forEach((seconds, expiry) -> {
			ProxyManager<String> manager = builder(this.client, 1).expirationAfterWrite(expiry).build();
			assertThat(bucket(manager, "a").tryConsume(1)).isTrue();
			assertThat(
					manager.asAsync().getProxy("b", () -> CompletableFuture.completedFuture(TEN)).tryConsume(1).join())
				.isTrue();
			advance(Duration.ofSeconds(seconds).minusMillis(1));
			assertThat(List.of("a", "b")).allMatch((name) -> manager.getProxyConfiguration(name).isPresent());
			advance(Duration.ofMillis(1));
			assertThat(List.of("a", "b")).allMatch((name) -> manager.getProxyConfiguration(name).isEmpty());
			advance(Duration.ofHours(2));
			assertThat(keys()).isEmpty();
		});
	}

	@Test
	void withoutExpiryOnlyFullBucketsOfVisitorsMakeRoom() {
		ProxyManager<String> manager = builder(this.client, 1).expirationAfterWrite(ExpirationAfterWriteStrategy.none())
			.build();
		bucket(manager, "plan").replaceConfiguration(perHour(20), TokensInheritanceStrategy.RESET);
		bucket(manager, "credit").forceAddTokens(5);
		IntStream.range(2, Slot.MAX_BUCKETS).forEach((name) -> bucket(manager, "stranger" + name).tryConsume(1));
		assertThatExceptionOfType(OverBudgetException.class).isThrownBy(() -> bucket(manager, "new").tryConsume(1));
		advance(Duration.ofDays(400));
		assertThat(manager.getProxyConfiguration("stranger2")).isPresent();
		assertThat(bucket(manager, "new").tryConsume(1)).isTrue();
		assertThat(manager.getProxyConfiguration("stranger2")).isEmpty();
		assertThat(bucket(manager, "plan").getAvailableTokens()).isEqualTo(20);
		assertThat(bucket(manager, "credit").getAvailableTokens()).isEqualTo(15);
	}

	@Test
	void withoutExpiryTheBudgetHoldsAndNewNamesReturn() {
		KvServerOptions small = KvServerOptions.builder()
			.store(StoreOptions.builder().quotaBytes(160_000).build())
			.earlyCompaction(true)
			.build();
		AtomicLong nanos = new AtomicLong();
		TimeMeter meter = new TimeMeter() {
			@Override
			public long currentTimeNanos() {
				return nanos.get();
			}

			@Override
			public boolean isWallClockBased() {
				return true;
			}
		};
		try (KvServer full = KvServer.open(small); KvClient own = instance(full.store(), Duration.ZERO)) {
			ProxyManager<String> manager = builder(own, 64).clientClock(meter)
				.expirationAfterWrite(ExpirationAfterWriteStrategy.none())
				.build();
			Budget budget = ClientInternals.of(own).budgets().get(BudgetKind.RATE_LIMITS, "rate-limits/");
			await("a measurement").until(() -> budget.figures() != null);
			int name = 0;
			while (!isRefusedByTheBudget(bucket(manager, "stranger" + name))) {
				name++;
			}
			nanos.set(Duration.ofHours(1).toNanos());
			assertThat(bucket(manager, "stranger" + name).tryConsume(1)).isTrue();
		}
	}

	@Test
	void aFloodOfBucketsWithInitialTokensLeavesRoomWhenItHasExpired() {
		KvServerOptions small = KvServerOptions.builder()
			.store(StoreOptions.builder().quotaBytes(160_000).build())
			.earlyCompaction(true)
			.clock(this.clock)
			.build();
		BucketConfiguration halfFull = BucketConfiguration.builder()
			.addLimit((limit) -> limit.capacity(10).refillGreedy(10, Duration.ofSeconds(1)).initialTokens(5))
			.build();
		try (KvServer full = KvServer.open(small); KvClient own = instance(full.store(), Duration.ZERO)) {
			ProxyManager<String> manager = manager(own, 8192);
			Budget budget = ClientInternals.of(own).budgets().get(BudgetKind.RATE_LIMITS, "rate-limits/");
			await("a measurement").until(() -> budget.figures() != null);
			int names = 0;
			while (!isRefusedByTheBudget(manager.getProxy("stranger" + names, () -> halfFull))) {
				names++;
			}
			int flooded = own.getAll("rate-limits/").size();
			this.clock.advance(full, Duration.ofMinutes(1));
			await("the expiry").until(() -> own.getAll("rate-limits/").size(), (left) -> left < flooded);
			assertThat(manager.getProxyConfiguration("stranger0")).isPresent();
		}
	}

	private static boolean isRefusedByTheBudget(Bucket bucket) {
		try {
			return !bucket.tryConsume(1);
		}
		catch (OverBudgetException ex) {
			assertThat(ex).hasMessageContaining("their budget");
			return true;
		}
	}

	@Test
	void builderBeanHasThePropertiesAndTheTimeout() {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(KvBucket4jAutoConfiguration.class))
			.withPropertyValues("kv.rate-limit.secret=", "kv.rate-limit.prefix=own/")
			.withBean(KvClient.class,
					() -> instance(new LateResponses(this.client.store(), new CompletableFuture<>()), Duration.ZERO))
			.run((context) -> {
				KvProxyManager.Builder builder = context.getBean(KvProxyManager.Builder.class);
				assertThat(context.getBean(AbstractProxyManagerBuilder.class)).isNotSameAs(builder);
				Bucket bucket = bucket(builder.requestTimeout(Duration.ofMillis(50)).build(), "a");
				await("the write").untilAsserted(() -> {
					assertThatThrownBy(() -> bucket.tryConsume(1)).hasMessageContaining("within 50 ms");
					assertThat(keys()).singleElement().asString().startsWith("own/");
				});
			});
	}

	@Test
	void refillCanTakeCenturies() {
		Bucket bucket = bucket(this.buckets, "a");
		bucket.consumeIgnoringRateLimits(20_000_000);
		assertThat(bucket.tryConsume(1)).isFalse();
	}

	@Test
	void bucketsShareLeasesAndHideTheirNames() {
		for (int i = 0; i < 50; i++) {
			assertThat(bucket(this.buckets, "api-key".repeat(10_000) + i).tryConsume(1)).isTrue();
			advance(Duration.ofSeconds(1));
		}
		List<KvEntry> entries = this.client.getAll("rate-limits/");
		assertThat(entries.stream().map(KvEntry::lease).distinct()).hasSizeBetween(1, 4).doesNotContain(0L);
		assertThat(entries).allSatisfy(
				(entry) -> assertThat(entry.keyText() + entry.text()).doesNotContain("api-key").hasSizeLessThan(400));
	}

	@Test
	void secretChangesTheSlot() {
		KvRateLimitProperties properties = withoutSecret();
		properties.setSecret("another");
		assertThat(bucket(this.buckets, "a").tryConsume(10)).isTrue();
		assertThat(bucket(new KvProxyManager(this.client, properties), "a").tryConsume(10)).isTrue();
		assertThat(keys()).hasSize(2);
	}

	@Test
	void floodOfNamesIsBoundedAndLeavesExistingBucketsAlone() {
		try (KvClient other = instance(this.client.store(), Duration.ZERO)) {
			List<ProxyManager<String>> managers = List.of(manager(this.client, 2), manager(other, 2));
			Bucket known = bucket(managers.get(0), "known");
			assertThat(known.tryConsume(4)).isTrue();
			long revision = revision();
			for (int i = 0; i < 500; i++) {
				try {
					assertThat(bucket(managers.get(i % 2), "stranger" + i).tryConsume(1)).isTrue();
				}
				catch (KvException ex) {
					assertThat(ex).hasMessageContaining("kv.rate-limit.slots");
				}
			}
			assertThat(revision()).isEqualTo(revision + 31);
			assertThat(this.client.getAll("")).hasSize(2)
				.allSatisfy((entry) -> assertThat(entry.value().size()).isLessThan(2_500));
			assertThat(known.tryConsumeAsMuchAsPossible()).isEqualTo(6);
			assertThat(bucket(manager(this.client, 1_000), "with more slots").tryConsume(1)).isTrue();
			advance(Duration.ofSeconds(361));
			assertThat(bucket(managers.get(1), "after the refill").tryConsume(1)).isTrue();
			assertThat(known.getAvailableTokens()).isOne();
		}
	}

	@Test
	void removalAndNewConfigurationOnlyAffectOneBucket() {
		ProxyManager<String> manager = manager(this.client, 1);
		assertThat(bucket(manager, "a").tryConsume(3)).isTrue();
		bucket(manager, "b").replaceConfiguration(perHour(20), TokensInheritanceStrategy.RESET);
		assertThat(bucket(manager, "b").getAvailableTokens()).isEqualTo(20);
		manager.removeProxy("b");
		assertThat(bucket(manager, "a").getAvailableTokens()).isEqualTo(7);
		manager.asAsync().removeProxy("a").join();
		assertThat(keys()).isEmpty();
	}

	@Test
	void foreignValueCountsAsAbsent() {
		for (String value : List.of("", "some text that is not a slot")) {
			this.client.put("rate-limits/0", value);
			Bucket bucket = bucket(manager(this.client, 1), "a");
			assertThat(bucket.tryConsume(10)).isTrue();
			assertThat(bucket.tryConsume(1)).isFalse();
		}
	}

	/** The offsets are those of the numbers of bytes, of limits and of their values. */
	@ParameterizedTest
	@ValueSource(ints = { 41, 53, 112 })
	void lengthOfTwoBillionCountsAsAbsent(int offset) {
		ProxyManager<String> manager = manager(this.client, 1);
		assertThat(bucket(manager, "a").tryConsume(3)).isTrue();
		ByteBuffer value = ByteBuffer.wrap(this.client.getAll("").get(0).value().toByteArray());
		assertThat(value.getInt(offset)).isIn(value.limit() - 49, 1, 3);
		ByteString forged = ByteString.copyFrom(value.putInt(offset, 2_000_000_000), value.limit() - Integer.BYTES);
		this.client.put("rate-limits/0", SlotFuzzTests.withChecksum(forged));
		try (KvClient restarted = instance(this.client.store(), Duration.ZERO)) {
			assertThat(bucket(manager(restarted, 1), "a").tryConsume(10)).isTrue();
			assertThat(bucket(manager(restarted, 1), "a").tryConsume(1)).isFalse();
		}
	}

	@Test
	void bucketThatCouldNotBeReadAgainIsRefused() {
		Function<Integer, Bucket> withId = (length) -> this.buckets.getProxy("a",
				() -> BucketConfiguration.builder()
					.addLimit((limit) -> limit.capacity(1).refillGreedy(1, Duration.ofHours(1)).id("i".repeat(length)))
					.build());
		assertThatThrownBy(() -> withId.apply(20_000).tryConsume(1)).hasMessageContaining("shorter ids");
		assertThat(withId.apply(10_000).tryConsume(1)).isTrue();
		assertThat(withId.apply(10_000).tryConsume(1)).isFalse();
	}

	@Test
	void slotOfALaterFormatIsNeitherResetNorReplaced() {
		ByteBuffer value = ByteBuffer.allocate(20).put(0, (byte) 99);
		CRC32C checksum = new CRC32C();
		checksum.update(value.slice(0, 16));
		this.client.put("rate-limits/0", ByteString.copyFrom(value.putInt(16, (int) checksum.getValue())));
		long revision = revision();
		ProxyManager<String> manager = manager(this.client, 1);
		assertThatThrownBy(() -> bucket(manager, "a").tryConsume(1)).hasMessageContaining("format level 99");
		assertThatThrownBy(() -> manager.removeProxy("a")).hasMessageContaining("format level 99");
		assertThat(revision()).isEqualTo(revision);
	}

	@Test
	void fixture() throws Exception {
		Instant now = this.clock.now();
		try (KvClient frozen = instance(this.client.store(),
				Duration.between(now, Instant.parse("2030-01-01T00:00:00Z")))) {
			Bucket bucket = bucket(new KvProxyManager(frozen, withoutSecret()), "a");
			assertThat(bucket.tryConsume(3)).isTrue();
			FormatFixtures.checkKeys("rate-limit", frozen.store(),
					(entry) -> FormatFixtures.text(entry.getKey(), entry.getValue()),
					() -> assertThat(bucket.getAvailableTokens()).isEqualTo(7));
		}
	}

	@Test
	void slowClockGivesNoTokensBack() {
		try (KvClient slow = instance(this.client.store(), Duration.ofHours(-2))) {
			List<Bucket> both = List.of(bucket(manager(this.client, 1), "a"), bucket(manager(slow, 1), "a"));
			assertThat(IntStream.range(0, 30).filter((i) -> both.get(i % 2).tryConsume(1))).hasSize(10);
		}
	}

	@Test
	void lostResponseDoesNotBlockOrAdmitAndIsNotRepeated() {
		CompletableFuture<Boolean> response = new CompletableFuture<>();
		Bucket observer = bucket(manager(this.client, 1), "a");
		assertThat(observer.tryConsume(1)).isTrue();
		try (KvClient other = instance(new LateResponses(this.client.store(), response), Duration.ZERO)) {
			CompletableFuture<Boolean> admitted = manager(other, 1).asAsync()
				.getProxy("a", () -> CompletableFuture.completedFuture(TEN))
				.tryConsume(1);
			Waiting.await("the write").until(() -> observer.getAvailableTokens() == 8);
			assertThat(admitted).isNotDone();
			response.completeExceptionally(new KvTimeoutException("lost"));
			assertThatThrownBy(admitted::join).hasCauseInstanceOf(KvTimeoutException.class);
			assertThat(observer.getAvailableTokens()).isEqualTo(8);
		}
	}

	private record SkewedTimer(KvTimer timer, Clock clock, Duration skew) implements KvTimer {

		@Override
		public Instant now() {
			return this.clock.now().plus(this.skew);
		}

		@Override
		public long nanoTime() {
			return this.timer.nanoTime() + this.clock.nanoTime();
		}

		@Override
		public Runnable schedule(Runnable task, Duration delay) {
			return this.timer.schedule(task, delay);
		}

	}

	/** Applies transactions at once, and holds their responses. */
	private static final class LateResponses extends ForwardingKvStore {

		private final KvStore store;

		private final CompletableFuture<Boolean> release;

		LateResponses(KvStore store, CompletableFuture<Boolean> release) {
			this.store = store;
			this.release = release;
		}

		@Override
		protected <T> CompletableFuture<T> call(MethodDescriptor<?, T> method, Message request,
				Function<KvStore, CompletableFuture<T>> send) {
			CompletableFuture<T> sent = send.apply(this.store);
			return (request instanceof TxnRequest) ? sent.thenCombine(this.release, (response, any) -> response) : sent;
		}

		@Override
		public Watch watch(WatchCreateRequest request, WatchListener listener) {
			return this.store.watch(request, listener);
		}

	}

}
