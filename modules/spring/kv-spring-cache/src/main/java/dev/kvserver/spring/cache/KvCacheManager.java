package dev.kvserver.spring.cache;

import java.net.URLEncoder;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.internal.budget.BudgetKind;
import dev.kvserver.client.internal.budget.Budgets;
import dev.kvserver.client.internal.call.KvTimer;
import dev.kvserver.client.internal.encryption.ValueEncryption;
import dev.kvserver.client.internal.lease.OwnedKey;
import dev.kvserver.client.internal.parts.ClientParts;
import dev.kvserver.client.internal.read.StoreReader;
import dev.kvserver.client.internal.runtime.ClientScheduler;
import dev.kvserver.client.internal.runtime.FeatureRegistry;
import dev.kvserver.client.internal.write.StoreWriter;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.spring.boot.data.KvLocalState;
import dev.kvserver.spring.cache.KvCacheProperties.Settings;
import dev.kvserver.spring.cache.internal.call.BoundedWait;
import dev.kvserver.spring.cache.internal.entry.CacheFormat;
import dev.kvserver.spring.cache.internal.local.ChangeFeed;
import dev.kvserver.spring.cache.internal.local.NearCache;
import dev.kvserver.spring.cache.internal.store.CacheEvictor;
import dev.kvserver.spring.cache.internal.store.CacheLoads;
import dev.kvserver.spring.cache.internal.store.CacheParts;
import dev.kvserver.spring.cache.internal.store.CacheWriter;
import dev.kvserver.spring.cache.internal.store.SharedValues;
import dev.kvserver.spring.cache.internal.transaction.CacheTransactions;
import dev.kvserver.spring.cache.internal.view.CoherentCache;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheErrorHandler;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.SimpleCacheErrorHandler;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

/**
 * Caches whose entries are in the heap of each instance, and are invalidated through the
 * store. An instance sees its own changes at once, and the changes of other instances
 * within {@link KvCacheProperties#getMaxStaleness()}. A cache is created when it is first
 * used, and accepts {@code null} values. Shared caches return copies of their values, and
 * all caches copy a {@code CredentialsContainer} of Spring Security. Other callers see
 * what a Spring transaction puts, and what a writing one loads, only after its commit. A
 * {@code null} key causes a {@link NullPointerException}.
 * <p>
 * If the store fails, a lookup is a miss rather than an error. Puts and evictions block
 * until the store has acknowledged them, and throw the exceptions of {@link KvClient}
 * otherwise. No method waits on an event loop of Netty or a non-blocking thread of
 * Reactor. Thread-safe.
 */
public final class KvCacheManager implements CacheManager, KvLocalState, AutoCloseable {

	/** How long other instances wait for a loader that has died. */
	private static final Duration LOCK_TIME = Duration.ofSeconds(5);

	/**
	 * The limit for durations, so that nanosecond times and lease TTLs do not overflow.
	 */
	static final Duration MAX_DURATION = Duration.ofDays(36_500);

	private final StoreReader reader;

	private final StoreWriter writer;

	private final ClientScheduler scheduler;

	private final ValueEncryption encryption;

	private final Budgets budgets;

	private final FeatureRegistry features;

	private final KvCacheProperties properties;

	private final ChangeFeed feed;

	private final KvLocks locks;

	/** Is {@code null} without {@code spring-tx}. */
	private final @Nullable CacheTransactions transactions;

	private final Map<String, CoherentCache> caches = new ConcurrentHashMap<>();

	/** The caches of each annotation, since looking them up would slow down each hit. */
	private final Map<CacheOperation, Cache[]> byOperation = new ConcurrentHashMap<>();

	private volatile Supplier<CacheErrorHandler> errorHandler = SimpleCacheErrorHandler::new;

	private final Map<String, KvCodec<Object>> codecs = new ConcurrentHashMap<>();

	private volatile Function<String, CacheFormat> formats;

