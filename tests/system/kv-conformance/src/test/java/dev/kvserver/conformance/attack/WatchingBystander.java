package dev.kvserver.conformance.attack;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;

import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.watch.WatchConnection;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.WatchCreateRequest;
import dev.kvserver.proto.etcdserverpb.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

import static dev.kvserver.testing.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

/** A {@link Bystander} with a watch and a stream of keep-alives, which must stay open. */
final class WatchingBystander implements AutoCloseable {

	private static final Duration TIMEOUT = Duration.ofSeconds(60);

	private final Bystander bystander;

	private final WatchConnection watch;

	private final StreamObserver<LeaseKeepAliveRequest> keepAlives;

	/** The responses to keep-alives, and the end of their stream. */
	private final BlockingQueue<Object> renewals = new LinkedBlockingQueue<>();

	/** Blocks until the streams are open. Closes the connection at the end. */
	WatchingBystander(Connection connection) {
		this.bystander = new Bystander(connection);
		this.watch = new WatchConnection(connection.channelWithToken());
		this.watch.create(WatchCreateRequest.newBuilder().setKey(Bystander.KEY).build());
		this.keepAlives = LeaseGrpc.newStub(connection.channelWithToken()).leaseKeepAlive(new Renewals());
		awaitWatch((response) -> response.getCreated() && !response.getCanceled());
		check();
	}

	/**
	 * Writes, reads, receives the event, and renews a lease. Blocks until all has
	 * succeeded.
	 */
	void check() {
		this.bystander.writeAndRead(2);
		long revision = this.bystander.revision();
		awaitWatch((response) -> response.getEventsList()
			.stream()
			.anyMatch((event) -> event.getKv().getModRevision() == revision));
		this.keepAlives.onNext(LeaseKeepAliveRequest.newBuilder().setID(1).build());
		await("a response to a keep-alive").until(() -> !this.renewals.isEmpty());
		assertThat(this.renewals.remove()).isInstanceOf(LeaseKeepAliveResponse.class);
	}

	private void awaitWatch(Predicate<WatchResponse> expected) {
		WatchResponse response = this.watch.await(expected, 1, TIMEOUT);
		List<WatchResponse> all = this.watch.take((any) -> true);
		assertThat(response).as("the watch has received %s, and has the status %s", all, this.watch.end()).isNotNull();
	}

	@Override
	public void close() {
		this.bystander.close();
	}

	private final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {

		@Override
		public void onNext(LeaseKeepAliveResponse response) {
			WatchingBystander.this.renewals.add(response);
		}

		@Override
		public void onError(Throwable failure) {
			WatchingBystander.this.renewals.add(failure);
		}

		@Override
		public void onCompleted() {
			WatchingBystander.this.renewals.add(Status.OK);
		}

	}

}
