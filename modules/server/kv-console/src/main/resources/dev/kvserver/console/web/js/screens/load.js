/* What causes load and takes space below the parameter "prefix", slow requests, and watchers. */
import { html, nothing } from 'lit';
import { call } from '../core/api.js';
import { printableName } from '../core/bytes.js';
import { count, integer, latency, short, size, time } from '../core/format.js';
import { go, link } from '../core/route.js';
import { session } from '../core/session.js';
import { describe, ofRequest } from '../data/ranges.js';
import { Screen } from '../ui/component.js';
import {
	badge, bar, breadcrumbs, bytesField, card, empty, heading, keyText, needsRoot, numeric, table,
} from '../ui/parts.js';
import { EACH_REVISION, EACH_SECOND, Query } from '../ui/query.js';

const MAX_ROWS = 10;

/** Only so many pages of children are compared by size. */
const MAX_PAGES = 5;

class Load extends Screen {
	#load = new Query(this, {
		inputs: () => [...this.#place, session.viewer.root],
		version: EACH_SECOND,
		load: (prefix, separator, root, signal) => (root ? call('inspect/load', { prefix, separator }, signal) : {}),
	});

	#large = new Query(this, { inputs: () => this.#place, version: EACH_REVISION, load: largest });

	get #place() {
		return [this.parameters.prefix ?? '', this.parameters.separator ?? '/'];
	}

	render() {
		const [prefix, separator] = this.#place;
		const { root } = session.viewer;
		const ofRoot = (template) => (root ? this.#load.render(template) : needsRoot('The requests of others'));
		const change = (name) => (value) => go('load', { ...this.parameters, [name]: value });
		const summary = `Requests and watchers of ${printableName(session.overview.name)}. `
			+ 'Rates are estimated from samples of ten seconds.';
		const watcherCount = html`<span class="muted">${integer(this.#load.value?.watcher_count)}</span>`;
		return html`
			${heading('Load', summary, html`
				${bytesField('Prefix', prefix, 'all keys', change('prefix'))}
				${bytesField('Separator', separator, 'none', change('separator'))}`)}
			${prefix ? html`<p class="path"><a href=${this.#linkTo('')}>All keys</a>
				${breadcrumbs(prefix, separator, (each) => this.#linkTo(each))}</p>` : nothing}
			<div class="columns">
				${card('Hot prefixes', ofRoot(({ busy }) => this.#hot(busy)))}
				${card('Large prefixes', this.#large.render((found) => this.#sizes(found)))}
			</div>
			${card('Watchers', ofRoot(watchers), root ? watcherCount : nothing)}
			${card('Slow requests', ofRoot(slowRequests))}`;
	}

	#linkTo(prefix) {
		return link('load', { ...this.parameters, prefix });
	}

	#name({ key = '', folder }) {
		return html`<a class="key" href=${folder ? this.#linkTo(key) : link('keys', { key })}>${keyText(key)}</a>`;
	}

	#hot(busy) {
		if (!busy) {
			return empty('No requests', 'The server only takes samples while this page is open.');
		}
		const rate = (child) => (child.read_rate ?? 0) + (child.write_rate ?? 0);
		const columns = ['Prefix', 'Share', numeric('Reads/s'), numeric('Writes/s'), numeric('Bytes/s')];
		return table(columns, busy.slice(0, MAX_ROWS).map((child) => [
			this.#name(child),
			bar(rate(child) / rate(busy[0])),
			short(child.read_rate),
			short(child.write_rate),
			size(child.byte_rate),
		]));
	}

	#sizes({ children, bytes, compared, complete }) {
		if (children.length === 0) {
			return empty('No keys');
		}
		const rows = children.map((child) => [
			this.#name(child),
			bar(child.data_bytes / bytes),
			integer(child.key_count),
			size(child.data_bytes),
		]);
		const note = html`<p class="more">Among the first ${integer(compared)} entries of this prefix.</p>`;
		return html`${table(['Prefix', 'Share', numeric('Keys'), numeric('Size')], rows)}${complete ? nothing : note}`;
	}
}

async function largest(prefix, separator, signal) {
	const all = [];
	let page;
	for (let i = 0; i < MAX_PAGES && (!page || page.next); i++) {
		page = await call('inspect/children', { prefix, separator, start: page?.next }, signal);
		all.push(...(page.children ?? []));
	}
	const children = all.toSorted((a, b) => b.data_bytes - a.data_bytes).slice(0, MAX_ROWS);
	return { children, bytes: page.data_bytes, compared: all.length, complete: !page.next };
}

function watchers({ watchers: list, watcher_count: number }) {
	if (!list) {
		return empty('Nobody watches');
	}
	const rows = list.map((watcher) => [
		html`<span class="key">${describe(ofRequest(watcher))}</span>`,
		watcher.client ? html`<code>${watcher.client}</code>` : html`<span class="muted">this application</span>`,
		printableName(watcher.user) || '–',
		watcher.lag ? badge('warn', count(watcher.lag, 'revision')) : html`<span class="muted">none</span>`,
	]);
	const rest = number - list.length;
	return html`${table(['Range', 'Client', 'User', numeric('Lag')], rows)}
		${rest > 0 ? html`<p class="more">and ${count(rest, 'more watcher')} with no greater lag</p>` : nothing}`;
}

function slowRequests({ slow }) {
	if (!slow) {
		return empty('No request was slow', 'This lists the requests that the server logs as slow.');
	}
	return table(['Time', numeric('Duration'), 'Request'], slow.map((request) => [
		time(request.time_millis),
		latency(request.duration_micros),
		html`<span class="key">${request.description}</span>
			${request.other_count ? html`<small>and ${count(request.other_count, 'other')}</small>` : nothing}`,
	]));
}

customElements.define('kv-load', Load);
