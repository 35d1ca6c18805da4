package dev.kvserver.conformance.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Call;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.conformance.grpc.Outcome;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantResponse;
import dev.kvserver.proto.etcdserverpb.LeaseGrpc;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.testing.Waiting;
import io.grpc.StatusRuntimeException;

/**
 * Renews one lease after another, each with a key, for a while, through random members. A
 * lease must not expire before its time has passed since the last renewal was sent.
 */
final class LeaseHolder implements Runnable {

	/** The keys with leases start with this. */
	static final String PREFIX = "lease";

	private static final long TTL_SECONDS = 2;

	private static final Duration PAUSE = Duration.ofMillis(400);

	private final ProcessCluster<?> cluster;

	private final LoadClient client;

	private final Dice dice;

	private final BooleanSupplier over;

	/**
	 * Creates a holder.
	 * @param cluster receives the requests
	 * @param client writes the keys
	 * @param dice the random choices of this holder
	 * @param over whether to stop
	 */
	LeaseHolder(ProcessCluster<?> cluster, LoadClient client, Dice dice, BooleanSupplier over) {
		this.cluster = cluster;
		this.client = client;
		this.dice = dice;
		this.over = over;
	}

	@Override
	public void run() {
		while (!this.over.getAsBoolean()) {
			long granted = System.nanoTime();
			Outcome outcome = connection().run(Call.of(LeaseGrpc.getLeaseGrantMethod(),
					LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build()));
			if (outcome.messages().isEmpty()) {
				Waiting.pause(PAUSE);
				continue;
			}
			long lease = ((LeaseGrantResponse) outcome.message()).getID();
			try {
				if (this.client.write(ByteString.copyFromUtf8(PREFIX + Long.toHexString(lease)), lease)) {
					hold(lease, granted);
				}
			}
			catch (StatusRuntimeException ex) {
				requireExpired(lease, System.nanoTime() - granted);
			}
		}
	}

	private void hold(long lease, long grantedNanos) {
		long renewed = grantedNanos;
		while (!this.over.getAsBoolean() && !this.dice.chance(10)) {
			long called = System.nanoTime();
			Outcome outcome = connection().first(Call.of(LeaseGrpc.getLeaseKeepAliveMethod(),
					LeaseKeepAliveRequest.newBuilder().setID(lease).build()));
			if (!outcome.messages().isEmpty()) {
				if (((LeaseKeepAliveResponse) outcome.message()).getTTL() == 0) {
					requireExpired(lease, System.nanoTime() - renewed);
					return;
				}
				renewed = called;
			}
			Waiting.pause(PAUSE);
		}
	}

	private static void requireExpired(long lease, long sinceNanos) {
		if (sinceNanos < TimeUnit.SECONDS.toNanos(TTL_SECONDS)) {
			throw new AssertionError("Lease %x has expired %s after its renewal, and has a time to live of %d s"
				.formatted(lease, Duration.ofNanos(sinceNanos), TTL_SECONDS));
		}
	}

	private Connection connection() {
		return this.cluster.connection(this.dice.pick(this.cluster.all()));
	}

}
