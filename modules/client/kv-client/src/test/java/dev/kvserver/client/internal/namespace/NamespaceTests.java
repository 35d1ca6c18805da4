package dev.kvserver.client.internal.namespace;

import java.util.List;
import java.util.concurrent.TimeUnit;

import com.google.protobuf.ByteString;
import dev.kvserver.api.EtcdError;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.client.EventLog;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.TestServer;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.watch.KvEvent;
import dev.kvserver.client.watch.KvWatchRequest;
import dev.kvserver.proto.etcdserverpb.Compare;
import dev.kvserver.proto.etcdserverpb.DeleteRangeRequest;
import dev.kvserver.proto.etcdserverpb.DeleteRangeResponse;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.PutResponse;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.proto.etcdserverpb.RequestOp;
import dev.kvserver.proto.etcdserverpb.TxnRequest;
import dev.kvserver.proto.etcdserverpb.TxnResponse;
import dev.kvserver.proto.mvccpb.KeyValue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * A namespace, by the rules of etcd's Go client.
 */
class NamespaceTests {

	private final TestServer server = new TestServer();

	private final KvClient all = this.server.client();

	private final KvClient client = this.server.client((builder) -> builder.namespace("n/"));

	@BeforeEach
	void fill() {
		this.all.put("m/z", "before");
		this.all.put("n0", "after");
		this.client.put("a", "1");
		this.client.put("b", "2");
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.all.close();
		this.server.close();
	}

	private static ByteString bytes(String text) {
		return ByteString.copyFromUtf8(text);
	}

	@Test
	void namespaceHasTheKeysWithThePrefix() {
		assertThat(this.all.getAll("")).extracting(KvEntry::keyText).containsExactly("m/z", "n/a", "n/b", "n0");
		assertThat(this.client.getAll("")).extracting(KvEntry::keyText).containsExactly("a", "b");
		assertThat(this.client.getAll("a")).extracting(KvEntry::keyText).containsExactly("a");
		assertThat(this.client.get("n/a")).isNull();
		assertThat(this.client.store().get("a", this.client.requestTimeout())).isEqualTo(bytes("1"));
	}

	@Test
	void rangeWithoutAnEndIsLimitedToTheNamespace() throws Exception {
		RangeRequest request = RangeRequest.newBuilder().setKey(bytes("b")).setRangeEnd(Keys.OPEN_END).build();
		assertThat(this.client.store().range(request).get().getKvsList()).extracting(KeyValue::getKey)
			.containsExactly(bytes("b"));
	}

	@Test
	void previousValuesDoNotHaveThePrefix() throws Exception {
		PutResponse put = this.client.store()
			.put(PutRequest.newBuilder().setKey(bytes("a")).setPrevKv(true).build())
			.get();
		assertThat(put.getPrevKv().getKey()).isEqualTo(bytes("a"));
		DeleteRangeResponse deletion = this.client.store()
			.deleteRange(
					DeleteRangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(bytes("z")).setPrevKv(true).build())
			.get();
		assertThat(deletion.getPrevKvsList()).extracting(KeyValue::getKey).containsExactly(bytes("a"), bytes("b"));
		assertThat(this.all.getAll("")).extracting(KvEntry::keyText).containsExactly("m/z", "n0");
	}

	@Test
	void transactionIsWithinTheNamespaceAtAnyDepth() {
		RangeRequest everything = RangeRequest.newBuilder().setKey(bytes("a")).setRangeEnd(Keys.OPEN_END).build();
		TxnRequest inner = TxnRequest.newBuilder()
			.addCompare(Compare.newBuilder()
				.setKey(bytes("a"))
				.setRangeEnd(Keys.OPEN_END)
				.setTarget(Compare.CompareTarget.VERSION)
				.setResult(Compare.CompareResult.GREATER)
				.setVersion(0))
			.addSuccess(RequestOp.newBuilder().setRequestRange(everything))
			.addSuccess(RequestOp.newBuilder()
				.setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(bytes("b")).setPrevKv(true)))
			.build();
		TxnResponse response = this.client.txn(TxnRequest.newBuilder()
			.addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
			.addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(bytes("c"))))
			.build());
		TxnResponse nested = response.getResponses(0).getResponseTxn();
		assertThat(nested.getSucceeded()).isTrue();
		assertThat(nested.getResponses(0).getResponseRange().getKvsList()).extracting(KeyValue::getKey)
			.containsExactly(bytes("a"), bytes("b"));
		assertThat(nested.getResponses(1).getResponseDeleteRange().getPrevKvs(0).getKey()).isEqualTo(bytes("b"));
		assertThat(this.all.getAll("n/")).extracting(KvEntry::keyText).containsExactly("n/a", "n/c");
	}

	@Test
	void watchIsLimitedToTheNamespace() throws Exception {
		EventLog log = new EventLog();
		KvWatchRequest request = KvWatchRequest.range(bytes("a"), Keys.OPEN_END).previousValues();
		this.client.watch(request, log).started().get(30, TimeUnit.SECONDS);
		this.all.put("n0", "no");
		this.all.put("n/a", "yes");
		KvEvent event = log.next();
		assertThat(event.keyText()).isEqualTo("a");
		assertThat(requireNonNull(event.previous()).keyText()).isEqualTo("a");
		this.all.delete("n/a");
		assertThat(log.next().keyText()).isEqualTo("a");
		assertThat(log.events).isEmpty();
	}

	@Test
	void emptyKeyIsRejected() {
		for (KvClient any : List.of(this.all, this.client)) {
			assertThatThrownBy(() -> any.put("", "1")).isEqualTo(EtcdError.EMPTY_KEY.exception());
			assertThatThrownBy(() -> any.get("")).isEqualTo(EtcdError.EMPTY_KEY.exception());
			assertThatThrownBy(() -> any.delete("")).isEqualTo(EtcdError.EMPTY_KEY.exception());
			assertThatThrownBy(() -> any.compareAndSet("", 1, ByteString.EMPTY))
				.isEqualTo(EtcdError.EMPTY_KEY.exception());
		}
	}

	@ParameterizedTest
	@CsvSource({ "61,62", "61ff,62", "ff,00", "ffff,00", "6161,6162", "'',00" })
	void endOfAPrefixIsTheNextOne(String prefix, String end) {
		assertThat(Keys.prefixEnd(hex(prefix))).isEqualTo(hex(end));
	}

	private static ByteString hex(String digits) {
		return ByteString.fromHex(digits);
	}

}
