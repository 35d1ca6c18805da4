import { ApiError, stream } from '../core/api.js';
import { session } from '../core/session.js';
import { ofPrefix, readableParts, toRequest } from './ranges.js';
import { excerpt } from './values.js';

/**
 * @typedef {{ key: Bytes, value?: Bytes, deleted: boolean, created: boolean }} KeyChange
 * @typedef {{ revision: number, millis?: number, count: number, changes: KeyChange[] }} Transaction
 */

const MAX_TRANSACTIONS = 100;
const MAX_CHANGES = 10;

/** A feed that is further behind the server continues with the present. */
const MAX_LAG = 50_000;

/** Watches a prefix, and keeps the latest transactions. Its memory does not depend on the rate of changes. */
export class Feed {
	/** The changes that have arrived, and the revisions that were compacted or left out to keep up. */
	changeCount = 0;
	skippedRevisions = 0;

	/**
	 * Why the watch has ended.
	 * @type {unknown}
	 */
	error;

	#prefix;
	#nextRevision = session.revision + 1;
	/** @type {Map<number, Transaction>} */
	#transactions = new Map();
	/** The revision of the store when the watch has started. Changes up to it have an unknown time. */
	#replayedRevision = Infinity;
	/** @type {AbortController | undefined} */
	#watch;

	/** @param {Bytes} prefix */
	constructor(prefix) {
		this.#prefix = prefix;
	}

	/** The newest first, as { revision, millis, count, changes }. "millis" is undefined for replayed ones. */
	get transactions() {
		return [...this.#transactions.values()].sort((a, b) => b.revision - a.revision).map(shorten);
	}

	/** Starts the watch, or continues it where it has ended. Does nothing while it runs. */
	async run() {
		if (this.#watch) {
			return;
		}
		const parts = readableParts(ofPrefix(this.#prefix));
		if (parts.length === 0) {
			this.error = new ApiError(7, 'etcdserver: permission denied');
			return;
		}
		const watch = new AbortController();
		this.#watch = watch;
		const requests = parts.map((part) => ({
			create_request: { ...toRequest(part), start_revision: this.#nextRevision },
		}));
		try {
			for await (const responses of stream('watch', requests, watch.signal)) {
				this.error = undefined;
				if (!responses.every((response) => this.#receive(response))) {
					break;
				}
			}
		} catch (error) {
			this.error = watch.signal.aborted ? undefined : error;
		}
		if (this.#watch === watch) {
			this.stop();
		}
	}

	stop() {
		this.#watch?.abort();
		this.#watch = undefined;
	}

	/**
	 * Returns whether to continue with this watch.
	 * @param {WatchResponse} response
	 */
	#receive({ header, events, created, canceled, cancel_reason: reason, compact_revision: compacted }) {
		if (compacted) {
			this.#skipTo(compacted);
			return false;
		}
		if (canceled) {
			throw new ApiError(2, reason?.replace(/^.*desc = /, '') ?? 'The server has ended the watch.');
		}
		if (created && header.revision + 1 < this.#nextRevision) {
			// The store has begun again, as one in memory does after a restart.
			this.#nextRevision = header.revision + 1;
			this.#transactions.clear();
			return false;
		}
		if (created) {
			this.#replayedRevision = header.revision;
		}
		events?.forEach((event) => this.#add(event));
		// Only events show a lag. Without them, the prefix is just quiet.
		if (events && session.revision - this.#nextRevision > MAX_LAG) {
			this.#skipTo(session.revision + 1);
			return false;
		}
		return true;
	}

	/** @param {number} revision */
	#skipTo(revision) {
		this.skippedRevisions += revision - this.#nextRevision;
		this.#nextRevision = revision;
	}

	/** @param {WatchEvent} event */
	#add({ type, kv: { key, value, version, mod_revision: revision } }) {
		const transaction = this.#transaction(revision);
		if (transaction.count++ < MAX_CHANGES) {
			transaction.changes.push({ key, value, deleted: type === 'DELETE', created: version === 1 });
		}
		this.#nextRevision = Math.max(this.#nextRevision, revision + 1);
		this.changeCount++;
	}

	/** @param {number} revision */
	#transaction(revision) {
		let transaction = this.#transactions.get(revision);
		if (!transaction) {
			const millis = revision > this.#replayedRevision ? Date.now() : undefined;
			transaction = { revision, millis, count: 0, changes: [] };
			this.#transactions.set(revision, transaction);
			if (this.#transactions.size > MAX_TRANSACTIONS) {
				this.#transactions.delete(Math.min(...this.#transactions.keys()));
			}
		}
		return transaction;
	}
}

/** @param {Transaction} transaction */
function shorten(transaction) {
	const changes = transaction.changes.map(({ value, ...rest }) => ({ ...rest, excerpt: excerpt(rest.key, value) }));
	return { ...transaction, changes };
}
