package dev.kvserver.server.internal.transport.http2;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

import io.netty.handler.codec.http2.Http2Error;

/**
 * Decodes header blocks (RFC 7541). A field that is in the header table is the same
 * object in each block, so repeated requests are recognized without comparing text.
 * Confined to the connection's event loop.
 */
final class HpackDecoder {

	/** The default header table size in HTTP/2. This server does not change it. */
	private static final int MAX_TABLE_BYTES = 4096;

	private static final byte[] NO_BYTES = {};

	/** The newest field is first. There is room for 128 fields at most. */
	private final List<HeaderField> table = new ArrayList<>();

	private int tableBytes;

	private int maxTableBytes = MAX_TABLE_BYTES;

	private final RecentBlocks recent = new RecentBlocks();

	/* The block that is being decoded. */

	private byte[] in = NO_BYTES;

	private int at;

	private int end;

	/**
	 * Decodes a block.
	 * @param block the buffer, only read during the call
	 * @param from the index of the first byte
	 * @param to the end index, exclusive
	 * @param fields receives the fields
	 * @throws ConnectionError if the block is malformed; no further blocks can be decoded
	 * afterwards
	 */
	void decode(byte[] block, int from, int to, HeaderList fields) {
		if (this.recent.add(block, from, to, fields)) {
			return;
		}
		boolean changing = false;
		this.in = block;
		this.at = from;
		this.end = to;
		boolean started = false;
		while (this.at < this.end) {
			int first = this.in[this.at];
			if (first < 0) {
				fields.add(field(integer(7)));
			}
			else if ((first & 0x40) != 0) {
				HeaderField field = literal(6);
				add(field);
				fields.add(field);
				changing = true;
			}
			else if ((first & 0x20) == 0) {
				fields.add(literal(4));
			}
			else if (started) {
				throw malformed("table size update within a block");
			}
			else {
				resize(integer(5));
				changing = true;
				continue;
			}
			started = true;
		}
		this.in = NO_BYTES;
		if (changing) {
			this.recent.clear();
		}
		else {
			this.recent.decoded(block, from, to, fields);
		}
	}

	/**
	 * The memory used by the tables. A field takes up to four times its HPACK size on the
	 * heap.
	 */
	int heapBytes() {
		return 4 * this.tableBytes + this.recent.heapBytes();
	}

	private HeaderField literal(int prefixBits) {
		int index = integer(prefixBits);
		String name = (index == 0) ? string() : field(index).name();
		return new HeaderField(name, string());
	}

	private HeaderField field(int index) {
		if (index > 0 && index <= StaticTable.SIZE) {
			return StaticTable.get(index);
		}
		int age = index - StaticTable.SIZE - 1;
		if (age < 0 || age >= this.table.size()) {
			throw malformed("invalid index");
		}
		return this.table.get(age);
	}

	/** Decodes an integer that starts in the last bits of the next byte. */
	private int integer(int prefixBits) {
		int mask = (1 << prefixBits) - 1;
		int value = next() & mask;
		if (value < mask) {
			return value;
		}
		for (int shift = 0; shift <= 21; shift += 7) {
			int more = next();
			value += (more & 0x7f) << shift;
			if (more >= 0) {
				return value;
			}
		}
		throw malformed("integer too large");
	}

	private byte next() {
		if (this.at == this.end) {
			throw malformed("the block ends within a field");
		}
		return this.in[this.at++];
	}

	private String string() {
		boolean packed = this.at < this.end && this.in[this.at] < 0;
		int length = integer(7);
		int from = this.at;
		if (length > this.end - from) {
			throw malformed("the block ends within a string");
		}
		this.at += length;
		return packed ? Huffman.decode(this.in, from, this.at)
				: new String(this.in, from, length, StandardCharsets.ISO_8859_1);
	}

	/**
	 * Adds a field to the header table. Adding a field that is larger than the table
	 * empties the table.
	 */
	private void add(HeaderField field) {
		int bytes = field.sizeBytes();
		shrink(this.maxTableBytes - bytes);
		if (bytes > this.maxTableBytes) {
			return;
		}
		this.table.addFirst(field);
		this.tableBytes += bytes;
	}

	private void resize(int maxBytes) {
		if (maxBytes > MAX_TABLE_BYTES) {
			throw malformed("table size exceeds the limit");
		}
		this.maxTableBytes = maxBytes;
		shrink(maxBytes);
	}

	private void shrink(int maxBytes) {
		while (!this.table.isEmpty() && this.tableBytes > maxBytes) {
			this.tableBytes -= this.table.removeLast().sizeBytes();
		}
	}

	private static ConnectionError malformed(String why) {
		return new ConnectionError(Http2Error.COMPRESSION_ERROR, why);
	}

}
