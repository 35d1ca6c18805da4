package dev.kvserver.etcd.internal;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.api.KvStore;
import dev.kvserver.api.internal.DeadlineLeases;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.client.KvClient;
import dev.kvserver.client.concurrency.KvCounter;
import dev.kvserver.client.concurrency.KvCounters;
import dev.kvserver.client.concurrency.KvElection;
import dev.kvserver.client.concurrency.KvLocks;
import dev.kvserver.client.data.KvEntry;
import dev.kvserver.client.lease.KvOwnership;
import dev.kvserver.client.transport.GrpcKvStore;
import dev.kvserver.client.value.KvCodec;
import dev.kvserver.client.value.KvValues;
import dev.kvserver.etcd.internal.flags.EtcdFlag;
import dev.kvserver.etcd.internal.flags.FlagValues;
import dev.kvserver.proto.etcdserverpb.LeaseGrantRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.proto.etcdserverpb.RangeRequest;
import dev.kvserver.server.KvServer;

import static dev.kvserver.testing.Waiting.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

/** What returns when the command restores the prefix "/" of a server with clients. */
@Tag("integration")
class PrefixRestoreTests {

	private static final Duration HOUR = Duration.ofHours(1);

	private static final int REQUEST_BYTES = 4_096;

	private static final HttpClient HTTP = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

	@TempDir
	private Path directory;

	private Map<String, String> variables;

	private KvServer server;

	private KvClient client;

	@BeforeEach
	void start() throws Exception {
		Files.createDirectories(this.directory.resolve("backups/timelines"));
		this.variables = Map.of("ETCD_BACKUP_LOCATION", "file:" + this.directory.resolve("backups"));
		FlagValues flags = MemberFlags.of(this.directory, "data", 0);
		EnvironmentVariables.read(this.variables, flags);
		flags.set(EtcdFlag.BACKUP_INTERVAL, "50ms");
		flags.set(EtcdFlag.ENABLE_V2, "true");
		flags.set(EtcdFlag.MAX_REQUEST_BYTES, Integer.toString(REQUEST_BYTES));
		this.server = new ServerProcess(flags, Map.of()).start();
		this.client = KvClient.builder(this.server.store()).build();
		archive();
	}

	@AfterEach
	void stop() {
		this.client.close();
		this.server.close();
	}

	@Test
	void aLockKeepsItsHolderAndItsWaiter() throws Exception {
		KvOwnership first = locks().acquire("lock");
		String firstKey = this.client.getAll("/").get(0).key().toStringUtf8();
		long revision = archive();
		first.close();
		KvOwnership second = locks().acquire("lock");
		CompletableFuture<KvOwnership> third = locks().acquireAsync("lock");
		await().until(() -> this.client.getAll("/").size() == 2);
		List<KvEntry> before = this.client.getAll("/");
		assertThat(restore(revision, "")).contains("3 (lock or election)", firstKey);
		assertThat(this.client.getAll("/")).isEqualTo(before);
		assertThat(third).isNotDone();
		second.close();
		assertThat(third).succeedsWithin(Duration.ofSeconds(30));
	}

	@Test
	void contendersOfAllKindsAreNeitherDeletedNorWritten() throws Exception {
		this.client.put("/plain", "value");
		long without = archive();
		locks().semaphore("semaphore", 2).acquire();
		locks().readWriteLock("read").acquireRead();
		locks().readWriteLock("written").acquireWrite();
		long extended = grant(0);
		// This is how ShedLock's key looks after an extension.
		put("/job/" + Long.toHexString(grant(0)), Instant.now().plus(HOUR) + " holder=a", extended);
		long with;
		try (KvElection election = KvElection.join(this.client, "/", "election", "one", Duration.ofSeconds(10),
				Duration.ofSeconds(20), (leadership) -> {
				})) {
			await().until(() -> election.leadership() != null);
			with = archive();
			assertThat(restore(without, "")).contains("4 (lock or election)", "1 (held by a client)");
			assertThat(this.server.status().revision()).isEqualTo(with);
		}
		this.client.deleteAll("/");
		this.client.revokeAsync(extended).join();
		assertThat(restore(with, " --counters")).contains("4 (lock or election)", "1 (expired)");
		assertThat(this.client.getAll("/")).extracting(KvEntry::text).containsExactly("value");
	}

