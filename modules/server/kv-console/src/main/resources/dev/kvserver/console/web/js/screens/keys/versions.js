import { html, nothing } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { call } from '../../core/api.js';
import { period, size } from '../../core/format.js';
import { mayWrite, ofKey } from '../../data/ranges.js';
import { Component } from '../../ui/component.js';
import '../../ui/difference.js';
import { historyBegin } from '../../ui/history.js';
import { button, changeBadge, empty, keyText } from '../../ui/parts.js';
import { confirmUndo } from '../../ui/plan-dialog.js';
import { EACH_REVISION, Query } from '../../ui/query.js';

const PAGE = 25;

/** The versions of a key, each with its difference from the one before. */
class Versions extends Component {
	static properties = { key: {}, beforeRevision: { state: true } };

	#page = new Query(this, {
		inputs: () => [this.key, this.beforeRevision],
		version: EACH_REVISION,
		load: (prefix, before, signal) => {
			const request = { prefix, exact: true, before_revision: before, limit: PAGE };
			return call('inspect/history', request, signal);
		},
	});

	render() {
		return this.#page.render((page) => this.#list(page));
	}

	#list({ transactions = [], more, oldest_revision: oldest }) {
		const none = transactions.length === 0;
		const row = (each, i) => this.#row(each, i === 0 && !this.beforeRevision, oldest);
		const turn = (label, revision) => button(label, () => (this.beforeRevision = revision));
		return html`
			${none ? empty('No versions', 'The history does not contain this key.') : nothing}
			<div class="changes">${repeat(transactions, ({ revision }) => revision, row)}</div>
			<footer class="pager">
				${more ? nothing : historyBegin()}
				${this.beforeRevision ? turn('Newest', undefined) : nothing}
				${more ? turn('Older', transactions.at(-1).revision) : nothing}
			</footer>`;
	}

	#row({ revision, applied, changes: [change] }, current, oldest) {
		const { key } = this;
		const readable = Math.max(revision, oldest);
		const restore = () => confirmUndo('Restore', `Return ${keyText(key)} to revision ${revision}`,
			{ prefix: key, exact: true, from: readable });
		const summary = html`${changeBadge(change)}<b>Revision ${revision}</b>
			<span class="muted">${period(applied)}</span>
			<small>${change.deleted ? nothing : size(change.value_bytes)}</small>`;
		const content = html`<kv-change .key=${key} .revision=${readable} .first=${revision <= oldest}></kv-change>`;
		return html`<div class="version">
			<kv-disclosure .open=${current} .summary=${summary} .content=${content}></kv-disclosure>
			${!current && !change.deleted && mayWrite(ofKey(key)) ? button('Restore', restore) : nothing}
		</div>`;
	}
}

customElements.define('kv-versions', Versions);
