/* The scheduled jobs of applications. Their keys are described in docs/reference/key-layout.md. */
import { call } from '../core/api.js';
import { defaultPrefix, featuresOf, unescaped } from './application.js';
import { readPrefix } from './keys.js';

/** @typedef {ReturnType<typeof jobOf>} Job */

const LISTS = '%lists/';
const PAUSED = '%paused/';
const SCOPED = 'scopedTarget.';

/**
 * Returns the jobs that have a record, are paused, or are in the list of a candidate.
 * @param {PageRequest} request
 * @param {AbortSignal} [signal]
 */
export async function readJobs({ prefix }, signal) {
	const own = featuresOf('jobs').map((feature) => feature.prefix ?? '');
	const rows = [];
	for (const start of new Set(prefix ? [prefix] : [...own, defaultPrefix('leaders/%jobs')])) {
		const keys = await readPrefix(start, undefined, signal);
		for (const [folder, entries] of Map.groupBy(keys, ({ key }) => folderOf(key))) {
			rows.push(...jobsOf(folder, entries));
		}
	}
	return { rows };
}

/**
 * Returns the folder of the role that a key belongs to.
 * @param {Bytes} key
 */
function folderOf(key) {
	return key.replace(/(%lists\/|%paused\/)?[^/]*$/, '');
}

/**
 * @param {Bytes} folder
 * @param {KeyValue[]} entries
 */
function jobsOf(folder, entries) {
	const byName = new Map(entries.map((entry) => [entry.key.slice(folder.length), entry]));
	const listed = new Set([...byName].filter(([name]) => name.startsWith(LISTS))
		.flatMap(([, { value = '' }]) => value.split('/').filter(Boolean)));
	const stored = [...byName.keys()].filter((name) => !name.startsWith(LISTS)).map((name) => name.replace(PAUSED, ''));
	// The record of a scoped bean can have a copy under the name that release 0.3.0 uses.
	const isCopy = (/** @type {Bytes} */ name) => name.startsWith(SCOPED) && byName.has(name.slice(SCOPED.length));
	return [...new Set([...listed, ...stored])].filter((name) => !isCopy(name)).sort()
		.map((name) => jobOf(folder, name, byName.get(name), byName.has(PAUSED + name), listed.has(name)));
}

/**
 * The outcome is empty if the value is neither a record nor a request for a turn.
 * @param {Bytes} folder
 * @param {Bytes} name as written in keys
 * @param {KeyValue | undefined} record
 * @param {boolean} paused
 * @param {boolean} scheduled
 */
function jobOf(folder, name, record, paused, scheduled) {
	const value = record ? record.value ?? '' : 'outcome=none instance=';
	const [, text = '', instance = ''] = /^(.*?) instance=([^]*)$/.exec(value) ?? [];
	const fields = Object.fromEntries(text.split(' ').map((field) => field.split('=')));
	return {
		folder,
		key: folder + name,
		pauseKey: folder + PAUSED + name,
		record,
		role: unescaped(folder.split('/').at(-2) ?? ''),
		name: unescaped(name),
		paused,
		scheduled,
		instance,
		outcome: value.trim().toLowerCase() === 'run' ? 'requested' : fields.outcome ?? '',
		turn: Date.parse(fields.turn),
		lastSuccess: Date.parse(fields['last-success']),
	};
}

/**
 * Asks for a turn. The runner gives the key a lease again when it begins the turn.
 * @param {Job} job
 */
export async function run({ key }) {
	await call('kv/txn', { success: [{ request_put: { key, value: 'run' } }] });
}

/**
 * Pauses a job, unless a candidate would ignore that.
 * @param {Job} job
 */
export async function pause({ folder, pauseKey }) {
	const election = folder.replace(/%jobs\/([^/]*\/)$/, '$1');
	const candidates = (await readPrefix(election)).filter(({ key }) => !key.includes('/', election.length));
	const listing = new Set((await readPrefix(folder + LISTS)).map(({ lease }) => lease));
	if (candidates.some(({ lease }) => !listing.has(lease))) {
		throw new Error('An instance has not listed its jobs, and would ignore the pause. '
			+ 'Try again when no instance runs release 0.3.0.');
	}
	await call('kv/txn', { success: [{ request_put: { key: pauseKey } }] });
}

/** @param {Job} job */
export async function resume({ pauseKey }) {
	await call('kv/txn', { success: [{ request_delete_range: { key: pauseKey } }] });
}
