/* Reads and writes keys with etcd's KV service. A revision that is undefined is the current one. */
import { call } from '../core/api.js';
import { size } from '../core/format.js';
import { session } from '../core/session.js';
import { ofPrefix, readableParts, toRequest } from './ranges.js';

/**
 * @typedef {KeyValue & { value: Bytes }} StoredKey
 * @typedef {{ key: Bytes, before?: StoredKey, after?: Bytes, lease?: string, undo?: UndoStep }} Change
 */

/** What the page holds in memory at once. */
const MAX_BYTES = 64 << 20;

const BATCH_BYTES = 1 << 20;

/** The fields of an operation besides its key and value, generously. */
const OPERATION_BYTES = 64;

/**
 * Returns the KeyValue of a key, or undefined.
 * @param {Bytes} key
 * @param {number} [revision]
 * @param {AbortSignal} [signal]
 */
export async function readKey(key, revision, signal) {
	const { kvs } = await call('kv/range', { key, revision, serializable: true }, signal);
	return kvs && complete(kvs[0]);
}

/**
 * Reads many keys. Returns a Map of those that exist.
 * @param {KeyState[]} keys
 * @param {number} [revision]
 * @param {AbortSignal} [signal]
 */
export async function readKeys(keys, revision, signal) {
	/** @type {Map<Bytes, StoredKey>} */
	const found = new Map();
	for (const batch of batches(keys, ({ key, value_bytes: bytes = 0 }) => key.length + bytes)) {
		const success = batch.map(({ key }) => ({ request_range: { key, revision, serializable: true } }));
		const { responses } = await call('kv/txn', { success }, signal);
		responses.flatMap((each) => each.response_range.kvs ?? []).forEach((kv) => found.set(kv.key, complete(kv)));
	}
	return found;
}

/**
 * Returns the KeyValues with a prefix that the user may read, all at one revision.
 * @param {Bytes} prefix
 * @param {number} [revision]
 * @param {AbortSignal} [signal]
 */
export async function readPrefix(prefix, revision, signal) {
	const listed = await call('inspect/children', { prefix, revision, limit: 1 }, signal);
	const { key_count: count = 0, data_bytes: bytes = 0 } = listed;
	requireFit(bytes);
	const limit = Math.min(1000, Math.ceil((BATCH_BYTES * count) / bytes));
	/** @type {StoredKey[]} */
	const found = [];
	for (const part of count > 0 ? readableParts(ofPrefix(prefix)) : []) {
		const request = { ...toRequest(part), revision: listed.revision, limit, serializable: true };
		for (let more = true; more; request.key = `${found.at(-1)?.key}\0`) {
			const page = await call('kv/range', request, signal);
			found.push(...(page.kvs ?? []).map(complete));
			more = Boolean(page.more);
		}
	}
	return found;
}

/** Throws an error if the page should not hold so many bytes. */
export function requireFit(bytes = 0) {
	if (bytes > MAX_BYTES) {
		const limit = size(MAX_BYTES);
		throw new Error(`This is more than the ${limit} that the console handles at once. Choose a longer prefix.`);
	}
}

/**
 * Whether two KeyValues are the same state of a key. In a store that was replaced, a revision can return with another
 * value.
 * @param {StoredKey} [a]
 * @param {StoredKey} [b]
 */
export function isSameState(a, b) {
	return a?.mod_revision === b?.mod_revision && a?.value === b?.value && a?.lease === b?.lease;
}

/**
 * Writes changes in one transaction, unless someone else has changed one of the keys. A change has a key, the
 * KeyValue "before" that the user has seen, and the value "after". Either is undefined if there is no such key. A key
 * keeps its lease, unless the change has a "lease". The "undo" of a change can have further operations.
 * A change that the store already has counts as written, so a write whose response was lost can be repeated.
 * Returns a revision that has all changes, or undefined if nothing was written.
 * @param {Change[]} changes
 */
export async function write(changes) {
	// An earlier attempt can still take effect between the read and the transaction of this one.
	return (await writeMissing(changes)) ?? writeMissing(changes);
}

/**
 * The values are compared here, since a transaction with the old and the new ones could be too large.
 * @param {Change[]} changes
 */
async function writeMissing(changes) {
	const current = await readKeys(changes.map(({ key, before }) => ({ key, value_bytes: before?.value.length })));
	const [missing, changed] = [true, false]
		.map((same) => changes.filter(({ key, before }) => isSameState(current.get(key), before) === same));
	if (!changed.every((change) => isResult(current.get(change.key), change))) {
		return undefined;
	}
	const compare = changes
		.map(({ key }) => ({ key, target: 'MOD', mod_revision: current.get(key)?.mod_revision ?? 0 }));
	if (missing.length === 0) {
		return Math.max(...compare.map(({ mod_revision: revision }) => revision || session.revision));
	}
	const { succeeded, header } = await call('kv/txn', { compare, success: missing.flatMap(operations) });
	return succeeded ? header.revision : undefined;
}

/**
 * @param {StoredKey | undefined} kv
 * @param {Change} change
 */
function isResult(kv, { before, after, lease = before?.lease }) {
	return kv?.value === after && (!kv || (kv.lease ?? '0') === (lease ?? '0'));
}

/**
 * @param {Change} change
 * @returns {RequestOp[]}
 */
function operations({ key, before, after, lease = before?.lease, undo }) {
	const own = after === undefined ? { request_delete_range: { key } } : { request_put: { key, value: after, lease } };
	return [own, ...(undo?.companions ?? [])];
}

/**
 * Splits changes into as few transactions as the limits of the server allow.
 * @param {Change[]} changes
 */
export function transactions(changes) {
	/** @type {(change: Change) => number} */
	const bytesOf = ({ key, after = '', undo }) => 2 * key.length + after.length
		+ (undo?.companions ? JSON.stringify(undo.companions).length : 0);
	return batches(changes, bytesOf, session.current.max_request_bytes, (change) => operations(change).length);
}

/**
 * @template T
 * @param {T[]} items
 * @param {(item: T) => number} bytesOf
 * @param {(item: T) => number} countOf
 */
function batches(items, bytesOf, maxBytes = BATCH_BYTES, countOf = () => 1) {
	/** @type {T[][]} */
	const all = [];
	let bytes = Infinity;
	let count = 0;
	for (const item of items) {
		const added = bytesOf(item) + OPERATION_BYTES;
		if (bytes + added > maxBytes || count + countOf(item) > session.current.max_txn_ops) {
			all.push([]);
			bytes = 0;
			count = 0;
		}
		all[all.length - 1].push(item);
		bytes += added;
		count += countOf(item);
	}
	return all;
}

/** @param {KeyValue} kv */
function complete(kv) {
	return { value: '', ...kv };
}
