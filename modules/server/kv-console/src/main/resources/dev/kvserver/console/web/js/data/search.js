import { call } from '../core/api.js';

/**
 * Continues a search until it has "limit" matches or has seen all keys. The server stops after a short time, so this
 * can take many calls. Returns the matches, and where to go on if there may be more.
 * @param {SearchRequest} request
 * @param {number} limit
 * @param {AbortSignal} [signal]
 */
export async function search(request, limit, signal) {
	const matches = [];
	let next = request.start;
	do {
		/** @type {Calls['inspect/search'][1]} */
		const page = await call('inspect/search', { ...request, start: next, limit: limit - matches.length }, signal);
		matches.push(...(page.matches ?? []));
		next = page.next;
	} while (next && matches.length < limit);
	return { matches, next };
}
