package dev.kvserver.spring.boot.test;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import dev.kvserver.client.internal.runtime.Resettable;
import dev.kvserver.proto.etcdserverpb.AlarmType;
import dev.kvserver.server.KvServer;
import dev.kvserver.server.internal.access.KvTestControls;
import dev.kvserver.server.internal.access.ServerInternals;
import dev.kvserver.server.internal.access.StoreReset;
import dev.kvserver.spring.boot.data.KvLocalState;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddress;
import dev.kvserver.spring.boot.server.internal.ports.ServedAddresses;
import dev.kvserver.spring.boot.server.internal.testing.ApplicationRecovery;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;

/**
 * Resets the application under test on behalf of a test server or cluster. Thread-safe.
 */
final class TestApplication {

	/** How long to wait for code of the application, which a test may block. */
	private static final long BUSY_SECONDS = 2;

	private final ApplicationRecovery recovery;

	private final BeanFactory beans;

	private TestApplication(ApplicationRecovery recovery, BeanFactory beans) {
		this.recovery = recovery;
		this.beans = beans;
	}

	static TestApplication of(BeanFactory beans) {
		return new TestApplication(
				beans.getBeanProvider(ApplicationRecovery.class).getIfAvailable(ApplicationRecovery::new), beans);
	}

	static TestApplication withoutContext(ApplicationRecovery recovery) {
		return new TestApplication(recovery, new StaticListableBeanFactory());
	}

	/**
	 * Stops the work that the previous test left running, and empties the store. Does not
	 * wait for the application to recover from the reset.
	 */
	void reset(KvServer leader, List<KvServer> members) {
		List<KvTestControls> controls = members.stream()
			.map((member) -> ServerInternals.of(member).controls())
			.toList();
		BooleanSupplier impaired = () -> controls.stream().anyMatch((member) -> member.hasAlarm(AlarmType.NOSPACE));
		cancelWaiters();
		// Listeners may still have events of the last test, and request further locks.
		awaitRecovery(leader, impaired);
		cancelWaiters();
		StoreReset.run(leader.store(), controls);
		revokeOwnerships();
		awaitRecovery(leader, impaired);
		// Lock holders and listeners may have written keys in response to the first
		// reset.
		StoreReset.run(leader.store(), controls);
		discardLocalState();
	}

	/** Cancels the requests that wait for a lock or a permit. */
	void cancelWaiters() {
		awaitBriefly(this.recovery.resettables().stream().map(Resettable::cancelWaiters));
	}

	/** Takes locks and permits from their holders. */
	void revokeOwnerships() {
		awaitBriefly(this.recovery.resettables().stream().map(Resettable::revokeAll));
	}

	/** See {@link ApplicationRecovery#await}. */
	void awaitRecovery(KvServer leader, BooleanSupplier impaired) {
		this.recovery.await(leader, impaired);
	}

	/** Discards the application's local copies of data from the store. */
	void discardLocalState() {
		this.beans.getBeanProvider(KvLocalState.class).forEach(KvLocalState::discardLocalState);
	}

	/** Closes the connections of the application's own servers that serve the store. */
	void dropConnections() {
		List<DroppableConnections> droppable = this.beans.getBeanProvider(DroppableConnections.class).stream().toList();
		ServedAddresses served = this.beans.getBeanProvider(ServedAddresses.class).getIfAvailable();
		for (ServedAddress address : (served != null) ? served.all() : List.<ServedAddress>of()) {
			if (!address.server().equals(ServedAddress.CLIENT_PORT)
					&& droppable.stream().noneMatch((connections) -> connections.covers(address.socket()))) {
				throw new IllegalStateException("The connections of " + address.server() + " cannot be closed. "
						+ "That only works on the client port, and on Spring Boot's gRPC server with grpc-netty's "
						+ "default TCP channels. Use dropStreams() to end the watches and lease renewals instead");
			}
		}
		droppable.forEach(DroppableConnections::drop);
	}

	private static void awaitBriefly(Stream<CompletableFuture<?>> work) {
		CompletableFuture.allOf(work.toArray(CompletableFuture<?>[]::new))
			.completeOnTimeout(null, BUSY_SECONDS, TimeUnit.SECONDS)
			.join();
	}

}
