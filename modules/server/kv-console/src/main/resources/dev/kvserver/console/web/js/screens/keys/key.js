import { html, nothing } from 'lit';
import { hex, integer, size } from '../../core/format.js';
import { link } from '../../core/route.js';
import { readKey, write } from '../../data/keys.js';
import { mayWrite, ofKey } from '../../data/ranges.js';
import { Component } from '../../ui/component.js';
import { confirm } from '../../ui/dialog.js';
import '../../ui/lease.js';
import { breadcrumbs, button, facts, keyText, tabs } from '../../ui/parts.js';
import { EACH_REVISION, Query } from '../../ui/query.js';
import './value.js';
import './versions.js';

/** One key: what is known about it, and its value or its versions. */
class Key extends Component {
	static properties = { key: {}, view: {}, place: {} };

	#stored = new Query(this, {
		inputs: () => [this.key, this.place.revision],
		version: EACH_REVISION,
		load: async (key, revision, signal) => ({ kv: await readKey(key, revision, signal) }),
	});

	render() {
		const { key, place } = this;
		const kv = this.#stored.value?.kv;
		const editable = !place.revision && mayWrite(ofKey(key));
		return html`<header>
				<h2>${breadcrumbs(key, place.separator, (prefix) => place.linkTo({ prefix }))}</h2>
				<div class="actions">
					${kv && editable ? button('Delete', () => confirmDeletion(kv), 'risky') : nothing}
				</div>
			</header>
			${this.#stored.render(() => this.#content(kv, editable))}`;
	}

	#content(kv, editable) {
		const { key, place } = this;
		const versions = this.view === 'versions';
		return html`
			${kv ? summary(kv) : nothing}
			${tabs([
				['Value', place.linkTo({ key }), !versions],
				['Versions', place.linkTo({ key, view: 'versions' }), versions],
			])}
			${versions
				? html`<kv-versions .key=${key}></kv-versions>`
				: html`<kv-value .key=${key} .stored=${kv} .editable=${editable}></kv-value>`}`;
	}
}

function summary(kv) {
	return facts({
		'Size of the value': size(kv.value.length),
		Version: integer(kv.version),
		'Changed in revision': kv.mod_revision,
		'Created in revision': kv.create_revision,
		Lease: kv.lease && html`<a class="id" href=${link('leases', { first: kv.lease })}>${hex(kv.lease)}</a>`,
		'Time left': kv.lease && html`<kv-time-left .lease=${kv.lease}></kv-time-left>`,
	});
}

function confirmDeletion(before) {
	confirm({
		title: `Delete ${keyText(before.key)}`,
		action: 'Delete',
		danger: true,
		wide: true,
		body: () => html`<kv-difference .key=${before.key} .before=${before.value}></kv-difference>`,
		run: async () => {
			if (!(await write([{ key: before.key, before }]))) {
				throw new Error('Someone else has changed this key meanwhile, so it was not deleted.');
			}
			return 'The key is deleted.';
		},
	});
}

customElements.define('kv-key', Key);
