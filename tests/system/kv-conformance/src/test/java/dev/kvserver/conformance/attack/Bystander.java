package dev.kvserver.conformance.attack;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.conformance.grpc.Connection;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.HashKVRequest;
import dev.kvserver.proto.etcdserverpb.HashKVResponse;
import dev.kvserver.proto.etcdserverpb.KVGrpc;
import dev.kvserver.proto.etcdserverpb.MaintenanceGrpc;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import io.grpc.StatusRuntimeException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A client that writes and reads, one request at a time. All requests must succeed. It
 * reads at the revisions of its writes, since other clients may delete its key or compact
 * these revisions.
 */
final class Bystander implements AutoCloseable {

	private static final int TIMEOUT_SECONDS = 60;

	private static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

	static final ByteString KEY = ByteString.copyFromUtf8("bystander");

	/**
	 * The maximum number of recorded writes. Older revisions are compacted, to limit the
	 * size of the data.
	 */
	private static final int MAX_WRITES = 10_000;

	/** The values of acknowledged writes, by revision. */
	private final TreeMap<Long, ByteString> written = new TreeMap<>();

	private Connection connection;

	private KVGrpc.KVBlockingStub kv;

	private long writes;

	Bystander(int port) {
		this(new Connection(port));
	}

	/** Uses the token of the connection, and closes the connection at the end. */
	Bystander(Connection connection) {
		this.connection = connection;
		this.kv = KVGrpc.newBlockingStub(connection.channelWithToken());
	}

	/** Connects to a restarted server. */
	void reconnect(int port) {
		this.connection.close();
		this.connection = new Connection(port);
		this.kv = KVGrpc.newBlockingStub(this.connection.channel());
	}

	/** Sends writes and reads in turn. */
	void writeAndRead(int requests) {
		for (int i = 0; i < requests; i++) {
			ask(i % 2 == 0);
		}
	}

	ByteString read(String key) {
		return limited().range(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build())
			.getKvs(0)
			.getValue();
	}

	/** The revision of the last write. */
	long revision() {
		return this.written.lastKey();
	}

	private void ask(boolean write) {
		if (write) {
			write();
		}
		else {
			verify(this.written.lastEntry());
		}
	}

	private void write() {
		ByteString value = ByteString.copyFromUtf8(Long.toString(++this.writes));
		this.written.put(
				limited().put(PutRequest.newBuilder().setKey(KEY).setValue(value).build()).getHeader().getRevision(),
				value);
		if (this.written.size() > MAX_WRITES) {
			compact();
		}
	}

	private void compact() {
		long revision = this.written.keySet().stream().skip(MAX_WRITES / 2).findFirst().orElseThrow();
		unlessCompacted(() -> limited().compact(CompactionRequest.newBuilder().setRevision(revision).build()));
		this.written.headMap(revision).clear();
	}

	private KVGrpc.KVBlockingStub limited() {
		return this.kv.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
	}

	private void verify(Map.Entry<Long, ByteString> write) {
		RangeRequest request = RangeRequest.newBuilder().setKey(KEY).setRevision(write.getKey()).build();
		unlessCompacted(() -> limited().range(request))
			.ifPresent((response) -> assertThat(response.getKvsList()).singleElement()
				.satisfies((read) -> assertThat(read.getValue()).isEqualTo(write.getValue())));
	}

	/** Returns an empty result if another client has compacted the revision. */
	private static <T> Optional<T> unlessCompacted(Supplier<T> call) {
		try {
			return Optional.of(call.get());
		}
		catch (StatusRuntimeException ex) {
			if (!COMPACTED.equals(ex.getStatus().getDescription())) {
				throw ex;
			}
			return Optional.empty();
		}
	}

	/**
	 * Checks that the data contains all acknowledged writes that are not compacted.
	 * @return the hash of all data
	 */
	int verifyAll() {
		HashKVResponse all = unlessCompacted(this::hash).orElseGet(() -> {
			write();
			return hash();
		});
		this.written.tailMap(all.getCompactRevision()).entrySet().forEach(this::verify);
		return all.getHash();
	}

	private HashKVResponse hash() {
		return MaintenanceGrpc.newBlockingStub(this.connection.channel())
			.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
			.hashKV(HashKVRequest.newBuilder().setRevision(this.written.lastKey()).build());
	}

	/** Puts a large value, for attacks with large responses. */
	void putLarge(String key, int bytes) {
		limited().put(PutRequest.newBuilder()
			.setKey(ByteString.copyFromUtf8(key))
			.setValue(ByteString.copyFrom(new byte[bytes]))
			.build());
	}

	@Override
	public void close() {
		this.connection.close();
	}

}
