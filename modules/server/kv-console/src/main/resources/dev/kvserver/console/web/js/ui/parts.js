/* Small templates that several screens use. Lit escapes all text in them. */
import { html, nothing } from 'lit';
import { live } from 'lit/directives/live.js';
import { fromPrintable, printable } from '../core/bytes.js';
import { count } from '../core/format.js';
import { link } from '../core/route.js';
import { session } from '../core/session.js';
import { folders } from '../data/ranges.js';

const MAX_KEY_BYTES = 300;

/** What to tell the user besides the message of the server. */
const EXPLANATIONS = [
	[/has been compacted/, () => 'This revision is not in the history, '
		+ `which begins at revision ${session.overview.oldest_revision}.`],
	[/future revision/, () => `This revision does not exist yet. The current one is ${session.revision}.`],
	[/permission denied|^Access denied/i, () => 'Your roles or the settings of the server do not allow this.'],
	[/space exceeded/, () => 'The store is full. Delete keys, then free their space under Maintenance.'],
	[/too large/, () => 'The request is larger than the server allows.'],
	[/too many requests/, () => 'The server is too busy for this at the moment.'],
	[/authentication failed/, () => 'The name or the password is wrong.'],
	[/invalid auth management/, () => 'Users and roles that the application declares can only be changed in its '
		+ 'settings. The user root and its role cannot be removed while authentication is enabled.'],
];

/** The reasons that /health gives. */
const OUTAGES = new Map([
	['DATABASE ERROR', 'The server cannot use its database.'],
	['RAFT NO LEADER', 'The cluster has no leader.'],
]);

/** What to do if most members are down, since neither adding nor removing one works then. */
export const LOST_MAJORITY = 'Start the members that are down. If their data is lost, follow "A lost majority" in the '
	+ 'manual (docs/operate/recovery.md).';

function explain(error) {
	if (error.isOutage) {
		const cause = OUTAGES.get(error.outage) ?? 'The store has not responded.';
		return error.changes ? `${cause} A change may still take effect.` : cause;
	}
	return EXPLANATIONS.find(([pattern]) => pattern.test(error.message))?.[1]();
}

/** Names a setting as the program that serves the console knows it: a Spring application, or the command. */
export function setting(property, flag) {
	return html`<code>${session.overview.application ? property : flag}</code>`;
}

export function problem(error) {
	const explanation = explain(error);
	const logIn = () => session.askForLogin(error);
	return html`<div class="notice bad" role="alert">
		<span>${explanation ?? error.message}</span>${explanation ? html`<code>${error.message}</code>` : nothing}
		${error.needsApplicationLogin ? html`<button type="button" @click=${logIn}>Log in</button>` : nothing}
	</div>`;
}

/** The tone is "info", "good", "warn" or "bad". */
export function notice(tone, content) {
	return html`<div class="notice ${tone}" role="status">${content}</div>`;
}

/** Without a leader, the frame already says what matters most, but not why a database fails. */
export function warnings({ warnings: texts, leader_id: leader, database }) {
	const lines = texts.map((text) => html`<p>${text}</p>`);
	return notice('warn', leader || database ? html`<div>${lines}</div>`
		: html`<details><summary>What this member reports</summary>${lines}</details>`);
}

export function badge(tone, text) {
	return html`<span class="badge ${tone}">${text}</span>`;
}

/** The kind is "primary", "risky" or "quiet", if any. */
export function button(label, onClick, kind = nothing) {
	return html`<button class=${kind} @click=${onClick}>${label}</button>`;
}

/** Ends a list that leaves out a number of keys, if it does. */
export function moreKeys(number) {
	return number > 0 ? html`<p class="more">and ${count(number, 'more key')}</p>` : nothing;
}

/** Says that there is nothing, and how something gets here. */
export function empty(title, hint = nothing) {
	return html`<div class="empty"><strong>${title}</strong><p>${hint}</p></div>`;
}

/** Like empty(), for a list that only covers the keys that the user may read. */
export function nothingFound(title, hint) {
	return session.viewer.root ? empty(title, hint)
		: empty('Nothing in your ranges', 'This only covers keys that you may read.');
}

export function needsRoot(what) {
	return empty('This needs the role root', `${what} can reveal keys outside your ranges.`);
}

export function heading(title, summary, actions = nothing) {
	return html`<header class="heading">
		<div><h1>${title}</h1><p>${summary}</p></div>
		<div class="actions">${actions}</div>
	</header>`;
}

export function card(title, content, actions = nothing) {
	return html`<section class="card">
		<header><h2>${title}</h2><div class="actions">${actions}</div></header>${content}
	</section>`;
}

/** A column of numbers. */
export function numeric(title) {
	return { title, kind: 'number' };
}

