/* The state of the backups, which an overview only has for the role root. */
import { html, nothing } from 'lit';
import { call } from '../core/api.js';
import { duration } from '../core/format.js';
import { session } from '../core/session.js';
import { confirm } from './dialog.js';
import { openTheLeader } from './leader-link.js';
import { card, facts, notice, setting } from './parts.js';

export function backupProblems({ backup }) {
	const lines = backup?.problems?.map((text) => html`<p>${text}</p>`);
	return lines ? notice('warn', html`<div><strong>The backups need attention.</strong>${lines}</div>`) : nothing;
}

export function backupCard({ backup, database, now_millis: now }) {
	if (database) {
		return card('Backups', html`<p class="more">The backups of the database include the store.</p>`);
	}
	if (!backup) {
		return card('Backups', html`<p class="more">This member makes no backups.
			${setting('kv.backup.location', '--backup-location')} turns them on.</p>`);
	}
	const ago = (millis) => (millis ? `${duration((now - millis) / 1000)} ago` : 'never');
	const unarchivedSeconds = Math.ceil((backup.unarchived_millis ?? 0) / 1000);
	return card('Backups', facts({
		'Archived revision': backup.archived_revision || 'none',
		'Not archived': unarchivedSeconds ? `the last ${duration(unarchivedSeconds)}` : 'nothing',
		'Last verified': ago(backup.verified_millis),
		'Last snapshot': ago(backup.snapshot_millis),
		'Location': html`<span class="key">${backup.location}</span>`,
	}), session.mayAdminister ? html`<button @click=${backUp}>Back up now</button>` : nothing);
}

function backUp() {
	const leads = () => session.overview.leader_id === session.overview.member_id;
	confirm({
		title: 'Back up now',
		action: 'Back up',
		body: () => (leads()
			? html`<p>This archives all changes, and saves a snapshot to the location of the backups. The server keeps
				serving, and continues if you close this dialog.</p>`
			: html`<p>Only the leader makes backups. ${openTheLeader()}</p>`),
		ready: leads,
		run: async () => {
			const { archived_revision: revision } = await call('inspect/backup');
			return `The backup reaches to revision ${revision}.`;
		},
	});
}
