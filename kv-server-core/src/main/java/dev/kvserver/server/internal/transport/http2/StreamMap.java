package dev.kvserver.server.internal.transport.http2;

import java.util.concurrent.ThreadLocalRandom;

import io.netty.util.collection.IntObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A connection's open streams, keyed by id. Netty's map neither shrinks nor reports its
 * capacity, so this class decides the capacity. Confined to the connection's event loop.
 */
final class StreamMap {

	private static final int MIN_CAPACITY = 8;

	private int capacity = MIN_CAPACITY;

	private IntObjectHashMap<Http2Stream> streams = new IntObjectHashMap<>(MIN_CAPACITY);

	private final int seed = ThreadLocalRandom.current().nextInt();

	int heapBytes() {
		return Long.BYTES * this.capacity;
	}

	int size() {
		return this.streams.size();
	}

	@Nullable Http2Stream get(int id) {
		return this.streams.get(key(id));
	}

	/** Adds a stream with a new id. */
	void add(Http2Stream stream) {
		if (2 * (size() + 1) > this.capacity) {
			resize(2 * this.capacity);
		}
		this.streams.put(key(stream.id()), stream);
	}

	/** Removes a stream; returns {@code false} if it is not in the map. */
	boolean remove(Http2Stream stream) {
		boolean removed = this.streams.remove(key(stream.id())) != null;
		if (this.capacity > 16 * Math.max(MIN_CAPACITY, size())) {
			resize(this.capacity / 4);
		}
		return removed;
	}

	/** All streams, in no particular order. */
	Http2Stream[] all() {
		return this.streams.values().toArray(new Http2Stream[size()]);
	}

	private void resize(int places) {
		IntObjectHashMap<Http2Stream> resized = new IntObjectHashMap<>(places);
		resized.putAll(this.streams);
		this.streams = resized;
		this.capacity = places;
	}

	/**
	 * Mixes the id with a seed that the client cannot know. Otherwise a client could
	 * place its streams in adjacent slots, and a single frame could force a lookup or a
	 * removal to visit all of them. Each step is reversible, so the keys are unique. The
	 * last one moves the best-mixed bits to the low end, where they select the slot.
	 */
	private int key(int id) {
		int mixed = (id ^ this.seed) * 0x9e3779b1;
		return Integer.reverse((mixed ^ (mixed >>> 16)) * 0x9e3779b1);
	}

}
