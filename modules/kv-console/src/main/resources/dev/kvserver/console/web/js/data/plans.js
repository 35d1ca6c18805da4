/*
 * Undo and import work out a plan first, which the user sees before anything is written. A plan is a list of changes
 * for write(). Those with a reason in "skipped" are only shown.
 */
import { call } from '../core/api.js';
import { readKeys, requireFit } from './keys.js';
import { mayWrite, ofKey } from './ranges.js';

/** What the page needs for a change besides its key and values. */
const CHANGE_BYTES = 200;

/**
 * Plans to undo what has happened to a prefix after the revision "from", up to the revision "to" or until now. With
 * "exact", the prefix is a single key.
 */
export async function planUndo({ prefix, exact, from, to }, signal) {
	const request = { prefix, exact, from_revision: from, to_revision: to };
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

	const existing = (state) => differences
		.filter((each) => each[state])
		.map((each) => ({ ...each[state], key: each.key }));
	const earlier = await readKeys(existing('from'), from, signal);
	const current = await readKeys(existing('current'), undefined, signal);
	return differences
		.map(({ key, to: undone }) => {
			const change = plan(key, current.get(key), earlier.get(key));
			const outdated = change.before?.mod_revision !== undone?.mod_revision;
			return outdated ? { ...change, skipped: 'changed again later' } : change;
		})
		.filter(hasEffect);
}

/** Plans to set keys, given as { key, value, lease }. */
export async function planImport(entries, signal) {
	const allowed = entries.filter(({ key }) => mayWrite(ofKey(key)));
	const sizes = allowed.map(({ key, value }) => ({ key, value_bytes: value.length }));
	const current = await readKeys(sizes, undefined, signal);
	return entries.map((entry) => plan(entry.key, current.get(entry.key), entry)).filter(hasEffect);
}

/** Keys with a lease belong to a client. A lock that returns without its holder would block its queue for ever. */
function plan(key, before, wanted) {
	const change = { key, before, after: wanted?.value };
	if (!mayWrite(ofKey(key))) {
		return { ...change, skipped: 'no permission' };
	}
	return before?.lease || wanted?.lease ? { ...change, skipped: 'has a lease' } : change;
}

function hasEffect({ before, after }) {
	return before?.value !== after;
}
