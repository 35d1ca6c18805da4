package dev.kvserver.comparison;

import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.config.SerializerConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import com.hazelcast.spring.cache.HazelcastCacheManager;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.session.MapSession;
import org.springframework.session.hazelcast.HazelcastIndexedSessionRepository;
import org.springframework.session.hazelcast.HazelcastSessionSerializer;

/** A single embedded member of Hazelcast. */
@Configuration(proxyBeanMethods = false)
@Profile("hazelcast")
class HazelcastBackend implements Backend {

	private final HazelcastInstance member;

	private final IMap<String, String> values;

	private final IMap<String, Long> counters;

	HazelcastBackend(@Value("${hazelcast.port}") int port) {
		Config config = new Config().setProperty("hazelcast.phone.home.enabled", "false")
			.setProperty("hazelcast.logging.type", "slf4j")
			.setProperty("hazelcast.socket.bind.any", "false");
		config.getNetworkConfig().setPort(port).getInterfaces().setEnabled(true).addInterface(Processes.HOST);
		config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
		config.getMapConfig(CachedMethods.LOCAL)
			.setNearCacheConfig(new NearCacheConfig().setInMemoryFormat(InMemoryFormat.OBJECT)
				.setCacheLocalEntries(true)
				.setTimeToLiveSeconds((int) Workloads.TIME_TO_LIVE.toSeconds()));
		config.getSerializationConfig()
			.addSerializerConfig(new SerializerConfig().setTypeClass(MapSession.class)
				.setImplementation(new HazelcastSessionSerializer()));
		this.member = Hazelcast.newHazelcastInstance(config);
		this.values = this.member.getMap("values");
		this.counters = this.member.getMap("counters");
	}

	@Bean
	HazelcastCacheManager cacheManager() {
		return new HazelcastCacheManager(this.member);
	}

	@Bean
	HazelcastIndexedSessionRepository sessionRepository() {
		return new HazelcastIndexedSessionRepository(this.member);
	}

	@Override
	public @Nullable String get(String key) {
		return this.values.get(key);
	}

	@Override
	public void put(String key, String value) {
		this.values.set(key, value);
	}

	@Override
	public void update(String key, Update update) {
		this.values.executeOnKey(key, (entry) -> {
			entry.setValue(update.apply(entry.getValue()));
			return true;
		});
	}

	/** Its {@code IAtomicLong} is not in the free edition. */
	@Override
	public void increment(String counter) {
		this.counters.executeOnKey(counter, (entry) -> {
			entry.setValue((entry.getValue() != null) ? entry.getValue() + 1 : 1);
			return entry.getValue();
		});
	}

	@Override
	public long count(String counter) {
		return this.counters.getOrDefault(counter, 0L);
	}

	@Override
	public Bucket bucket(String key, BucketConfiguration configuration) {
		throw new UnsupportedOperationException("Rate limits are only compared with Redis");
	}

	@Override
	public boolean isLeader() {
		return true;
	}

}
