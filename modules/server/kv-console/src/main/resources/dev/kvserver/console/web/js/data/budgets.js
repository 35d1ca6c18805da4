/* What the budgets of an application say: the space that its sessions, caches and rate limits may take. */
import { count } from '../core/format.js';

/** @type {Record<string, string | undefined>} */
const LABELS = { sessions: 'Sessions', caches: 'Caches', 'rate-limits': 'Rate limits' };

/**
 * Returns the label of a budget, the share of it that is used, a tone and a text for its state, and its counts as a
 * text. The tone and the state are empty while there is room. A limit of 0 leaves no room.
 * @param {Budget} budget
 */
export function describeBudget(budget) {
	const { kind, used_bytes: used = 0, limit_bytes: limit = 0, eviction_count = 0, refusal_count = 0 } = budget;
	const evicts = kind === 'sessions' || kind === 'caches';
	const share = used < limit ? used / limit : 1;
	const refused = `${count(refusal_count, 'write')} refused`;
	return {
		label: LABELS[kind] ?? kind,
		share,
		...stateOf(share, evicts),
		counts: evicts ? `${count(eviction_count, 'eviction')}, ${refused}` : refused,
	};
}

/**
 * @param {number} share
 * @param {boolean} evicts
 */
function stateOf(share, evicts) {
	if (share >= 1) {
		return { tone: 'bad', state: 'full' };
	}
	// An eviction begins at 90 %, and leaves a little less.
	return share < 0.85 ? { tone: '', state: '' } : { tone: 'warn', state: evicts ? 'evicting' : 'filling up' };
}
