package dev.kvserver.spring.boot.test;

import java.util.concurrent.ExecutorService;

import dev.kvserver.api.Clock;
import dev.kvserver.api.internal.DaemonThreads;
import dev.kvserver.client.KvClientBuilder;
import dev.kvserver.client.internal.access.ClientInternals;

/**
 * Configures clients to use the clock of the test, and to run their tasks in the scope of
 * the test that has caused them. Thread-safe.
 */
final class TestClients {

	private final TestScopes scopes;

	/** The clock of the server. */
	private final Clock clock;

	TestClients(TestScopes scopes, Clock clock) {
		this.scopes = scopes;
		this.clock = clock;
	}

	/** Runs listeners in the scope of the test that has registered them. */
	void setThreads(KvClientBuilder client) {
		ExecutorService threads = DaemonThreads.cachedPool("kv-test-listener");
		client.executor((task) -> threads.execute(this.scopes.keep(task))).onClose(threads::shutdown);
	}

	/** Renews leases by the clock of the server. */
	void setTime(KvClientBuilder client) {
		ClientInternals.withTimer(client, new TestTimer(this.clock, this.scopes));
	}

}
