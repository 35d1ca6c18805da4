/* The jobs on the Application screen. */
import { html, nothing } from 'lit';
import { time } from '../core/format.js';
import { link } from '../core/route.js';
import { pause, resume, run } from '../data/jobs.js';
import { mayWrite, ofKey } from '../data/ranges.js';
import { confirm } from '../ui/dialog.js';
import { ACTIONS, badge, button, keyText, nothingFound, table } from '../ui/parts.js';

/** @typedef {import('../data/jobs.js').Job} Job */

const TONES = new Map([['running', 'info'], ['succeeded', 'good'], ['failed', 'bad'], ['unfinished', 'bad']]);

const COLUMNS = ['Name', 'Role', 'Last turn', 'Outcome', 'Instance', 'Last success', ACTIONS];

const FREQUENT = html`<p class="more">A frequent job runs so often that its scheduled turns have no record. Its instance
	is the one that runs it now.</p>`;

const COMMANDS = {
	Run: { send: run, effect: 'A turn begins at once, or after the running one.', done: 'The turn is requested.' },
	Pause: {
		send: pause,
		effect: 'No instance begins a scheduled turn until you resume the job. A running turn continues.',
		done: 'The job is paused.',
	},
	Resume: { send: resume, effect: 'The turns of the pause are not caught up.', done: 'The job is resumed.' },
};

/** @param {{ rows: Job[] }} jobs */
export function jobTable({ rows }) {
	return rows.length > 0
		? html`${table(COLUMNS, rows.map(cells))}${rows.some((job) => job.frequent) ? FREQUENT : nothing}`
		: nothingFound('No jobs', html`They are methods with <code>@KvLeaderOnly</code> and <code>@Scheduled</code>.`);
}

/** @param {Job} job */
function cells(job) {
	const name = keyText(job.name);
	const pausable = (job.paused || job.scheduled) && mayWrite(ofKey(job.pauseKey));
	return [
		job.record ? html`<a class="key" href=${link('keys', { key: job.key })}>${name}</a>`
			: html`<span class="key">${name}</span>`,
		keyText(job.role),
		job.frequent ? html`<small>no record</small>` : when(job.turn),
		html`${job.frequent ? frequent(job) : outcome(job)}
			${job.requested ? badge('info', 'requested') : nothing}
			${job.paused ? badge('warn', 'paused') : nothing}`,
		html`<span class="key">${keyText(job.frequent ? job.runner : job.instance)}</span>`,
		job.frequent ? '' : when(job.lastSuccess),
		html`${job.scheduled && mayWrite(ofKey(job.key)) ? command('Run', job) : nothing}
			${pausable ? command(job.paused ? 'Resume' : 'Pause', job) : nothing}`,
	];
}

/** @param {Job} job */
function outcome(job) {
	return badge(TONES.get(job.outcome) ?? '', keyText(job.outcome || 'unreadable'));
}

/**
 * The record of a frequent job only has a turn that was requested, which says nothing about the scheduled ones.
 * @param {Job} job
 */
function frequent(job) {
	const recorded = html`<div><small>Last recorded turn, at ${when(job.turn)}:</small> ${outcome(job)}</div>`;
	return html`${badge('', 'frequent')} ${Number.isNaN(job.turn) ? nothing : recorded}`;
}

/** @param {number} millis */
function when(millis) {
	return Number.isNaN(millis) ? '' : time(millis);
}

/**
 * @param {keyof typeof COMMANDS} action
 * @param {Job} job
 */
function command(action, job) {
	const { send, effect, done } = COMMANDS[action];
	return button(action, () => confirm({
		title: `${action} ${keyText(job.name)}`,
		action,
		body: () => html`<p>${effect}</p>`,
		run: () => send(job).then(() => done),
	}));
}
