/*
 * The tree, and beside it the selected folder or key. The parameters are "prefix" or "key" for the selection, "view"
 * for the tab of a key, "revision", "separator", and "search" with "values".
 */
import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { go, link, revisionOf } from '../core/route.js';
import { session } from '../core/session.js';
import { revisionBeforeGap } from '../data/revisions.js';
import { Screen } from '../ui/component.js';
import { bytesField, heading, notice } from '../ui/parts.js';
import { Query } from '../ui/query.js';
import './keys/folder.js';
import './keys/key.js';
import './keys/search.js';
import './keys/tree.js';

class Keys extends Screen {
	#checked = new Query(this, {
		inputs: () => [revisionOf(this.parameters.revision), this.#readablePrefix],
		version: () => `${session.overview.oldest_revision} ${revisionOf(this.parameters.revision) > session.revision}`,
		load: async (revision, prefix, signal) => ({
			beforeGap: revision && await revisionBeforeGap(revision, prefix, signal),
		}),
	});

	/** Whether the selected key has changed, and was not shown yet. */
	#reveal = false;

	get #readablePrefix() {
		const { key, prefix = '' } = this.parameters;
		return session.overview.key_count < 0 ? key ?? prefix : '';
	}

	render() {
		const { separator = '/', revision: typed } = this.parameters;
		const revision = revisionOf(typed);
		const place = { separator, revision, linkTo: (target) => link('keys', { ...this.#kept(), ...target }) };
		return html`
			${heading('Keys', 'Counts follow each change. Sizes include the names of keys.', html`
				${session.overview.key_count < 0 ? this.#prefixField() : nothing}
				${bytesField('Separator', separator, 'none', (next) => this.#change({ separator: next }))}
				${bytesField('Revision', typed, 'current', (next) => this.#change({ revision: next || undefined }))}`)}
			${typed && !revision ? notice('warn', 'A revision is a number from 1 on. This is the present.') : nothing}
			${revision ? this.#past(place) : this.#split(place)}`;
	}

	/** On a narrow screen, the selected key is below the tree, and has to be brought into view. */
	updated(changed) {
		const { key } = this.parameters;
		const selected = changed.has('parameters') && key && key !== changed.get('parameters')?.key;
		this.#reveal = Boolean(key) && (this.#reveal || selected);
		const [side, detail] = this.querySelectorAll('.split > section');
		if (this.#reveal && detail) {
			this.#reveal = false;
			if (detail.offsetTop > side.offsetTop + side.offsetHeight) {
				detail.scrollIntoView();
			}
		}
	}

	#split(place) {
		return html`<div class="split">
			<section class="card side">${place.revision ? nothing : this.#finder()}${this.#list(place)}</section>
			<section class="card detail">${this.#detail(place)}</section>
		</div>`;
	}

	/** A guard refuses the root of the tree and does not tell what it allows, so the user has to name a folder. */
	#prefixField() {
		const open = (prefix) => go('keys', { ...this.#kept(), prefix });
		return bytesField('Prefix', this.parameters.prefix, 'none', open);
	}

	#past(place) {
		const linkTo = (revision, text) => html`<a href=${link('keys', { ...this.parameters, revision })}>${text}</a>`;
		const present = linkTo(undefined, 'Show the present');
		const skipped = (before) => notice('warn', html`
			<span>A restart has skipped revision ${place.revision}, so the store never had it.</span>
			${linkTo(before, `Show revision ${before}, before the gap`)}${present}`);
		const shown = () => [notice('info', html`
			<span>This is the store at revision ${place.revision}. The current one is ${session.revision}.</span>
			${present}`), this.#split(place)];
		return html`${this.#checked.render(({ beforeGap }) => (beforeGap ? skipped(beforeGap) : shown()))}
			${this.#checked.error ? html`<p>${present}</p>` : nothing}`;
	}

	#finder() {
		const { search, values } = this.parameters;
		const toggle = (event) => this.#change({ values: event.target.checked ? 'yes' : undefined });
		return html`<div class="finder">
			${bytesField('Search', search, 'Search keys', (next) => this.#change({ search: next || undefined }))}
			<label><input type="checkbox" .checked=${Boolean(values)} @change=${toggle}> and values</label>
		</div>`;
	}

	#list(place) {
		const { key, prefix = '', search, values } = this.parameters;
		if (search && !place.revision) {
			return html`
				<kv-search .text=${search} .inValues=${Boolean(values)} .place=${place} .selected=${key}></kv-search>`;
		}
		return html`<kv-tree .place=${place} .selected=${key ?? prefix} .folder=${!key}></kv-tree>`;
	}

	#detail(place) {
		const { key, prefix = '', view, start } = this.parameters;
		return key
			? keyed(key, html`<kv-key .key=${key} .view=${view} .place=${place}></kv-key>`)
			: html`<kv-folder .path=${prefix} .start=${start} .place=${place}></kv-folder>`;
	}

	#change(changes) {
		go('keys', { ...this.parameters, start: undefined, ...changes });
	}

	/** The parameters that stay when the selection changes. */
	#kept() {
		const { revision, separator, search, values } = this.parameters;
		return { revision, separator, search, values };
	}
}

customElements.define('kv-keys', Keys);
