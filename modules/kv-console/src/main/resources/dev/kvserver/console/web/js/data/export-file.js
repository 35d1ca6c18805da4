/*
 * The file of an export. It is JSON, with keys and values as text where they are UTF-8:
 *
 *   {
 *     "prefix": "flags/",
 *     "entries": [{ "key": "flags/beta", "value": "on" }, { "key": "…", "value_base64": "/w==" }]
 *   }
 */
import { fromText, toText } from '../core/bytes.js';

/** Returns the text of the file for KeyValues. */
export function writeExport(prefix, kvs) {
	const entries = kvs.map((kv) => ({ ...field('key', kv.key), ...field('value', kv.value), lease: kv.lease }));
	return `${JSON.stringify({ ...field('prefix', prefix), entries }, undefined, 2)}\n`;
}

/** Reads such a file, or the output of "etcdctl get -w json". Throws an error with a message for the user. */
export function readExport(text) {
	const { ofEtcdctl, prefix, entries } = parse(text);
	if (ofEtcdctl && entries.length > 0 && entries.every(({ value }) => !value)) {
		throw new Error('This file has no values, so it would empty the keys. Write it without --keys-only.');
	}
	return { prefix, entries };
}

function parse(text) {
	try {
		const json = JSON.parse(text);
		const ofEtcdctl = Boolean(json.header || json.kvs);
		const entries = ofEtcdctl
			? (json.kvs ?? []).map(({ key, value = '', lease }) => ({ key: atob(key), value: atob(value), lease }))
			: json.entries.map((each) => ({ key: bytes(each, 'key'), value: bytes(each, 'value'), lease: each.lease }));
		const prefix = ofEtcdctl ? '' : bytes(json, 'prefix');
		check(prefix, entries.map(({ key }) => key));
		return { ofEtcdctl, prefix, entries };
	} catch (cause) {
		const detail = cause instanceof TypeError ? '' : ` ${cause.message}`;
		const message = 'This file is neither an export of the console nor the output of "etcdctl get -w json".';
		throw new Error(message + detail);
	}
}

function field(name, value) {
	const text = toText(value);
	return text === undefined ? { [`${name}_base64`]: btoa(value) } : { [name]: text };
}

function bytes(object, name) {
	if (typeof object[name] === 'string') {
		return fromText(object[name]);
	}
	if (typeof object[`${name}_base64`] !== 'string') {
		throw new Error(`A "${name}" is missing, or is not a string.`);
	}
	return atob(object[`${name}_base64`]);
}

function check(prefix, keys) {
	if (keys.some((key) => !key || !key.startsWith(prefix))) {
		throw new Error('A key is empty, or lacks the prefix.');
	}
	if (new Set(keys).size < keys.length) {
		throw new Error('It has a key twice.');
	}
}
