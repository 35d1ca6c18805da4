package dev.kvserver.conformance.clients;

import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import dev.kvserver.conformance.process.ServerUnderTest;
import io.etcd.jetcd.Auth;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.auth.Permission;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * jetcd's KV, Watch, Lease and Auth clients on a real etcd and on the sample application.
 */
@Tag("real-etcd")
class JetcdTests extends SampleAppBesideEtcd {

	private static final long TTL_SECONDS = 5000;

	@Test
	void keys() {
		play((client, jetcd) -> {
			KV kv = client.getKVClient();
			jetcd.keep(kv.put(bytes("a"), bytes("1")));
			jetcd.keep(kv.put(bytes("a"), bytes("2"), PutOption.builder().withPrevKV().build()));
			jetcd.keep(kv.put(bytes("a/b"), bytes("3")));
			jetcd.keep(kv.get(bytes("a")));
			jetcd.keep(kv.get(bytes("absent")));
			GetOption.Builder all = GetOption.builder().isPrefix(true);
			jetcd.keep(kv.get(bytes("a"), all.build()));
			jetcd.keep(kv.get(bytes("a"), GetOption.builder().isPrefix(true).withLimit(1).build()));
			jetcd.keep(kv.get(bytes("a"), GetOption.builder().isPrefix(true).withKeysOnly(true).build()));
			jetcd.keep(kv.get(bytes("a"), GetOption.builder().isPrefix(true).withCountOnly(true).build()));
			jetcd.keep(kv.get(bytes("a"),
					GetOption.builder()
						.isPrefix(true)
						.withSortOrder(GetOption.SortOrder.DESCEND)
						.withSortField(GetOption.SortTarget.MOD)
						.build()));
			jetcd.keep(kv.get(bytes("a"), GetOption.builder().withRevision(1_000_000).build()));
			jetcd.keep(kv.get(bytes("")));
			jetcd.keep(kv.delete(bytes("a/b"), DeleteOption.builder().withPrevKV(true).build()));
			jetcd.keep(kv.delete(bytes("a"), DeleteOption.builder().isPrefix(true).build()));
			jetcd.keep(kv.delete(bytes("a")));
		});
	}

	@Test
	void transactionsAndCompaction() {
		play((client, jetcd) -> {
			KV kv = client.getKVClient();
			long revision = kv.put(bytes("t"), bytes("1")).join().getHeader().getRevision();
			Op put = Op.put(bytes("t"), bytes("2"), PutOption.DEFAULT);
			Op get = Op.get(bytes("t"), GetOption.DEFAULT);
			Op nested = Op.txn(new Cmp[] {}, new Op[] { get, Op.delete(bytes("t"), DeleteOption.DEFAULT) },
					new Op[] {});
			Cmp equal = new Cmp(bytes("t"), Cmp.Op.EQUAL, CmpTarget.value(bytes("1")));
			jetcd.keep(kv.txn().If(equal).Then(put, get).Else(nested).commit());
			jetcd.keep(kv.txn().If(equal).Then(put, get).Else(nested).commit());
			jetcd.keep(kv.txn().Then(put, put).commit());
			jetcd.keep(kv.compact(revision, CompactOption.builder().withCompactPhysical(true).build()));
			jetcd.keep(kv.compact(revision));
			jetcd.keep(kv.get(bytes("t"), GetOption.builder().withRevision(revision - 1).build()));
		});
	}

	@Test
	void leases() {
		play((client, jetcd) -> {
			Lease leases = client.getLeaseClient();
			long id = leases.grant(TTL_SECONDS).join().getID();
			jetcd.hide(Long.toString(id));
			jetcd.keep(client.getKVClient().put(bytes("l"), bytes("1"), PutOption.builder().withLeaseId(id).build()));
			jetcd.keep(client.getKVClient().get(bytes("l")));
			jetcd.keep(leases.timeToLive(id, LeaseOption.builder().withAttachedKeys().build()));
			jetcd.keep(leases.keepAliveOnce(id));
			BlockingQueue<Object> beats = new LinkedBlockingQueue<>();
			CloseableClient beating = leases.keepAlive(id, new Beats(beats));
			jetcd.keepNext(beats);
			beating.close();
			jetcd.keep(leases.revoke(id));
			jetcd.keep(client.getKVClient().get(bytes("l")));
			jetcd.keep(leases.revoke(id));
			jetcd.keep(leases.keepAliveOnce(id));
			jetcd.keep(leases.timeToLive(id, LeaseOption.DEFAULT));
		});
	}

	@Test
	void watches() {
		play((client, jetcd) -> {
			KV kv = client.getKVClient();
			long revision = kv.put(bytes("w/1"), bytes("1")).join().getHeader().getRevision();
			BlockingQueue<Object> seen = new LinkedBlockingQueue<>();
			Watch.Listener listener = Watch.listener(seen::add, seen::add, () -> seen.add("completed"));
			WatchOption past = WatchOption.builder().isPrefix(true).withRevision(revision).withPrevKV(true).build();
			try (Watch.Watcher watcher = client.getWatchClient().watch(bytes("w/"), past, listener)) {
				jetcd.keepNext(seen);
				jetcd.keep(kv.put(bytes("w/1"), bytes("2")));
				jetcd.keepNext(seen);
				jetcd.keep(kv.delete(bytes("w/1")));
				jetcd.keepNext(seen);
				watcher.requestProgress();
				WatchResponse progress = (WatchResponse) jetcd.keepNext(seen);
				assertThat(progress.isProgressNotify()).as(progress.toString()).isTrue();
			}
			assertThat(JetcdTranscript.next(seen)).isEqualTo("completed");
			jetcd.keep(kv.compact(revision + 2));
			try (Watch.Watcher watcher = client.getWatchClient().watch(bytes("w/"), past, listener)) {
				jetcd.keepNext(seen);
				jetcd.keepNext(seen);
				assertThat(watcher.isClosed()).isTrue();
			}
		});
	}

