package dev.kvserver.server.internal.store.mvcc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

import com.google.protobuf.ByteString;
import dev.kvserver.proto.mvccpb.Event;
import dev.kvserver.proto.mvccpb.KeyValue;
import dev.kvserver.server.Fixtures;
import dev.kvserver.server.internal.replication.apply.EventSink;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.mvcc.compaction.KvHash;
import dev.kvserver.server.internal.store.mvcc.index.IndexDump;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.KeyValues;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.StaleViewException;
import dev.kvserver.server.internal.store.mvcc.index.TreeChecks;
import dev.kvserver.server.internal.store.mvcc.index.TreeIndex;
import dev.kvserver.server.internal.store.mvcc.index.ValueCache;
import dev.kvserver.server.internal.store.mvcc.view.EventBatch;
import dev.kvserver.server.internal.store.mvcc.view.StoreEvent;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

/** Compares a store with its {@link ReferenceStore}: each event, and the whole state. */
final class ModelChecks implements EventSink {

	private static final int VIEWS_HELD = 3;

	private final ReferenceStore reference;

	private final SplittableRandom random;

	/** Older views, as held by slow readers. */
	private final List<StoreView> held = new ArrayList<>();

	private MvccStore store;

	private long eventsUpTo = 1;

	/**
	 * After a crash, entries are applied again, but their events are only checked once.
	 */
	private long seenUpTo = 1;

	ModelChecks(MvccStore store, ReferenceStore reference, SplittableRandom random) {
		this.store = store;
		this.reference = reference;
		this.random = random;
	}

	void reopened(MvccStore reopened) {
		this.store = reopened;
		this.held.clear();
		this.eventsUpTo = reopened.view().revision();
	}

	/** A checkpoint must give the same index as the whole history. */
	void compareWithFullScan(MvccStore opened, MvccStore scanned) {
		long compacted = scanned.compactRevision();
		assertThat(opened.revision()).isEqualTo(scanned.revision());
		assertThat(opened.compactRevision()).isEqualTo(compacted);
		assertThat(IndexDump.compacted(opened.view().index(), compacted))
			.isEqualTo(IndexDump.compacted(scanned.view().index(), compacted));
	}

	@Override
	public void published(StoreView view, List<EventBatch> batches) {
		assertThat(view).isSameAs(this.store.view());
		for (EventBatch batch : batches) {
			assertThat(batch.revision()).isEqualTo(this.eventsUpTo + 1);
			this.eventsUpTo = batch.revision();
			if (batch.revision() > this.seenUpTo) {
				checkEvents(view, batch);
				this.seenUpTo = batch.revision();
			}
		}
		assertThat(view.revision()).isEqualTo(this.eventsUpTo);
	}

	private void checkEvents(StoreView view, EventBatch batch) {
		List<ReferenceStore.Change> expected = this.reference.changes(batch.revision(), batch.revision());
		assertThat(batch.events()).hasSameSizeAs(expected);
		for (int i = 0; i < expected.size(); i++) {
			ReferenceStore.Change change = expected.get(i);
			StoreEvent event = batch.events().get(i);
			Event.Builder message = Event.newBuilder().setKv(change.kv());
			if (change.delete()) {
				message.setType(Event.EventType.DELETE).getKvBuilder().setModRevision(change.main());
			}
			assertThat(event.message()).isEqualTo(message.build());
			KeyValue previous = this.reference.previous(change);
			if (previous != null && batch.revision() > view.compactRevision()) {
				message.setPrevKv(previous);
				assertThat(event.messageWithPrevious()).isEqualTo(message.build());
			}
		}
	}

	/** Runs all checks that are cheap enough for each step. */
	void check() {
		StoreView view = this.store.view();
		assertThat(view.revision()).isEqualTo(this.reference.revision());
		assertThat(view.compactRevision()).isEqualTo(this.reference.compactRevision());
		assertThat(view.keyCount()).isEqualTo(this.reference.now().size());
		TreeChecks.check(view.index());
		checkCache(view);
		checkHistory(view);
		for (StoreView old : this.held) {
			checkOld(old);
		}
		if (this.held.size() == VIEWS_HELD) {
			this.held.remove(this.random.nextInt(VIEWS_HELD));
		}
		this.held.add(view);
	}

	/** The counted size must be that of the cached values, and within the limit. */
	private void checkCache(StoreView view) {
		long bytes = 0;
		TreeIndex.Cursor cursor = view.index().cursor(new byte[0]);
		for (KeyIndex key = cursor.next(); key != null; key = cursor.next()) {
			byte[] value = key.peekValue();
			bytes += (value != null) ? ValueCache.cost(value) : 0;
		}
		assertThat(this.store.cache().bytes()).isEqualTo(bytes).isLessThanOrEqualTo(this.store.cache().maxBytes());
	}

	private void checkHistory(StoreView view) {
		long compacted = Math.max(view.compactRevision(), 0);
		long from = this.random.nextLong(compacted, view.revision() + 1);
		long last = this.random.nextLong(from, view.revision() + 2);
		List<ReferenceStore.Change> found = new ArrayList<>();
		Map<Long, Long> subs = new HashMap<>();
		view.history(new Revision(from, 0), last, (at, delete, stored) -> {
			long main = at.main();
			if (main > compacted) {
				long sub = subs.merge(main, 1L, Long::sum) - 1;
				found.add(new ReferenceStore.Change(main, sub, delete, KeyValues.decode(main, sub, stored)));
			}
			return true;
		});
		assertThat(found).isEqualTo(this.reference.changes(Math.max(from, compacted + 1), last));
	}

	/** An older view still has its state, unless it has been compacted. */
	private void checkOld(StoreView old) {
		boolean overtaken = this.store.view().compactRevision() > old.revision();
		for (KeyValue kv : this.reference.at(old.revision()).values()) {
			try {
				assertThat(old.values().keyValue(requireNonNull(old.index().get(kv.getKey().toByteArray()))))
					.isEqualTo(kv);
			}
			catch (StaleViewException ex) {
				assertThat(overtaken).isTrue();
			}
		}
		assertThat(old.keyCount()).isEqualTo(this.reference.at(old.revision()).size());
	}

	void checkKey(ByteString name, long atRevision) {
		StoreView view = this.store.view();
		byte[] key = name.toByteArray();
		KeyValue now = this.reference.now().get(name);
		assertThat(Fixtures.getAt(view, key, view.revision())).isEqualTo(now);
		assertThat(view.count(KeyRange.single(key))).isEqualTo((now != null) ? 1 : 0);
		assertThat(view.count(KeyRange.between(key, null))).isEqualTo(this.reference.now().tailMap(name).size());
		assertThat(Fixtures.getAt(view, key, Math.min(atRevision, view.revision()))).as("%s at %s", name, atRevision)
			.isEqualTo((atRevision < view.compactRevision()) ? null : this.reference.at(atRevision).get(name));
	}

	void checkHash(long atRevision) {
		long compacted = this.reference.compactRevision();
		if (this.store.isCompactionHashKnown(atRevision)) {
			assertThat(this.store.hash(atRevision)).isEqualTo(new KvHash(this.reference.compactionHash(atRevision),
					atRevision, this.reference.compactRevisionBefore(atRevision), this.reference.revision()));
		}
		else if (atRevision >= compacted && atRevision <= this.reference.revision() && atRevision > 0) {
			assertThat(this.store.hash(atRevision)).isEqualTo(new KvHash(this.reference.hash(compacted, atRevision),
					atRevision, compacted, this.reference.revision()));
		}
	}

}
