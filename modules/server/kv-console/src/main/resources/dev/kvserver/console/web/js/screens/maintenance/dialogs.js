/* The dialogs of the maintenance screen. */
import { html, nothing } from 'lit';
import { call, stream } from '../../core/api.js';
import { toArray } from '../../core/bytes.js';
import { count, integer, size } from '../../core/format.js';
import { session } from '../../core/session.js';
import { alarmsByType, disarmingOutcome, lacksMajority, memberName, votersWithout } from '../../data/cluster.js';
import { revisionBeforeGap } from '../../data/revisions.js';
import { confirm } from '../../ui/dialog.js';
import { openTheLeader } from '../../ui/leader-link.js';
import { download, LOST_MAJORITY } from '../../ui/parts.js';

export const KEPT_FOR_BACKUPS = 'The compacted history still takes space: it is kept until the backups have it, or '
	+ 'until its space is needed.';

export function snapshot() {
	confirm({
		title: 'Download a snapshot',
		action: 'Download',
		body: () => html`<p>The file has all data, including the hashes of passwords, and is not encrypted. The browser
			holds it until it is complete, so use <code>etcdctl snapshot save</code> for gigabytes.</p>`,
		run: async (fields, loaded, { signal, report }) => {
			const parts = [];
			let bytes = 0;
			for await (const responses of stream('maintenance/snapshot', [{}], signal)) {
				parts.push(new Blob(responses.map(({ blob = '' }) => toArray(blob))));
				bytes += parts.at(-1).size;
				report(size(bytes));
			}
			// A complete file is whole pages, and their SHA-256.
			if (bytes % 512 !== 32) {
				throw new Error('The snapshot is incomplete, so it was not saved.');
			}
			download(`snapshot-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}.db`, parts);
			return `The snapshot has ${size(bytes)}.`;
		},
	});
}

export function compact() {
	const { revision, oldest_revision: oldest } = session.overview;
	confirm({
		title: 'Compact the history',
		action: 'Compact',
		danger: true,
		body: () => html`
			<p>This discards the history before a revision, everywhere. Changes before it can no longer be seen or
				undone, and watchers that are behind it are canceled. Current values stay.</p>
			${session.overview.backup?.problems ? html`<p>The backups have a problem. History that they lack is kept for
				them until its space is needed, so this may free nothing now.</p>` : nothing}
			<label class="field">Oldest revision to keep, from ${oldest + 1} to ${revision}
				<input name="revision" type="number" required min=${oldest + 1} max=${revision} value=${revision}>
			</label>`,
		alreadyDone: /has been compacted/,
		run: (fields, loaded, { signal }) => compactAt(Number(fields.revision), signal),
	});
}

/** For a revision that a restart has skipped, this keeps the last one before the gap, which has the same state. */
async function compactAt(wanted, signal) {
	const beforeGap = await revisionBeforeGap(wanted, '', signal);
	const skipped = `A restart has skipped revision ${wanted}, so the store never had it.`;
	if (beforeGap <= session.overview.oldest_revision) {
		throw new Error(`${skipped} There is no history to discard before that gap, so choose a later revision.`);
	}
	await call('kv/compaction', { revision: beforeGap ?? wanted, physical: true });
	const { oldest_revision: begin, resources } = await call('inspect/overview');
	return [
		beforeGap && skipped,
		`The history begins at revision ${begin}.`,
		resources?.history_kept_for_backups && KEPT_FOR_BACKUPS,
	].filter(Boolean).join(' ');
}

export function defragment(bytes) {
	ask(`Defragment ${nameOf(session.overview.member_id)}`, 'Defragment', 'maintenance/defragment', {},
		() => `This releases about ${size(bytes)}. The member keeps serving, but its disk is busy. `
			+ 'Other members have their own console.');
}

/** An alarm of any member refuses requests everywhere, so this disarms those of all. */
export function disarm(type) {
	confirm({
		title: `Disarm ${type}`,
		action: 'Disarm',
		body: () => html`<p>This ends the alarm everywhere. If its cause remains, requests still fail, and the alarm
			returns.</p>`,
		run: async () => {
			const alarms = alarmsByType(await call('inspect/overview')).get(type) ?? [];
			for (const alarm of alarms) {
				await call('maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
			}
			const after = await call('inspect/overview');
			return alarms.length > 0 ? disarmingOutcome(after, alarms) : 'The alarm has ended.';
		},
	});
}

export function promote({ ID }) {
	const effect = 'It will vote, and count for the majority. This is refused until it has caught up with the leader.';
	ask(`Promote ${nameOf(ID)}`, 'Promote', 'cluster/member/promote', { ID }, () => whyUnavailable(ID) ?? effect,
		{ ready: () => !whyUnavailable(ID), alreadyDone: /can only promote a learner member$/ });
}

export function moveLeader({ ID }) {
	const obstacle = () => {
		const { leader_id: leader, member_id: self } = session.overview;
		if (leader === ID) {
			return `${nameOf(ID)} is the leader now.`;
		}
		return whyUnavailable(ID)
			?? (leader === self ? undefined : html`Only the leader can hand over. ${openTheLeader()}`);
	};
	ask(`Make ${nameOf(ID)} the leader`, 'Make leader', 'maintenance/transfer-leadership', { targetID: ID },
		() => obstacle() ?? 'Writes wait for a moment meanwhile.', { ready: () => !obstacle() });
}

/** Says why a member cannot take a new role now. Undefined if it can. */
function whyUnavailable(id) {
	const state = session.overview.members.find(({ member }) => member.ID === id);
	if (!state) {
		return 'This member has left the cluster.';
	}
	return state.healthy ? undefined : `${nameOf(id)} is down. Start it first.`;
}

export function remove({ ID }) {
	const ready = () => !lacksMajority(session.overview) && votersWithout(session.overview, ID).tolerated >= 0;
	ask(`Remove ${nameOf(ID)}`, 'Remove', 'cluster/member/remove', { ID }, () => effectOfRemoval(ID),
		{ danger: true, typed: nameOf(ID), ready, alreadyDone: /member not found/ });
}

function effectOfRemoval(id) {
	if (lacksMajority(session.overview)) {
		return `No member can be removed, since the cluster has no majority. ${LOST_MAJORITY}`;
	}
	const { voters, down, tolerated } = votersWithout(session.overview, id);
	const absent = down > 0 ? `${integer(down)} ${down === 1 ? 'is' : 'are'} down` : '';
	if (tolerated < 0) {
		return `This would leave ${count(voters, 'voting member')}${absent && `, of which ${absent}`}, so the cluster `
			+ 'would have no majority. First start or remove the members that are down.';
	}
	const warning = html`<strong>This member serves the console that you are using, so the page will lose its
		connection. Continue in the console of another member.</strong>`;
	return html`This leaves ${count(voters, 'voting member')}, of which ${absent && `${absent} and `}
		${integer(tolerated)} ${absent && 'more '}can fail. The member cannot return with its data. With the autopilot,
		an instance that should vote joins again as a new member.
		${id === session.overview.member_id ? warning : nothing}`;
}

function nameOf(id) {
	return memberName(session.overview, id);
}

/** The effect is a function, since the cluster can change while the dialog is open. */
function ask(title, action, path, request, effect, options = {}) {
	const run = () => call(path, request).then(() => 'Done.');
	confirm({ title, action, body: () => html`<p>${effect()}</p>`, run, ...options });
}
