package dev.kvserver.jdbc.internal.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;

import dev.kvserver.jdbc.internal.sql.LogPosition;
import dev.kvserver.proto.etcdserverpb.InternalRaftRequest;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvserver.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.replication.consensus.LeaderCall;
import dev.kvserver.server.internal.replication.log.Completion;
import dev.kvserver.server.internal.replication.log.ReadBarrier;
import dev.kvserver.server.internal.store.lease.Lease;

/** Makes calls on random instances, and checks each answer against the earlier ones. */
final class SimulatedClients {

	private final SimulatedTime time;

	private final SimulatedDatabase database;

	private final Supplier<SimulatedInstance> anyInstance;

	/** Each key is written once. These are the acknowledged ones, by their revisions. */
	private final TreeMap<Long, Write> writes = new TreeMap<>();

	/** The engine catches what a callback throws, so this is reported later. */
	private final List<String> violations = new ArrayList<>();

	private long lastId;

	private long acknowledgedMillis;

	SimulatedClients(SimulatedTime time, SimulatedDatabase database, Supplier<SimulatedInstance> anyInstance) {
		this.time = time;
		this.database = database;
		this.anyInstance = anyInstance;
	}

	List<String> violations() {
		return this.violations;
	}

	/** Returns when a write was last acknowledged. */
	long acknowledgedMillis() {
		return this.acknowledgedMillis;
	}

	private void require(boolean holds, String violation) {
		if (!holds) {
			this.violations.add("At " + this.time.millis() + " ms, " + violation);
		}
	}

	/** A call that fails promises nothing. */
	private Completion acknowledgement(SimulatedEngine engine, Consumer<Message> check) {
		return Completion.of((response) -> {
			require(this.database.isDurable(engine.consensus().position()),
					"a write was acknowledged that the standby lacks");
			this.acknowledgedMillis = this.time.millis();
			check.accept(response);
		}, (failure) -> {
		});
	}

	private void propose(SimulatedInstance instance, InternalRaftRequest.Builder request,
			BiConsumer<Message, LogPosition> check) {
		instance.call((engine) -> engine.consensus()
			.proposer()
			.propose(request.build(),
					acknowledgement(engine, (response) -> check.accept(response, engine.consensus().position()))));
	}

	void put(SimulatedInstance instance) {
		ByteString key = ByteString.copyFromUtf8("key-" + ++this.lastId);
		propose(instance, InternalRaftRequest.newBuilder().setPut(PutRequest.newBuilder().setKey(key)),
				(response, row) -> {
					long revision = ((PutResponse) response).getHeader().getRevision();
					require(this.writes.put(revision, new Write(key, revision, row)) == null,
							"a revision was given out twice");
				});
	}

	void read(SimulatedInstance instance) {
		Map.Entry<Long, Write> last = this.writes.lastEntry();
		instance.call((engine) -> engine.consensus().readIndex(ReadBarrier.Reader.of(() -> {
			require(last == null || isKept(last.getValue(), engine), "a read has missed an acknowledged write");
			require(this.database.hasDurableWrites(engine.consensus().position()),
					"a read has seen a write that the standby lacks");
		}, (failure) -> {
		})));
	}

	void askForReceipt() {
		this.anyInstance.get()
			.call((engine) -> engine.consensus()
				.readDurable(ReadBarrier.Reader.of(() -> require(this.database.isDurable(engine.consensus().position()),
						"a receipt has seen a write that the standby lacks"), (failure) -> {
						})));
	}

	/** Checks all acknowledged writes on an instance, and then runs an action. */
	void readAll(SimulatedInstance instance, Runnable done) {
		List<Write> before = List.copyOf(this.writes.values());
		instance.call((engine) -> engine.consensus().readIndex(ReadBarrier.Reader.of(() -> {
			require(before.stream().allMatch((write) -> isKept(write, engine)),
					"a write is lost, or was applied twice");
			done.run();
		}, (failure) -> {
		})));
	}

	/** The row was durable when it was acknowledged, so only a restore can remove it. */
	private boolean isKept(Write write, SimulatedEngine engine) {
		KeyValue stored = Fixtures.getAt(engine.view(), write.key().toByteArray(), engine.view().revision());
		return !this.database.isDurable(write.row())
				|| (stored != null && stored.getVersion() == 1 && stored.getModRevision() == write.revision());
	}

	private record Write(ByteString key, long revision, LogPosition row) {
	}

	/** A lease, and the time until which its holder may rely on it. */
	final class Holder {

		private final long id = ++SimulatedClients.this.lastId;

		private final long ttlMillis;

		private long grantedRow = Long.MAX_VALUE;

		private long promisedUntilMillis;

		private long endedMillis = Long.MAX_VALUE;

		Holder(int ttlSeconds) {
			this.ttlMillis = 1_000L * ttlSeconds;
			this.promisedUntilMillis = now() + this.ttlMillis;
			propose(SimulatedClients.this.anyInstance.get(),
					InternalRaftRequest.newBuilder()
						.setLeaseGrant(LeaseGrantRequest.newBuilder().setID(this.id).setTTL(ttlSeconds)),
					(response, row) -> this.grantedRow = row.seq());
		}

		private long now() {
			return SimulatedClients.this.time.millis();
		}

		/** Renews the lease if a third of its time has passed, as etcd's client does. */
		void keepAlive(SimulatedInstance instance) {
			if (now() + this.ttlMillis - this.promisedUntilMillis >= this.ttlMillis / 3) {
				renew(instance);
			}
		}

		void renew(SimulatedInstance instance) {
			long untilMillis = now() + this.ttlMillis;
			instance.call((engine) -> engine.consensus()
				.callLeader(LeaderCall.RENEW, LeaseKeepAliveRequest.newBuilder().setID(this.id).build(),
						acknowledgement(engine, (response) -> {
							if (((LeaseKeepAliveResponse) response).getTTL() > 0) {
								this.promisedUntilMillis = Math.max(this.promisedUntilMillis, untilMillis);
							}
						})));
		}

		void observe(SimulatedEngine engine) {
			LogPosition position = engine.consensus().position();
			if (position.seq() >= this.grantedRow && SimulatedClients.this.database.isDurable(position)
					&& engine.lessor().find(this.id) == null) {
				this.endedMillis = Math.min(this.endedMillis, now());
				require(this.endedMillis >= this.promisedUntilMillis, "a lease has ended early");
			}
		}

		long id() {
			return this.id;
		}

		long remainingMillis(SimulatedEngine engine) {
			Lease lease = engine.lessor().find(this.id);
			long nowNanos = SimulatedClients.this.time.nanoTime();
			return (lease != null) ? TimeUnit.NANOSECONDS.toMillis(lease.remainingNanos(nowNanos)) : 0;
		}

		boolean isGranted() {
			return this.grantedRow != Long.MAX_VALUE;
		}

		boolean hasEnded() {
			return this.endedMillis != Long.MAX_VALUE;
		}

	}

}
