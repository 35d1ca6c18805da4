/* The work queues, caches and sessions of applications. Their keys are described in docs/reference/key-layout.md. */
import { call } from '../core/api.js';
import { fromText } from '../core/bytes.js';
import { session } from '../core/session.js';
import { readKey, readKeys, write } from './keys.js';
import { mayRead, mayWrite, ofKey, ofPrefix, toRequest } from './ranges.js';

/**
 * A queue, a cache or the sessions of an application. Its name is as written in keys, and its path ends with that.
 * @typedef {{ prefix: Bytes, name: Bytes, path: Bytes } & Totals} Entry
 */

/**
 * @typedef {import('./keys.js').StoredKey} StoredKey
 * @typedef {StoredKey & { reason?: StoredKey }} FailedItem
 */

const PAGE = 15;

/** The value of the key "format" in a queue. This page knows the layout of level 1, which needs no such key. */
const FORMAT_MARK = /^format-level=([1-9]\d{0,8})$/;

/** The start of the reason of a failed item, and its largest size. */
const REASON_HEAD = /^time=(\d{1,15})\ninstance=([^\n]*)\n\n/;
const REASON_BYTES_MAX = 4096;

/**
 * Returns a page of queues, with the numbers of their items.
 * @param {PageRequest} request
 * @param {AbortSignal} [signal]
 */
export async function readWorkQueues({ prefix, start }, signal) {
	const { entries, next } = await list(locations('queues', prefix), '', start, signal);
	const rows = [];
	for (const entry of entries) {
		const { children: parts = [] } = await call('inspect/children', { prefix: entry.path, separator: '/' }, signal);
		const marked = parts.some(({ key }) => key === `${entry.path}format`);
		const level = marked ? await unknownLevel(entry.path, signal) : undefined;
		const [queued, delayed, claimed, failed] = ['queued/', 'delayed/', 'claims/', 'failed/']
			.map((part) => parts.find(({ key }) => key === entry.path + part)?.key_count ?? 0);
		rows.push({ ...entry, queued, delayed, claimed, failed, unknownLevel: level });
	}
	return { rows, next };
}

/**
 * Returns the format level of a queue if it is that of a later release.
 * @param {Bytes} path
 * @param {AbortSignal} [signal]
 */
async function unknownLevel(path, signal) {
	const level = FORMAT_MARK.exec((await readKey(`${path}format`, undefined, signal))?.value ?? '')?.[1];
	return level === '1' ? undefined : level;
}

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
function featuresOf(kind) {
	return (session.current.application?.features ?? []).filter((feature) => feature.kind === kind);
}

/** @param {string} kind */
function defaultPrefix(kind) {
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
 * Returns a page of the failed items of a queue. An item has a "failure" if the user can read its reason.
 * @param {Bytes} path
 * @param {Bytes} [start]
 * @param {AbortSignal} [signal]
 */
export async function readFailed(path, start, signal) {
	const page = await call('inspect/children', { prefix: `${path}failed/`, start, limit: PAGE }, signal);
	const keys = (page.children ?? []).map(({ key, data_bytes: bytes }) => ({ key, value_bytes: bytes }));
	const reasons = keys.map(({ key }) => ({ key: keyIn(path, 'reasons', key), value_bytes: REASON_BYTES_MAX }))
		.filter(({ key }) => mayRead(ofKey(key)));
	const found = await readKeys([...keys, ...reasons], undefined, signal);
	const items = keys.flatMap(({ key }) => found.get(key) ?? []).map((item) => {
		const reason = found.get(keyIn(path, 'reasons', item.key));
		return { ...item, reason, failure: parseReason(reason?.value) };
	});
	return { items, next: page.next };
}

/**
 * Returns another key with the id of a failed item.
 * @param {Bytes} path
 * @param {string} folder
 * @param {Bytes} failedKey
 */
function keyIn(path, folder, failedKey) {
	return `${path}${folder}/${failedKey.slice(`${path}failed/`.length)}`;
}

/** Returns undefined for the value of a stranger. */
function parseReason(value = '') {
	const text = value.slice(0, REASON_BYTES_MAX);
	const head = REASON_HEAD.exec(text);
	if (!head) {
		return undefined;
	}
	return { millis: Number(head[1]), instance: head[2], lines: text.slice(head[0].length).split('\n') };
}

/**
 * @param {Bytes} path
 * @param {string[]} folders
 */
function mayChange(path, folders) {
	return mayRead(ofKey(`${path}format`))
		&& folders.map((folder) => ofPrefix(`${path}${folder}/`)).every((range) => mayRead(range) && mayWrite(range));
}

/** @param {Bytes} path */
export function mayRetry(path) {
	return mayChange(path, ['failed', 'reasons', 'queued']);
}

/** @param {Bytes} path */
export function mayDelete(path) {
	return mayChange(path, ['failed', 'reasons']);
}

/**
 * Moves a failed item back into its queue. Returns false if it has changed, or if its id is in the queue.
 * @param {Bytes} path
 * @param {FailedItem} item
 */
export function retry(path, item) {
	return deleteFailed(path, item, [{ key: keyIn(path, 'queued', item.key), after: item.value }]);
}

/**
 * Deletes a failed item with its reason. Returns false if it has changed.
 * @param {Bytes} path
 * @param {FailedItem} item
 * @param {import('./keys.js').Change[]} further changes of the same transaction
 */
export async function deleteFailed(path, item, further = []) {
	const level = await unknownLevel(path);
	if (level) {
		throw new Error(`The queue has format level ${level}. Use the console of a later release.`);
	}
	const reason = { key: keyIn(path, 'reasons', item.key), before: item.reason };
	return Boolean(await write([{ key: item.key, before: item }, reason, ...further]));
}

/**
 * Retries the items that had failed up to a revision, and yields for each whether it was moved.
 * @param {Bytes} path
 * @param {number} revision
 * @param {AbortSignal} signal
 */
export async function* retryAll(path, revision, signal) {
	/** @type {Bytes | undefined} */
	let start;
	do {
		const { items, next } = await readFailed(path, start, signal);
		for (const item of items.filter((each) => each.mod_revision <= revision)) {
			signal.throwIfAborted();
			yield retry(path, item);
		}
		start = next;
	} while (start);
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
