/* The element <kv-difference>, and one that first reads the two values. */
import { html, nothing } from 'lit';
import { printableName, toHex } from '../core/bytes.js';
import { count } from '../core/format.js';
import { readKey } from '../data/keys.js';
import { display, formatOf, indentJson, isCompactJson, looksSecret } from '../data/values.js';
import { Component } from './component.js';
import { Query } from './query.js';

const CONTEXT_LINES = 3;
const CONTEXT_CHARACTERS = 200;
const MAX_LINE_LENGTH = 2000;

/** For each run of removed or added lines. */
const MAX_LINES = 1000;

/** The search for the shortest difference takes quadratic time, and also the edits times the lines that repeat. */
const MAX_EDITS = 1000;
const MAX_MISMATCHES = MAX_EDITS ** 2 / 2;
const MAX_MATCHES = 10_000_000;

/** A word or a number, a run of blanks, or any other character. */
const TOKEN = /[\p{L}\p{M}\p{N}_]+|[ \t]+|./gsu;

/**
 * Shows the changed lines between the values "before" and "after" of a key. Either can be undefined. Compact JSON is
 * indented, unless "exact" is set.
 */
class Difference extends Component {
	static properties = { key: {}, before: {}, after: {}, exact: {}, revealed: {} };

	#lines = new Query(this, { inputs: () => [this.key, this.before, this.after, this.exact], load: compare });

	render() {
		if (!this.revealed && (looksSecret(this.key, this.before) || looksSecret(this.key, this.after))) {
			return masked(() => (this.revealed = true));
		}
		return this.#lines.render((lines) => html`<div class="difference" tabindex="0">${lines.map(row)}</div>`);
	}
}

/** Shows what a revision has done to a key. */
class Change extends Component {
	static properties = { key: {}, revision: {}, first: {} };