	private volatile Function<String, @Nullable Duration> expiries = (name) -> null;

	/**
	 * Creates a manager, even if the store is unavailable.
	 * @param client the client, which is not closed with the manager
	 * @param properties the settings, which must not change afterwards
	 * @throws InvalidConfigurationPropertyValueException if a setting is invalid
	 */
	public KvCacheManager(KvClient client, KvCacheProperties properties) {
		check(properties);
		ClientParts parts = ClientInternals.of(client);
		this.reader = parts.reader();
		this.writer = parts.writer();
		this.scheduler = parts.scheduler();
		this.encryption = parts.encryption();
		this.budgets = parts.budgets();
		this.features = parts.features();
		this.properties = properties;
		if (sharesValues()) {
			this.budgets.get(BudgetKind.CACHES, properties.getPrefix())
				.setEvictor(new CacheEvictor(this.reader, this.writer, properties.getPrefix()));
			this.encryption.requireSecret();
		}
		this.features.add(FeatureRegistry.Kind.CACHES, properties.getPrefix());
		this.feed = new ChangeFeed(this.reader, this.scheduler, parts.lifecycle(), properties.getPrefix(),
				properties.getMaxStaleness());
		this.transactions = ClassUtils.isPresent("org.springframework.transaction.TransactionExecutionListener",
				KvCacheManager.class.getClassLoader()) ? new CacheTransactions(this.feed) : null;
		this.locks = new KvLocks(client, properties.getPrefix() + "loads/", LOCK_TIME);
		CacheFormat format = CacheFormat.serializing("", true);
		this.formats = (name) -> format;
	}

	private boolean sharesValues() {
		return this.properties.isShared() || this.properties.getCaches()
			.values()
			.stream()
			.anyMatch((each) -> Boolean.TRUE.equals(each.getShared()));
	}

	private static void check(KvCacheProperties properties) {
		checkTime("kv.cache.max-staleness", properties.getMaxStaleness());
		checkTime("kv.cache.time-to-live", properties.getTimeToLive());
		checkEntries("kv.cache.max-entries", properties.getMaxEntries());
		properties.getCaches().forEach((name, settings) -> {
			checkTime("kv.cache.caches." + name + ".time-to-live", settings.getTimeToLive());
			checkEntries("kv.cache.caches." + name + ".max-entries", settings.getMaxEntries());
		});
	}

	private static void checkTime(String property, @Nullable Duration time) {
		if (time != null && (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(MAX_DURATION) > 0)) {
			throw new InvalidConfigurationPropertyValueException(property, time,
					"Set a duration from 1ms to " + MAX_DURATION.toDays() + "d.");
		}
	}

	private static void checkEntries(String property, @Nullable Long entries) {
		if (entries != null && entries < 0) {
			throw new InvalidConfigurationPropertyValueException(property, entries, "Set a number of 0 or more.");
		}
	}

	/**
	 * Sets the codec with which a cache shares and copies its values, instead of Java
	 * serialization.
	 * @param name the name of the cache, which must not have been used yet
	 * @param codec the codec; it must accept all values of the cache, and gets no
	 * {@code null}
	 * @throws IllegalStateException if the cache exists
	 */
	@SuppressWarnings("unchecked")
	public void setCodec(String name, KvCodec<?> codec) {
		Assert.state(!this.caches.containsKey(name), () -> "The cache '" + name + "' is already in use");
		this.codecs.put(name, (KvCodec<Object>) codec);
	}

	/** Sets the format that each cache uses if it returns copies. */
	void setFormats(Function<String, CacheFormat> formats) {
		this.formats = formats;
	}

	/**
	 * Shortens the time to live of present and later caches that have none of their own.
	 * @param expiries returns the expiry that another provider has for a cache
	 */
	void adoptExpiries(Function<String, @Nullable Duration> expiries) {
		this.expiries = expiries;
		this.caches.forEach((name, cache) -> cache.parts().loads().shortenTimeToLive(timeToLive(name)));
	}

