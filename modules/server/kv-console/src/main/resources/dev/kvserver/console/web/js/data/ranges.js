/* Ranges of keys. Like an Interval of the server, a range has a key and an exclusive range_end, or no end. */
import { printable } from '../core/bytes.js';
import { session } from '../core/session.js';

/** @typedef {Interval & { key: Bytes }} KeyRange */

/** A key can have thousands of separators, and each folder takes a link and a call. */
const MAX_FOLDERS = 32;

/**
 * The range of all keys with a prefix.
 * @param {Bytes} prefix
 */
export function ofPrefix(prefix) {
	const stem = prefix.replace(/(?<!\xff)\xff+$/, '');
	const end = stem && stem.slice(0, -1) + String.fromCharCode(stem.charCodeAt(stem.length - 1) + 1);
	return { key: prefix || '\0', range_end: end };
}

/**
 * The range of one key.
 * @param {Bytes} key
 */
export function ofKey(key) {
	return { key, range_end: `${key}\0` };
}

/**
 * The range of a permission or a watcher, which follow etcd's rules for range_end.
 * @param {Interval} request
 */
export function ofRequest({ key = '', range_end: end }) {
	return end ? { key, range_end: end === '\0' ? '' : end } : ofKey(key);
}

/**
 * The fields of a request for a range.
 * @param {Interval} range
 */
export function toRequest({ key, range_end: end }) {
	return { key: key || '\0', range_end: end || '\0' };
}

/**
 * Whether the first range has all keys of the second.
 * @param {Interval} outer
 * @param {KeyRange} inner
 */
export function contains({ key = '', range_end: end }, inner) {
	return key <= inner.key && (!end || (!!inner.range_end && inner.range_end <= end));
}

/**
 * The parts of a range that the user may read.
 * @param {KeyRange} range
 */
export function readableParts(range) {
	return (session.viewer.readable ?? [])
		.map(({ key = '', range_end: end }) => ({
			key: key > range.key ? key : range.key,
			range_end: !end || (range.range_end && range.range_end < end) ? range.range_end : end,
		}))
		.filter((part) => !part.range_end || part.key < part.range_end);
}

/**
 * Whether the user may read all of a range.
 * @param {KeyRange} range
 */
export function mayRead(range) {
	return (session.viewer.readable ?? []).some((readable) => contains(readable, range));
}

/**
 * Whether the page may offer to change a range.
 * @param {KeyRange} range
 */
export function mayWrite(range) {
	return !session.readOnly && (session.viewer.writable ?? []).some((writable) => contains(writable, range));
}

/**
 * As in "the prefix flags/". A star would be ambiguous, since a key can end with one.
 * @param {KeyRange} range
 */
export function describe({ key, range_end: end }) {
	if (!end) {
		return key > '\0' ? `the keys from ${printable(key)} on` : 'all keys';
	}
	if (end === ofKey(key).range_end) {
		return `the key ${printable(key)}`;
	}
	return end === ofPrefix(key).range_end
		? `the prefix ${printable(key)}` : `the keys from ${printable(key)} up to ${printable(end)}`;
}

/**
 * The folders that a key or a prefix is in, the outermost first. Very deep ones are left out.
 * @param {Bytes} key
 * @param {Bytes} separator
 */
export function folders(key, separator) {
	const found = [];
	let at = separator ? key.indexOf(separator) : -1;
	while (at >= 0 && found.length < MAX_FOLDERS) {
		const end = at + separator.length;
		found.push(key.slice(0, end));
		at = key.indexOf(separator, end);
	}
	return found;
}
