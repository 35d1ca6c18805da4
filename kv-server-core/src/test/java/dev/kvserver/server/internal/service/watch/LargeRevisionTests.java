package dev.kvserver.server.internal.service.watch;

import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import dev.kvserver.proto.etcdserverpb.WatchResponse;
import dev.kvserver.server.internal.service.watch.WatchFixture.Client;
import dev.kvserver.server.internal.store.mvcc.WriteTxn;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

import static dev.kvserver.server.internal.service.watch.WatchFixture.watchAll;
import static org.assertj.core.api.Assertions.assertThat;

/** One revision deletes long keys, which exceed all limits of the loop. */
class LargeRevisionTests {

	private static final List<String> KEYS = IntStream.range(10, 50).mapToObj((i) -> i + "k".repeat(700)).toList();

	private final WatchFixture fixture = new WatchFixture(WatchFixture.smallBounds(1_000));

	private final Client client = this.fixture.client();

	@BeforeEach
	void putKeys() {
		KEYS.forEach((key) -> this.fixture.put(key, "v"));
	}

	@ParameterizedTest
	@CsvSource({ "true,true", "true,false", "false,true", "false,false" })
	void oneResponseIsSentAsFastAsTheClientReads(boolean live, boolean previous) {
		this.client.create(watchAll().setPrevKv(previous));
		this.client.unblock(live ? 1 : 0);
		deleteKeys();
		this.fixture.put("later", "");
		this.fixture.run();
		this.client.unblock(1);
		assertThat(this.client.run()).isEmpty();
		assertThat(this.client.sink.incompleteBytes()).isBetween(700, 3_000);
		this.client.unblock();
		List<WatchResponse> responses = this.client.run();
		assertThat(responses).hasSize(2).noneMatch(WatchResponse::getFragment);
		assertThat(responses.get(0).getEventsList()).allMatch((event) -> event.hasPrevKv() == previous)
			.extracting((event) -> event.getKv().getKey().toStringUtf8())
			.isEqualTo(KEYS);
	}

	@Test
	void sinkWithoutPartsGetsACancellationThatAdvisesFragments() {
		this.client.sink.refuseParts();
		this.client.create(watchAll());
		long revision = deleteKeys();
		assertThat(this.client.run()).singleElement().satisfies((response) -> {
			assertThat(response.getCanceled()).isTrue();
			assertThat(response.getCompactRevision()).isEqualTo(revision + 1);
			assertThat(response.getCancelReason()).endsWith("watch with the option fragment");
		});
		assertThat(this.client.create(watchAll().setStartRevision(revision).setFragment(true)))
			.flatMap(WatchResponse::getEventsList)
			.hasSameSizeAs(KEYS);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void compactionOfUnsentPreviousValuesEndsTheWatch(boolean fragment) {
		this.client.create(watchAll().setPrevKv(true).setFragment(fragment));
		this.client.unblock(1);
		long revision = deleteKeys();
		this.client.run();
		this.fixture.compact(revision);
		this.client.unblock();
		assertThat(this.client.run()).map(WatchResponse::getCompactRevision)
			.isEqualTo(fragment ? List.of(revision + 1) : List.of());
		assertThat(this.client.sink.isAborted()).isEqualTo(!fragment);
	}

	@Test
	void deletionsBeyondAChunkKeepNeitherCopiesOfKeysNorEncodings() {
		KEYS.forEach((key) -> this.client.create(WatchFixture.watch(key)));
		long revision = deleteKeys();
		assertThat(this.client.run()).hasSameSizeAs(KEYS);
		assertThat(this.fixture.loop.previousValues()).isBetween(1, 8);
		StoreView view = this.fixture.store.view();
		List<WatchEvent> events = new StoredHistory(new EventHistory(1, 1), new ChunkLimits(1, 1))
			.readAll(view, revision, revision)
			.events();
		assertThat(events.subList(1, KEYS.size()))
			.allSatisfy((event) -> assertThat(event.key()).isSameAs(view.sharedKey(event.key().clone())));
	}

	private long deleteKeys() {
		WriteTxn txn = this.fixture.store.begin();
		KEYS.forEach((key) -> WatchFixture.delete(txn, key));
		return this.fixture.commit(txn);
	}

}
