// Reads the wire format of Protocol Buffers. Bytes are binary strings, with one character for each byte.

/** The wire type of integers and booleans. */
export const VARINT = 0;

/** The wire type of strings, bytes, messages and packed lists. */
export const LENGTH_DELIMITED = 2;

const FIXED_64 = 1;
const FIXED_32 = 5;
const MAX_VARINT_BITS = 70n;
const MAX_FIELD_NUMBER = 2 ** 29 - 1;

/**
 * @typedef {object} WireField
 * @property {number} number the field's number, 1 or more
 * @property {number} wireType how the field is encoded
 * @property {bigint|string} value a signed 64-bit integer if the wire type is VARINT, and otherwise bytes
 */

/**
 * Splits a message into its fields. It does not look into nested messages.
 * @param {string} bytes the message
 * @returns {WireField[]} the fields in their order; a number occurs once for each element of a list
 * @throws {Error} if the bytes are not a message
 */
export function readFields(bytes) {
	const reader = new WireReader(bytes);
	const fields = [];
	while (reader.hasMore()) {
		fields.push(reader.field());
	}
	return fields;
}

/**
 * Reads a packed list of integers.
 * @param {string} bytes the value of the list's field
 * @returns {bigint[]} signed 64-bit integers
 * @throws {Error} if the bytes are not such a list
 */
export function readPacked(bytes) {
	const reader = new WireReader(bytes);
	const values = [];
	while (reader.hasMore()) {
		values.push(reader.varint());
	}
	return values;
}

class WireReader {
	#bytes;
	#position = 0;

	/** @param {Bytes} bytes */
	constructor(bytes) {
		this.#bytes = bytes;
	}

	hasMore() {
		return this.#position < this.#bytes.length;
	}

	field() {
		const tag = this.varint();
		const number = Number(tag >> 3n);
		if (number < 1 || number > MAX_FIELD_NUMBER) {
			throw new Error('The value has a field with an invalid number.');
		}
		const wireType = Number(tag & 7n);
		return { number, wireType, value: this.#value(wireType) };
	}

	varint() {
		let value = 0n;
		for (let shift = 0n; shift < MAX_VARINT_BITS; shift += 7n) {
			const byte = this.#take(1).charCodeAt(0);
			value |= BigInt(byte & 0x7f) << shift;
			if (byte < 0x80) {
				return BigInt.asIntN(64, value);
			}
		}
		throw new Error('The value has an integer of more than 64 bits.');
	}

	/** @param {number} wireType */
	#value(wireType) {
		switch (wireType) {
			case VARINT:
				return this.varint();
			case FIXED_64:
				return this.#take(8);
			case LENGTH_DELIMITED:
				return this.#take(Number(this.varint()));
			case FIXED_32:
				return this.#take(4);
			default:
				throw new Error(`The value has a field of the unknown wire type ${wireType}.`);
		}
	}

	/** @param {number} length */
	#take(length) {
		if (length < 0 || length > this.#bytes.length - this.#position) {
			throw new Error('The value ends in the middle of a field.');
		}
		this.#position += length;
		return this.#bytes.slice(this.#position - length, this.#position);
	}
}
