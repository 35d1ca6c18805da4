/*
 * The registered instances of services. As in etcd's Go package "naming", an instance is a key with a lease, whose
 * value is JSON with the field "Addr". The parameters are "prefix" and "start".
 */
import { html, nothing } from 'lit';
import { fromText, printableName, toText } from '../core/bytes.js';
import { count } from '../core/format.js';
import { go, link } from '../core/route.js';
import { readKeys } from '../data/keys.js';
import { search } from '../data/search.js';
import { excerpt } from '../data/values.js';
import { Screen } from '../ui/component.js';
import '../ui/lease.js';
import { badge, bytesField, heading, keyText, nothingFound, pager, table } from '../ui/parts.js';
import { EACH_REVISION, Query } from '../ui/query.js';

const PAGE = 50;

class Services extends Screen {
	#page = new Query(this, {
		inputs: () => [this.parameters.prefix, this.parameters.start],
		version: EACH_REVISION,
		load: async (prefix, start, signal) => {
			const request = { prefix, start, text: '"Addr"', in_values: true, among: 'LEASED' };
			const { matches, next } = await search(request, PAGE, signal);
			const instances = [...(await readKeys(matches, undefined, signal)).values()].flatMap(instanceOf);
			return { services: [...Map.groupBy(instances, ({ service }) => service)], next };
		},
	});

	render() {
		const { prefix, start } = this.parameters;
		return html`
			${heading('Services', 'An instance is listed while its lease is renewed.',
				bytesField('Prefix', prefix, 'all keys', (next) => go('services', { prefix: next })))}
			${this.#page.render(({ services, next }) => html`<section class="card">
				${list(services)}
				${pager(start && link('services', { prefix }), next && link('services', { prefix, start: next }))}
			</section>`)}`;
	}
}

function list(services) {
	if (services.length === 0) {
		return nothingFound('No service is registered',
			html`An application registers itself with <code>kv.registration.enabled=true</code>.`);
	}
	return table(['Service', 'Address', 'Metadata', 'Time left'], services.flatMap(rows));
}

/** Returns a list that is empty for other values. */
function instanceOf({ key, value, lease }) {
	try {
		const { Addr: address, Metadata: metadata } = JSON.parse(toText(value));
		const service = key.slice(0, Math.max(0, key.lastIndexOf('/')));
		const fields = typeof metadata === 'object' ? Object.entries(metadata ?? {}) : [];
		return typeof address === 'string' && lease ? [{ key, lease, service, address, metadata: fields }] : [];
	} catch {
		return [];
	}
}

function rows([service, instances]) {
	const name = html`<span class="first"><span class="key">${keyText(service)}</span>
		<small>${count(instances.length, 'instance')}</small></span>`;
	return instances.map(({ key, lease, address, metadata }, i) => [
		i === 0 ? name : nothing,
		html`<a class="key" href=${link('keys', { key })}>${printableName(address)}</a>`,
		html`<span class="tags">${metadata.map(tag)}</span>`,
		html`<kv-time-left .lease=${lease}></kv-time-left>`,
	]);
}

function tag([field, value]) {
	const text = typeof value === 'string' ? value : JSON.stringify(value);
	return badge('', `${printableName(field)}=${excerpt(field, fromText(text))}`);
}

customElements.define('kv-services', Services);
