/*
 * Undo and import work out a plan first, which the user sees before anything is written. A plan is a list of changes
 * for write(). Those with a reason in "skipped" are only shown.
 */
/** @import { Change, StoredKey } from './keys.js' */
import { ApiError, call } from '../core/api.js';
import { session } from '../core/session.js';
import { readKeys, requireFit, write } from './keys.js';
import { folders, mayWrite, ofKey } from './ranges.js';

/** What the page needs for a change besides its key and values. */
const CHANGE_BYTES = 200;

/** How often a transaction is repeated because one of its leases is gone. */
const MAX_ATTEMPTS = 10;

/** After a directory of the v2 API, the key that has the lease for all of its content. */
const TIMER = '\0.timer';

/**
 * Plans to undo what has happened to a prefix after the revision "from", up to the revision "to" or until now. With
 * "exact", the prefix is a single key. The server decides what may return, by the rule of all restores.
 * @param {{ prefix: Bytes, exact?: boolean, from: number, to?: number, onlyMissing?: boolean }} scope
 * @param {AbortSignal} [signal]
 */
export async function planUndo({ prefix, exact, from, to, onlyMissing }, signal) {
	/** @type {DifferenceRequest} */
	const request = { prefix, exact, from_revision: from, to_revision: to, undo: true, only_missing: onlyMissing };
	/** @type {KeyDifference[]} */
	const differences = [];
	let bytes = 0;
	do {
		const page = await call('inspect/difference', request, signal);
		for (const each of page.differences ?? []) {
			differences.push(each);
			bytes += CHANGE_BYTES + each.key.length + (each.from?.value_bytes ?? 0) + (each.current?.value_bytes ?? 0);
		}
		requireFit(bytes);
		Object.assign(request, { to_revision: page.revision, start: page.next });
	} while (request.start);

	/** @type {(state: 'from' | 'current') => KeyState[]} */
	const existing = (state) => differences
		.filter((each) => each[state])
		.map((each) => ({ ...each[state], key: each.key }));
	const earlier = await readKeys(existing('from'), from, signal);
	const current = await readKeys(existing('current'), undefined, signal);
	return differences.map(({ key, to: undone, current: judged, undo }) => {
		const [before, wanted] = [current.get(key), earlier.get(key)];
		const outdated = [before, judged].some((state) => state?.mod_revision !== undone?.mod_revision);
		const skipped = undo.skipped ?? (outdated ? 'changed again later' : undefined);
		return { ...plan(key, before, wanted, skipped), lease: wanted?.lease ?? '0', undo };
	});
}

/**
 * Plans to set keys. The leases of a file mean nothing in this store.
 * @param {{ key: Bytes, value: Bytes, lease?: string }[]} entries
 * @param {AbortSignal} [signal]
 */
export async function planImport(entries, signal) {
	const allowed = entries.filter(({ key }) => mayWrite(ofKey(key)));
	const sizes = allowed.map(({ key, value }) => ({ key, value_bytes: value.length }));
	const current = await readKeys(sizes, undefined, signal);
	const leased = new Set(entries.filter(({ lease }) => lease).map(({ key }) => key));
	return entries
		.map((entry) => {
			const before = current.get(entry.key);
			const expires = entry.lease || folders(entry.key, '/').some((folder) => leased.has(folder + TIMER));
			return plan(entry.key, before, entry, before?.lease || expires ? 'has a lease' : undefined);
		})
		.filter(({ before, after }) => before?.value !== after);
}

/**
 * @param {Bytes} key
 * @param {StoredKey} [before]
 * @param {{ value: Bytes }} [wanted]
 * @param {string} [skipped]
 */
function plan(key, before, wanted, skipped) {
	return { key, before, after: wanted?.value, skipped: mayWrite(ofKey(key)) ? skipped : 'no permission' };
}

/**
 * Writes one transaction of a plan, without the keys that have expired since the preview. Counts the others.
 * @param {Change[]} changes
 * @param {AbortSignal} signal
 */
export async function writePlanned(changes, signal) {
	for (let left = changes, attempts = 0; left.length > 0; left = await withLeases(left)) {
		signal.throwIfAborted();
		try {
			if (!(await write(left))) {
				throw new Error('Someone else has changed a key since this preview. Cancel, and start again.');
			}
			return left.length;
		} catch (error) {
			const leaseGone = error instanceof ApiError && error.message === 'etcdserver: requested lease not found';
			if (!leaseGone || ++attempts > MAX_ATTEMPTS) {
				throw error;
			}
		}
	}
	return 0;
}

/**
 * Grants the leases that are gone before their deadline. Returns the changes that have their lease, or need none.
 * @param {Change[]} changes
 */
async function withLeases(changes) {
	const deadlines = new Map(changes.map(({ undo }) => [undo?.lease, undo?.deadline_millis ?? 0]));
	const ended = new Set();
	for (const [ID, deadline] of deadlines) {
		if (ID && !(await call('lease/timetolive', { ID })).grantedTTL) {
			const TTL = Math.ceil((deadline - session.current.now_millis) / 1000);
			if (TTL > 0) {
				await call('lease/grant', { ID, TTL });
			} else {
				ended.add(ID);
			}
		}
	}
	return changes.filter(({ undo }) => !ended.has(undo?.lease));
}
