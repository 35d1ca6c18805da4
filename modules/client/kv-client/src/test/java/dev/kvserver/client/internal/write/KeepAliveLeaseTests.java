package dev.kvserver.client.internal.write;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.KvUnavailableException;
import dev.kvserver.client.ForwardingStore;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.VirtualTimer;
import dev.kvserver.client.internal.access.ClientInternals;
import dev.kvserver.client.lease.KvLease;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Leases with a virtual time for server and client.
 */
class KeepAliveLeaseTests {

	private static final Duration TTL = Duration.ofSeconds(9);

	/** How long a lease is certainly valid without a renewal. */
	private static final Duration SAFE = TTL.multipliedBy(9).dividedBy(10);

	private static final Duration TIMEOUT = Duration.ofSeconds(30);

	private static final Duration MOMENT = Duration.ofNanos(1);

	private final VirtualTimer timer = new VirtualTimer();

	private final TestServer server = new TestServer((options) -> options.clock(this.timer));

	private final KvStore direct = this.server.server().store();

	private final Line line = new Line(this.direct);

	private final List<KvLease> lost = new ArrayList<>();

	private final KvClient client = ClientInternals.withTimer(KvClient.builder(this.line), this.timer)
		.requestTimeout(TIMEOUT)
		.executor(Runnable::run)
		.build();

	@AfterEach
	void stop() {
		this.line.restore();
		this.client.close();
		this.server.close();
	}

	@Test
	void leaseIsRenewedAsLongAsTheServerResponds() {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.timer.advance(TTL.multipliedBy(10));
		assertThat(lease.isAlive()).isTrue();
		assertThat(lease.timeToLive()).isEqualTo(TTL);
		assertThat(lease.remaining()).isGreaterThan(SAFE.minus(TTL.dividedBy(3)).minus(MOMENT));
		assertThat(this.lost).isEmpty();
	}

	@Test
	void leaseOfADisconnectedClientIsLostBeforeItExpires() {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.client.put("a", ByteString.EMPTY, lease);
		this.line.cut();
		this.timer.advance(SAFE.minus(MOMENT));
		assertThat(lease.isAlive()).isTrue();
		assertThat(this.lost).isEmpty();
		this.timer.advance(MOMENT);
		assertThat(lease.isAlive()).isFalse();
		assertThat(lease.remaining()).isZero();
		assertThat(this.lost).containsExactly(lease);
		assertThat(this.client.get("a")).isNotNull();
	}

	/** A renewal would make others wait for a lease that nobody uses any more. */
	@Test
	void overdueLeaseIsLostWithoutARenewal() {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.timer.freeze(SAFE);
		this.timer.advance(Duration.ZERO);
		assertThat(this.line.attempts).isZero();
		assertThat(this.lost).containsExactly(lease);
	}

	@Test
	void validityStartsWhenTheRenewalWasSent() {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.line.holdBack();
		this.timer.advance(TTL.dividedBy(3).plus(Duration.ofSeconds(2)));
		this.line.deliver();
		this.line.cut();
		assertThat(lease.remaining()).isEqualTo(SAFE.minusSeconds(2));
		this.timer.advance(SAFE.minusSeconds(2));
		assertThat(this.lost).containsExactly(lease);
	}

	@Test
	void renewalWithoutAResponseDoesNotDelayTheNextOne() {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.line.holdBack();
		this.timer.advance(TTL.dividedBy(3));
		this.line.restore();
		this.timer.advance(TTL.multipliedBy(5));
		assertThat(lease.isAlive()).isTrue();
	}

	@Test
	void failedRenewalIsRetriedSoon() {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.line.cut();
		this.timer.advance(TTL.minusSeconds(2));
		int attempts = this.line.attempts;
		assertThat(attempts).isGreaterThan(5);
		this.line.restore();
		this.timer.advance(TTL);
		assertThat(lease.isAlive()).isTrue();
	}

	@Test
	void revokedLeaseIsLostAtTheNextRenewal() throws Exception {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.direct.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease.id()).build()).get();
		this.timer.advance(TTL.dividedBy(3));
		assertThat(lease.isAlive()).isFalse();
		assertThat(this.lost).containsExactly(lease);
	}

	@Test
	void closedLeaseIsRevokedAndNotLost() {
		KvLease lease = this.client.lease(TTL, this.lost::add);
		this.client.put("a", ByteString.EMPTY, lease);
		int before = this.timer.waiting();
		lease.close();
		lease.close();
		assertThat(this.timer.waiting()).isEqualTo(before - 2);
		// This write is applied after the revocation.
		assertThat(this.client.put("b", "1")).isPositive();
		assertThat(this.client.get("a")).isNull();
		this.timer.advance(TTL.multipliedBy(2));
		assertThat(lease.isAlive()).isFalse();
		assertThat(this.lost).isEmpty();
	}

	@Test
	void exceptionOfAListenerDoesNotAffectOthers() {
		KvLease first = this.client.lease(TTL, (lease) -> {
			throw new IllegalStateException("on purpose");
		});
		KvLease second = this.client.lease(TTL, this.lost::add);
		this.line.cut();
		this.timer.advance(TTL);
		assertThat(first.isAlive()).isFalse();
		assertThat(this.lost).containsExactly(second);
	}

	/** The connection for renewals. */
	private static final class Line extends ForwardingStore {

		private final Deque<Runnable> held = new ArrayDeque<>();

		private boolean broken;

		private boolean slow;

		private int attempts;

		Line(KvStore store) {
			super(store);
		}

		void cut() {
			this.broken = true;
		}

		void holdBack() {
			this.slow = true;
		}

		void restore() {
			this.broken = false;
			this.slow = false;
		}

		void deliver() {
			this.slow = false;
			this.held.forEach(Runnable::run);
		}

		@Override
		public CompletableFuture<LeaseKeepAliveResponse> leaseKeepAlive(long id) {
			this.attempts++;
			if (this.broken) {
				return CompletableFuture.failedFuture(new KvUnavailableException("cut off", null));
			}
			if (this.slow) {
				CompletableFuture<LeaseKeepAliveResponse> response = new CompletableFuture<>();
				CompletableFuture<LeaseKeepAliveResponse> actual = super.leaseKeepAlive(id);
				this.held.add(() -> response.complete(actual.join()));
				return response;
			}
			return super.leaseKeepAlive(id);
		}

	}

}
