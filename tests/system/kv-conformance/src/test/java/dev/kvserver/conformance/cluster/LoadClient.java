package dev.kvserver.conformance.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.kvserver.conformance.history.Dice;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.Compare.CompareTarget;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.KVGrpc.KVBlockingStub;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RangeResponse;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.testing.Waiting;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/**
 * A client that reads, writes and compares-and-swaps a few keys through random members,
 * one request after another, and records what happens.
 */
final class LoadClient implements Runnable {

	/** The keys of this load start with this prefix. */
	static final String PREFIX = "key";

	private static final int KEYS = 4;

	private static final long CALL_SECONDS = 3;

	/** Few requests are enough, since each of them is checked. */
	private static final Duration PAUSE = Duration.ofMillis(20);

	private final ProcessCluster<?> cluster;

	private final List<Operation> history;

	private final AtomicInteger clients;

	private final Dice dice;

	private final BooleanSupplier over;

	private final Map<ByteString, Long> seenRevisions = new HashMap<>();

	private int client;

	private int writes;

	/**
	 * Creates a client.
	 * @param cluster receives the requests
	 * @param history receives the operations; thread-safe
	 * @param clients the last number of a client
	 * @param dice the random choices of this client
	 * @param over whether to stop
	 */
	LoadClient(ProcessCluster<?> cluster, List<Operation> history, AtomicInteger clients, Dice dice,
			BooleanSupplier over) {
		this.cluster = cluster;
		this.history = history;
		this.clients = clients;
		this.dice = dice;
		this.over = over;
		this.client = clients.incrementAndGet();
	}

	@Override
	public void run() {
		while (!this.over.getAsBoolean()) {
			int kind = this.dice.below(100);
			if (kind < 40) {
				read(RangeRequest.newBuilder().setKey(key()).build());
			}
			else if (kind < 50) {
				read(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(PREFIX)).setRangeEnd(end()).build());
			}
			else if (kind < 70) {
				write(TxnRequest.newBuilder().addSuccess(put(key(), 0)).build());
			}
			else if (kind < 90) {
				write(compareAndSwap(key()));
			}
			else {
				write(TxnRequest.newBuilder().addSuccess(delete(key())).addSuccess(put(last(), 0)).build());
			}
			Waiting.pause(PAUSE);
		}
	}

	private static ByteString end() {
		return ByteString.copyFromUtf8("kez");
	}

	private ByteString key() {
		return ByteString.copyFromUtf8(PREFIX + this.dice.below(KEYS));
	}

	/** A key that is never deleted. */
	private static ByteString last() {
		return ByteString.copyFromUtf8(PREFIX + KEYS);
	}

	/** Puts a value that no other request puts. */
	private RequestOp put(ByteString key, long lease) {
		String value = this.client + "." + ++this.writes;
		return RequestOp.newBuilder()
			.setRequestPut(PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value)).setLease(lease))
			.build();
	}

	private static RequestOp delete(ByteString key) {
		return RequestOp.newBuilder().setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)).build();
	}

	private TxnRequest compareAndSwap(ByteString key) {
		return TxnRequest.newBuilder()
			.addCompare(Compare.newBuilder()
				.setKey(key)
				.setTarget(CompareTarget.MOD)
				.setModRevision(this.seenRevisions.getOrDefault(key, 0L)))
			.addSuccess(put(key, 0))
			.addFailure(RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
			.build();
	}

	/** Reads through a random member. A failed read is not recorded. */
	void read(RangeRequest request) {
		long called = System.nanoTime();
		try {
			RangeResponse response = this.cluster.revisions()
				.check(() -> stub().range(request), RangeResponse::getHeader);
			record(called, request, response);
			for (KeyValue found : response.getKvsList()) {
				this.seenRevisions.put(found.getKey(), found.getModRevision());
			}
		}
		catch (StatusRuntimeException ex) {
			requireExpected(ex);
		}
	}

	/**
	 * Puts a key with a lease, once.
	 * @return whether this has succeeded
	 * @throws StatusRuntimeException if the lease does not exist
	 */
	boolean write(ByteString key, long lease) {
		return write(TxnRequest.newBuilder().addSuccess(put(key, lease)).build());
	}

	private boolean write(TxnRequest request) {
		long called = System.nanoTime();
		try {
			record(called, request, this.cluster.revisions().check(() -> stub().txn(request), TxnResponse::getHeader));
			return true;
		}
		catch (StatusRuntimeException ex) {
			if (ex.getStatus().getCode() == Status.Code.NOT_FOUND) {
				throw ex;
			}
			requireExpected(ex);
			this.history.add(new Operation(this.client, called, System.nanoTime(), request, null));
			this.client = this.clients.incrementAndGet();
			return false;
		}
	}

	private void record(long called, Message request, Message response) {
		this.history.add(new Operation(this.client, called, System.nanoTime(), request, response));
	}

	private KVBlockingStub stub() {
		return KVGrpc.newBlockingStub(this.cluster.connection(this.dice.pick(this.cluster.all())).channel())
			.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
	}

	/** Members that fail may refuse requests, but not with any error. */
	static void requireExpected(StatusRuntimeException failure) {
		Status.Code code = failure.getStatus().getCode();
		// gRPC has no status of its own for connections that break during a write.
		boolean lost = code == Status.Code.UNAVAILABLE || failure.getCause() instanceof IOException;
		boolean learner = String.valueOf(failure.getMessage()).endsWith("rpc not supported for learner");
		if (!lost && !learner && code != Status.Code.DEADLINE_EXCEEDED) {
			throw new AssertionError("A request was refused", failure);
		}
	}

}