/** The column of buttons. */
export const ACTIONS = { title: 'Actions', kind: 'buttons' };

/** A column is a title, numeric() or ACTIONS. A row is a list of cells. */
export function table(columns, rows) {
	const header = (column) => html`<th class=${column.kind ?? ''}><span>${column.title ?? column}</span></th>`;
	const cell = (content, i) => html`
		<td class=${columns[i].kind ?? ''} data-title=${columns[i].title ?? columns[i]}>${content}</td>`;
	return html`<div class="scroll" tabindex="0"><table>
		<thead><tr>${columns.map(header)}</tr></thead>
		<tbody>${rows.map((row) => html`<tr>${row.map(cell)}</tr>`)}</tbody>
	</table></div>`;
}

/** Pairs of a name and a value. Those without a value are left out. */
export function facts(pairs) {
	return html`<dl class="facts">${Object.entries(pairs)
		.filter(([, value]) => value !== undefined)
		.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;
}

/** A bar for a share from 0 to 1. The style is set as a property, since the security policy forbids the attribute. */
export function bar(share, tone = '') {
	return html`<span class="bar ${tone}"><span .style=${`width: ${Math.min(100, 100 * share || 0)}%`}></span></span>`;
}

/** A key in a command that users copy. It can come from a link, so a shell must not interpret it. */
export function shellWord(key) {
	const text = keyText(key);
	return /^[\w/.,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** The text of a key. Very long ones are cut. */
export function keyText(key) {
	return printable(key.slice(0, MAX_KEY_BYTES)) + (key.length > MAX_KEY_BYTES ? '…' : '');
}

export function keyLink(key, parameters = {}) {
	return html`<a class="key" href=${link('keys', { key, ...parameters })}>${keyText(key)}</a>`;
}

/** The first keys of a list, for a dialog. */
export function keyList(keys, maxShown) {
	const items = keys.slice(0, maxShown).map((key) => html`<li class="key">${keyText(key)}</li>`);
	const rest = keys.length - maxShown;
	return html`<ul class="plain">${items}</ul>
		${rest > 0 ? html`<p class="muted">and ${count(rest, 'more key')}</p>` : nothing}`;
}

/** The folders of a key or a prefix as links, and then the rest of it. */
export function breadcrumbs(key, separator, linkTo) {
	const above = folders(key, separator).filter((folder) => folder !== key);
	const name = (end, i) => keyText(end.slice(above[i - 1]?.length ?? 0));
	const links = above.map((folder, i) => html`<a href=${linkTo(folder)}>${name(folder, i)}</a>`);
	return html`<span class="key">${links}${name(key, above.length)}</span>`;
}

export function changeBadge({ created, deleted }) {
	if (deleted) {
		return badge('bad', 'deleted');
	}
	return created ? badge('good', 'created') : badge('info', 'changed');
}

export function upOrDown(healthy) {
	return html`<span class="state ${healthy ? 'good' : 'bad'}"><i></i>${healthy ? 'up' : 'down'}</span>`;
}

/** Links between the views of a screen, as [label, URL, whether it is the current one]. */
export function tabs(entries, name = 'Views') {
	return html`<nav class="tabs" aria-label=${name}>${entries.map(([label, url, current]) => html`
		<a href=${url} aria-current=${current ? 'page' : nothing}>${label}</a>`)}</nav>`;
}

/** An input for bytes. It reports them when the user presses Enter or leaves it. */
export function bytesField(label, value, placeholder, onChange) {
	return html`<label class="field">${label}<input class="key" .value=${printable(value ?? '')} spellcheck="false"
		placeholder=${placeholder} @change=${(event) => onChange(fromPrintable(event.target.value))}></label>`;
}

/** A choice among the entries of an object, from values to labels. */
export function choice(label, options, value, onChange) {
	return html`<label class="field">${label}<select @change=${(event) => onChange(event.target.value)}>${
		Object.entries(options).map(([each, text]) => html`
			<option value=${each} .selected=${live(each === value)}>${text}</option>`)}</select></label>`;
}

/** Links to the first and the next page of a list. A URL is undefined if there is no such page. */
export function pager(first, next, nextLabel = 'Next page') {
	return first || next ? html`<footer class="pager">
		${first ? html`<a class="button" href=${first}>First page</a>` : nothing}
		${next ? html`<a class="button" href=${next}>${nextLabel}</a>` : nothing}
	</footer>` : nothing;
}

/** Lets the browser save a file. */
export function download(name, parts) {
	const href = URL.createObjectURL(new Blob(parts, { type: 'application/octet-stream' }));
	Object.assign(document.createElement('a'), { href, download: name }).click();
	setTimeout(() => URL.revokeObjectURL(href), 60_000);
}
