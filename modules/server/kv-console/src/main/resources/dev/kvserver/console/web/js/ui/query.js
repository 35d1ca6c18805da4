import { html } from 'lit';
import { session } from '../core/session.js';
import { problem } from './parts.js';

/** A query that follows the store keeps the server busy for at most a fifth of the time. */
const PAUSE_FACTOR = 4;

/** Versions for a query: it is repeated after each write, after each write of this page, or each second. */
export const EACH_REVISION = () => `${session.revision} ${session.overview.oldest_revision} ${session.actions}`;
export const EACH_ACTION = () => session.actions;
export const EACH_SECOND = () => session.tick;

/**
 * Loads data for a component. If the inputs change, the data is dropped and loaded again. If the version changes, it
 * is replaced when the new data has arrived. Calls that fail for a passing reason are repeated.
 */
export class Query {
	value;
	error;

	#host;
	#options;
	#inputs;
	#version;
	#tick;
	#actions;
	#running;
	#notBeforeMillis = 0;

	/** The function "load" gets the elements of inputs(), and then an AbortSignal. */
	constructor(host, { inputs = () => [], version = () => 0, load }) {
		this.#host = host;
		this.#options = { inputs, version, load };
		host.addController(this);
	}

	/** Renders the value with a function, or says why there is none. */
	render(template) {
		if (this.error && !(this.error.isTransient && this.value !== undefined)) {
			return problem(this.error);
		}
		return this.value === undefined ? html`<p class="loading" role="status">Loading…</p>` : template(this.value);
	}

	/** Loads the data again now, and shows the old data meanwhile. */
	async reload() {
		this.#running?.abort();
		const running = new AbortController();
		const begin = performance.now();
		this.#running = running;
		this.#version = this.#options.version();
		this.#tick = session.tick;
		this.#actions = session.actions;
		let outcome;
		try {
			outcome = { value: await this.#options.load(...this.#inputs, running.signal), error: undefined };
		} catch (error) {
			outcome = { error };
		}
		if (!running.signal.aborted) {
			Object.assign(this, outcome);
			this.#running = undefined;
			this.#notBeforeMillis = performance.now() + PAUSE_FACTOR * (performance.now() - begin);
			this.#host.requestUpdate();
		}
	}

	hostUpdate() {
		const inputs = this.#options.inputs();
		if (!this.#inputs || inputs.some((input, i) => input !== this.#inputs[i])) {
			this.#inputs = inputs;
			this.value = undefined;
			this.error = undefined;
			this.reload();
		} else if (this.#isOutdated()) {
			this.reload();
		}
	}

	hostDisconnected() {
		this.#running?.abort();
		this.#inputs = undefined;
	}

	#isOutdated() {
		if (this.#running || session.error || session.tick === this.#tick) {
			return false;
		}
		const mayRun = session.actions !== this.#actions || performance.now() >= this.#notBeforeMillis;
		return this.error?.isTransient || (mayRun && this.#version !== this.#options.version());
	}
}
