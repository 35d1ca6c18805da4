package dev.kvserver.v2.internal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.kvserver.api.internal.Keys;
import dev.kvserver.api.internal.Requests;
import dev.kvserver.proto.etcdserverpb.CompactionRequest;
import dev.kvserver.proto.etcdserverpb.PutRequest;
import dev.kvserver.server.options.KvServerOptions;
import dev.kvserver.server.options.RestoreOptions;
import dev.kvserver.server.report.KvServerStatus;
import dev.kvserver.testing.KeyLayoutPage;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static dev.kvserver.testing.Waiting.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

/** What a comparison with etcd cannot show: time, concurrency, and the v3 store. */
@Timeout(120)
class V2KeysTests {

	@AutoClose
	private final V2Server v2 = new V2Server();

	@Test
	void keysAreThoseOfTheKeyLayoutPage() throws Exception {
		this.v2.run("PUT /a?dir=true&ttl=9", "POST /a?ttl=9", "PUT /a/b?value=1", "DELETE /a/b?prevValue=1");
		KeyLayoutPage.assertDescribes("The v2 API",
				this.v2.server.store()
					.range(Requests.prefix(Keys.of("")).build())
					.get()
					.getKvsList()
					.stream()
					.map((pair) -> pair.getKey().toStringUtf8().replace("old/", "/v2/"))
					.toList());
	}

	@Test
	void eachChangeIsOneRevisionWithItsAction() {
		this.v2.run("PUT /a/b?value=1", "PUT /a/b?value=2&prevExist=true&ttl=9", "PUT /a/b?value=3&prevValue=2",
				"DELETE /a/b?prevIndex=4", "PUT /a/_c?value=1", "PUT /a/b?prevExist=false&ttl=9", "DELETE /a/b",
				"POST /a", "DELETE /a?recursive=true");
		assertThat(Stream.generate(this.v2.watch("/?recursive=true&stream=true&waitIndex=1")::next).limit(8))
			.containsExactly("set /a/b", "update /a/b", "compareAndSwap /a/b", "compareAndDelete /a/b", "create /a/b",
					"delete /a/b", "create /a/00000000000000000009", "delete /a");
		KvServerStatus status = this.v2.server.status();
		assertThat(status.revision()).isEqualTo(10);
		assertThat(status.keys() + status.leases()).isZero();
	}

	@Test
	@Tag("integration")
	void largeBodyIsCompleteAndHeadHasNone() {
		String value = "a\1\"\u20ac\ud83d\ude00\\".repeat(50_000);
		this.v2.put("old/a", value);
		this.v2.put("old/b", value);
		assertThat(this.v2.send("HEAD /a").headers().map()).doesNotContainKeys("content-length", "transfer-encoding");
		for (String line : List.of("GET /a", "GET /a?wait=true&waitIndex=1", "PUT /a?refresh=true&ttl=9")) {
			assertThat(this.v2.node(line).get("value").getAsString()).as(line).isEqualTo(value);
		}
		Iterator<String> changes = this.v2.watch("/?recursive=true&stream=true&waitIndex=1");
		this.v2.run("DELETE /a");
		assertThat(Stream.generate(changes::next).limit(3)).containsExactly("set /a", "set /b", "delete /a");
	}

	@Test
	@Tag("integration")
	void fullStoreAcceptsTheDeletionOfAFileWithMetadata() {
		try (V2Server full = new V2Server(KvServerOptions.builder().memoryBytes(64 << 20))) {
			full.run("PUT /item?value=1&prevExist=false");
			Iterator<String> changes = full.watch("/item?recursive=false");
			for (int bytes = 1 << 20; bytes > 0; bytes /= 4) {
				HttpResponse<String> response;
				do {
					response = full.sendTo("PUT /v2/keys/filler?noValueOnSuccess=true", "value=" + "x".repeat(bytes));
				}
				while (response.statusCode() < 300);
				assertThat(response.body()).contains("database space exceeded");
			}
			assertThat(full.send("DELETE /item?prevValue=2").statusCode()).isEqualTo(412);
			full.run("DELETE /item?prevValue=1");
			assertThat(changes.next()).isEqualTo("delete /item");
			assertThat(full.server.status().keys()).as("only the filler").isOne();
		}
	}

