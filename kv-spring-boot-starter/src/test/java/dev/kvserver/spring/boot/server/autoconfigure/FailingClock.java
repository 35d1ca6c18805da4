package dev.kvserver.spring.boot.server.autoconfigure;

import dev.kvserver.api.Clock;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.server.KvServer;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A clock that fails in the thread of the leases. */
public final class FailingClock implements Clock {

	private volatile boolean failing;

	/** Makes a server with this clock fail, also each time that it is reopened. */
	public void fail(KvServer server) {
		this.failing = true;
		// Wakes up the thread, which then reads the clock.
		assertThat(server.store().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())).isNotNull();
		await().until(() -> !server.health().up());
	}

	public void recover() {
		this.failing = false;
	}

	@Override
	public long nanoTime() {
		if (this.failing && Thread.currentThread().getName().equals("kv-scheduler")) {
			throw new OutOfMemoryError("on purpose");
		}
		return System.nanoTime();
	}

}