	@Test
	void aCounterInANamespaceWithoutASeparatorIsLeftAlone() throws Exception {
		long revision;
		try (KvClient namespaced = KvClient.builder(this.server.store()).namespace("/shop-en").build()) {
			KvCounter counter = new KvCounters(namespaced).counter("order");
			counter.incrementAndGet();
			revision = archive();
			counter.incrementAndGet();
		}
		assertThat(restore(revision, "")).contains("1 (counter)");
	}

	@ParameterizedTest
	@ValueSource(strings = { "/app/counters/", "/ids/" })
	void countersOnlyReturnIfAsked(String counterPrefix) throws Exception {
		KvCounters counters = new KvCounters(this.client, counterPrefix);
		List<String> others = List.of("/size", "/shop/counters/7", "/encounters/42", "/sheet/cell-01");
		others.forEach((key) -> this.client.put(key, "10"));
		counters.counter("order").idGenerator(1).next();
		counters.counter("views").set(0);
		counters.counter("deleted").set(7);
		long revision = archive();
		long id = counters.counter("order").idGenerator(1).next();
		counters.counter("newer").addAndGet(-5);
		this.client.put(counterPrefix + "views/cell-03", "1");
		counters.counter("deleted").delete();
		others.forEach((key) -> this.client.put(key, "20"));

		assertThat(restore(revision, " --only-missing")).contains("1 (counter)");
		assertThat(restore(revision, "")).contains("4 (counter)", counterPrefix + "order", "--counters");
		assertThat(counters.counter("order").idGenerator(1).next()).isGreaterThan(id);
		assertThat(counters.counter("newer").get()).isEqualTo(-5);
		assertThat(counters.counter("views").get()).isOne();
		assertThat(this.client.getAll("/")).extracting(KvEntry::text).contains("10").doesNotContain("7", "20");

		assertThat(restore(revision, " --counters")).doesNotContain("Left alone");
		assertThat(counters.counter("order").get()).isOne();
		assertThat(counters.counter("deleted").get()).isEqualTo(7);
	}

	@Test
	void aMarkerCountsInEitherStateAndOutsideTheRestoredPrefix() throws Exception {
		this.client.put("/ids/cell-03", "1");
		long withoutMarker = archive();
		new KvCounters(this.client, "/").counter("ids").set(5);
		assertThat(report("/ids/cell-0", withoutMarker, "")).contains("1 (counter)");
		assertThat(restore(withoutMarker, "")).contains("2 (counter)");
		assertThat(this.client.getAll("/")).extracting(KvEntry::keyText)
			.containsExactly("/ids", "/ids/cell-63.counter");

		this.client.put("/ids/cell-03", "1");
		long withMarker = archive();
		this.client.deleteAll("/");
		assertThat(report("/ids/cell-0", withMarker, "")).contains("1 (counter)");
		assertThat(restore(withMarker, "")).contains("2 (counter)");
		assertThat(this.client.getAll("/")).isEmpty();
	}

	@Test
	void aMarkerOnlyCoversTheKeysOfItsObject() throws Exception {
		new KvCounters(this.client, "/").counter("order").set(5);
		List<String> others = List.of("/orders/1", "/order/1", "/order/cell-64", "/x/cell-01");
		others.forEach((key) -> this.client.put(key, "0"));
		long revision = archive();
		others.forEach(this.client::delete);
		restore(revision, "");
		assertThat(this.client.getAll("/")).extracting(KvEntry::keyText).containsAll(others);
	}

	@Test
	void anEmptyPrefixInANamespaceIsProtectedAlsoAfterItsDeletion() throws Exception {
		try (KvClient inside = KvClient.builder(this.server.store()).namespace("/s/").build()) {
			assertNothingIsGivenOutTwice(inside, "");
			this.client.deleteAll("/");
			assertNothingIsGivenOutTwice(inside, "");
		}
	}