	#values = new Query(this, {
		inputs: () => [this.key, this.revision, this.first],
		load: (key, revision, first, signal) => Promise.all([
			first ? undefined : readKey(key, revision - 1, signal),
			readKey(key, revision, signal),
		]),
	});

	render() {
		return this.#values.render(([before, after]) => html`
			<kv-difference .key=${this.key} .before=${before?.value} .after=${after?.value}></kv-difference>`);
	}
}

/** A line that opens. Its content is only created then. */
class Disclosure extends Component {
	static properties = { summary: {}, content: {}, open: {} };

	render() {
		return html`<details .open=${Boolean(this.open)} @toggle=${(event) => (this.open = event.target.open)}>
			<summary>${this.summary}</summary>${this.open ? this.content : nothing}
		</details>`;
	}
}

/** Stands for a value that looks like a secret. */
export function masked(onReveal) {
	return html`<div class="masked">
		This looks like a secret. <button type="button" @click=${onReveal}>Reveal</button>
	</div>`;
}

function row({ kind, text, pieces }) {
	const content = pieces?.map((piece) => (piece.changed ? html`<mark>${piece.text}</mark>` : piece.text)) ?? text;
	switch (kind) {
		case 'added':
			return html`<div class="added"><ins>${content}</ins></div>`;
		case 'removed':
			return html`<div class="removed"><del>${content}</del></div>`;
		default:
			return html`<div class=${kind}>${text}</div>`;
	}
}

async function compare(key, before, after, exact) {
	if (before === after) {
		return [{ kind: 'gap', text: 'The value is the same.' }];
	}
	const [{ diffArrays }, [removed, added]] = await Promise
		.all([import('diff'), linesOf(key, [before, after], exact)]);
	const parts = limited(diffArrays)(removed, added)
		?? [{ removed: true, value: removed }, { added: true, value: added }];
	const runs = parts.map((part, i) => {
		if (part.removed) {
			return changedLines('removed', part.value, parts[i + 1]?.added ? parts[i + 1].value : []);
		}
		if (part.added) {
			return changedLines('added', part.value, parts[i - 1]?.removed ? parts[i - 1].value : []);
		}
		return sameLines(part.value, i === 0, i === parts.length - 1);
	});
	const diffTokens = limited(diffArrays);
	parts.forEach((part, i) => part.removed && parts[i + 1]?.added && markChanges(diffTokens, runs[i], runs[i + 1]));
	return runs.flat();
}

/** Divides removed lines, and the added ones that replace them, into "pieces" that have changed or not. */
function markChanges(diffTokens, ...runs) {
	const [removed, added] = runs.map((run) => run.filter(({ kind }) => kind !== 'gap'));
	const tokensOf = (lines) => lines.map(({ text }) => text).join('\n').match(TOKEN) ?? [];
	const parts = diffTokens(tokensOf(removed), tokensOf(added)) ?? [];
	divide(removed, parts.filter((part) => !part.added));
	divide(added, parts.filter((part) => !part.removed));
}

function divide(lines, parts) {
	let index = 0;
	for (const { value, added, removed } of parts) {
		value.join('').split('\n').forEach((text, i) => {
			const line = lines[i > 0 ? ++index : index];
			(line.pieces ??= []).push({ text, changed: Boolean(text && (added || removed)) });
		});
	}
}

/**
 * Returns a search for the shortest difference, which returns undefined once all its calls together have taken too
 * long. The library has no limit, so its comparisons are counted.
 */
function limited(diffArrays) {
	let matches = 0;
	let mismatches = 0;
	const comparator = (a, b) => {
		const same = a === b;
		if (same ? ++matches > MAX_MATCHES : ++mismatches > MAX_MISMATCHES) {
			throw new RangeError('The texts differ too much.');
		}
		return same;
	};
	return (removed, added) => {
		// Beyond the end of the shorter text, the search goes on without any comparison.
		const extra = Math.abs(removed.length - added.length);
		try {
			return extra > MAX_EDITS ? undefined : diffArrays(removed, added, { comparator });
		} catch {
			return undefined;
		}
	};
}

/** Uses the most readable form in which the values differ. */
async function linesOf(key, values, exact) {
	const formats = new Set(values.filter((value) => value !== undefined).map((value) => formatOf(key, value)));
	const only = (format) => formats.size === 1 && formats.has(format);
	const forms = [
		only('kubernetes') && ((value) => display(value, 'kubernetes')),
		only('json') && !exact && indented,
		!formats.has('hex') && !formats.has('kubernetes') && ((value) => display(value, 'text')),
		toHex,
	];
	for (const form of forms.filter(Boolean)) {
		const converted = values.map((value) => (value === undefined ? value : form(value)));
		const texts = await Promise.all(converted).catch(() => []);
		if (texts[0] !== texts[1]) {
			return texts.map((text) => text?.split('\n') ?? []);
		}
	}
	throw new Error('The values cannot be compared.');
}

/** Fails unless the value is compact JSON. */
async function indented(value) {
	const text = await display(value, 'text');
	const result = indentJson(text);
	if (!isCompactJson(text)) {
		throw new Error('Indenting could hide a change of the white space.');
	}
	return result;
}

/** "others" are the lines that these replace, or that replace them. */
function changedLines(kind, texts, others) {
	const lines = texts.slice(0, MAX_LINES).map((text, i) => ({ kind, text: visible(text, others[i]) }));
	return texts.length > MAX_LINES ? [...lines, gap(texts.length - MAX_LINES, 'more line')] : lines;
}

function sameLines(texts, first, last) {
	const line = (text) => ({ kind: 'same', text: visible(text) });
	const head = first ? 0 : CONTEXT_LINES;
	const tail = last ? 0 : CONTEXT_LINES;
	const hidden = texts.length - head - tail;
	if (hidden <= 1) {
		return texts.map(line);
	}
	return [...texts.slice(0, head).map(line), gap(hidden, 'unchanged line'), ...texts.slice(head + hidden).map(line)];
}

/** A long line is shown from its first to its last difference from the other one. */
function visible(line, other = '') {
	const [head, tail] = line.length > MAX_LINE_LENGTH ? commonEnds(line, other) : [0, 0];
	const begin = Math.max(0, head - CONTEXT_CHARACTERS);
	const end = line.length - Math.max(0, tail - CONTEXT_CHARACTERS);
	const shown = shorten(line.slice(begin, end)).replace(/(?!\t)\p{C}/gu, (character) => printableName(character));
	return `${begin > 0 ? '…' : ''}${shown}${end < line.length ? '…' : ''}`;
}

/** The lengths of the common beginning and the common end, which do not overlap. */
function commonEnds(a, b) {
	const shorter = Math.min(a.length, b.length);
	let head = 0;
	while (head < shorter && a[head] === b[head]) {
		head++;
	}
	let tail = 0;
	while (head + tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) {
		tail++;
	}
	return [head, tail];
}

function shorten(text) {
	const hidden = text.length - MAX_LINE_LENGTH;
	const half = MAX_LINE_LENGTH / 2;
	return hidden > 0 ? `${text.slice(0, half)} … ${count(hidden, 'more character')} … ${text.slice(-half)}` : text;
}

function gap(number, noun) {
	return { kind: 'gap', text: count(number, noun) };
}

customElements.define('kv-difference', Difference);
customElements.define('kv-change', Change);
customElements.define('kv-disclosure', Disclosure);
