package dev.kvserver.server.internal.store.mvcc.browse;

import java.util.function.BooleanSupplier;

import dev.kvserver.proto.inspectpb.KeyState;
import dev.kvserver.proto.inspectpb.SearchRequest;
import dev.kvserver.proto.inspectpb.SearchResponse;
import dev.kvserver.server.internal.store.key.Bytes;
import dev.kvserver.server.internal.store.key.KeyPage;
import dev.kvserver.server.internal.store.key.KeyRange;
import dev.kvserver.server.internal.store.key.KeyRanges;
import dev.kvserver.server.internal.store.mvcc.MvccStore;
import dev.kvserver.server.internal.store.mvcc.index.KeyIndex;
import dev.kvserver.server.internal.store.mvcc.index.Revision;
import dev.kvserver.server.internal.store.mvcc.index.ValueReader;
import dev.kvserver.server.internal.store.mvcc.view.StoreView;

import static java.util.Objects.requireNonNull;

/**
 * Finds keys by a part of their name or value. Values from the disk are not cached, so a
 * search does not evict the values that clients read.
 */
public final class KeySearch {

	private final VisibleKeys keys;

	private final ValueReader values;

	private final SearchRequest request;

	private final byte[] text;

	private KeySearch(StoreView view, KeyRanges readable, SearchRequest request) {
		this.keys = new VisibleKeys(view, readable);
		this.values = view.values();
		this.request = request;
		this.text = Bytes.of(request.getText());
	}

	/**
	 * Reads one page of the latest view. Blocks on the disk.
	 * @param store the store
	 * @param readable the keys that the caller may read
	 * @param request the request, whose enum value must be valid
	 * @param timeIsUp checked after each key; {@code true} ends the page
	 * @return the page
	 */
	public static SearchResponse search(MvccStore store, KeyRanges readable, SearchRequest request,
			BooleanSupplier timeIsUp) {
		return store.readView((view) -> new KeySearch(view, readable, request).search(timeIsUp));
	}

	private SearchResponse search(BooleanSupplier timeIsUp) {
		SearchResponse.Builder response = SearchResponse.newBuilder().setRevision(this.keys.revision());
		KeyPage page = new KeyPage(this.request.getLimit());
		KeyRange range = KeyRange.prefix(Bytes.of(this.request.getPrefix())).from(Bytes.of(this.request.getStart()));
		VisibleKeys.Walk walk = this.keys.walk(range, this.request.getAmong() != SearchRequest.Among.DELETED);
		boolean ended = false;
		for (KeyIndex key = walk.next(); key != null; key = walk.next()) {
			if (ended) {
				return response.setNext(Bytes.wrap(key.key())).build();
			}
			if (isCandidate(key) && matches(key)) {
				response.addMatches(key.isLive() ? VisibleKeys.latest(key) : deleted(key));
				page.add(key.key().length);
			}
			ended = page.isFull() || timeIsUp.getAsBoolean();
		}
		return response.build();
	}

	private boolean isCandidate(KeyIndex key) {
		return switch (this.request.getAmong()) {
			case EXISTING, UNRECOGNIZED -> true;
			case LEASED -> key.lease() != 0;
			case DELETED ->
				!key.isLive() && key.modRevision() > this.keys.oldestRevision() && key.isLiveAt(key.modRevision() - 1);
		};
	}

	private boolean matches(KeyIndex key) {
		return containsText(key.key()) || (this.request.getInValues() && containsText(lastValue(key)));
	}

	private byte[] lastValue(KeyIndex key) {
		byte[] cached = key.isLive() ? key.peekValue() : null;
		if (cached != null) {
			return cached;
		}
		Revision put = requireNonNull(key.at(key.isLive() ? key.modRevision() : key.modRevision() - 1));
		return Bytes.of(this.values.keyValue(put).getValue());
	}

	private boolean containsText(byte[] bytes) {
		for (int at = 0; at <= bytes.length - this.text.length; at++) {
			int same = 0;
			while (same < this.text.length && lowerCase(bytes[at + same]) == lowerCase(this.text[same])) {
				same++;
			}
			if (same == this.text.length) {
				return true;
			}
		}
		return false;
	}

	private static int lowerCase(byte character) {
		return (character >= 'A' && character <= 'Z') ? character + ('a' - 'A') : character;
	}

	private static KeyState deleted(KeyIndex key) {
		return KeyState.newBuilder()
			.setKey(Bytes.wrap(key.key()))
			.setModRevision(key.modRevision())
			.setValueBytes(key.valueBytesAt(key.newestAtOrBelow(key.modRevision() - 1)))
			.setDeleted(true)
			.build();
	}

}
