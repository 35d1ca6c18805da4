package dev.kvserver.server.internal.transport.http2;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Encodes the header blocks of a connection (RFC 7541). Only {@link RepeatedField}s are
 * added to the header table. They always fit, so nothing is ever evicted. Confined to the
 * connection's event loop.
 */
public final class HpackEncoder {

	/** The index of {@code :status 200} in the static table. */
	private static final int STATUS = 8;

	private static final RepeatedField[] REPEATED = RepeatedField.values();

	/**
	 * The header table, oldest field first. The first {@link #tableSize} elements are
	 * used.
	 */
	private final RepeatedField[] table = new RepeatedField[REPEATED.length];

	private int tableSize;

	/**
	 * The number of fields in the client's copy of the table. Excludes fields that were
	 * added by a block that was never sent.
	 */
	private int tableSizeSent;

	/** Whether the client allows a table of the default size. */
	private boolean hasTable = true;

	/** Whether the next block must set the size of the table to 0. */
	private boolean endsTable;

	private byte[] block = new byte[48];

	private int length;

	/** Starts a new block. */
	void begin() {
		this.length = 0;
		this.tableSize = this.tableSizeSent;
		if (this.endsTable) {
			put(0x20);
		}
	}

	/** Marks the block as sent. */
	void sent() {
		this.tableSizeSent = this.tableSize;
		this.endsTable = false;
	}

	/**
	 * Applies the client's size limit for the header table. If the limit is below the
	 * default size, no table is used for the rest of the connection.
	 */
	void setMaxTableBytes(long bytes) {
		if (bytes < 4096 && this.hasTable) {
			this.hasTable = false;
			this.endsTable = true;
		}
	}

	byte[] block() {
		return this.block;
	}

	int length() {
		return this.length;
	}

	/**
	 * Adds the response status. The status must be the first field in the block.
	 * @param status the HTTP status
	 */
	public void status(int status) {
		if (status == 200) {
			put(0x80 | STATUS);
		}
		else {
			put(STATUS);
			text(Integer.toString(status));
		}
	}

	/** Adds a repeated field. */
	public void add(RepeatedField field) {
		for (int i = 0; i < this.tableSize; i++) {
			if (this.table[i] == field && this.hasTable) {
				put(0x80 | (StaticTable.SIZE + this.tableSize - i));
				return;
			}
		}
		if (this.hasTable) {
			this.table[this.tableSize++] = field;
		}
		put(this.hasTable ? 0x40 : 0);
		text(field.fieldName());
		text(field.value());
	}

	/**
	 * Adds a field without storing it in the header table.
	 * @param name lower case, ASCII
	 * @param value one character for each byte
	 */
	public void add(String name, String value) {
		put(0);
		text(name);
		text(value);
	}

	private void text(String text) {
		byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
		if (bytes.length < 0x7f) {
			put(bytes.length);
		}
		else {
			put(0x7f);
			int rest = bytes.length - 0x7f;
			for (; rest > 0x7f; rest >>>= 7) {
				put(0x80 | (rest & 0x7f));
			}
			put(rest);
		}
		reserve(bytes.length);
		System.arraycopy(bytes, 0, this.block, this.length, bytes.length);
		this.length += bytes.length;
	}

	private void put(int next) {
		reserve(1);
		this.block[this.length++] = (byte) next;
	}

	private void reserve(int bytes) {
		if (this.length + bytes > this.block.length) {
			this.block = Arrays.copyOf(this.block, Math.max(this.length + bytes, 2 * this.block.length));
		}
	}

}
