/* The keys that an application imports. The parameters are "application", "profiles", "prefix" and "format". */
import { html, nothing } from 'lit';
import { call } from '../core/api.js';
import { fromText } from '../core/bytes.js';
import { integer } from '../core/format.js';
import { go, link } from '../core/route.js';
import { session } from '../core/session.js';
import { readConfiguration } from '../data/configuration.js';
import { excerpt } from '../data/values.js';
import { Screen } from '../ui/component.js';
import {
	bytesField, card, choice, heading, keyLink, keyText, nothingFound, numeric, shellWord, table, tabs,
} from '../ui/parts.js';
import { EACH_REVISION, Query } from '../ui/query.js';

const FORMATS = { 'key-value': 'key-value', yaml: 'yaml', properties: 'properties', files: 'files' };
const EXAMPLES = {
	'key-value': '/greeting hello',
	yaml: "/data 'greeting: hello'",
	properties: '/data greeting=hello',
	files: '.properties greeting=hello',
};
const MAX_ROWS = 1000;

class Configuration extends Screen {
	#result = new Query(this, {
		inputs: () => Object.values(this.#settings),
		version: EACH_REVISION,
		load: async (wanted, profiles, prefix, format, signal) => {
			const known = await applications(prefix, format, signal);
			const application = wanted ?? known[0];
			const named = profiles.split(',').map((profile) => profile.trim()).filter(Boolean);
			const active = named.length > 0 ? named : ['default'];
			const sources = await readConfiguration({ prefix, application, profiles: active, format }, signal);
			return { known, application, sources };
		},
	});

	get #settings() {
		const { application, profiles = '', prefix = 'config/', format } = { ...ownSettings(), ...this.parameters };
		return { application, profiles, prefix, format: Object.hasOwn(FORMATS, format) ? format : 'key-value' };
	}

	render() {
		const { profiles, prefix, format } = this.#settings;
		const { known = [], application = this.#settings.application } = this.#result.value ?? {};
		const change = (name) => (value) => go('configuration', { ...this.parameters, [name]: value });
		const summary = html`The keys that an application reads with <code>spring.config.import=kv:</code>. Apart from
			log levels, it only uses the properties in <code>kv.config.allow</code>.`;
		const tab = (name) => {
			const url = link('configuration', { ...this.parameters, application: name });
			return [keyText(name), url, name === application];
		};
		return html`
			${heading('Configuration', summary, html`
				${bytesField('Application', application, 'its name', change('application'))}
				${bytesField('Profiles', profiles, 'default', change('profiles'))}
				${bytesField('Prefix', prefix, 'none', change('prefix'))}
				${choice('Format', FORMATS, format, change('format'))}`)}
			${known.some((name) => name !== application) ? tabs(known.map(tab), 'Applications') : nothing}
			${this.#result.render(({ sources }) => html`
				<div class="columns uneven">
					${keysCard(sources, example(prefix, application, format))}${sourcesCard(sources)}
				</div>`)}`;
	}
}

/** The settings of the application that serves the console, if one does. */
function ownSettings() {
	const own = session.overview.application;
	return own && {
		application: own.name && fromText(own.name),
		profiles: fromText(own.profiles?.join(',') ?? ''),
		prefix: own.config_format ? fromText(own.config_prefix ?? '') : undefined,
		format: own.config_format,
	};
}

/** The names that have configuration of their own. In the names of files, a profile cannot be told from a name. */
async function applications(prefix, format, signal) {
	const separator = format === 'files' ? '.' : '/';
	const { children = [] } = await call('inspect/children', { prefix, separator, limit: 100 }, signal);
	const names = children.filter(({ folder }) => folder).map(({ key }) => key.slice(prefix.length, -1).split(',')[0]);
	return [...new Set(names)].filter((name) => name && !/^application(-|$)/.test(name));
}

/** A key and a value that this application would import. All applications import those of the name "application". */
function example(prefix, application, format) {
	return shellWord(prefix + (application || 'application')) + EXAMPLES[format];
}

function keysCard(sources, put) {
	const all = sources.flatMap(({ kvs }) => kvs);
	const row = ({ key, value }) => [keyLink(key), html`<span class="key">${excerpt(key, value)}</span>`];
	const content = all.length > 0
		? table(['Key', 'Value'], all.slice(0, MAX_ROWS).map(row))
		: nothingFound('Nothing would be imported', html`Try <code>etcdctl put ${put}</code>.`);
	return card('Keys', content, all.length > MAX_ROWS ? `The first ${integer(MAX_ROWS)}` : nothing);
}

function sourcesCard(sources) {
	const row = ({ prefix, kvs }) => [
		html`<a class="key" href=${link('keys', { prefix })}>${keyText(prefix)}</a>`,
		integer(kvs.length),
	];
	return card('Sources, the strongest first', table(['Prefix', numeric('Keys')], sources.map(row)));
}

customElements.define('kv-configuration', Configuration);
