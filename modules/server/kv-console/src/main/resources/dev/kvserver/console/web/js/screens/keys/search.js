import { html, nothing } from 'lit';
import { count, integer, size } from '../../core/format.js';
import { search } from '../../data/search.js';
import { Component } from '../../ui/component.js';
import { keyText, nothingFound } from '../../ui/parts.js';
import { EACH_ACTION, Query } from '../../ui/query.js';

const MAX_MATCHES = 200;

/** The keys that contain a text, in the place of the tree. */
class Search extends Component {
	static properties = { text: {}, inValues: {}, place: {}, selected: {} };

	#found = new Query(this, {
		inputs: () => [this.text, this.inValues],
		version: EACH_ACTION,
		load: (text, inValues, signal) => search({ text, in_values: inValues }, MAX_MATCHES, signal),
	});

	render() {
		return this.#found.render(({ matches, next }) => {
			if (matches.length === 0) {
				return nothingFound('No key matches', 'The search is for plain text. It ignores the case of A to Z.');
			}
			const summary = next ? `The first ${integer(MAX_MATCHES)} keys` : count(matches.length, 'key');
			return html`<p class="more" role="status">${summary}</p>
				<div class="matches">${matches.map((match) => this.#match(match))}</div>`;
		});
	}

	#match({ key, value_bytes: bytes }) {
		return html`<a href=${this.place.linkTo({ key })} aria-current=${key === this.selected ? 'true' : nothing}>
			<span class="key">${keyText(key)}</span><small>${size(bytes)}</small>
		</a>`;
	}
}

customElements.define('kv-search', Search);
