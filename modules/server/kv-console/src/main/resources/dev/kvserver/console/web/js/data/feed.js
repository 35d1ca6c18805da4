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

/** A feed that is more changes behind the server continues with the present. */
const MAX_LAG = 50_000;

/** Watches a prefix, and keeps the latest transactions. Its memory does not depend on the rate of changes. */
export class Feed {
	/** The changes that have arrived. */
	changeCount = 0;

	/**
	 * Why changes are missing, if any are: the feed was too slow, or the store does not have the history that it has
	 * followed. Their number is unknown, since revisions have gaps.
	 * @type {'lag' | 'history' | undefined}
	 */
	gap;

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
	/** A revision that the store had when the feed had this number of changes. */
	#goal = { revision: 0, changeCount: 0 };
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
			this.#beginAgain(compacted);
			return false;
		}
		if (canceled) {
			throw new ApiError(2, reason?.replace(/^.*desc = /, '') ?? 'The server has ended the watch.');
		}
		if (created && header.revision + 1 < this.#nextRevision) {
			this.#beginAgain(header.revision + 1);
			return false;
		}
		if (created) {
			this.#replayedRevision = header.revision;
		}
		events?.forEach((event) => this.#add(event));
		if (this.#nextRevision > this.#goal.revision) {
			this.#goal = { revision: session.revision, changeCount: this.changeCount };
		} else if (this.changeCount - this.#goal.changeCount > MAX_LAG) {
			this.gap = 'lag';
			this.#nextRevision = session.revision + 1;
			return false;
		}
		return true;
	}

	/**
	 * The store was compacted or replaced, as one in memory is by a restart. A watch does not tell which, so the
	 * transactions so far may be those of another store.
	 * @param {number} revision
	 */
	#beginAgain(revision) {
		this.gap = 'history';
		this.#nextRevision = revision;
		this.#goal.revision = 0;
		this.#transactions.clear();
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
