package dev.kvserver.spring.boot.internal.ratelimit;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.google.protobuf.ByteString;
import dev.kvserver.api.internal.Futures;
import dev.kvserver.api.internal.Text;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.Budget;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.OverBudgetException;
import dev.kvserver.client.internal.call.RequestTimeout;
import dev.kvserver.client.internal.call.Throttle;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.update.Change;
import dev.kvserver.client.internal.update.KeyUpdates;
import dev.kvserver.spring.boot.internal.ratelimit.BucketPlaces.Place;
import dev.kvserver.spring.boot.properties.KvRateLimitProperties;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.AbstractProxyManager;
import io.github.bucket4j.distributed.proxy.AbstractProxyManagerBuilder;
import io.github.bucket4j.distributed.proxy.ClientSideConfig;
import io.github.bucket4j.distributed.remote.CommandResult;
import io.github.bucket4j.distributed.remote.MutableBucketEntry;
import io.github.bucket4j.distributed.remote.Request;
import io.github.bucket4j.distributed.versioning.BackwardCompatibilityException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.function.SingletonSupplier;

/**
 * Keeps Bucket4j's buckets in a hash table with a fixed number of {@link Slot slots}. So
 * the update of a single key enforces both a rate limit and the size of the table, for
 * all instances. Thread-safe.
 */
public final class KvProxyManager extends AbstractProxyManager<String> {

	/** The name of this feature in messages. */
	public static final String FEATURE = "rate limits";

	private static final Log logger = LogFactory.getLog(KvProxyManager.class);

	private final KeyUpdates updates;

	private final ClientScheduler scheduler;

	private final FeatureRegistry features;

	/**
	 * Created lazily, so that an application that has Bucket4j but does not use it gets
	 * no budget.
	 */
	private final Supplier<Budget> budget;

	private final String prefix;

	private final int slots;

	private final BucketPlaces places;

	/**
	 * The timeout for a whole command; {@code null} if only its requests have a timeout.
	 */
	private final @Nullable RequestTimeout timeout;

	private final Throttle warnings = new Throttle(Duration.ofSeconds(10));

	public KvProxyManager(KvClient client, KvRateLimitProperties properties) {
		this(client, properties, ClientSideConfig.getDefault());
	}

	private KvProxyManager(KvClient client, KvRateLimitProperties properties, ClientSideConfig config) {
		super(config);
		if (properties.getSlots() < 1) {
			throw new InvalidConfigurationPropertyValueException("kv.rate-limit.slots", properties.getSlots(),
					"Set it to 1 or more.");
		}
		ClientParts parts = ClientInternals.of(client);
		this.updates = parts.updates();
		this.scheduler = parts.scheduler();
		this.features = parts.features();
		this.prefix = properties.getPrefix();
		this.budget = SingletonSupplier.of(() -> parts.budgets().get(BudgetKind.RATE_LIMITS, this.prefix));
		this.slots = properties.getSlots();
		this.places = new BucketPlaces(properties, parts.encryption(), parts.reader());
		this.timeout = config.getRequestTimeoutNanos()
			.map((nanos) -> new RequestTimeout(Duration.ofNanos(nanos), false))
			.orElse(null);
	}

	/** Fails unless there is a secret for the names. Makes no request. */
	public void requireSecret() {
		this.places.current("");
	}

	@Override
	public boolean isAsyncModeSupported() {
		return true;
	}

	@Override
	public boolean isExpireAfterWriteSupported() {
		return true;
	}

	@Override
	protected <T> CommandResult<T> execute(String key, Request<T> request) {
		return Futures.await(executeAsync(key, request));
	}

	@Override
	protected <T> CompletableFuture<CommandResult<T>> executeAsync(String key, Request<T> request) {
		this.features.use(FEATURE);
		Place place = this.places.current(key);
		Supplier<CompletableFuture<CommandResult<T>>> command = () -> update(place,
				(slot, now) -> apply(request, place.id(), slot, now));
		List<Place> earlier = this.places.earlier(key);
		if (earlier.isEmpty()) {
			return command.get();
		}
		CompletableFuture<Boolean> moved = CompletableFuture.completedFuture(false);
		for (Place from : earlier) {
			moved = moved.thenCompose((before) -> move(from, place));
		}
		CompletableFuture<CommandResult<T>> result = new CompletableFuture<>();
		Futures.onDone(moved.thenCompose((done) -> result.isDone() ? result : cancelledWith(result, command.get())),
				(value, failure) -> Futures.complete(result, value, failure));
		return result;
	}

	private static <R> CompletableFuture<R> cancelledWith(CompletableFuture<?> caller, CompletableFuture<R> work) {
		Futures.onDone(caller, (value, failure) -> work.cancel(false));
		return work;
	}

	/**
	 * Moves a bucket, unless the target has one. Instances that still use the earlier
	 * place then keep their own bucket there.
	 */
	private CompletableFuture<Boolean> move(Place from, Place to) {
		return update(from, (slot, now) -> Change.none(Optional.ofNullable(slot.get(from.id()))))
			.thenCompose((found) -> found.map((bucket) -> insert(to, bucket))
				.orElseGet(() -> CompletableFuture.completedFuture(false)))
			.thenCompose((inserted) -> inserted ? remove(from) : CompletableFuture.completedFuture(false));
	}

	private CompletableFuture<Boolean> insert(Place place, Slot.StoredBucket bucket) {
		return update(place, (slot, now) -> {
			if (slot.get(place.id()) != null) {
				return Change.none(false);
			}
			slot.put(place.id(), bucket);
			makeRoom(slot, place.id(), TimeUnit.MILLISECONDS.toNanos(now));
			return slot.toChange(now, true);
		});
	}

	@Override
	public void removeProxy(String key) {
		Futures.await(removeAsync(key));
	}

