import { html } from 'lit';
import { period } from '../core/format.js';
import { session } from '../core/session.js';

/** Says how far back the history reaches. */
export function historyBegin() {
	const { oldest_revision: revision, oldest } = session.overview;
	return html`<span class="muted spacer">${oldest
		? `The history begins at revision ${revision} (${period(oldest)}). Earlier ones were compacted.`
		: 'The history is complete: it was never compacted.'}</span>`;
}
