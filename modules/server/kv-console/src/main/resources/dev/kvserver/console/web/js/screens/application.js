/*
 * Work queues, caches and sessions. The parameters "queues", "caches" and "sessions" are prefixes, and "failed" is the
 * queue whose failed items are shown. "start" begins a page of the list that "list" names.
 */
import { html, nothing } from 'lit';
import { call } from '../core/api.js';
import { printable, printableName } from '../core/bytes.js';
import { count, integer, size, time } from '../core/format.js';
import { go, link } from '../core/route.js';
import { session } from '../core/session.js';
import * as data from '../data/application.js';
import { excerpt } from '../data/values.js';
import { Screen } from '../ui/component.js';
import { confirm } from '../ui/dialog.js';
import {
	ACTIONS, badge, button, bytesField, card, heading, keyLink, keyText, nothingFound, numeric, pager, table,
} from '../ui/parts.js';
import { EACH_REVISION, Query } from '../ui/query.js';

/** The application can begin to use a cache without a write. */
const VERSION = () => EACH_REVISION() + JSON.stringify(session.overview.application);

const RETRYING = 'Workers get each item again, and its attempts are counted from the start.';

class Application extends Screen {
	#lists = {
		queues: this.#query('queues', data.readWorkQueues),
		caches: this.#query('caches', data.readCaches),
		sessions: this.#query('sessions', data.readSessions),
		failed: this.#query('failed', ({ prefix, start }, signal) => prefix && data.readFailed(prefix, start, signal)),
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
		const { failed, caches } = this.parameters;
		const [{ prefix }] = data.locations('caches', caches);
		const other = data.mayClear({ prefix, name: '' }) ? button('Clear by name', () => clearNamed(prefix)) : nothing;
		const failedLink = (path) => link('application', { ...this.parameters, failed: path, start: undefined });
		return html`
			${heading(name ? `Application ${printableName(name)}` : 'Application', 'Work queues, caches and sessions.')}
			${this.#card('Queues', 'queues', ({ rows }) => queueTable(rows, failedLink))}
			${failed ? card('Failed items', this.#paged('failed', ({ items }) => failedTable(failed, items))) : nothing}
			${this.#card('Caches', 'caches', cacheTable, other)}
			${this.#card('Sessions', 'sessions', sessionTable)}`;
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

function queueTable(queues, failedLink) {
	const row = ({ name, path, queued, delayed, claimed, failed, unknownLevel }) => [
		html`<b class="key">${keyText(data.unescaped(name))}</b>
			${unknownLevel ? badge('warn', `unknown format level ${unknownLevel}`) : nothing}`,
		folderLink(path),
		...[queued, delayed, claimed].map((number) => integer(number)),
		failed > 0 ? html`<a href=${failedLink(path)}>${badge('bad', html`<u>${count(failed, 'item')}</u>`)}</a>` : '0',
		failed > 0 && data.mayRetry(path) ? button('Retry all', () => retryAll(path)) : '',
	];
	const numbers = ['Queued', 'Delayed', 'Of these in progress', 'Failed'].map(numeric);
	return queues.length > 0
		? table(['Name', 'Keys', ...numbers, ACTIONS], queues.map(row))
		: nothingFound('No queues', html`They come from <code>KvQueues</code>.`);
}

function failedTable(path, items) {
	const row = (item) => [
		keyLink(item.key),
		html`<span class="key">${excerpt(item.key, item.value)}</span>`,
		...(item.failure ? failureCells(item) : [html`<small>unknown</small>`, '', '']),
		html`<div class="actions">
			${data.mayRetry(path) ? button('Retry', () => retry(path, item)) : nothing}
			${data.mayDelete(path) ? button('Delete', () => deleteFailed(path, item), 'risky') : nothing}
		</div>`,
	];
	return items.length > 0
		? table(['Key', 'Value', 'Reason', 'Time', 'Instance', ACTIONS], items.map(row))
		: nothingFound('No failed items');
}

function failureCells({ key, failure: { lines, millis, instance } }) {
	const text = lines.map((line) => printable(line.replace(/^\t/, '  '))).join('\n');
	return [
		html`<details>
			<summary><span class="key">${excerpt(key, lines[0])}</span></summary>
			<div class="key trace" tabindex="0">${text}</div>
		</details>`,
		time(millis),
		html`<span class="key">${keyText(instance)}</span>`,
	];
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

function retry(path, item) {
	confirm({
		title: 'Retry a failed item',
		action: 'Retry',
		body: () => html`<p class="key">${keyText(item.key)}</p><p>${RETRYING}</p>`,
		async run() {
			if (!(await data.retry(path, item))) {
				throw new Error('The item has changed meanwhile, or is in the queue already.');
			}
			return 'The item is queued again.';
		},
	});
}

function deleteFailed(path, item) {
	confirm({
		title: 'Delete a failed item',
		action: 'Delete',
		danger: true,
		body: () => html`<p class="key">${keyText(item.key)}</p><p>No worker will get this item.</p>`,
		async run() {
			if (!(await data.deleteFailed(path, item))) {
				throw new Error('The item has changed meanwhile.');
			}
			return 'The item is deleted.';
		},
	});
}

function retryAll(path) {
	confirm({
		title: `Retry the failed items of ${keyText(path)}`,
		action: 'Retry',
		load: (signal) => call('inspect/children', { prefix: `${path}failed/`, limit: 1 }, signal),
		body: ({ key_count: total = 0 }) => html`<p>This queues ${count(total, 'item')}. ${RETRYING}</p>`,
		async run(fields, { revision, key_count: total = 0 }, { signal, report }) {
			let moved = 0;
			for await (const succeeded of data.retryAll(path, revision, signal)) {
				moved += Number(succeeded);
				report(`${integer(moved)} of ${integer(total)}`);
			}
			return `${integer(moved)} of ${count(total, 'item')} queued again.`;
		},
	});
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
