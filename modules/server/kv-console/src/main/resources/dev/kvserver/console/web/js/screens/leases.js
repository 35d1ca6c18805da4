/* The leases with their keys, from the id in the parameter "first" on. */
import { html, nothing } from 'lit';
import { call } from '../core/api.js';
import { count, duration, hex } from '../core/format.js';
import { link } from '../core/route.js';
import { session } from '../core/session.js';
import { mayWrite, ofKey } from '../data/ranges.js';
import { Screen } from '../ui/component.js';
import { confirmRevoke } from '../ui/lease.js';
import { ACTIONS, button, heading, keyLink, nothingFound, numeric, pager, table } from '../ui/parts.js';
import { EACH_SECOND, Query } from '../ui/query.js';

const PAGE = 25;
const MAX_KEYS = 5;
const COLUMNS = ['Lease', 'Keys', numeric('Time to live'), 'Time left', ACTIONS];

class Leases extends Screen {
	/** Granting a lease does not change the revision. */
	#page = new Query(this, {
		inputs: () => [this.parameters.first],
		version: EACH_SECOND,
		load: (first, signal) => call('inspect/leases', { first_id: idOf(first), limit: PAGE }, signal),
	});

	render() {
		const page = this.#page.value;
		const total = page ? `${count(page.lease_count, 'lease')}. ` : '';
		return html`
			${heading('Leases', `${total}A lease that is not renewed ends, and deletes its keys.`)}
			${this.#page.render(({ leases, next_id: next }) => html`<section class="card">
				${leases ? table(COLUMNS, leases.map(row)) : none()}
				${pager(this.parameters.first && link('leases'), next && link('leases', { first: next }))}
			</section>`)}`;
	}
}

function none() {
	return nothingFound('No leases',
		html`Clients get one for locks, sessions and keys that expire. Try <code>etcdctl lease grant 60</code>.`);
}

/** Returns undefined unless the text is a signed number of 64 bits. */
function idOf(text = '') {
	return /^-?\d+$/.test(text) && String(BigInt.asIntN(64, BigInt(text))) === text ? text : undefined;
}

function row({ id, granted_seconds: seconds, key_count: number, keys = [] }) {
	const revocable = !session.readOnly && keys.every((key) => mayWrite(ofKey(key)));
	const links = keys.slice(0, MAX_KEYS).map((key) => html`<div>${keyLink(key)}</div>`);
	return [
		html`<code>${hex(id)}</code>`,
		html`${keys.length === 0 ? html`<span class="muted">none</span>` : links}
			${number > MAX_KEYS ? html`<small>and ${count(number - MAX_KEYS, 'more key')}</small>` : nothing}`,
		duration(seconds),
		html`<kv-time-left .lease=${id}></kv-time-left>`,
		revocable ? button('Revoke', () => confirmRevoke(id), 'risky') : '',
	];
}

customElements.define('kv-leases', Leases);
