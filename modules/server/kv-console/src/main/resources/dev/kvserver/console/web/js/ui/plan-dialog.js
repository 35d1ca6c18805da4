/* The dialogs that show a plan, and then write it. */
import { html, nothing } from 'lit';
import { count, integer } from '../core/format.js';
import { transactions } from '../data/keys.js';
import { planUndo, writePlanned } from '../data/plans.js';
import { confirm } from './dialog.js';
import './difference.js';
import { badge, keyText, moreKeys, notice } from './parts.js';

const LIST = new Intl.ListFormat('en-GB');
const MAX_ROWS = 200;

/** What a plan can do with a key. Not all rows are shown, so what the user least expects comes first. */
const SKIP = { verb: 'skip', tone: '', rank: 0 };
const DELETE = { verb: 'delete', tone: 'bad', rank: 1 };
const CHANGE = { verb: 'change', tone: 'info', rank: 2 };
const CREATE = { verb: 'create', tone: 'good', rank: 2 };

/** Plans with fewer changes show their differences at once. */
const MAX_OPEN = 3;

/** Offers to undo changes; see planUndo(). The action is the label of the button that confirms it. */
export function confirmUndo(action, title, changes) {
	const load = (signal, onlyMissing) => planUndo({ ...changes, onlyMissing }, signal);
	confirmPlan({ title, action, load, choice: changes.exact ? undefined : 'Only missing keys' });
}

/** Offers to write the plan that "load" returns. The "remarks" are shown above it. */
export function confirmPlan({ title, action, load, choice, remarks = nothing }) {
	const ready = (plan) => wanted(plan).length > 0;
	confirm({ title, action, load, choice, wide: true, body: (plan) => [remarks, body(plan)], run, ready });
}

function wanted(plan) {
	return plan.filter((change) => !change.skipped);
}

function body(plan) {
	const changes = wanted(plan);
	const parts = transactions(changes).length;
	const effects = [...Map.groupBy(changes, (change) => effectOf(change).verb)]
		.map(([verb, each]) => `${verb}s ${count(each.length, 'key')}`);
	const summary = `This ${LIST.format(effects)}${parts > 1 ? '' : ', in one transaction'}. `
		+ 'It stops if someone else changes one of them first.';
	const warning = 'This is too much for one transaction, so it is not atomic. '
		+ `Clients can see the states between its ${integer(parts)} transactions.`;
	return html`
		<p>${changes.length > 0 ? summary : 'There is nothing to change.'}
			${plan.length > changes.length ? `It skips ${count(plan.length - changes.length, 'key')}.` : nothing}</p>
		${parts > 1 ? notice('warn', warning) : nothing}
		${plan.length > 0 ? rows(plan) : nothing}`;
}

function effectOf({ before, after, skipped }) {
	if (skipped) {
		return SKIP;
	}
	if (after === undefined) {
		return DELETE;
	}
	return before ? CHANGE : CREATE;
}

function rows(plan) {
	const shown = plan.toSorted((a, b) => effectOf(a).rank - effectOf(b).rank).slice(0, MAX_ROWS);
	return html`<div class="changes framed">
		${shown.map((change) => row(change, plan.length <= MAX_OPEN))}
		${moreKeys(plan.length - shown.length)}
	</div>`;
}

function row(change, open) {
	const { key, before, after, skipped } = change;
	const { tone, verb } = effectOf(change);
	return html`<kv-disclosure .open=${open}
		.summary=${html`${badge(tone, verb)}<span class="key">${keyText(key)}</span><small>${skipped}</small>`}
		.content=${html`<kv-difference .key=${key} .before=${before?.value} .after=${after}></kv-difference>`}
	></kv-disclosure>`;
}

async function run(fields, plan, { signal, report }) {
	const changes = wanted(plan);
	let written = 0;
	try {
		for (const transaction of transactions(changes)) {
			written += await writePlanned(transaction, signal);
			report(`${integer(written)} of ${count(changes.length, 'key')}`);
		}
	} catch (error) {
		const done = `${integer(written)} of ${count(changes.length, 'key')} were written.`;
		const reason = signal.aborted ? 'The rest was canceled.' : error.message;
		throw written > 0 ? new Error(`${done} ${reason}`) : error;
	}
	const expired = written < changes.length ? ` ${count(changes.length - written, 'key')} expired meanwhile.` : '';
	return `${count(written, 'key')} written.${expired}`;
}
