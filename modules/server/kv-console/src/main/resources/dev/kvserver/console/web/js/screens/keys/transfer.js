/* The dialogs for the export and the import of a prefix. */
import { html, nothing } from 'lit';
import { fromPrintable, printable } from '../../core/bytes.js';
import { count, size } from '../../core/format.js';
import { readExport, replacePrefix, writeExport } from '../../data/export-file.js';
import { readPrefix, requireFit } from '../../data/keys.js';
import { planImport } from '../../data/plans.js';
import { looksSecret } from '../../data/values.js';
import { confirm } from '../../ui/dialog.js';
import { download, keyList, keyText, notice } from '../../ui/parts.js';
import { confirmPlan } from '../../ui/plan-dialog.js';

const SHOWN = 10;
const PARTIAL = 'This file is partial: a limit has cut it short. To get all keys, write it without --limit.';
const VALUELESS = 'All values in this file are empty. If it was written with --keys-only, cancel, and write it again '
	+ 'without that option.';

export function confirmExport(prefix, revision) {
	confirm({
		title: `Export ${keyText(prefix) || 'all keys'}`,
		action: 'Download',
		load: (signal) => readPrefix(prefix, revision, signal),
		body: (kvs) => html`
			<p>The file has ${count(kvs.length, 'key')} of one revision, with
				${size(kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0))}, as JSON.</p>
			${keyList(kvs.map(({ key }) => key), SHOWN)}
			${leaseNotice(kvs.filter(({ lease }) => lease).length)}
			${kvs.some(({ key, value }) => looksSecret(key, value))
				? notice('warn', 'Some values look like secrets. The file is not encrypted.') : nothing}`,
		run: (fields, kvs) => {
			const name = prefix.replace(/\W+/g, ' ').trim().replaceAll(' ', '-').slice(0, 80) || 'keys';
			download(`${name}.json`, [writeExport(prefix, kvs)]);
		},
	});
}

function leaseNotice(number) {
	return number > 0 ? notice('warn', `An import will skip ${count(number, 'key')} with a lease.`) : nothing;
}

export function confirmImport() {
	confirm({
		title: 'Import',
		action: 'Preview',
		body: () => html`
			<p>Choose an export of the console, or the output of <code>etcdctl get -w json</code>. Keys that the file
				lacks stay.</p>
			<label class="field">File<input type="file" name="file" accept=".json" required></label>
			<label class="field">Prefix to replace<input class="key" name="from" placeholder="that of the file"
				spellcheck="false"></label>
			<label class="field">Other prefix<input class="key" name="to" placeholder="the same"
				spellcheck="false"></label>`,
		run: async (fields) => {
			requireFit(fields.file.size);
			const file = new Uint8Array(await fields.file.arrayBuffer());
			const { prefix, entries, partial, valueless } = readExport(file);
			const from = fromPrintable(fields.from) || prefix;
			const to = fromPrintable(fields.to) || from;
			const moved = replacePrefix(entries, from, to);
			confirmPlan({
				title: to ? `Import into ${printable(to)}` : 'Import',
				action: 'Import',
				remarks: [
					partial ? notice('warn', PARTIAL) : nothing,
					valueless ? notice('warn', VALUELESS) : nothing,
					from === to ? nothing : replacement(from, to),
				],
				choice: valueless ? 'Also empty the keys that have a value' : undefined,
				load: async (signal, chosen) => {
					const plan = await planImport(moved, signal);
					return valueless && !chosen ? plan.map(keepValue) : plan;
				},
			});
		},
	});
}

function keepValue(change) {
	return change.before ? { ...change, skipped: change.skipped ?? 'has a value' } : change;
}

function replacement(from, to) {
	const [old, next] = [from, to].map((prefix) => html`<code>${keyText(prefix)}</code>`);
	return from ? html`<p>In each key, ${next} replaces ${old}.</p>` : html`<p>Each key gets the prefix ${next}.</p>`;
}
