import { html, nothing } from 'lit';
import { call } from '../../core/api.js';
import { fromPrintable, printable } from '../../core/bytes.js';
import { count, size } from '../../core/format.js';
import { link } from '../../core/route.js';
import { session } from '../../core/session.js';
import { readKeys } from '../../data/keys.js';
import { mayRead, mayWrite, ofKey, ofPrefix, toRequest } from '../../data/ranges.js';
import { excerpt } from '../../data/values.js';
import { Component } from '../../ui/component.js';
import { confirm } from '../../ui/dialog.js';
import { icon } from '../../ui/icons.js';
import { badge, breadcrumbs, button, empty, keyText, numeric, pager, table } from '../../ui/parts.js';
import { confirmUndo } from '../../ui/plan-dialog.js';
import { EACH_REVISION, Query } from '../../ui/query.js';
import { confirmExport, confirmImport } from './transfer.js';

const PAGE = 50;

const COLUMNS = ['Name', 'Value', numeric('Size'), numeric('Revision')];

/** Larger values are not read just for their first line. */
const MAX_EXCERPT_BYTES = 8 << 10;

/** The children of a prefix with their values, and what can be done with all of them. */
class Folder extends Component {
	static properties = { path: {}, start: {}, place: {} };

	#page = new Query(this, {
		inputs: () => [this.path, this.start, this.place.separator, this.place.revision],
		version: EACH_REVISION,
		load: async (prefix, start, separator, revision, signal) => {
			const page = await call('inspect/children', { prefix, start, separator, revision, limit: PAGE }, signal);
			const small = (page.children ?? []).filter((each) => !each.folder && each.data_bytes <= MAX_EXCERPT_BYTES);
			return { ...page, values: await readKeys(small, revision, signal) };
		},
	});

	render() {
		const { path: prefix, place } = this;
		const page = this.#page.value;
		const linkTo = (each) => place.linkTo({ prefix: each });
		return html`<header>
				<div>
					<h2>${prefix ? breadcrumbs(prefix, place.separator, linkTo) : 'All keys'}</h2>
					<p class="muted">${page ? `${count(page.key_count, 'key')}, ${size(page.data_bytes)}` : '…'}</p>
				</div>
				<div class="actions">${this.#actions(page?.key_count)}</div>
			</header>
			${this.#page.render(({ children, next }) => (children ? this.#list(children, next) : this.#empty()))}`;
	}

	#actions(keys) {
		const { path: prefix, place } = this;
		const range = ofPrefix(prefix);
		// The preview of a deletion only counts the keys that the user may read.
		const deletable = keys && !place.revision && mayWrite(range) && mayRead(range);
		return html`
			${!session.readOnly && session.viewer.writable ? this.#writingActions() : nothing}
			<button ?disabled=${!keys} @click=${() => confirmExport(prefix, place.revision)}>Export</button>
			<a class="button" href=${link('history', { prefix })}>History</a>
			<a class="button" href=${link('live', { prefix })}>Live</a>
			${deletable ? button('Delete', () => confirmDeletion(prefix), 'risky') : nothing}`;
	}

	#writingActions() {
		const { path: prefix, place } = this;
		if (place.revision) {
			const title = `Return ${keyText(prefix) || 'all keys'} to revision ${place.revision}`;
			const undo = () => confirmUndo('Return', title, { prefix, from: place.revision });
			return this.#page.error ? nothing : button('Return to this state', undo, 'primary');
		}
		return [button('New key', () => askForKey(prefix, place), 'primary'), button('Import', confirmImport)];
	}

	#list(children, next) {
		const { path: prefix, place } = this;
		return html`
			${table(COLUMNS, children.map((child) => this.#row(child)))}
			${pager(this.start && place.linkTo({ prefix }), next && place.linkTo({ prefix, start: next }))}`;
	}

	#row({ key, folder, key_count: keys, data_bytes: bytes, mod_revision: revision, lease }) {
		const value = this.#page.value.values.get(key)?.value;
		const name = keyText(key.slice(this.path.length)) || '(the prefix itself)';
		const leased = lease ? badge('', 'lease') : nothing;
		return [
			html`<a class="entry" href=${this.place.linkTo(folder ? { prefix: key } : { key })}>
				${icon(folder ? 'folder' : 'key')}<span class="key">${name}</span>
			</a>`,
			folder
				? html`<span class="muted">${count(keys, 'key')}</span>`
				: html`<span class="excerpt">${leased} ${excerpt(key, value)}</span>`,
			size(bytes),
			folder ? '' : revision,
		];
	}

	#empty() {
		if (this.start) {
			return [empty('No more keys'), pager(this.place.linkTo({ prefix: this.path }))];
		}
		const undo = html`A deletion can be undone in the
			<a href=${link('history', { prefix: this.path })}>history</a>.`;
		if (this.path || this.place.revision || !session.viewer.root) {
			return empty('No keys here', undo);
		}
		return empty('The store is empty', html`Add a key here, or with <code>etcdctl put greeting hello</code>.
			${session.revision > session.overview.oldest_revision ? undo : nothing}`);
	}
}

function askForKey(prefix, place) {
	const moveToEnd = ({ target }) => target.setSelectionRange(target.value.length, target.value.length);
	confirm({
		title: 'New key',
		action: 'Continue',
		body: () => html`
			<label class="field">Key<input class="key" name="key" required autofocus .value=${printable(prefix)}
				spellcheck="false" @focus=${moveToEnd}></label>
			<p class="muted">Write other bytes as <code>\\xff</code>. You enter the value next.</p>`,
		run: (fields) => {
			const key = fromPrintable(fields.key);
			if (!mayWrite(ofKey(key)) || !mayRead(ofKey(key))) {
				throw new Error('The editor needs the permission to read and to write this key.');
			}
			location.hash = place.linkTo({ key });
		},
	});
}

function confirmDeletion(prefix) {
	confirm({
		title: prefix ? `Delete ${keyText(prefix)}` : 'Delete all keys',
		action: 'Delete',
		danger: true,
		typed: printable(prefix) || 'all keys',
		load: (signal) => call('inspect/children', { prefix, limit: 5 }, signal),
		body: ({ key_count: keys, data_bytes: bytes, children = [], next }) => html`
			<p>This deletes <b>${count(keys, 'key')}</b> with ${size(bytes)}, and those that are added until you
				confirm. Keys without a lease can be restored until the history is compacted.</p>
			<ul class="plain">
				${children.map(({ key }) => html`<li class="key">${keyText(key)}</li>`)}
				${next ? html`<li>…</li>` : nothing}
			</ul>`,
		run: async (fields, loaded, { repeated }) => {
			const { deleted } = await call('kv/deleterange', toRequest(ofPrefix(prefix)));
			// The number lacks the keys that an earlier attempt has deleted.
			return repeated || !deleted ? 'The keys are deleted.' : `${count(deleted, 'key')} deleted.`;
		},
	});
}

customElements.define('kv-folder', Folder);
