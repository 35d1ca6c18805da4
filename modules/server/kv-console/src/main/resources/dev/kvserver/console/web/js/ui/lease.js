/* The element <kv-time-left>, and the dialog that revokes a lease. */
import { html } from 'lit';
import { call } from '../core/api.js';
import { count, duration, hex } from '../core/format.js';
import { session } from '../core/session.js';
import { Component } from './component.js';
import { confirm } from './dialog.js';
import { bar, keyList } from './parts.js';
import { Query } from './query.js';

const MAX_KEYS = 20;

/** Counts down the time of a lease. Only the leader knows it, so it is asked rarely: thrice in the time to live. */
class TimeLeft extends Component {
	static properties = { lease: {} };

	#renewals = 0;

	#state = new Query(this, {
		inputs: () => [this.lease],
		version: () => this.#renewals,
		load: async (ID, signal) => {
			const state = await call('lease/timetolive', { ID }, signal);
			return { ...state, millis: performance.now() };
		},
	});

	willUpdate() {
		const state = this.#state.value;
		if (state && age(state) > Math.min(30, (state.grantedTTL ?? 0) / 3, state.TTL ?? 0)) {
			this.#renewals = session.tick;
		}
	}

	render() {
		const state = this.#state.value;
		if (!state?.grantedTTL) {
			return html`<span class="muted">${state ? 'expired' : '–'}</span>`;
		}
		const seconds = Math.max(0, Math.round((state.TTL ?? 0) - age(state)));
		return html`${bar(seconds / state.grantedTTL)}<span>${duration(seconds)}</span>`;
	}
}

function age({ millis }) {
	return (performance.now() - millis) / 1000;
}

/** Offers to revoke a lease, and shows the keys that this deletes. */
export function confirmRevoke(ID, { title = `Revoke the lease ${hex(ID)}`, action = 'Revoke', warning = '' } = {}) {
	confirm({
		title,
		action,
		danger: true,
		load: async (signal) => (await call('lease/timetolive', { ID, keys: true }, signal)).keys ?? [],
		body: (keys) => html`
			<p>This revokes the lease ${hex(ID)} and deletes its ${count(keys.length, 'key')}. It cannot be undone.
				${warning}</p>
			${keyList(keys, MAX_KEYS)}`,
		alreadyDone: /lease not found/,
		run: async () => {
			await call('lease/revoke', { ID });
			return 'The lease is revoked.';
		},
	});
}

customElements.define('kv-time-left', TimeLeft);
