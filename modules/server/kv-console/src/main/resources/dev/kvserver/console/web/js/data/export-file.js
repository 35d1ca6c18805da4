/*
 * The file of an export. It is JSON, with keys and values as text where they are UTF-8:
 *
 *   {
 *     "prefix": "flags/",
 *     "entries": [{ "key": "flags/beta", "value": "on" }, { "key": "…", "value_base64": "/w==" }]
 *   }
 */
/** @import { StoredKey } from './keys.js' */
import { fromText, printable, toText } from '../core/bytes.js';

/**
 * Returns the text of the file for KeyValues.
 * @param {Bytes} prefix
 * @param {StoredKey[]} kvs
 */
export function writeExport(prefix, kvs) {
	const entries = kvs.map((kv) => ({ ...field('key', kv.key), ...field('value', kv.value), lease: kv.lease }));
	return `${JSON.stringify({ ...field('prefix', prefix), entries }, undefined, 2)}\n`;
}

/**
 * Reads such a file, or the output of "etcdctl get -w json". That output does not name a prefix, so its prefix is the
 * folder that has all its keys. It is "partial" if a limit has cut it short. It is "valueless" if all its values are
 * empty, as they also are with --keys-only. Throws an error with a message for the user.
 * @param {Uint8Array} file
 */
export function readExport(file) {
	const { ofEtcdctl, ...content } = parse(decode(file));
	const valueless = ofEtcdctl && content.entries.length > 0 && content.entries.every(({ value }) => !value);
	return { ...content, valueless };
}

/**
 * Returns entries with another prefix. Throws an error with a message for the user if a key lacks the old one.
 * @template {{ key: Bytes }} T
 * @param {T[]} entries
 * @param {Bytes} from
 * @param {Bytes} to
 */
export function replacePrefix(entries, from, to) {
	const outside = entries.find(({ key }) => !key.startsWith(from));
	if (outside) {
		throw new Error(`The key ${printable(outside.key)} does not begin with ${printable(from)}.`);
	}
	return entries.map((entry) => ({ ...entry, key: to + entry.key.slice(from.length) }));
}

/** @param {Uint8Array} file */
function decode(file) {
	// Windows PowerShell writes UTF-16, with this byte order mark.
	const encoding = file[0] === 0xff && file[1] === 0xfe ? 'utf-16le' : 'utf-8';
	try {
		return new TextDecoder(encoding, { fatal: true }).decode(file);
	} catch {
		throw new Error('This file is not UTF-8. Save it with that encoding.');
	}
}

/** @param {string} text */
function parse(text) {
	try {
		/** @type {{ header?: object, kvs?: KeyValue[], more?: boolean, entries: { lease?: string }[] }} */
		const json = JSON.parse(text);
		const ofEtcdctl = Boolean(json.header || json.kvs);
		const items = ofEtcdctl
			? (json.kvs ?? []).map(({ key, value = '', lease }) => ({ key_base64: key, value_base64: value, lease }))
			: json.entries;
		const entries = items
			.map((item) => ({ key: bytes(item, 'key'), value: bytes(item, 'value'), lease: item.lease }));
		const keys = entries.map(({ key }) => key);
		const prefix = ofEtcdctl ? commonFolder(keys) : bytes(json, 'prefix');
		check(prefix, keys);
		return { ofEtcdctl, prefix, entries, partial: Boolean(json.more) };
	} catch (cause) {
		const detail = cause instanceof TypeError ? '' : ` ${/** @type {Error} */ (cause).message}`;
		const message = 'This file is neither an export of the console nor the output of "etcdctl get -w json".';
		throw new Error(message + detail);
	}
}

/** @param {Bytes[]} keys */
function commonFolder(keys) {
	const [first = ''] = keys;
	let length = first.length;
	for (const key of keys) {
		let same = 0;
		while (same < length && key[same] === first[same]) {
			same++;
		}
		length = same;
	}
	return first.slice(0, first.slice(0, length).lastIndexOf('/') + 1);
}

/**
 * @param {string} name
 * @param {Bytes} value
 */
function field(name, value) {
	const text = toText(value);
	return text === undefined ? { [`${name}_base64`]: btoa(value) } : { [name]: text };
}

/**
 * @param {Record<string, unknown>} object
 * @param {string} name
 */
function bytes(object, name) {
	const { [name]: text, [`${name}_base64`]: base64 } = object;
	if (typeof text === 'string') {
		return fromText(text);
	}
	if (typeof base64 !== 'string') {
		throw new Error(`A "${name}" is missing, or is not a string.`);
	}
	return atob(base64);
}

/**
 * @param {Bytes} prefix
 * @param {Bytes[]} keys
 */
function check(prefix, keys) {
	if (keys.some((key) => !key || !key.startsWith(prefix))) {
		throw new Error('A key is empty, or lacks the prefix.');
	}
	if (new Set(keys).size < keys.length) {
		throw new Error('It has a key twice.');
	}
}