	@Test
	void permissionForOneCounterIsEnoughToWriteAndToRestore() throws Exception {
		auth("role/add", "{'name':'own'}");
		RangeRequest range = Requests.prefix(ByteString.copyFromUtf8("/s/ids")).build();
		auth("role/grant",
				"{'name':'own','perm':{'permType':'READWRITE','key':'%s','range_end':'%s'}}".formatted(
						Base64.getEncoder().encodeToString(range.getKey().toByteArray()),
						Base64.getEncoder().encodeToString(range.getRangeEnd().toByteArray())));
		for (String user : List.of("root", "own")) {
			auth("user/add", "{'name':'%s','password':'secret'}".formatted(user));
			auth("user/grant", "{'user':'%s','role':'%s'}".formatted(user, user));
		}
		auth("enable", "{}");
		List<String> endpoints = List.of("http://127.0.0.1:" + this.server.port());
		try (GrpcKvStore store = GrpcKvStore.builder(endpoints).user("own", "secret").build();
				KvClient own = KvClient.builder(store).namespace("/s/").build()) {
			assertNothingIsGivenOutTwice(own, " --user=own:secret");
		}
	}

	private void auth(String path, String json) throws Exception {
		HttpRequest request = HttpRequest
			.newBuilder(URI.create("http://127.0.0.1:" + this.server.port() + "/v3/auth/" + path))
			.header("Content-Type", "application/json")
			.POST(HttpRequest.BodyPublishers.ofString(json.replace("'", "\"")))
			.build();
		assertThat(HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()).isEqualTo(200);
	}

	private void assertNothingIsGivenOutTwice(KvClient writer, String flags) throws Exception {
		KvCounter ids = new KvCounters(writer, "").counter("ids");
		ids.incrementAndGet();
		long revision = archive();
		ids.incrementAndGet();
		assertThat(report("/s/ids", revision, flags)).contains("1 (counter)");
		assertThat(ids.incrementAndGet()).isEqualTo(3);
	}

	@Test
	void valuesWithADeadlineReturnUntilThen() throws Exception {
		KvValues<String> orders = KvValues.of(this.client, "/", KvCodec.text());
		orders.put("a", "old", HOUR);
		long kept = requireNonNull(this.client.get("/a")).lease();
		long revoked = grant(DeadlineLeases.id(Instant.now().plusSeconds(600), 0));
		List.of("/b", "/c").forEach((key) -> put(key, "old", revoked));
		put("/overdue", "old", grant(DeadlineLeases.id(Instant.now().minusSeconds(1), 0)));
		long revision = archive();
		this.client.revokeAsync(revoked).join();
		this.client.delete("/overdue");
		List.of("a", "newer").forEach((key) -> orders.put(key, "new", HOUR.multipliedBy(2)));
		assertThat(restore(revision, "")).contains("1 (expired)\n    \"/overdue\"");
		assertThat(this.client.getAll("/")).extracting(KvEntry::text, KvEntry::lease)
			.containsExactly(tuple("old", kept), tuple("old", revoked), tuple("old", revoked));
		assertThat(this.server.store().leaseKeepAlive(revoked).join().getTTL()).isBetween(500L, 600L);
	}

	@Test
	void keysReturnOnTheirLeaseButAreNotTakenFromAnotherOne() throws Exception {
		put("/deleted", "old", grant(1));
		put("/edited", "old", 1);
		put("/leader", "old", 1);
		put("/ended", "old", grant(2));
		long revision = archive();
		this.client.delete("/deleted");
		put("/edited", "new", 1);
		put("/leader", "new", grant(3));
		put("/registered", "new", 3);
		this.client.revokeAsync(2).join();
		assertThat(restore(revision, "")).contains("2 (held by a client)", "1 (expired)");
		assertThat(this.client.getAll("/")).extracting(KvEntry::text, KvEntry::lease)
			.containsExactly(tuple("old", 1L), tuple("old", 1L), tuple("new", 3L), tuple("new", 3L));
	}

