/*
 * Keys and values are bytes. The console holds them as binary strings, with one character from 0 to 255 for each
 * byte, as atob() returns them. Such strings compare in the order of the store, and can be keys of a Map.
 */

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** A valid sequence of UTF-8 with two, three or four bytes, or else one byte. */
const SEQUENCE = new RegExp([
	/[\xc2-\xdf][\x80-\xbf]/,
	/(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]/,
	/(?:\xf0[\x90-\xbf]|\xf4[\x80-\x8f]|[\xf1-\xf3][\x80-\xbf])[\x80-\xbf]{2}/,
	/[^]/,
].map(({ source }) => source).join('|'), 'g');

/** Characters that are invisible, or that change the direction of the text. */
const HIDDEN = /(?! )[\p{C}\p{Z}]/u;

/**
 * Converts a binary string to an array.
 * @param {Bytes} bytes
 */
export function toArray(bytes) {
	const array = new Uint8Array(bytes.length);
	for (let i = 0; i < bytes.length; i++) {
		array[i] = bytes.charCodeAt(i);
	}
	return array;
}

/**
 * Encodes text as UTF-8.
 * @param {string} text
 */
export function fromText(text) {
	const array = encoder.encode(text);
	let bytes = '';
	for (let i = 0; i < array.length; i += 8192) {
		bytes += String.fromCharCode(...array.subarray(i, i + 8192));
	}
	return bytes;
}

/**
 * Decodes UTF-8. Returns undefined for invalid bytes.
 * @param {Bytes} bytes
 */
export function toText(bytes) {
	try {
		return decoder.decode(toArray(bytes));
	} catch {
		return undefined;
	}
}

/**
 * Returns one line of visible text, with \xNN for other bytes. Different keys never get the same text.
 * @param {Bytes} bytes
 */
export function printable(bytes) {
	if (/^[ -[\]-~]*$/.test(bytes)) {
		return bytes;
	}
	return bytes.replace(SEQUENCE, (sequence) => {
		const character = sequence < '\x80' ? sequence : (sequence.length > 1 && toText(sequence));
		if (!character || HIDDEN.test(character)) {
			return [...sequence].map((byte) => `\\x${hexOf(byte)}`).join('');
		}
		return character === '\\' ? '\\\\' : character;
	});
}

/**
 * The reverse of printable(), for what users type.
 * @param {string} text
 */
export function fromPrintable(text) {
	return fromText(text).replace(/\\(?:x([0-9a-fA-F]{2})|\\)/g, (_, digits) => (digits ? byteOf(digits) : '\\'));
}

/** Makes a name of a user, a role or a member safe to read. */
export function printableName(name = '') {
	return printable(fromText(name));
}

/**
 * Returns lines of 16 bytes in hexadecimal.
 * @param {Bytes} bytes
 */
export function toHex(bytes) {
	/** @type {(i: number) => string} */
	const space = (i) => (i % 16 === 0 ? '\n' : ' ');
	return bytes.replace(/[^]/g, (byte, i) => space(i) + hexOf(byte)).slice(1);
}

/**
 * The reverse of toHex(). Throws an error with a message for the user.
 * @param {string} text
 */
export function fromHex(text) {
	const digits = text.replace(/\s+/g, '');
	if (digits.length % 2 !== 0 || /[^0-9a-f]/i.test(digits)) {
		throw new Error('Each byte needs two hexadecimal digits.');
	}
	return digits.replace(/../g, byteOf);
}

/** @param {Bytes} byte */
function hexOf(byte) {
	return byte.charCodeAt(0).toString(16).padStart(2, '0');
}

/** @param {string} digits */
function byteOf(digits) {
	return String.fromCharCode(parseInt(digits, 16));
}
