/* The dialogs for the export and the import of a prefix. */
import { html, nothing } from 'lit';
import { fromPrintable, printable } from '../../core/bytes.js';
import { count, size } from '../../core/format.js';
import { readExport, writeExport } from '../../data/export-file.js';
import { readPrefix, requireFit } from '../../data/keys.js';
import { planImport } from '../../data/plans.js';
import { looksSecret } from '../../data/values.js';
import { confirm } from '../../ui/dialog.js';
import { download, keyList, keyText, notice } from '../../ui/parts.js';
import { confirmPlan } from '../../ui/plan-dialog.js';

const SHOWN = 10;

export function confirmExport(prefix, revision) {
	confirm({
		title: `Export ${keyText(prefix) || 'all keys'}`,
		action: 'Download',
		load: (signal) => readPrefix(prefix, revision, signal),
		body: (kvs) => html`
			<p>The file has ${count(kvs.length, 'key')} of one revision, with
				${size(kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0))}, as JSON.</p>
			${keyList(kvs.map(({ key }) => key), SHOWN)}
			${kvs.some(({ key, value }) => looksSecret(key, value))
				? notice('warn', 'Some values look like secrets. The file is not encrypted.') : nothing}`,
		run: (fields, kvs) => {
			const name = prefix.replace(/\W+/g, ' ').trim().replaceAll(' ', '-').slice(0, 80) || 'keys';
			download(`${name}.json`, [writeExport(prefix, kvs)]);
		},
	});
}

export function confirmImport() {
	confirm({
		title: 'Import',
		action: 'Preview',
		body: () => html`
			<p>Choose an export of the console, or the output of <code>etcdctl get -w json</code>. Keys that the file
				lacks stay.</p>
			<label class="field">File<input type="file" name="file" accept=".json" required></label>
			<label class="field">Other prefix<input class="key" name="prefix" placeholder="that of the file"
				spellcheck="false"></label>`,
		run: async (fields) => {
			requireFit(fields.file.size);
			const { prefix, entries } = readExport(await fields.file.text());
			const target = fromPrintable(fields.prefix) || prefix;
			const moved = entries.map((entry) => ({ ...entry, key: target + entry.key.slice(prefix.length) }));
			const title = target ? `Import into ${printable(target)}` : 'Import';
			confirmPlan({ title, action: 'Import', load: (signal) => planImport(moved, signal) });
		},
	});
}