	@Test
	void eachEventIsAChunk() throws IOException {
		this.v2.run("PUT /a", "PUT /b", "PUT /c");
		try (Socket client = get("/?wait=true&recursive=true&stream=true&waitIndex=1")) {
			Stream<String> lines = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8)).lines();
			assertThat(lines.dropWhile((line) -> !line.isEmpty()).limit(9).collect(Collectors.joining("|")))
				.matches("(\\|+\\p{XDigit}+\\|\\{[^|]*){3}");
		}
		await("no watcher but that of the API").until(() -> this.v2.server.status().watches().watchers() == 1);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	@Tag("integration")
	void clientThatHasClosedItsOutputGetsItsResponse(int readBefore) throws IOException {
		IntStream.range(0, 3).forEach((i) -> this.v2.put("old/" + i, "\1".repeat(1 << 20)));
		try (Socket client = get("/")) {
			client.getInputStream().skipNBytes(readBefore);
			client.shutdownOutput();
			String response = new String(client.getInputStream().readAllBytes(), UTF_8);
			assertThat(response.substring(response.length() - 100)).endsWith("]}}\n\r\n0\r\n\r\n");
		}
	}

	private Socket get(String target) throws IOException {
		Socket client = new Socket(InetAddress.getLoopbackAddress(), this.v2.server.port());
		client.getOutputStream()
			.write(("GET /v2/keys" + target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
				.getBytes(UTF_8));
		return client;
	}

	@Test
	void refreshPostponesTheExpiryWithoutAnEvent() {
		this.v2.run("PUT /a?value=1&ttl=10", "PUT /b?ttl=20");
		Iterator<String> changes = this.v2.watch("/?recursive=true&stream=true");
		this.v2.run("PUT /a?refresh=true&prevExist=true&ttl=30");
		this.v2.advance(21);
		assertThat(changes.next()).isEqualTo("expire /b");
		assertThat(this.v2.node("GET /a")).hasToString("""
				{"key":"/a","value":"1","expiration":"2030-01-01T00:00:30Z","ttl":9,\
				"modifiedIndex":4,"createdIndex":2}""");
		this.v2.advance(10);
		assertThat(changes.next()).isEqualTo("expire /a");
	}

	@Test
	void keysThatExpireTogetherHaveTheirOwnIndexes() {
		this.v2.run("PUT /a?ttl=5", "PUT /b?ttl=5");
		this.v2.advance(6);
		assertThat(Stream.of(4, 5).map((index) -> this.v2.watch("/?recursive=true&waitIndex=" + index).next()))
			.containsExactlyInAnyOrder("expire /a", "expire /b");
	}

	@Test
	void restoredNodesKeepTheirIndexesAndExpire(@TempDir Path directory) throws IOException {
		this.v2.run("PUT /d?dir=true&ttl=20", "PUT /d/a?ttl=10", "PUT /d/b", "PUT /d/b?prevExist=true");
		Path file = directory.resolve("snapshot");
		this.v2.server.saveSnapshot(file);
		try (V2Server restored = new V2Server(
				KvServerOptions.builder().dataDirectory(directory.resolve("data")).restore(RestoreOptions.of(file)))) {
			assertThat(restored.node("GET /d")).isEqualTo(this.v2.node("GET /d"));
			Iterator<String> changes = restored.watch("/?recursive=true&stream=true");
			restored.advance(15);
			assertThat(changes.next()).isEqualTo("expire /d/a");
			restored.advance(10);
			assertThat(changes.next()).isEqualTo("expire /d");
		}
	}

	@Test
	void timeToLiveCanBeShorterThanALease() {
		Iterator<String> changes = this.v2.watch("/a?stream=true");
		this.v2.run("PUT /a?ttl=0");
		assertThat(List.of(changes.next(), changes.next())).containsExactly("set /a", "expire /a");
	}

	@Test
	void directoryExpiresWithItsContent() {
		this.v2.run("PUT /d/e/f?ttl=100", "PUT /d/_g", "PUT /d?prevExist=true&ttl=10", "PUT /kept?dir=true&ttl=5",
				"PUT /kept?prevExist=true&ttl=");
		List<Iterator<String>> watches = Stream.of("/?recursive=true", "/d?", "/d/e/f?", "/d/_g?")
			.map(this.v2::watch)
			.toList();
		this.v2.advance(11);
		watches.forEach((watch) -> assertThat(watch).toIterable().containsExactly("expire /d"));
		assertThat(this.v2.children("/")).containsExactly("/kept");
	}

	@Test
	void directoryThatHasExpiredUnnoticedIsDeletedAtTheStart() {
		this.v2.run("PUT /d?dir=true&ttl=10", "PUT /d/a", "PUT /b?dir=true", "PUT /c?dir=true&ttl=99");
		this.v2.api.close();
		this.v2.advance(11);
		await().until(() -> this.v2.server.status().leases() == 1);
		Iterator<String> changes = this.v2.watch("/?recursive=true");
		KvV2Api next = KvV2Api.start(this.v2.server, "old/");
		try (next) {
			assertThat(changes.next()).isEqualTo("expire /d");
		}
	}

	@Test
	void compactedIndexIsError401() {
		this.v2.run("PUT /a", "PUT /a", "DELETE /a");
		this.v2.server.store().compact(CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build()).join();
		for (int index = 1; index <= 3; index++) {
			HttpResponse<String> response = this.v2.send("GET /a?wait=true&waitIndex=" + index);
			assertThat(response.statusCode()).isEqualTo(400);
			assertThat(response.body()).contains("\"errorCode\":401", "cleared [4/" + index + "]", "\"index\":4");
		}
		assertThat(this.v2.watch("/a?waitIndex=4").next()).isEqualTo("delete /a");
	}

	@ParameterizedTest
	@CsvSource({ "PUT /other, set /d/next", "PUT /d/a, set /d/a", "DELETE /d/a?prevValue=1, compareAndDelete /d/a",
			"DELETE /d?recursive=true, delete /d" })
	void indexOfError401IsAcceptedOnAnIdleStore(String last, String change) {
		this.v2.run("PUT /d/a?value=1", last);
		this.v2.server.store().compact(CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build()).join();
		assertThat(this.v2.send("GET /d?wait=true&waitIndex=1").body()).contains("\"errorCode\":401", "\"index\":3");
		Iterator<String> changes = this.v2.watch("/d?recursive=true&waitIndex=3");
		this.v2.run("PUT /d/next");
		assertThat(changes.next()).isEqualTo(change);
	}

	@Test
	void watchEndsWithItsConnection() throws IOException {
		try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), this.v2.server.port())) {
			socket.getOutputStream().write("GET /v2/keys/a?wait=true HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(UTF_8));
			await().until(() -> this.v2.server.status().watches().watchers() == 2);
		}
		await().until(() -> this.v2.server.status().watches().watchers() == 1);
	}

	@Test
	void bothApisSeeTheSameValues() {
		this.v2.run("PUT /a/b?value=%FF%00&ttl=5");
		assertThat(this.v2.server.store().get("old/a/b", V2Server.TIMEOUT)).containsExactly((byte) -1, (byte) 0);
		Iterator<String> changes = this.v2.watch("/?recursive=true");
		List.of("old//", "old/a/\0.meta", "old/../x", "older", "old/a/b", "old/c/d/e")
			.forEach((key) -> this.v2.put(key, "3"));
		assertThat(changes.next()).isEqualTo("set /a/b");
		assertThat(this.v2.node("GET /a/b").toString()).contains("\"value\":\"3\"").doesNotContain("ttl");
		assertThat(this.v2.children("/?recursive=true")).containsExactly("/a", "/c");
		this.v2.run("DELETE /c?recursive=true", "PUT /%2E%2E/%2E%2E/up");
		assertThat(this.v2.children("/")).containsExactly("/a", "/up");
	}

	/** The console edits a value in this way. */
	@Test
	void nodeKeepsItsTimeToLiveIfV3KeepsItsLease() {
		this.v2.run("PUT /a?value=1&ttl=10", "PUT /d?dir=true&ttl=20", "PUT /d/b");
		PutRequest.Builder edit = PutRequest.newBuilder().setValue(Keys.of("2"));
		this.v2.server.store().put(edit.setKey(Keys.of("old/d/")).build()).join();
		this.v2.server.store().put(edit.setKey(Keys.of("old/a")).setIgnoreLease(true).build()).join();
		assertThat(this.v2.node("GET /a").toString()).contains("\"value\":\"2\"", "\"ttl\":10");
		Iterator<String> changes = this.v2.watch("/?recursive=true&stream=true");
		this.v2.advance(11);
		assertThat(changes.next()).isEqualTo("expire /a");
		this.v2.advance(10);
		assertThat(changes.next()).isEqualTo("expire /d");
	}

	@Test
	void directoryThatV3CreatesAgainHasNoTimeToLive() {
		this.v2.run("PUT /d?dir=true&ttl=20");
		this.v2.server.store().delete("old/d/", V2Server.TIMEOUT);
		this.v2.put("old/d/", "");
		assertThat(this.v2.node("GET /d").toString()).doesNotContain("ttl");
	}

	@Test
	void directoryIsEmptyAfterV3HasDeletedItsFiles() {
		this.v2.run("PUT /d/a?prevExist=false", "PUT /d/b");
		this.v2.server.store().delete("old/d/a", V2Server.TIMEOUT);
		assertThat(this.v2.send("DELETE /d?dir=true").statusCode()).isEqualTo(403);
		this.v2.run("DELETE /d/b", "DELETE /d?dir=true");
	}

	@Test
	@Tag("integration")
	void listHasTheChildrenAroundLargeDirectories() {
		IntStream.range(0, 2100).forEach((i) -> List.of("old/b/", "old/d/").forEach((dir) -> this.v2.put(dir + i, "")));
		this.v2.run("PUT /a", "PUT /b-", "PUT /b0", "PUT /e/f");
		assertThat(this.v2.children("/")).containsExactly("/a", "/b", "/b-", "/b0", "/d", "/e");
		assertThat(this.v2.children("/b")).hasSize(2100);
	}

	@Test
	void requestsBeyondTheLimitsChangeNothing() {
		for (String path : List.of("/a".repeat(61), "/a%00.meta", "/" + "a".repeat(4096))) {
			assertThat(this.v2.send("PUT " + path).body()).contains("\"errorCode\":209");
		}
		assertThat(this.v2.sendTo("PUT /v2/keys/a?ttl=5", "value=" + "x".repeat(2 << 20)).body())
			.contains("\"errorCode\":210", "request is too large");
		assertThat(this.v2.server.status().keys() + this.v2.server.status().leases()).isZero();
		this.v2.run("PUT " + "/a".repeat(60) + "?ttl=18446744073709551615", "POST " + "/b".repeat(59));
	}

	@Test
	void statisticsCountRequestsAndNameTheLeader() {
		List.of("PUT /a", "PUT /a", "GET /b").forEach(this.v2::send);
		String leader = "\"leader\":\"" + Long.toHexString(this.v2.server.status().memberId());
		assertThat(this.v2.sendTo("GET /v2/stats/store", "").body()).contains("\"getsFail\":1,\"setsSuccess\":2");
		assertThat(this.v2.sendTo("GET /v2/stats/self", "").body()).contains(leader, "StateLeader");
		assertThat(this.v2.sendTo("GET /v2/stats/leader", "").body()).contains(leader, "\"followers\":{}");
	}

	@Test
	void statisticsHaveTheTimesAndCountsThatClientsRead() {
		this.v2.advance(90);
		JsonObject self = JsonParser.parseString(this.v2.sendTo("GET /v2/stats/self", "").body()).getAsJsonObject();
		assertThat(self.keySet()).contains("startTime", "recvAppendRequestCnt", "sendAppendRequestCnt");
		assertThat(self.get("leaderInfo").toString()).contains("\"startTime\":\"2030-01-01T00:00:00Z\"",
				"\"uptime\":\"90.000s\"");
	}

	@Test
	@Tag("integration")
	void concurrentWritesAreAtomic() throws Exception {
		this.v2.run("PUT /count?value=0");
		Set<Integer> created = ConcurrentHashMap.newKeySet();
		Callable<Boolean> client = () -> {
			for (int round = 0; round < 20; round++) {
				this.v2.run("POST /queue", "PUT /busy?ttl=50", "PUT /busy?prevExist=true&ttl=60");
				if (this.v2.send("PUT /locks/" + round + "/x?prevExist=false").statusCode() == 201) {
					assertThat(created.add(round)).isTrue();
				}
				await().until(this::increment);
			}
			return true;
		};
		ExecutorService threads = Executors.newCachedThreadPool();
		for (Future<Boolean> done : threads.invokeAll(Collections.nCopies(8, client))) {
			done.get();
		}
		threads.shutdown();
		assertThat(created).hasSize(20);
		assertThat(this.v2.node("GET /count").get("value").getAsInt()).isEqualTo(160);
		assertThat(this.v2.node("GET /queue").getAsJsonArray("nodes").asList())
			.map((node) -> node.getAsJsonObject().get("createdIndex").getAsLong())
			.hasSize(160)
			.isSorted();
		assertThat(this.v2.server.status().leases()).isOne();
	}

	private boolean increment() {
		int count = this.v2.node("GET /count").get("value").getAsInt();
		return this.v2.send("PUT /count?prevValue=" + count + "&value=" + (count + 1)).statusCode() == 200;
	}

}
