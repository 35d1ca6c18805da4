package dev.kvserver.comparison;

import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.push.PushMessage;
import io.lettuce.core.codec.StringCodec;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;

/**
 * A near cache for Redis, since Spring Data Redis has none. Redis reports changed keys
 * (client tracking), and the copy is emptied when the connection is lost or restored.
 * Only has what the workloads use.
 */
final class TrackedCache extends TransactionAwareCacheDecorator {

	private final AsyncCache<Object, Object> copy = Caffeine.newBuilder()
		.maximumSize(Workloads.MAX_CACHE_ENTRIES)
		.expireAfterWrite(Workloads.TIME_TO_LIVE)
		.buildAsync();

	private final String prefix;

	TrackedCache(Cache redis, StatefulRedisConnection<String, String> connection) {
		super(redis);
		this.prefix = redis.getName() + "::";
		TrackingArgs tracking = TrackingArgs.Builder.enabled().bcast().prefixes(this.prefix);
		connection.addListener(this::invalidate);
		connection.addListener(new RedisConnectionStateListener() {

			@Override
			public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
				forget();
			}

			@Override
			public void onRedisConnected(RedisChannelHandler<?, ?> restored, SocketAddress address) {
				var unused = connection.async().clientTracking(tracking).thenRun(TrackedCache.this::forget);
			}

		});
		connection.sync().clientTracking(tracking);
	}

	private void invalidate(PushMessage message) {
		if (message.getContent(StringCodec.UTF8::decodeKey).get(1) instanceof List<?> keys) {
			keys.forEach((key) -> this.copy.synchronous().invalidate(key.toString().substring(this.prefix.length())));
		}
	}

	private void forget() {
		this.copy.synchronous().invalidateAll();
	}

	/** An invalidation during a load removes its future, so the value is not kept. */
	@Override
	@SuppressWarnings("unchecked")
	public <T> @Nullable T get(Object key, Callable<T> loader) {
		CompletableFuture<Object> value = this.copy.getIfPresent(key);
		if (value == null) {
			value = new CompletableFuture<>();
			this.copy.put(key, value);
			value.completeAsync(() -> getTargetCache().get(key, loader), Runnable::run).join();
		}
		return (T) value.join();
	}

}
