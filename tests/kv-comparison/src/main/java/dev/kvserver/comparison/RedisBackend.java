package dev.kvserver.comparison;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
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
import org.springframework.session.data.redis.RedisSessionRepository;

import static java.nio.charset.StandardCharsets.US_ASCII;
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

	private final RedisURI uri;

	private final RedisClient client;

	private final RedisCommands<String, String> shared;

	/** Whether each write waits until a majority has synced it. */
	private final boolean majority;

	/** WAITAOF blocks its connection, and only covers the writes of that connection. */
	private final Map<Thread, StatefulRedisConnection<String, String>> connections = new ConcurrentHashMap<>();

	private final RedisClient withoutReconnects;

	private final Map<String, Object> locks = new ConcurrentHashMap<>();

	RedisBackend(@Value("${redis.uri}") String uri, @Value("${redis.majority:false}") boolean majority) {
		this.uri = RedisURI.create(uri);
		this.uri.setTimeout(TIMEOUT);
		this.client = RedisClient.create(this.uri);
		this.shared = this.client.connect().sync();
		this.majority = majority;
		this.withoutReconnects = RedisClient.create(this.client.getResources(), this.uri);
		this.withoutReconnects.setOptions(ClientOptions.builder().autoReconnect(false).build());
	}

	@Bean
	LettuceConnectionFactory redisConnectionFactory() {
		return new LettuceConnectionFactory(LettuceConnectionFactory.createRedisConfiguration(this.uri),
				LettuceClientConfiguration.builder()
					.clientResources(this.client.getResources())
					.commandTimeout(TIMEOUT)
					.build());
	}

	/** By default, an eviction would return before Redis has received it. */
	@Bean
	CacheManager cacheManager(LettuceConnectionFactory factory) {
		RedisCacheManager redis = RedisCacheManager
			.builder(RedisCacheWriter.create(factory, (writer) -> writer.immediateWrites()))
			.cacheDefaults(RedisCacheConfiguration.defaultCacheConfig().entryTtl(Workloads.TIME_TO_LIVE))
			.build();
		SimpleCacheManager manager = new SimpleCacheManager();
		manager.setCaches(List.of(requireNonNull(redis.getCache(PLAIN)),
				new TrackedCache(requireNonNull(redis.getCache(NEAR)), this.client.connect())));
		return manager;
	}

	@Bean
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
		return this.shared.get(key);
	}

	@Override
	public void put(String key, String value) {
		write((redis) -> redis.set(key, value) != null);
	}

	/** As with KV Server, the threads of an instance take turns and do not conflict. */
	@Override
	public void update(String key, Update update) {
		synchronized (this.locks.computeIfAbsent(key, (any) -> new Object())) {
			while (!write((redis) -> tryUpdate(redis, key, update))) {
				// Another instance was faster.
			}
		}
	}

	private static boolean tryUpdate(RedisCommands<String, String> redis, String key, Update update) {
		String before = redis.get(key);
		return redis.<Boolean>eval(COMPARE_AND_SET, ScriptOutputType.BOOLEAN, new String[] { key }, before,
				update.apply(before));
	}

	@Override
	public void increment(String counter) {
		write((redis) -> redis.incr(counter) > 0);
	}

	/** Runs commands that return whether they have written something. */
	private boolean write(Function<RedisCommands<String, String>, Boolean> commands) {
		if (!this.majority) {
			return commands.apply(this.shared);
		}
		StatefulRedisConnection<String, String> own = this.connections.get(Thread.currentThread());
		if (own == null || !own.isOpen()) {
			own = this.withoutReconnects.connect();
			this.connections.put(Thread.currentThread(), own);
		}
		if (!commands.apply(own.sync())) {
			return false;
		}
		List<Long> synced = own.sync()
			.dispatch(new WaitAof(), new IntegerListOutput<>(StringCodec.UTF8),
					new CommandArgs<>(StringCodec.UTF8).add(1).add(1).add(TIMEOUT.toMillis()));
		if (synced.contains(0L)) {
			throw new RedisException("No majority has synced the write");
		}
		return true;
	}

	@Override
	public boolean isLeader() {
		return false;
	}

	/** Lettuce has no method for this command. */
	private static final class WaitAof implements ProtocolKeyword {

		@Override
		public byte[] getBytes() {
			return toString().getBytes(US_ASCII);
		}

		@Override
		public String toString() {
			return "WAITAOF";
		}

	}

}
