package dev.kvserver.backup.internal;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.AuthUserDeleteRequest;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.LeaseRevokeRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.KvServer;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;

/**
 * Writes at random, and knows what the store contains at each revision. Each write has no
 * effect if it is repeated, so it can be sent until it succeeds. Used by one thread.
 */
@SuppressWarnings("NonAtomicVolatileUpdate") // one thread writes
final class StoreModel {

	private final SplittableRandom random;

	private final Supplier<KvServer> server;

	private final Map<String, KeyValue> keys = new HashMap<>();

	private final Set<Long> leases = new HashSet<>();

	private final Set<String> users = new HashSet<>();

	private final Map<Long, StoreContent> states = new HashMap<>();

	private volatile long revision = 1;

	private long writes;

	StoreModel(SplittableRandom random, Supplier<KvServer> server) {
		this.random = random;
		this.server = server;
		this.states.put(1L, new StoreContent(this.keys, this.leases, this.users));
	}

	long revision() {
		return this.revision;
	}

	/** Returns the last state with a revision. */
	StoreContent at(long stateRevision) {
		return requireNonNull(this.states.get(stateRevision));
	}

	void write() {
		this.writes++;
		String key = "key" + this.random.nextInt(30);
		long lease = this.leases.stream().skip(this.random.nextInt(6)).findFirst().orElse(0L);
		switch (this.random.nextInt(12)) {
			case 0 -> delete(key);
			case 1 -> grant(this.writes);
			case 2 -> revoke(lease);
			case 3 -> toggleUser("user" + this.random.nextInt(5));
			case 4 -> compact();
			default -> put(key, lease);
		}
		this.states.put(this.revision, new StoreContent(this.keys, this.leases, this.users));
	}

	private void put(String key, long lease) {
		ByteString name = ByteString.copyFromUtf8(key);
		ByteString value = ByteString.copyFromUtf8("value" + this.writes);
		KeyValue old = this.keys.getOrDefault(key, KeyValue.newBuilder().setCreateRevision(this.revision + 1).build());
		TxnRequest txn = TxnRequest.newBuilder()
			.addCompare(Compare.newBuilder()
				.setKey(name)
				.setTarget(Compare.CompareTarget.MOD)
				.setModRevision(old.getModRevision()))
			.addSuccess(RequestOp.newBuilder()
				.setRequestPut(PutRequest.newBuilder().setKey(name).setValue(value).setLease(lease)))
			.build();
		send((member) -> member.store().txn(txn).join());
		this.revision = this.revision + 1;
		this.keys.put(key,
				old.toBuilder()
					.setKey(name)
					.setValue(value)
					.setLease(lease)
					.setModRevision(this.revision)
					.setVersion(old.getVersion() + 1)
					.build());
	}

	private void delete(String key) {
		send((member) -> member.store().delete(key, BackupFixture.TIMEOUT));
		this.revision = this.revision + ((this.keys.remove(key) != null) ? 1 : 0);
	}

	private void grant(long id) {
		send((member) -> BackupFixture.grant(member, id));
		this.leases.add(id);
	}

	private void revoke(long id) {
		send((member) -> member.store().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()).join());
		if (this.leases.remove(id) && this.keys.values().removeIf((key) -> key.getLease() == id)) {
			this.revision = this.revision + 1;
		}
	}

	private void toggleUser(String name) {
		if (this.users.add(name)) {
			send((member) -> StoreContent.addUser(member, name));
			return;
		}
		this.users.remove(name);
		send((member) -> StoreContent.auth(member,
				(stub) -> stub.userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build())));
	}

	private void compact() {
		if (this.random.nextInt(4) == 0) {
			send((member) -> member.store()
				.compact(CompactionRequest.newBuilder().setRevision(this.revision).build())
				.join());
		}
	}

	private void send(Consumer<KvServer> write) {
		await("a write").until(() -> {
			try {
				write.accept(this.server.get());
				return true;
			}
			catch (RuntimeException ex) {
				// These errors say that an earlier attempt has succeeded.
				return ex.toString().matches(".*(already exists|lease not found|name not found|has been compacted).*");
			}
		});
	}

}
