package dev.kvserver.server.internal.store.key;

import java.util.List;
import java.util.function.ToIntFunction;

/**
 * Limits a response by the number of its entries and by the size of their keys. The first
 * entry always fits. Not thread-safe.
 */
public final class KeyPage {

	private static final int MAX_ENTRIES = 1000;

	private static final int MAX_BYTES = 1 << 20;

	private final int limit;

	private int entries;

	private long bytes;

	/**
	 * Creates an empty page.
	 * @param limit the number of entries; 0 and numbers above 1,000 mean 1,000
	 */
	public KeyPage(int limit) {
		this.limit = (limit > 0) ? Math.min(limit, MAX_ENTRIES) : MAX_ENTRIES;
	}

	/** Returns as many leading entries of a list as fit on one page. */
	public static <T> List<T> first(int limit, List<T> entries, ToIntFunction<T> keyBytes) {
		KeyPage page = new KeyPage(limit);
		while (page.entries < entries.size() && !page.isFull()) {
			page.add(keyBytes.applyAsInt(entries.get(page.entries)));
		}
		return entries.subList(0, page.entries);
	}

	/** The maximum number of entries, at least 1. */
	public int limit() {
		return this.limit;
	}

	/** Counts an entry with the size of its keys. */
	public void add(long keyBytes) {
		this.entries++;
		this.bytes += keyBytes;
	}

	/** Whether further entries belong on the next page. */
	public boolean isFull() {
		return this.entries >= this.limit || this.bytes > MAX_BYTES;
	}

}
