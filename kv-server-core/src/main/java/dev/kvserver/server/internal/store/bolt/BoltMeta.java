package dev.kvserver.server.internal.store.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The content of a meta page.
 *
 * @param pageBytes the size of pages
 * @param root the root page of the tree of buckets
 * @param pages the number of pages in use or free
 * @param transaction the transaction that wrote it
 */
record BoltMeta(int pageBytes, long root, long pages, long transaction) {

	private static final int MIN_PAGE_BYTES = 1 << 10;

	private static final int MAX_PAGE_BYTES = 16 << 20;

	/** The first bytes of gzip, ZIP, Zstandard, xz, bzip2 and 7z. */
	private static final Pattern COMPRESSED = Pattern.compile("1f8b|504b0304|28b52ffd|fd377a58|425a68|377abcaf");

	/** Reads the newer of the valid meta pages. */
	static BoltMeta read(BoltFile file) {
		BoltMeta first = readAt(file, 0);
		BoltMeta newest = (first != null) ? newer(first, readAt(file, first.pageBytes)) : null;
		// The page size is unknown without a valid first page, so search for the second.
		for (int size = MIN_PAGE_BYTES; newest == null && size <= MAX_PAGE_BYTES; size *= 2) {
			newest = readAt(file, size);
		}
		if (newest == null) {
			throw absent(file);
		}
		return newest.checked(file);
	}

	private static BoltMeta newer(BoltMeta first, @Nullable BoltMeta second) {
		return (second != null && second.transaction > first.transaction) ? second : first;
	}

	/** Reads a meta page, or returns null if it is invalid. */
	private static @Nullable BoltMeta readAt(BoltFile file, long offset) {
		ByteBuffer page = file.read(offset, BoltFormat.PAGE_HEADER_BYTES + BoltFormat.META_BYTES);
		int at = BoltFormat.PAGE_HEADER_BYTES;
		if (page == null || page.getInt(at) != BoltFormat.MAGIC || page.getInt(at + 4) != BoltFormat.VERSION
				|| page.getLong(at + 56) != BoltFormat.checksum(page, at)) {
			return null;
		}
		return new BoltMeta(page.getInt(at + 8), page.getLong(at + 16), page.getLong(at + 40), page.getLong(at + 48));
	}

	private static BoltFormatException absent(BoltFile file) {
		ByteBuffer start = file.read(0, Integer.BYTES);
		if (start != null && COMPRESSED.matcher(HexFormat.of().toHexDigits(start.order(ByteOrder.BIG_ENDIAN).getInt()))
			.lookingAt()) {
			return file.notBolt("it is compressed, so unpack it first");
		}
		ByteBuffer page = file.read(0, BoltFormat.PAGE_HEADER_BYTES + BoltFormat.META_BYTES);
		if (page == null) {
			return file.notBolt("it has only " + file.sizeBytes() + " bytes");
		}
		if (page.getInt(BoltFormat.PAGE_HEADER_BYTES) != BoltFormat.MAGIC) {
			return file.notBolt("its header does not match");
		}
		return file.damaged(BoltFormat.PAGE_HEADER_BYTES, "both meta pages are invalid");
	}

	private BoltMeta checked(BoltFile file) {
		if (this.pageBytes < MIN_PAGE_BYTES || this.pageBytes > MAX_PAGE_BYTES
				|| Integer.bitCount(this.pageBytes) != 1) {
			throw file.damaged(BoltFormat.PAGE_HEADER_BYTES, "invalid page size of " + this.pageBytes + " bytes");
		}
		if (this.pages <= BoltFormat.FIRST_PAGE || this.pages > Integer.MAX_VALUE) {
			throw file.damaged(BoltFormat.PAGE_HEADER_BYTES, "invalid number of pages: " + this.pages);
		}
		if (this.pages * this.pageBytes > file.sizeBytes()) {
			throw file.damaged(file.sizeBytes(),
					"the file ends here, but should have " + this.pages * this.pageBytes + " bytes");
		}
		return this;
	}

}
