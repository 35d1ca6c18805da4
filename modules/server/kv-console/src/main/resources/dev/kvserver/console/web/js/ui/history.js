import { html } from 'lit';
import { integer, period } from '../core/format.js';
import { session } from '../core/session.js';

/** Says how far back the history reaches. */
export function historyBegin() {
	const { oldest_revision: revision, oldest } = session.overview;
	return html`<span class="muted spacer">${revision > 1
		? `The history begins at revision ${integer(revision)} (${period(oldest)}). Earlier ones were compacted.`
		: 'The history is complete: it was never compacted.'}</span>`;
}
