/* The scheduled jobs of applications. Their keys are described in docs/reference/key-layout.md. */
import { call } from '../core/api.js';
import { defaultPrefix, featuresOf, unescaped } from './application.js';
import { readPrefix } from './keys.js';

/** @typedef {ReturnType<typeof jobOf>} Job */

const LISTS = '%lists/';
const PAUSED = '%paused/';
const REPLACED = '%replaced/';
const SCOPED = 'scopedTarget.';

/** The folder of a role, the kind of key unless it is a record, and the name of a job or a list. */
const JOB_KEY = /^(.*%jobs\/[^/]*\/)(%[a-z]+\/)?([^/]+)$/s;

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
		for (const [folder, entries] of Map.groupBy(keys, ({ key }) => JOB_KEY.exec(key)?.[1])) {
			if (folder) {
				rows.push(...jobsOf(folder, entries, await readCandidates(folder, signal)));
			}
		}
	}
	return { rows };
}

/**
 * Returns the keys in the election of a role.
 * @param {Bytes} folder that of the role's jobs
 * @param {AbortSignal} [signal]
 */
async function readCandidates(folder, signal) {
	const election = folder.replace(/%jobs\/([^/]*\/)$/, '$1');
	return (await readPrefix(election, undefined, signal)).filter(({ key }) => !key.includes('/', election.length));
}

/**
 * Returns the jobs of one role.
 * @param {Bytes} folder
 * @param {KeyValue[]} entries the keys in the folder
 * @param {KeyValue[]} candidates
 */
export function jobsOf(folder, entries, candidates) {
	const byName = new Map(entries.map((entry) => [entry.key.slice(folder.length), entry]));
	const lists = entries.filter(({ key }) => key.startsWith(folder + LISTS));
	const listed = new Set(lists.flatMap(namesIn));
	const stored = [...byName.keys()].map((name) => name.replace(PAUSED, '')).filter((name) => !name.includes('/'));
	// The record of a scoped bean can have a copy under the name of the bean's target.
	const isCopy = (/** @type {Bytes} */ name) => name.startsWith(SCOPED) && byName.has(name.slice(SCOPED.length));
	return [...new Set([...listed, ...stored])].filter((name) => !isCopy(name)).sort()
		.map((name) => jobOf(folder, name, byName, listed.has(name), runnerOf(name, lists, candidates)));
}

/** @param {KeyValue} list */
function namesIn({ value = '' }) {
	return value.split('/').filter(Boolean);
}

/**
 * Returns the identity of the candidate that has had a job for the longest time, or an empty string. A job in a further
 * list counts from the creation of that list, and a candidate without a first list counts as having all jobs.
 * @param {Bytes} name
 * @param {KeyValue[]} lists
 * @param {KeyValue[]} candidates
 */
function runnerOf(name, lists, candidates) {
	const places = candidates.flatMap(({ value = '', lease, create_revision: token = 0 }) => {
		const own = lists.filter((list) => list.lease === lease);
		const first = own.find(({ key }) => !/-\d+$/.test(key));
		const list = own.find((each) => namesIn(each).includes(name));
		const place = !first || list === first ? token : list?.create_revision;
		return place === undefined ? [] : [{ identity: value, place }];
	});
	return places.sort((a, b) => a.place - b.place)[0]?.identity ?? '';
}

/**
 * The outcome is empty if the value is neither a record nor a request for a turn.
 * @param {Bytes} folder
 * @param {Bytes} name as written in keys
 * @param {Map<Bytes, KeyValue>} byName the keys in the folder
 * @param {boolean} scheduled
 * @param {Bytes} runner
 */
function jobOf(folder, name, byName, scheduled, runner) {
	const record = byName.get(name);
	const requested = record?.value?.trim().toLowerCase() === 'run';
	// While a request takes the place of a record, the record has a copy.
	const value = (requested ? byName.get(REPLACED + name) : record)?.value ?? '';
	const [, text = '', instance = ''] = /^(.*?) instance=([^]*)$/.exec(value) ?? [];
	const fields = Object.fromEntries(text.split(' ').map((field) => field.split('=')));
	return {
		folder,
		key: folder + name,
		pauseKey: folder + PAUSED + name,
		record,
		role: unescaped(folder.split('/').at(-2) ?? ''),
		name: unescaped(name),
		paused: byName.has(PAUSED + name),
		scheduled,
		// A runner creates the record of any other job at once, and that of a frequent one for a requested turn.
		frequent: scheduled && (!record || fields.frequent === 'true'),
		requested,
		runner,
		instance,
		outcome: fields.outcome ?? (record && !requested ? '' : 'none'),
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
	const candidates = await readCandidates(folder);
	const listing = new Set((await readPrefix(folder + LISTS)).map(({ lease }) => lease));
	if (candidates.some(({ lease }) => !listing.has(lease))) {
		throw new Error('An instance has not listed its jobs, and would ignore the pause. '
			+ 'If it has just started, try again. Otherwise, let its user read and write the keys of the jobs.');
	}
	await call('kv/txn', { success: [{ request_put: { key: pauseKey } }] });
}

/** @param {Job} job */
export async function resume({ pauseKey }) {
	await call('kv/txn', { success: [{ request_delete_range: { key: pauseKey } }] });
}