	@Test
	void timesToLiveOfTheV2ApiReturn() throws Exception {
		v2("PUT", "file?value=old&ttl=60");
		String file = expiration(v2("PUT", "file?refresh=true&ttl=600"));
		String folder = expiration(v2("PUT", "folder?dir=true&ttl=900"));
		v2("PUT", "folder/content?value=old");
		v2("PUT", "leader?value=old&ttl=600");
		v2("PUT", "lasting?value=old&ttl=600");
		this.client.put("/v2/lasting", "of v3");
		long revision = archive();
		v2("DELETE", "file");
		v2("DELETE", "lasting");
		v2("DELETE", "folder?recursive=true");
		v2("PUT", "leader?value=new&ttl=600");
		long next = this.server.status().revision() + 1;
		assertThat(restore(revision, "")).contains("1 (held by a client)\n    \"/v2/leader\"");
		assertThat(v2("GET", "file?wait=true&waitIndex=" + next)).contains(file, "\"old\"");
		assertThat(v2("GET", "folder")).contains(folder, "/folder/content");
		assertThat(requireNonNull(this.client.get("/v2/folder/\0.timer")).lease()).isNotZero();
		assertThat(v2("GET", "leader")).contains("\"new\"", "expiration");
		assertThat(v2("GET", "lasting")).contains("of v3").doesNotContain("expiration");
		assertThat(restore(revision, "")).containsPattern("Written: +0\n +Deleted: +0\n");
	}

	@Test
	void theContentOfAnExpiredDirectoryDoesNotReturn() throws Exception {
		v2("PUT", "folder/content?value=old");
		long revision = this.server.status().revision() + 1;
		v2("PUT", "folder?dir=true&prevExist=true&ttl=0");
		await().until(() -> this.client.getAll("/v2/folder").isEmpty());
		archive();
		assertThat(restore(revision, "")).contains("2 (expired)");
		assertThat(this.client.getAll("/v2/folder")).isEmpty();
	}

	@Test
	void restoreCanBeLimitedToMissingKeys() throws Exception {
		List.of("/a", "/b").forEach((key) -> this.client.put(key, "old"));
		long revision = archive();
		this.client.delete("/a");
		List.of("/b", "/c").forEach((key) -> this.client.put(key, "new"));
		assertThat(restore(revision, " --only-missing")).contains("2 (not missing)");
		assertThat(this.client.getAll("/")).extracting(KvEntry::text).containsExactly("old", "new", "new");
	}

	@Test
	void aValueThatFillsARequestReturns() throws Exception {
		String key = "/" + "k".repeat(200);
		String value = "v".repeat(REQUEST_BYTES - 300);
		this.client.put(key, value);
		long revision = archive();
		this.client.put(key, value + "v");
		restore(revision, "");
		assertThat(this.client.getAll("/")).extracting(KvEntry::text).containsExactly(value);
	}

	private long archive() {
		long revision = this.server.status().revision();
		await().until(() -> requireNonNull(this.server.backupStatus()).archivedRevision() >= revision);
		return revision;
	}

	/** Also checks that a dry run changes no key, and reports the same. */
	private String restore(long revision, String flags) throws IOException {
		long before = this.server.status().revision();
		String planned = report("/", revision, flags + " --dry-run");
		assertThat(this.server.status().revision()).isEqualTo(before);
		String done = report("/", revision, flags);
		assertThat(planned.replace("To write:", "Written: ").replace("To delete:", "Deleted:  ")).isEqualTo(done);
		return done;
	}

	private String report(String prefix, long revision, String flags) throws IOException {
		String line = "backup restore --prefix=" + prefix + " --endpoints=127.0.0.1:" + this.server.port()
				+ " --revision=" + revision + flags;
		Call call = Call.of(this.directory, this.variables, line.split(" "));
		assertThat(call.code()).as(call.err()).isZero();
		int counts = call.out().indexOf('\n', call.out().indexOf("State:"));
		return call.out().substring(counts, call.out().lastIndexOf("\n\n"));
	}

	private KvLocks locks() {
		return new KvLocks(this.client, "/", HOUR);
	}

	private long grant(long id) {
		LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setID(id).setTTL(HOUR.toSeconds()).build();
		return this.server.store().leaseGrant(request).join().getID();
	}

	private void put(String key, String value, long lease) {
		PutRequest.Builder put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease);
		this.server.store().put(put.setValue(ByteString.copyFromUtf8(value)).build()).join();
	}

	private String v2(String method, String path) {
		URI uri = URI.create("http://127.0.0.1:" + this.server.port() + "/v2/keys/" + path);
		HttpRequest request = HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.noBody()).build();
		HttpResponse<String> response = KvStore.await(HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()),
				Duration.ofSeconds(30));
		assertThat(response.statusCode()).as(response.body()).isBetween(200, 201);
		return response.body();
	}

	private static String expiration(String json) {
		int start = json.indexOf("\"expiration\"");
		return json.substring(start, json.indexOf(',', start));
	}

}
