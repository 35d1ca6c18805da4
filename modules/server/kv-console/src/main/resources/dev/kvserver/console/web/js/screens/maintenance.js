/* Snapshots, space, alarms and members. */
import { html, nothing } from 'lit';
import { printableName } from '../core/bytes.js';
import { hex, size } from '../core/format.js';
import { session } from '../core/session.js';
import { alarmMeaning, alarmOwner, alarmsByType, membersByName, serverTitle } from '../data/cluster.js';
import { backupCard, backupProblems } from '../ui/backup.js';
import { Screen } from '../ui/component.js';
import { ACTIONS, badge, card, empty, heading, notice, setting, table, upOrDown, warnings } from '../ui/parts.js';
import * as dialogs from './maintenance/dialogs.js';

const MEMBER_COLUMNS = ['Name', 'Role', 'State', 'Peers', 'Id', ACTIONS];

class Maintenance extends Screen {
	render() {
		const { overview } = session;
		const title = heading('Maintenance', 'Each action shows what it will do first.');
		if (!session.viewer.root) {
			const refusal = empty('This needs the role root', 'Log in as another user.');
			return html`${title}<section class="card">${refusal}</section>`;
		}
		const alarms = overview.alarms
			? table(['Alarm', serverTitle(overview), 'Meaning', ACTIONS], [...alarmsByType(overview)].map(alarmRow))
			: html`<p class="more">No alarm is raised.</p>`;
		const members = table(MEMBER_COLUMNS, membersByName(overview).map(memberRow));
		return html`${title}
			${session.readOnly ? readOnlyNotice() : nothing}
			${overview.warnings ? warnings(overview) : nothing}
			${backupProblems(overview)}
			<div class="columns ${overview.database ? '' : 'three'}">${tasks(overview)}</div>
			${backupCard(overview)}
			${card('Alarms', alarms)}
			${overview.database ? nothing : card('Members', members)}`;
	}
}

function readOnlyNotice() {
	return notice('info', html`<span>The console is read-only.
		${setting('kv.console.read-only=false', '--console-read-only=false')} allows changes.</span>`);
}

function tasks({ resources, revision, oldest_revision: oldest, name, database }) {
	const free = Math.max(0, (resources.database_bytes ?? 0) - (resources.in_use_bytes ?? 0));
	return [
		task('Snapshot', size(resources.in_use_bytes),
			'All keys, their history, leases and users, in the format of etcd.',
			html`<button @click=${dialogs.snapshot}>Download</button>`),
		task('Compaction', `${size(resources.history_bytes)} of history`,
			`Discards earlier versions of keys. The history begins at revision ${oldest}.`
				+ (resources.history_kept_for_backups ? ` ${dialogs.KEPT_FOR_BACKUPS}` : ''),
			button('Compact', dialogs.compact, revision > oldest)),
		database ? nothing : task('Defragmentation', `${size(free)} to release`,
			`Returns the space of compacted history on the member ${printableName(name)}.`,
			button('Defragment', () => dialogs.defragment(free))),
	];
}

function task(title, figure, text, action) {
	return html`<section class="card task">
		<h2>${title}</h2><b>${figure}</b><p class="muted">${text}</p>${action}
	</section>`;
}

function button(label, action, enabled = true, kind = '') {
	return session.mayAdminister
		? html`<button class=${kind} ?disabled=${!enabled} @click=${action}>${label}</button>`
		: nothing;
}

function alarmRow([type, alarms]) {
	const { overview } = session;
	const owners = alarms.map(({ memberID }) => alarmOwner(overview, memberID)).join(', ');
	return [badge('bad', type), owners, alarmMeaning(overview, type), button('Disarm', () => dialogs.disarm(type))];
}

function memberRow({ member, healthy }) {
	const { leader_id: leader, members } = session.overview;
	const role = member.isLearner ? 'learner' : 'follower';
	const promotion = member.isLearner
		? button('Promote', () => dialogs.promote(member))
		: button('Make leader', () => dialogs.moveLeader(member));
	return [
		html`<b>${printableName(member.name) || 'not started'}</b>`,
		member.ID === leader ? badge('info', 'leader') : badge('', role),
		upOrDown(healthy),
		html`<span class="key">${printableName(member.peerURLs?.join(', '))}</span>`,
		html`<code class="muted">${hex(member.ID)}</code>`,
		html`${healthy && leader && member.ID !== leader ? promotion : nothing}
			${members.length > 1 ? button('Remove', () => dialogs.remove(member), true, 'risky') : nothing}`,
	];
}

customElements.define('kv-maintenance', Maintenance);