	@Override
	protected CompletableFuture<Void> removeAsync(String key) {
		return CompletableFuture
			.allOf(Stream.concat(Stream.of(this.places.current(key)), this.places.earlier(key).stream())
				.map(this::remove)
				.toArray(CompletableFuture<?>[]::new));
	}

	private CompletableFuture<Boolean> remove(Place place) {
		return update(place, (slot, now) -> slot.remove(place.id()) ? slot.toChange(now, true) : Change.none(false));
	}

	private <T> Change<CommandResult<T>> apply(Request<T> request, ByteString id, Slot slot, long now) {
		Slot.StoredBucket stored = slot.get(id);
		BucketContent before = (stored != null) ? BucketStates.decode(stored.state()) : null;
		if (stored != null && before == null) {
			warn("state",
					"The state of a rate limit is damaged and counts as absent. Restrict who may write the keys below "
							+ Text.quote(this.prefix));
		}
		// A slow clock must not make the bucket expire early for the other instances.
		long time = (stored != null) ? Math.max(now, stored.changedAt()) : now;
		long nanos = Objects.requireNonNullElse(request.getClientSideTime(), TimeUnit.MILLISECONDS.toNanos(time));
		MutableBucketEntry entry = new MutableBucketEntry((before != null) ? before.state() : null);
		CommandResult<T> result = request.getCommand().execute(entry, nanos);
		if (!entry.isStateModified()) {
			return Change.none(result);
		}
		BucketContent after = new BucketContent(entry.get(),
				(before != null && before.replaced()) || BucketContent.replaces(request.getCommand()));
		ByteString state = after.encode(request.getBackwardCompatibilityVersion());
		if (state.size() > BucketStates.MAX_BYTES) {
			throw new IllegalArgumentException("The bucket takes " + state.size() + " bytes, but at most "
					+ BucketStates.MAX_BYTES + " are stored. Give it fewer limits, or shorter ids for them");
		}
		slot.put(id, new Slot.StoredBucket(time, time + timeToLiveMillis(request, after, nanos), state));
		if (stored == null) {
			makeRoom(slot, id, nanos);
		}
		this.budget.get().admit(slot.cost(stored == null));
		return slot.toChange(now, result);
	}

	private long timeToLiveMillis(Request<?> request, BucketContent content, long nanos) {
		ExpirationAfterWriteStrategy chosen = request.getExpirationStrategy();
		long millis = (chosen != null) ? chosen.calculateTimeToLiveMillis(content.state(), nanos)
				: content.defaultTimeToLiveMillis(nanos, this.budget.get().isHalfFull());
		return (millis > 0) ? Math.min(millis, Slot.MAX_LIFE_MILLIS) : Slot.MAX_LIFE_MILLIS;
	}

	/**
	 * Evicts spare buckets regardless of their expiry, so that the buckets of a past
	 * flood of requests do not keep new buckets out.
	 */
	private void makeRoom(Slot slot, ByteString id, long nanos) {
		if (slot.isOverfull() || !this.budget.get().wouldAdmit(slot.cost(true))) {
			slot.removeOthers(id, (state) -> isSpare(state, nanos));
		}
		if (slot.isOverfull()) {
			throw new OverBudgetException("There is no room for the rate limit of a new key. Unless this is an attack, "
					+ "raise 'kv.rate-limit.slots' (now " + this.slots + ")");
		}
	}

	private static boolean isSpare(ByteString state, long nanos) {
		try {
			BucketContent content = BucketStates.decode(state);
			return content == null || content.isSpare(nanos);
		}
		catch (BackwardCompatibilityException ex) {
			return false;
		}
	}

	private <R> CompletableFuture<R> update(Place place, BiFunction<Slot, Long, Change<R>> function) {
		CompletableFuture<R> update = this.updates.submit(place.key(), this.scheduler.requestTimeout(), (entry) -> {
			long now = this.scheduler.timer().now().toEpochMilli();
			return function.apply(decode(entry, now), now);
		});
		CompletableFuture<R> result = (this.timeout != null) ? this.timeout.withTimeout(update) : update;
		Futures.onDone(result, (value, failure) -> {
			if (failure != null && !result.isCancelled()) {
				// Log here, since the reactive gateway hides its limiter's failures.
				RuntimeException cause = Futures.unwrap(failure);
				warn(cause.getClass(), "A rate limit cannot be checked, so its request is not admitted. "
						+ Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
			}
			// Nobody waits for the update anymore, so it should not consume tokens.
			update.cancel(false);
		});
		return result;
	}

	private Slot decode(@Nullable KvEntry entry, long now) {
		if (entry != null) {
			Slot slot = Slot.decode(entry.key(), entry.value(), now);
			if (slot != null) {
				return slot;
			}
			warn("value",
					"The value of " + Text.quote(entry.key())
							+ " has no rate limits and counts as absent. If the key has "
							+ "another use, change 'kv.rate-limit.prefix'");
		}
		return new Slot();
	}

	private void warn(Object kind, String message) {
		if (this.warnings.tryAcquire(kind)) {
			logger.warn(message);
		}
	}

	/**
	 * The builder, which applications inject as Bucket4j's {@code
	 * AbstractProxyManagerBuilder}.
	 */
	public static final class Builder extends AbstractProxyManagerBuilder<String, KvProxyManager, Builder> {

		private final KvClient client;

		private final KvRateLimitProperties properties;

		public Builder(KvClient client, KvRateLimitProperties properties) {
			this.client = client;
			this.properties = properties;
		}

		@Override
		public boolean isExpireAfterWriteSupported() {
			return true;
		}

		@Override
		public KvProxyManager build() {
			return new KvProxyManager(this.client, this.properties, getClientSideConfig());
		}

	}

}
