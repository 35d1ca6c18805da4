import { call } from '../core/api.js';

/**
 * Checks that the store has a revision. If a restart has skipped it, returns the last revision before that gap in which
 * the user can see a change of the prefix, or else the oldest one. Throws the error of the server for a revision that
 * was compacted or does not exist yet.
 * @param {number} revision
 * @param {Bytes} prefix
 * @param {AbortSignal} [signal]
 * @returns {Promise<number | undefined>}
 */
export async function revisionBeforeGap(revision, prefix, signal) {
	try {
		await call('inspect/children', { prefix, revision, limit: 1 }, signal);
		return undefined;
	} catch (error) {
		if (!(error instanceof Error && error.message.endsWith('has been compacted'))) {
			throw error;
		}
		// The server reports a skipped revision as compacted, although the history begins before it.
		const history = await call('inspect/history', { prefix, before_revision: revision, limit: 1 }, signal);
		if (revision < history.oldest_revision) {
			throw error;
		}
		return history.transactions?.[0].revision ?? history.oldest_revision;
	}
}
