package dev.kvserver.comparison;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.ExpirationAfterWriteStrategy;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import io.github.bucket4j.distributed.proxy.optimization.Optimizations;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce.LettuceBasedProxyManagerBuilder;
import io.github.bucket4j.redis.lettuce.RedisApi;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.IntegerListOutput;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.session.data.redis.RedisSessionRepository;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

/** Redis through Lettuce, alone or behind sentinels. */
@Configuration(proxyBeanMethods = false)
@Profile("redis")
class RedisBackend implements Backend {

	private static final Duration TIMEOUT = Duration.ofSeconds(2);

	/** Unlike WATCH and MULTI, a script needs no connection of its own. */
	private static final String COMPARE_AND_SET = """
			if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
			redis.call('SET', KEYS[1], ARGV[2])
			return 1""";

	private static final RedisCodec<String, byte[]> CODEC = RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE);

	private final RedisURI uri;

	private final RedisClient client;

	private final StatefulRedisConnection<String, byte[]> shared;

	/** Whether each write waits until a majority has synced it. */
	private final boolean majority;

	/** WAITAOF blocks its connection, and only covers the writes of that connection. */
	private final Map<Thread, StatefulRedisConnection<String, byte[]>> connections = new ConcurrentHashMap<>();

	private final RedisClient withoutReconnects;

	private final LettuceConnectionFactory factory;

	private final RedisLockRegistry registry;

	private final Map<String, Object> locks = new ConcurrentHashMap<>();

	/** The updates of each key that wait for their turn. */
	private final Map<String, Batch> batches = new ConcurrentHashMap<>();

	private final ProxyManager<Object> buckets = new LettuceBasedProxyManagerBuilder<>(new BucketCommands())
		.expirationAfterWrite(ExpirationAfterWriteStrategy.basedOnTimeForRefillingBucketUpToMax(Duration.ofMinutes(1)))
		.build();

	RedisBackend(@Value("${redis.uri}") String uri, @Value("${redis.majority:false}") boolean majority) {
		this.uri = RedisURI.create(uri);
		this.uri.setTimeout(TIMEOUT);
		this.client = RedisClient.create(this.uri);
		this.shared = this.client.connect(CODEC);
		this.majority = majority;
		this.withoutReconnects = RedisClient.create(this.client.getResources(), this.uri);
		this.withoutReconnects.setOptions(ClientOptions.builder().autoReconnect(false).build());
		this.factory = new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(this.uri),
				LettuceClientConfiguration.builder()
					.clientResources(this.client.getResources())
					.commandTimeout(TIMEOUT)
					.build());
		this.registry = new RedisLockRegistry(this.factory, "locks");
	}

	@Bean
	LettuceConnectionFactory redisConnectionFactory() {
		return this.factory;
	}

	/** By default, an eviction would return before Redis has received it. */
	@Bean
	CacheManager cacheManager(LettuceConnectionFactory factory) {
		RedisCacheManager redis = RedisCacheManager
			.builder(RedisCacheWriter.create(factory, (writer) -> writer.immediateWrites()))
			.cacheDefaults(RedisCacheConfiguration.defaultCacheConfig().entryTtl(Workloads.TIME_TO_LIVE))
			.build();
		SimpleCacheManager manager = new SimpleCacheManager();
		manager.setCaches(List.of(new TrackedCache(requireNonNull(redis.getCache(NEAR)), this.client.connect()),
				CachedMethods.caffeine(CachedMethods.LOCAL), requireNonNull(redis.getCache(CachedMethods.SHARED))));
		return manager;
	}

	@Bean
	@Profile("!listeners")
	RedisSessionRepository sessionRepository(LettuceConnectionFactory factory) {
		RedisTemplate<String, Object> template = new RedisTemplate<>();
		template.setConnectionFactory(factory);
		template.setKeySerializer(RedisSerializer.string());
		template.setHashKeySerializer(RedisSerializer.string());
		template.afterPropertiesSet();
		return new RedisSessionRepository(template);
	}

	@Override
	public @Nullable String get(String key) {
		byte[] value = this.shared.sync().get(key);
		return (value != null) ? new String(value, UTF_8) : null;
	}

	@Override
	public void put(String key, String value) {
		write((redis) -> redis.sync().set(key, value.getBytes(UTF_8)) != null);
	}

	/** As with KV Server, the threads of an instance take turns and do not conflict. */
	@Override
	public void update(String key, Update update) {
		synchronized (lock(key)) {
			while (!write((redis) -> tryUpdate(redis.sync(), key, update))) {
				// Another instance was faster.
			}
		}
	}

	/** The first thread of a batch waits for its turn, and writes for all of them. */
	@Override
	public void updateCombined(String key, Update update) {
		Batch batch = this.batches.merge(key, new Batch(update, Thread.currentThread(), new CompletableFuture<>()),
				Batch::and);
		if (batch.writer().equals(Thread.currentThread())) {
			var unused = batch.written().completeAsync(() -> {
				synchronized (lock(key)) {
					update(key, requireNonNull(this.batches.remove(key)).update());
				}
				return true;
			}, Runnable::run);
		}
		batch.written().join();
	}

	private Object lock(String key) {
		return this.locks.computeIfAbsent(key, (any) -> new Object());
	}

	private static boolean tryUpdate(RedisCommands<String, byte[]> redis, String key, Update update) {
		byte[] before = redis.get(key);
		return redis.<Boolean>eval(COMPARE_AND_SET, ScriptOutputType.BOOLEAN, new String[] { key }, before,
				update.apply(new String(before, UTF_8)).getBytes(UTF_8));
	}

	@Override
	public void increment(String counter) {
		write((redis) -> redis.sync().incr(counter) > 0);
	}

	@Override
	public long count(String counter) {
		String value = get(counter);
		return (value != null) ? Long.parseLong(value) : 0;
	}

	/** As with KV Server, the waiting requests of an instance share a write. */
	@Override
	public Bucket bucket(String key, BucketConfiguration configuration) {
		return this.buckets.builder().withOptimization(Optimizations.batching()).build(key, () -> configuration);
	}

	/** Runs commands that return whether they have written something. */
	private boolean write(Function<StatefulRedisConnection<String, byte[]>, Boolean> commands) {
		if (!this.majority) {
			return commands.apply(this.shared);
		}
		StatefulRedisConnection<String, byte[]> own = this.connections.get(Thread.currentThread());
		if (own == null || !own.isOpen()) {
			own = this.withoutReconnects.connect(CODEC);
			this.connections.put(Thread.currentThread(), own);
		}
		if (!commands.apply(own)) {
			return false;
		}
		List<Long> synced = own.sync()
			.dispatch(new WaitAof(), new IntegerListOutput<>(CODEC),
					new CommandArgs<>(CODEC).add(1).add(1).add(TIMEOUT.toMillis()));
		if (synced.contains(0L)) {
			throw new RedisException("No majority has synced the write");
		}
		return true;
	}

	@Override
	public Lock obtain(String name) {
		return this.registry.obtain(name);
	}

	@Override
	public boolean isLeader() {
		return false;
	}

	private record Batch(Update update, Thread writer, CompletableFuture<Boolean> written) {

		Batch and(Batch later) {
			return new Batch((value) -> later.update.apply(this.update.apply(value)), this.writer, this.written);
		}

	}

	/**
	 * Gives Bucket4j's compare-and-swap script the guarantee of the other writes. It
	 * passes the keys in an array of objects, whatever their type.
	 */
	private final class BucketCommands implements RedisApi<Object> {

		@Override
		public <V> RedisFuture<V> eval(String script, ScriptOutputType type, Object[] keys, byte[][] arguments) {
			String[] names = Arrays.copyOf(keys, keys.length, String[].class);
			AtomicReference<RedisFuture<V>> response = new AtomicReference<>();
			write((redis) -> {
				RedisFuture<V> swapped = redis.async().eval(script, type, names, arguments);
				response.set(swapped);
				return (Boolean) LettuceFutures.awaitOrCancel(swapped, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
			});
			return requireNonNull(response.get());
		}

		@Override
		public RedisFuture<byte[]> get(Object key) {
			return RedisBackend.this.shared.async().get((String) key);
		}

		@Override
		public RedisFuture<?> delete(Object key) {
			return RedisBackend.this.shared.async().del((String) key);
		}

	}

	/** Lettuce has no method for this command. */
	private static final class WaitAof implements ProtocolKeyword {

		@Override
		public byte[] getBytes() {
			return toString().getBytes(UTF_8);
		}

		@Override
		public String toString() {
			return "WAITAOF";
		}

	}

}
