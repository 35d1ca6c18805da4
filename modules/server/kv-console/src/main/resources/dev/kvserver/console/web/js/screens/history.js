/* The transactions and the deleted keys of a prefix. The parameters are "prefix", "view", and "before" or "start". */
import { html, nothing } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { call } from '../core/api.js';
import { period, size } from '../core/format.js';
import { go, link, revisionOf } from '../core/route.js';
import { session } from '../core/session.js';
import { mayWrite, ofKey } from '../data/ranges.js';
import { search } from '../data/search.js';
import { Screen } from '../ui/component.js';
import '../ui/difference.js';
import { historyBegin } from '../ui/history.js';
import {
	ACTIONS, badge, button, bytesField, changeBadge, heading, keyLink, keyText, moreKeys, nothingFound, numeric, pager,
	table, tabs,
} from '../ui/parts.js';
import { confirmUndo } from '../ui/plan-dialog.js';
import { EACH_REVISION, Query } from '../ui/query.js';

const PAGE = 25;

class History extends Screen {
	/** New transactions would move the buttons under the pointer, so they are only offered. */
	#page = new Query(this, {
		inputs: () => [this.#prefix, this.parameters.view, this.parameters.before, this.parameters.start],
		version: () => `${session.actions} ${session.overview.oldest_revision}`,
		load: async (prefix, view, before, start, signal) => {
			if (view === 'deleted') {
				const revision = await lastChange(prefix, signal);
				return { ...await search({ prefix, start, among: 'DELETED' }, 2 * PAGE, signal), revision };
			}
			const request = { prefix, before_revision: revisionOf(before), limit: PAGE };
			return call('inspect/history', request, signal);
		},
	});

	#lastChange = new Query(this, { inputs: () => [this.#prefix], version: EACH_REVISION, load: lastChange });

	get #prefix() {
		return this.parameters.prefix ?? '';
	}

	render() {
		const { prefix, view, before } = this.parameters;
		const outdated = !before && this.#lastChange.value > this.#page.value?.revision;
		return html`
			${heading('History', historyBegin(), html`
				<span role="status">${outdated ? badge('info', 'There are newer changes') : nothing}</span>
				${bytesField('Prefix', prefix, 'all keys', (next) => go('history', { prefix: next, view }))}
				<button @click=${() => this.#page.reload()}>Refresh</button>`)}
			${tabs([
				['Transactions', link('history', { prefix }), view !== 'deleted'],
				['Deleted keys', link('history', { prefix, view: 'deleted' }), view === 'deleted'],
			])}
			${this.#page.render((page) => (view === 'deleted' ? this.#deleted(page) : this.#transactions(page)))}`;
	}

	#transactions({ transactions, more }) {
		const { prefix, before } = this.parameters;
		const older = more && link('history', { prefix, before: transactions.at(-1).revision });
		return html`<section class="card">
			${transactions
				? repeat(transactions, ({ revision }) => revision, (each) => this.#transaction(each))
				: nothingFound('No changes', 'Nothing has changed here since the history begins.')}
			${pager(before && link('history', { prefix }), older, 'Older')}
		</section>`;
	}

	#transaction({ revision, applied, change_count: number, changes }) {
		const prefix = this.#prefix;
		const scope = prefix ? ` in ${keyText(prefix)}` : '';
		const title = `Undo revision ${revision}`;
		const undo = () => confirmUndo('Undo', `${title}${scope}`, { prefix, from: revision - 1, to: revision });
		const undoAll = () => confirmUndo('Undo', `${title} and all later ones${scope}`,
			{ prefix, from: revision - 1 });
		const writable = !session.readOnly && session.viewer.writable;
		return html`<article class="transaction" aria-label="Revision ${revision}">
			<div class="when"><b>${revision}</b><small>${period(applied)}</small></div>
			<div class="changes">
				${changes.map((change) => changeRow(change, revision))}
				${moreKeys(number - changes.length)}
			</div>
			<div class="actions">
				<a class="button quiet" href=${link('keys', { prefix, revision })}>Tree</a>
				${writable ? [button('Undo', undo), button('Undo from here', undoAll)] : nothing}
			</div>
		</article>`;
	}

	#deleted({ matches, next }) {
		const { prefix, view, start } = this.parameters;
		const restore = (key, from) => confirmUndo('Restore', `Restore ${keyText(key)}`,
			{ prefix: key, exact: true, from });
		const row = ({ key, mod_revision: revision }) => [
			keyLink(key, { view: 'versions' }),
			html`<a href=${link('history', { prefix, before: revision + 1 })}>${revision}</a>`,
			mayWrite(ofKey(key)) ? button('Restore', () => restore(key, revision - 1)) : '',
		];
		return html`<section class="card">
			${matches.length > 0
				? table(['Key', numeric('Deleted in revision'), ACTIONS], matches.map(row))
				: nothingFound('No deleted keys', 'Deleted keys are listed here until the history is compacted.')}
			${pager(start && link('history', { prefix, view }), next && link('history', { prefix, view, start: next }))}
		</section>`;
	}
}

/** The revision of the newest transaction in a prefix, or 0. */
async function lastChange(prefix, signal) {
	const { transactions } = await call('inspect/history', { prefix, limit: 1 }, signal);
	return transactions?.[0].revision ?? 0;
}

function changeRow(change, revision) {
	const { key } = change;
	const summary = html`${changeBadge(change)}<span class="key">${keyText(key)}</span>
		<small>${change.deleted ? nothing : size(change.value_bytes)}</small>`;
	const content = html`<kv-change .key=${key} .revision=${revision}></kv-change>
		<p class="more"><a href=${link('keys', { key, view: 'versions' })}>All versions of this key</a></p>`;
	return html`<kv-disclosure .summary=${summary} .content=${content}></kv-disclosure>`;
}

customElements.define('kv-history', History);
