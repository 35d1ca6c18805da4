package dev.kvserver.comparison;

import java.util.List;
import java.util.concurrent.locks.Lock;

import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.spring.boot.lock.KvLocked;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.distributed.proxy.ProxyManager;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

import static java.util.Objects.requireNonNull;

/** KV Server, embedded or external. Its caches and sessions are auto-configured. */
@Component
@Profile("kv")
class KvBackend implements Backend {

	private final KvValues<String> values;

	private final KvCounters counters;

	private final KvLocks locks;

	private final LockedRequests requests;

	private final ObjectProvider<KvServer> server;

	private final ObjectProvider<ProxyManager<String>> buckets;

	KvBackend(KvClient client, KvLocks locks, ObjectProvider<KvServer> server,
			ObjectProvider<ProxyManager<String>> buckets) {
		this.values = KvValues.of(client, "values/", KvCodec.text());
		this.counters = new KvCounters(client);
		this.locks = locks;
		this.requests = new LockedRequests(locks);
		this.server = server;
		this.buckets = buckets;
	}

	@Override
	public @Nullable String get(String key) {
		return this.values.get(key);
	}

	@Override
	public void put(String key, String value) {
		this.values.put(key, value);
	}

	@Override
	public void update(String key, Update update) {
		this.values.update(key, (value) -> update.apply(requireNonNull(value)));
	}

	@Override
	public void updateCombined(String key, Update update) {
		this.values.updateAsync(key, (value) -> update.apply(requireNonNull(value))).join();
	}

	@Override
	public void increment(String counter) {
		this.counters.counter(counter).incrementAndGet();
	}

	@Override
	public long count(String counter) {
		return this.counters.counter(counter).get();
	}

	@Override
	public Bucket bucket(String key, BucketConfiguration configuration) {
		return this.buckets.getObject().getProxy(key, () -> configuration);
	}

	@Override
	@KvLocked("#name")
	public void locked(String name) {
	}

	@Override
	public void lockedRequest(String name) {
		this.requests.send(name);
	}

	@Override
	@KvLocked("#names")
	public void lockedAll(List<String> names) {
	}

	@Override
	public Lock obtain(String name) {
		return this.locks.lock(name);
	}

	@Override
	public boolean isLeader() {
		KvServerStatus status = this.server.getObject().status();
		return status.leaderId() == status.memberId();
	}

}
