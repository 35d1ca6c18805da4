/* Who holds each lock or leads each election, and who waits. The parameters are "prefix" and "start". */
import { html } from 'lit';
import { count, hex } from '../core/format.js';
import { go, link } from '../core/route.js';
import { readQueues } from '../data/queues.js';
import { mayWrite, ofKey } from '../data/ranges.js';
import { excerpt } from '../data/values.js';
import { Screen } from '../ui/component.js';
import { confirmRevoke } from '../ui/lease.js';
import {
	ACTIONS, badge, button, bytesField, heading, keyText, nothingFound, numeric, pager, shellWord, table,
} from '../ui/parts.js';
import { EACH_REVISION, Query } from '../ui/query.js';

const PAGE = 15;
const MAX_CONTENDERS = 10;
const COLUMNS = ['Name', 'State', 'Identity', 'Lease', numeric('Fencing token'), 'Time left', ACTIONS];

class Locks extends Screen {
	#page = new Query(this, {
		inputs: () => [this.parameters.prefix, this.parameters.start],
		version: EACH_REVISION,
		load: (prefix, start, signal) => readQueues({ prefix, start, limit: PAGE }, MAX_CONTENDERS, signal),
	});

	render() {
		const { prefix, start } = this.parameters;
		const summary = 'The client that asked first holds the lock or leads. '
			+ 'Further threads that wait in the same instance are not listed.';
		const example = shellWord(`${prefix || 'locks/'}example`);
		return html`
			${heading('Locks and leaders', summary,
				bytesField('Prefix', prefix, 'all keys', (next) => go('locks', { prefix: next })))}
			${this.#page.render(({ queues, next }) => html`<section class="card">
				${queues.length > 0
					? table(COLUMNS, queues.flatMap(rows))
					: nothingFound('No locks or elections', html`Try <code>etcdctl lock ${example}</code>.`)}
				${pager(start && link('locks', { prefix }), next && link('locks', { prefix, start: next }))}
			</section>`)}`;
	}
}

function rows(queue) {
	const kind = queue.kind === 'semaphore' ? `semaphore of ${queue.permits}` : queue.kind;
	const name = html`<span class="first">
		<a class="key" href=${link('keys', { prefix: queue.prefix })}>${keyText(queue.prefix.slice(0, -1))}</a>
		<small>${kind}</small>
	</span>`;
	const hidden = queue.key_count - queue.contenders.length;
	return [
		...queue.contenders.map((contender, i) => [i === 0 ? name : '', ...cells(queue, contender)]),
		...(hidden > 0 ? [['', html`<small>and ${count(hidden, 'more key')}</small>`, '', '', '', '', '']] : []),
	];
}

function cells(queue, { key, identity, mode, holds, lease, create_revision: token }) {
	const release = () => confirmRevoke(lease, {
		title: `Release ${keyText(queue.prefix.slice(0, -1))}`,
		action: 'Release',
		warning: 'The next in line takes over at once, while the holder may still be working.',
	});
	const holding = queue.kind === 'election' ? 'leads' : 'holds';
	const state = holds ? holding : 'waits';
	return [
		badge(holds ? 'good' : '', mode ? `${state}, ${mode}` : state),
		html`<span class="key">${excerpt('', identity)}</span>`,
		html`<a class="id" href=${link('leases', { first: lease })}>${hex(lease)}</a>`,
		token,
		holds ? html`<kv-time-left .lease=${lease}></kv-time-left>` : '',
		holds && mayWrite(ofKey(key)) ? button('Release', release, 'risky') : '',
	];
}

customElements.define('kv-locks', Locks);
