/** @import { ApiError } from './api.js' */
import { call, useToken } from './api.js';

const INTERVAL_MILLIS = 1000;
const TIMEOUT_MILLIS = 8000;
const SAMPLES_MAX = 300;

/**
 * What all screens know: the user, and the latest overview of the server. It asks for one each second while the page
 * is visible, and then sends the event "change". Screens read again when the revision in it has changed.
 */
class Session extends EventTarget {
	/** Only for what the page offers. The server enforces it. */
	readOnly = document.documentElement.dataset.readOnly === 'true';

	/**
	 * The latest OverviewResponse. It stays while the connection is lost.
	 * @type {Overview | undefined}
	 */
	overview;

	/**
	 * Why the last request for an overview has failed.
	 * @type {ApiError | undefined}
	 */
	error;

	/** Counts the overviews. */
	tick = 0;

	/** Counts the changes that were made on this page. */
	actions = 0;

	/**
	 * The activity of the last five minutes, for charts.
	 * @type {object[]}
	 */
	samples = [];

	/** Values that were edited but not saved, by key. */
	drafts = new Map();

	/** @type {number | undefined} */
	#timer;
	#round = 0;

	/** The overview, for code that only runs after a login. A logout can interrupt such code. */
	get current() {
		if (!this.overview) {
			throw new Error('You have logged out.');
		}
		return this.overview;
	}

	get viewer() {
		return this.current.viewer;
	}

	get revision() {
		return this.current.revision;
	}

	/** Whether the page may offer what needs the role root and changes something. */
	get mayAdminister() {
		return !this.readOnly && Boolean(this.viewer.root);
	}

	start() {
		document.addEventListener('visibilitychange', () => this.#poll());
		window.addEventListener('beforeunload', (event) => this.drafts.size > 0 && event.preventDefault());
		this.#poll();
	}

	/**
	 * @param {string} name
	 * @param {string} password
	 */
	async logIn(name, password) {
		useToken(undefined);
		useToken((await call('auth/authenticate', { name, password })).token);
		if (name !== this.overview?.viewer.user) {
			this.#forget();
		}
		await this.#poll();
	}

	async logOut() {
		useToken(undefined);
		this.#forget();
		await this.#poll();
	}

	/** Makes all screens read again, after this page has changed something. */
	async changed() {
		this.actions++;
		await this.#poll();
	}

	#forget() {
		this.overview = undefined;
		this.samples = [];
		this.drafts.clear();
	}

	async #poll() {
		const round = ++this.#round;
		clearTimeout(this.#timer);
		if (document.hidden && this.overview) {
			return;
		}
		const outcome = await call('inspect/overview', {}, AbortSignal.timeout(TIMEOUT_MILLIS)).catch((error) => error);
		if (round !== this.#round) {
			return;
		}
		this.error = outcome instanceof Error ? /** @type {ApiError} */ (outcome) : undefined;
		if (!this.error) {
			this.#sample(this.overview, outcome);
			this.overview = outcome;
			this.tick++;
		}
		if (!this.error?.needsLogin) {
			this.#timer = setTimeout(() => this.#poll(), INTERVAL_MILLIS);
		}
		this.dispatchEvent(new Event('change'));
	}

	/**
	 * @param {Overview | undefined} before
	 * @param {Overview} now
	 */
	#sample(before, now) {
		const seconds = (now.now_millis - (before ?? now).now_millis) / 1000;
		if (!now.activity || !before?.activity || before.member_id !== now.member_id || !(seconds > 0)) {
			return;
		}
		/** @type {(field: Counter) => number} */
		const rate = (field) => Math.max(0, (now.activity?.[field] ?? 0) - (before.activity?.[field] ?? 0)) / seconds;
		this.samples = [...this.samples.slice(1 - SAMPLES_MAX), {
			seconds: now.now_millis / 1000,
			reads: rate('range_count'),
			writes: rate('put_count') + rate('delete_count'),
			events: rate('event_count'),
			readLatency: now.activity.reads,
			writeLatency: now.activity.writes,
		}];
	}
}

export const session = new Session();
