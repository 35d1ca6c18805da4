package dev.kvserver.server.internal.replication.apply;

import java.nio.charset.StandardCharsets;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.store.lease.Lessor;
import dev.kvserver.server.internal.store.mvcc.MvccOptions;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.storage.MemoryStorage;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TxnApplierTests {

	private static final byte[] KEY = "key".getBytes(StandardCharsets.UTF_8);

	private final MvccStore store = Fixtures.openStore(new MemoryStorage(), new MvccOptions(0, 100));

	private final Lessor lessor = new Lessor(2, true);

	@Test
	void putAttachesRestoredKeyToLeaseThatWasGrantedLater() {
		restoreKey();
		this.lessor.grant(7, 10, this.store.batch());
		put(PutRequest.newBuilder().setLease(7));
		assertThat(this.lessor.attachedKeys(7)).containsExactly(KEY);
	}

	/** Data of etcd can contain such keys. A failure would repeat at each start. */
	@Test
	void putKeepsALeaseThatDoesNotExist() {
		restoreKey();
		put(PutRequest.newBuilder().setIgnoreLease(true));
		assertThat(this.lessor.exists(7)).isFalse();
	}

	private void restoreKey() {
		WriteTxn restored = this.store.begin();
		restored.put(KEY, KEY, 7);
		restored.end();
	}

	private void put(PutRequest.Builder request) {
		WriteTxn txn = this.store.begin();
		new TxnApplier(this.lessor).put(txn, request.setKey(ByteString.copyFrom(KEY)).build(),
				new ResponseBuilder(null, null));
		txn.end();
	}

}
