/* The caches and sessions of applications. Their keys are described in docs/reference/key-layout.md. */
import { call } from '../core/api.js';
import { fromText } from '../core/bytes.js';
import { session } from '../core/session.js';
import { mayRead, mayWrite, ofKey, ofPrefix, toRequest } from './ranges.js';

/**
 * A cache or the sessions of an application. Its name is as written in keys, and its path ends with that.
 * @typedef {{ prefix: Bytes, name: Bytes, path: Bytes } & Totals} Entry
 */

const PAGE = 15;

/**
 * Returns a page of caches, with the totals of their shared values.
 * @param {PageRequest} request
 * @param {AbortSignal} [signal]
 */
export async function readCaches({ prefix, start }, signal) {
	const { entries, next } = await list(locations('caches', prefix), 'values/', start, signal);
	return { rows: entries, next };
}

/**
 * Returns a page of applications, with the totals of their sessions. No session is read.
 * @param {PageRequest} request
 * @param {AbortSignal} [signal]
 */
export async function readSessions({ prefix, start }, signal) {
	const { entries, next } = await list(prefix ? [] : [{ prefix: defaultPrefix('sessions') }], '', start, signal);
	const own = prefix ? [prefix] : featuresOf('sessions').map((feature) => feature.prefix ?? '');
	const rows = [];
	for (const path of new Set([...own, ...entries.map((entry) => entry.path)])) {
		const { key_count, data_bytes } = await call('inspect/children', { prefix: `${path}data/`, limit: 1 }, signal);
		if (key_count || (own.includes(path) && mayRead(ofPrefix(`${path}data/`)))) {
			rows.push({ path, key_count, data_bytes });
		}
	}
	return { rows, next };
}

/** @param {string} kind */
export function featuresOf(kind) {
	return (session.current.application?.features ?? []).filter((feature) => feature.kind === kind);
}

/** @param {string} kind */
export function defaultPrefix(kind) {
	return fromText(`${session.current.application?.namespace ?? ''}${kind}/`);
}

/**
 * Where to look: at the chosen prefix, or else at those of the application and at the default one.
 * @param {string} kind
 * @param {Bytes} [chosen]
 */
export function locations(kind, chosen) {
	const own = featuresOf(kind).map(({ prefix = '', names = [] }) => ({ prefix, names }));
	const prefixes = new Set(chosen ? [chosen] : [...own.map(({ prefix }) => prefix), defaultPrefix(kind)]);
	return [...prefixes].map((prefix) => ({
		prefix,
		names: own.filter((each) => each.prefix === prefix).flatMap(({ names }) => names.map(fromText)),
	}));
}

/**
 * Merges the names that the application knows with those that have keys.
 * @param {{ prefix: Bytes, names?: Bytes[] }[]} places
 * @param {Bytes} infix
 * @param {Bytes} [start]
 * @param {AbortSignal} [signal]
 */
async function list(places, infix, start = '', signal = undefined) {
	/** @type {Map<Bytes, Entry>} */
	const found = new Map();
	for (const { prefix, names = [] } of places) {
		const parent = prefix + infix;
		const stored = await folders(parent, start.startsWith(parent) ? start : undefined, signal);
		for (const each of [...names.map((name) => ({ key: `${parent}${name}/` })), ...stored]) {
			found.set(each.key, { ...each, prefix, name: each.key.slice(parent.length, -1), path: each.key });
		}
	}
	const all = [...found.values()].filter(({ path }) => path >= start).sort((a, b) => (a.path < b.path ? -1 : 1));
	return { entries: all.slice(0, PAGE), next: all[PAGE]?.path };
}

/**
 * @param {Bytes} prefix
 * @param {Bytes} [start]
 * @param {AbortSignal} [signal]
 */
async function folders(prefix, start, signal) {
	const { children = [] } = await call('inspect/children', { prefix, separator: '/', start }, signal);
	return children.filter(({ folder }) => folder);
}

/**
 * The values of a cache, and the markers without which running loads are not stored.
 * @param {{ prefix: Bytes, name: Bytes }} cache
 */
function rangesOf({ prefix, name }) {
	return [`${prefix}values/${name}/`, `${prefix}misses/${name}/`].map(ofPrefix);
}

/** @param {{ prefix: Bytes, name: Bytes }} cache */
export function mayClear(cache) {
	return [...rangesOf(cache), ofKey(`${cache.prefix}changes`)].every(mayWrite);
}

/**
 * Clears a cache in the store and in all instances.
 * @param {{ prefix: Bytes, name: Bytes }} cache
 */
export async function clear(cache) {
	const deletions = rangesOf(cache).map((range) => ({ request_delete_range: toRequest(range) }));
	const announcement = { request_put: { key: `${cache.prefix}changes`, value: `evict ${cache.name} *` } };
	await call('kv/txn', { success: [...deletions, announcement] });
}

/**
 * Writes the name of a cache as in its keys, which is the encoding of forms.
 * @param {string} name
 */
export function storedName(name) {
	return new URLSearchParams({ name }).toString().slice('name='.length);
}

/**
 * Reverses the percent-encoding of a name.
 * @param {Bytes} name
 */
export function unescaped(name) {
	return name.replace(/%([0-9A-F]{2})/g, (_, digits) => String.fromCharCode(parseInt(digits, 16)));
}