	private Duration timeToLive(String name) {
		Duration own = this.properties.settingsOf(name).getTimeToLive();
		if (own != null) {
			return own;
		}
		Duration common = this.properties.getTimeToLive();
		Duration adopted = this.expiries.apply(name);
		return (adopted != null && adopted.compareTo(common) < 0) ? ProviderSettings.clamp(adopted) : common;
	}

	/** Sets the handler of failures that Spring's interceptor cannot catch. */
	void setErrorHandler(Supplier<CacheErrorHandler> errorHandler) {
		this.errorHandler = errorHandler;
	}

	/** Returns {@code null} if the caches ignore transactions. */
	@Nullable CacheTransactions transactions() {
		return this.properties.isTransactionAware() ? this.transactions : null;
	}

	void catchUp(OwnedKey lock) {
		// Another client may use another store, whose revisions mean nothing here.
		this.feed.catchUpOrEmpty(lock.belongsTo(this.scheduler) ? lock.grantRevision() : Long.MAX_VALUE);
	}

	@Override
	public Cache getCache(String name) {
		Cache cache = this.caches.get(name);
		return (cache != null) ? cache : this.caches.computeIfAbsent(name, this::create);
	}

	/** Returns the caches that an operation names. The array must not be modified. */
	Cache[] cachesOf(CacheOperation operation) {
		Cache[] known = this.byOperation.get(operation);
		return (known != null) ? known : this.byOperation.computeIfAbsent(operation,
				(absent) -> operation.getCacheNames().stream().map(this::getCache).toArray(Cache[]::new));
	}

	private CoherentCache create(String name) {
		Settings settings = this.properties.settingsOf(name);
		Duration timeToLive = timeToLive(name);
		long maxEntries = requireNonNullElse(settings.getMaxEntries(), this.properties.getMaxEntries());
		boolean shares = requireNonNullElse(settings.getShared(), this.properties.isShared());
		boolean copies = shares || requireNonNullElse(settings.getCopyValues(), this.properties.isCopyValues());
		CacheFormat format = this.formats.apply(name);
		KvCodec<Object> codec = this.codecs.getOrDefault(name, format.codec());
		String storedName = URLEncoder.encode(format.namePrefix() + name, UTF_8);
		SharedValues shared = shares ? new SharedValues(this.reader, this.writer, this.scheduler, this.encryption,
				this.budgets, this.properties.getPrefix(), storedName, timeToLive, codec) : null;
		KvTimer timer = this.scheduler.timer();
		NearCache copy = new NearCache(this.feed, timer, maxEntries, timeToLive);
		CacheWriter writer = new CacheWriter(storedName, this.writer, this.scheduler, this.feed, copy, shared);
		CacheLoads loads = new CacheLoads(storedName, timer, this.feed, copy, writer, shared, this.locks);
		this.feed.register(storedName, copy);
		this.features.add(FeatureRegistry.Kind.CACHES, this.properties.getPrefix(), storedName);
		return new CoherentCache(name,
				new CacheParts(format.with(codec, copies), copy, loads, writer, timer, new CacheParts.Counts(),
						new ThreadLocal<>(), new BoundedWait(this.properties.getMaxStaleness()),
						() -> this.errorHandler.get(), this.feed, new AtomicInteger()),
				this.transactions, this.properties.isTransactionAware());
	}

	@Override
	public Collection<String> getCacheNames() {
		return Stream.concat(this.properties.getCaches().keySet().stream(), this.caches.keySet().stream())
			.distinct()
			.sorted()
			.toList();
	}

	@Override
	public void discardLocalState() {
		this.caches.values().forEach((cache) -> cache.parts().writer().forget());
		this.feed.reset();
	}

	/** Empties the copies of this instance. All later lookups miss. */
	@Override
	public void close() {
		this.feed.close();
		this.locks.close();
	}

}
