/*
 * The file of an export. It is JSON, with keys and values as text where they are UTF-8:
 *
 *   {
 *     "prefix": "flags/",
 *     "entries": [{ "key": "flags/beta", "value": "on" }, { "key": "…", "value_base64": "/w==" }]
 *   }
 */
/** @import { StoredKey } from './keys.js' */
import { fromText, toText } from '../core/bytes.js';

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
 * Reads such a file, or the output of "etcdctl get -w json". Throws an error with a message for the user.
 * @param {string} text
 */
export function readExport(text) {
	const { ofEtcdctl, prefix, entries } = parse(text);
	if (ofEtcdctl && entries.length > 0 && entries.every(({ value }) => !value)) {
		throw new Error('This file has no values, so it would empty the keys. Write it without --keys-only.');
	}
	return { prefix, entries };
}

/** @param {string} text */
function parse(text) {
	try {
		/** @type {{ header?: object, kvs?: KeyValue[], entries: { lease?: string }[] }} */
		const json = JSON.parse(text);
		const ofEtcdctl = Boolean(json.header || json.kvs);
		const items = ofEtcdctl
			? (json.kvs ?? []).map(({ key, value = '', lease }) => ({ key_base64: key, value_base64: value, lease }))
			: json.entries;
		const entries = items
			.map((item) => ({ key: bytes(item, 'key'), value: bytes(item, 'value'), lease: item.lease }));
		const prefix = ofEtcdctl ? '' : bytes(json, 'prefix');
		check(prefix, entries.map(({ key }) => key));
		return { ofEtcdctl, prefix, entries };
	} catch (cause) {
		const detail = cause instanceof TypeError ? '' : ` ${/** @type {Error} */ (cause).message}`;
		const message = 'This file is neither an export of the console nor the output of "etcdctl get -w json".';
		throw new Error(message + detail);
	}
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
