/*
 * Caches, sessions and jobs. The parameters "caches", "sessions" and "jobs" are prefixes. "start" begins a page of the
 * list that "list" names.
 */
import { html, nothing } from 'lit';
import { printableName } from '../core/bytes.js';
import { integer, size } from '../core/format.js';
import { go, link } from '../core/route.js';
import { session } from '../core/session.js';
import * as data from '../data/application.js';
import { readJobs } from '../data/jobs.js';
import { Screen } from '../ui/component.js';
import { confirm } from '../ui/dialog.js';
import {
	ACTIONS, button, bytesField, card, heading, keyText, nothingFound, numeric, pager, table,
} from '../ui/parts.js';
import { EACH_REVISION, Query } from '../ui/query.js';
import { jobTable } from './jobs.js';

/** The application can begin to use a cache without a write. */
const VERSION = () => EACH_REVISION() + JSON.stringify(session.overview.application);

class Application extends Screen {
	#lists = {
		caches: this.#query('caches', data.readCaches),
		sessions: this.#query('sessions', data.readSessions),
		jobs: this.#query('jobs', readJobs),
	};

	#query(list, read) {
		return new Query(this, {
			inputs: () => [this.parameters[list], this.#start(list)],
			version: VERSION,
			load: (prefix, start, signal) => read({ prefix, start }, signal),
		});
	}

	#start(list) {
		return this.parameters.list === list ? this.parameters.start : undefined;
	}

	render() {
		const name = session.overview.application?.name;
		const { caches } = this.parameters;
		const [{ prefix }] = data.locations('caches', caches);
		const other = data.mayClear({ prefix, name: '' }) ? button('Clear by name', () => clearNamed(prefix)) : nothing;
		return html`
			${heading(name ? `Application ${printableName(name)}` : 'Application', 'Caches, sessions and jobs.')}
			${this.#card('Caches', 'caches', cacheTable, other)}
			${this.#card('Sessions', 'sessions', sessionTable)}
			${this.#card('Jobs', 'jobs', jobTable)}`;
	}

	#card(title, list, template, action = nothing) {
		const change = (prefix) => go('application', { ...this.parameters, [list]: prefix, start: undefined });
		const field = bytesField('Prefix', this.parameters[list], 'automatic', change);
		return card(title, this.#paged(list, template), html`${action}${field}`);
	}

	#paged(list, template) {
		const page = (start) => link('application', { ...this.parameters, list, start });
		return this.#lists[list].render((value) => html`
			${template(value)}${pager(this.#start(list) && page(undefined), value.next && page(value.next))}`);
	}
}

function folderLink(prefix) {
	return html`<a class="key" href=${link('keys', { prefix })}>${keyText(prefix)}</a>`;
}

function cacheTable({ rows }) {
	const row = (cache) => [
		html`<b class="key">${cacheName(cache)}</b>`,
		cache.key_count ? folderLink(cache.path) : html`<small>none in the store</small>`,
		integer(cache.key_count),
		size(cache.data_bytes),
		data.mayClear(cache) ? button('Clear', () => clear(cache), 'risky') : '',
	];
	return rows.length > 0
		? table(['Name', 'Keys', numeric('Shared values'), numeric('Size'), ACTIONS], rows.map(row))
		: nothingFound('No caches', 'A cache is listed if this instance has used it, or if it has shared values.');
}

function cacheName({ name }) {
	return keyText(data.unescaped(name.replaceAll('+', ' ')));
}

function sessionTable({ rows }) {
	const row = (each) => [folderLink(each.path), integer(each.key_count), size(each.data_bytes)];
	return rows.length > 0
		? table(['Keys', numeric('Sessions'), numeric('Size')], rows.map(row))
		: nothingFound('No sessions', html`They come from <code>kv-spring-session</code>.`);
}

function clear(cache) {
	confirmClear(`Clear ${cacheName(cache)}`, nothing, () => cache);
}

/** For a local cache that only other instances use. */
function clearNamed(prefix) {
	const field = html`<label class="field">Name<input name="name" required autocomplete="off"></label>`;
	confirmClear(`Clear a cache in ${keyText(prefix)}`, field, ({ name }) => ({ prefix, name: data.storedName(name) }));
}

function confirmClear(title, field, cacheOf) {
	confirm({
		title,
		action: 'Clear',
		danger: true,
		body: () => html`${field}<p>All instances drop its entries, and load them again when they need them.</p>`,
		run: (fields) => data.clear(cacheOf(fields)).then(() => 'The cache is cleared.'),
	});
}

customElements.define('kv-application', Application);
