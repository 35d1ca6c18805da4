package com.example.controlplane;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.grpc.stub.StreamObserver;

class Agent implements AutoCloseable {

	private final Client etcd;

	private final Consumer<String> log;

	Agent(String endpoint, String apiKey, Consumer<String> log) {
		this.etcd = Client.builder().endpoints(endpoint).header("x-api-key", apiKey).build();
		this.log = log;
	}

	/** Returns when this agent has become the leader of the election. */
	void run(String tenant, String name, String election) throws Exception {
		long lease = register("agents/" + tenant + "/" + name);
		follow("tenants/" + tenant + "/config");
		ByteSequence candidates = bytes("tenants/" + tenant + "/elections/" + election);
		this.etcd.getElectionClient().campaign(candidates, lease, bytes(name)).get();
		this.log.accept("leader");
	}

	/** Writes a key that exists for as long as this agent renews its lease. */
	private long register(String key) throws Exception {
		long lease = this.etcd.getLeaseClient().grant(15).get().getID(); // seconds
		StreamObserver<LeaseKeepAliveResponse> renewals = Observers.<LeaseKeepAliveResponse>builder()
			.onError((failure) -> this.log.accept("renewal failed: " + failure))
			.onCompleted(() -> this.log.accept("lease lost"))
			.build();
		this.etcd.getLeaseClient().keepAlive(lease, renewals);
		this.etcd.getKVClient().put(bytes(key), bytes("up"), PutOption.builder().withLeaseId(lease).build()).get();
		return lease;
	}

	/**
	 * Reads a key, and watches it from the next revision, so that no change is missed.
	 */
	private void follow(String key) throws Exception {
		GetResponse current = this.etcd.getKVClient().get(bytes(key)).get();
		current.getKvs().forEach(this::apply);
		WatchOption later = WatchOption.builder().withRevision(current.getHeader().getRevision() + 1).build();
		this.etcd.getWatchClient()
			.watch(bytes(key), later,
					(changes) -> changes.getEvents().stream().map(WatchEvent::getKeyValue).forEach(this::apply),
					(failure) -> this.log.accept("watch interrupted: " + failure));
	}

	private void apply(KeyValue configuration) {
		this.log.accept("config " + configuration.getValue().toString(StandardCharsets.UTF_8));
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, StandardCharsets.UTF_8);
	}

	@Override
	public void close() {
		this.etcd.close();
	}

}