	@Test
	void usersAndRoles() {
		JetcdTranscript.compare(reference(), candidate(), (server, jetcd) -> {
			try (Client client = client(server).build();
					Client root = client(server).user(bytes("root")).password(bytes("r")).build();
					Client alice = client(server).user(bytes("alice")).password(bytes("a")).build();
					Client eve = client(server).user(bytes("eve")).password(bytes("e")).build()) {
				Auth users = client.getAuthClient();
				addUsers(users, jetcd);
				jetcd.keep(users.authEnable());
				jetcd.keep(client.getKVClient().get(bytes("app/1")));
				KV kv = alice.getKVClient();
				jetcd.keep(kv.put(bytes("app/1"), bytes("v")));
				assertThat(kv.get(bytes("app/1")).join().getCount()).isEqualTo(1);
				jetcd.keep(kv.get(bytes("app/"), GetOption.builder().isPrefix(true).build()));
				assertThat(kv.get(bytes("other"))).failsWithin(30, TimeUnit.SECONDS)
					.withThrowableThat()
					.withMessageContaining("permission denied");
				jetcd.keep(kv.get(bytes("other")));
				jetcd.keep(kv.txn().Then(Op.put(bytes("app/1"), bytes("w"), PutOption.DEFAULT)).commit());
				jetcd.keep(kv.txn().Then(Op.put(bytes("other"), bytes("w"), PutOption.DEFAULT)).commit());
				jetcd.keep(kv.delete(bytes("app/1")));
				jetcd.keep(alice.getAuthClient().userGet(bytes("alice")));
				jetcd.keep(alice.getAuthClient().userGet(bytes("root")));
				jetcd.keep(alice.getAuthClient().roleAdd(bytes("mine")));
				jetcd.keep(alice.getMaintenanceClient().listAlarms());
				jetcd.keep(root.getKVClient().get(bytes("other")));
				// Invalidates the tokens of alice; the client logs in again.
				jetcd.keep(root.getAuthClient().userChangePassword(bytes("alice"), bytes("a")));
				jetcd.keep(kv.get(bytes("app/1")));
				jetcd.keep(root.getAuthClient().userRevokeRole(bytes("alice"), bytes("app")));
				jetcd.keep(kv.get(bytes("app/1")));
				jetcd.keep(root.getAuthClient().userDelete(bytes("root")));
				jetcd.keep(root.getAuthClient().authDisable());
				jetcd.keep(eve.getKVClient().get(bytes("app/1")));
				removeUsers(users, jetcd);
			}
		});
	}

	private static void addUsers(Auth users, JetcdTranscript jetcd) {
		for (String name : List.of("root", "alice", "alice")) {
			jetcd.keep(users.userAdd(bytes(name), bytes(name.substring(0, 1))));
		}
		jetcd.keep(users.userList());
		jetcd.keep(users.roleAdd(bytes("app")));
		jetcd.keep(users.roleAdd(bytes("app")));
		Permission.Type both = Permission.Type.READWRITE;
		jetcd.keep(users.roleGrantPermission(bytes("app"), bytes("app/"), bytes("app0"), both));
		jetcd.keep(users.roleGrantPermission(bytes("none"), bytes("app/"), bytes("app0"), both));
		jetcd.keep(users.roleGet(bytes("app")));
		jetcd.keep(users.roleGet(bytes("none")));
		jetcd.keep(users.userGrantRole(bytes("alice"), bytes("app")));
		jetcd.keep(users.userGet(bytes("alice")));
		jetcd.keep(users.authEnable());
		jetcd.keep(users.roleAdd(bytes("root")));
		jetcd.keep(users.userGrantRole(bytes("root"), bytes("root")));
		jetcd.keep(users.roleList());
	}

	private static void removeUsers(Auth users, JetcdTranscript jetcd) {
		jetcd.keep(users.userRevokeRole(bytes("alice"), bytes("app")));
		jetcd.keep(users.roleRevokePermission(bytes("app"), bytes("app/"), bytes("app0")));
		jetcd.keep(users.roleRevokePermission(bytes("app"), bytes("app/"), bytes("app0")));
		for (String name : List.of("app", "app", "root")) {
			jetcd.keep(users.roleDelete(bytes(name)));
		}
		for (String name : List.of("alice", "alice", "root")) {
			jetcd.keep(users.userDelete(bytes(name)));
		}
	}

	private void play(BiConsumer<Client, JetcdTranscript> scenario) {
		JetcdTranscript.compare(reference(), candidate(), (server, jetcd) -> {
			try (Client client = client(server).build()) {
				scenario.accept(client, jetcd);
			}
		});
	}

	private static ClientBuilder client(ServerUnderTest server) {
		return Client.builder().endpoints("http://127.0.0.1:" + server.port());
	}

	private static ByteSequence bytes(String text) {
		return ByteSequence.from(text, UTF_8);
	}

	/** Collects the responses of a keep-alive. */
	private record Beats(BlockingQueue<Object> beats) implements StreamObserver<LeaseKeepAliveResponse> {

		@Override
		public void onNext(LeaseKeepAliveResponse response) {
			this.beats.add(response);
		}

		@Override
		public void onError(Throwable error) {
			this.beats.add(error);
		}

		@Override
		public void onCompleted() {
			// The test closes it after enough responses.
		}

	}

}
