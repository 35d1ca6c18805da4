package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.ThreadLocalRandom;

import org.jspecify.annotations.Nullable;

/**
 * A connection's open streams, keyed by id. Implemented as a hash table with linear
 * probing. Confined to the connection's event loop.
 */
final class StreamMap {

	private static final int MIN_CAPACITY = 8;

	private @Nullable Http2Stream[] places = {};

	private int size;

	private final int seed = ThreadLocalRandom.current().nextInt();

	int heapBytes() {
		return Long.BYTES * this.places.length;
	}

	int size() {
		return this.size;
	}

	@Nullable Http2Stream get(int id) {
		if (this.size == 0) {
			return null;
		}
		int mask = this.places.length - 1;
		int place = place(id, mask);
		Http2Stream found = this.places[place];
		while (found != null && found.id() != id) {
			place = (place + 1) & mask;
			found = this.places[place];
		}
		return found;
	}

	/** Adds a stream with a new id. */
	void add(Http2Stream stream) {
		if (2 * (this.size + 1) > this.places.length) {
			resize(Math.max(MIN_CAPACITY, 2 * this.places.length));
		}
		put(stream);
		this.size++;
	}

	private void put(Http2Stream stream) {
		int mask = this.places.length - 1;
		int place = place(stream.id(), mask);
		while (this.places[place] != null) {
			place = (place + 1) & mask;
		}
		this.places[place] = stream;
	}

	/**
	 * Removes a stream, and shifts later entries into the gap so that lookups still find
	 * them.
	 * @param stream the stream
	 * @return {@code false} if the stream is not in the map
	 */
	boolean remove(Http2Stream stream) {
		if (this.size == 0) {
			return false;
		}
		int mask = this.places.length - 1;
		int gap = place(stream.id(), mask);
		while (this.places[gap] != stream) {
			if (this.places[gap] == null) {
				return false;
			}
			gap = (gap + 1) & mask;
		}
		int place = (gap + 1) & mask;
		for (Http2Stream next = this.places[place]; next != null; next = this.places[place]) {
			int home = place(next.id(), mask);
			if (((place - home) & mask) >= ((place - gap) & mask)) {
				this.places[gap] = next;
				gap = place;
			}
			place = (place + 1) & mask;
		}
		this.places[gap] = null;
		this.size--;
		if (this.places.length > 16 * Math.max(MIN_CAPACITY, this.size)) {
			resize(this.places.length / 4);
		}
		return true;
	}

	/** All streams, in no particular order. */
	Http2Stream[] all() {
		Http2Stream[] all = new Http2Stream[this.size];
		int count = 0;
		for (Http2Stream stream : this.places) {
			if (stream != null) {
				all[count++] = stream;
			}
		}
		return all;
	}

	private void resize(int capacity) {
		@Nullable Http2Stream[] old = this.places;
		this.places = new Http2Stream[capacity];
		for (Http2Stream stream : old) {
			if (stream != null) {
				put(stream);
			}
		}
	}

	/**
	 * Hashes the id with a seed that the client cannot know. Otherwise a client could
	 * place its streams in adjacent slots, and a single frame could force a lookup or a
	 * removal to visit all of them.
	 */
	private int place(int id, int mask) {
		int mixed = (id ^ this.seed) * 0x9e3779b1;
		mixed = (mixed ^ (mixed >>> 16)) * 0x9e3779b1;
		return mixed >>> Integer.numberOfLeadingZeros(mask);
	}

}
