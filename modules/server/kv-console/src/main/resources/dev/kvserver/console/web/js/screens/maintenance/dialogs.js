/* The dialogs of the maintenance screen. */
import { html, nothing } from 'lit';
import { call, stream } from '../../core/api.js';
import { printableName, toArray } from '../../core/bytes.js';
import { count, integer, size } from '../../core/format.js';
import { session } from '../../core/session.js';
import { disarmingOutcome, memberName, votersWithout } from '../../data/cluster.js';
import { confirm } from '../../ui/dialog.js';
import { download } from '../../ui/parts.js';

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
			<label class="field">Oldest revision to keep, from ${oldest + 1} to ${revision}
				<input name="revision" type="number" required min=${oldest + 1} max=${revision} value=${revision}>
			</label>`,
		alreadyDone: /has been compacted/,
		run: async (fields) => {
			await call('kv/compaction', { revision: Number(fields.revision), physical: true });
			// If a restart has skipped the revision, the store has chosen another one.
			const { oldest_revision: begin } = await call('inspect/overview');
			return `The history begins at revision ${begin}.`;
		},
	});
}

export function defragment(bytes) {
	ask(`Defragment ${nameOf(session.overview.member_id)}`, 'Defragment', 'maintenance/defragment', {},
		`This releases about ${size(bytes)}. The member keeps serving, but its disk is busy. `
		+ 'Other members have their own console.');
}

export function disarm({ alarm, memberID }) {
	confirm({
		title: `Disarm ${alarm}`,
		action: 'Disarm',
		body: () => html`<p>Requests are accepted again. If the cause remains, the alarm returns.</p>`,
		run: async () => {
			await call('maintenance/alarm', { action: 'DEACTIVATE', alarm, memberID });
			return disarmingOutcome(await call('inspect/overview'), { alarm, memberID });
		},
	});
}

export function promote({ ID }) {
	ask(`Promote ${nameOf(ID)}`, 'Promote', 'cluster/member/promote', { ID },
		'It will vote, and count for the majority. This is refused until it has caught up with the leader.',
		{ alreadyDone: /can only promote a learner member$/ });
}

export function moveLeader({ ID }) {
	const { leader_id: leader, member_id: self } = session.overview;
	const effect = leader === self
		? 'Writes wait for a moment meanwhile.'
		: html`Only the leader can hand over. Open the console of ${nameOf(leader)}${addressOf(leader)}.`;
	ask(`Make ${nameOf(ID)} the leader`, 'Make leader', 'maintenance/transfer-leadership', { targetID: ID }, effect,
		{ ready: () => leader === self });
}

export function remove({ ID }) {
	const { voters, down, tolerated } = votersWithout(session.overview, ID);
	const absent = down > 0 ? `${integer(down)} ${down === 1 ? 'is' : 'are'} down` : '';
	const effect = tolerated < 0
		? `This would leave ${count(voters, 'voting member')}${absent && `, of which ${absent}`}, so the cluster would `
			+ 'have no majority. First start or remove the members that are down.'
		: `This leaves ${count(voters, 'voting member')}, of which ${absent && `${absent} and `}${integer(tolerated)} `
			+ `${absent && 'more '}can fail. The member cannot return with its data. With the autopilot, an instance `
			+ 'that should vote joins again as a new member.';
	ask(`Remove ${nameOf(ID)}`, 'Remove', 'cluster/member/remove', { ID }, effect,
		{ danger: true, typed: nameOf(ID), ready: () => tolerated >= 0, alreadyDone: /member not found/ });
}

/** Only an address for browsers becomes a link. */
function addressOf(id) {
	const urls = session.overview.members.find(({ member }) => member.ID === id)?.member.clientURLs;
	const url = urls?.find((each) => /^https?:\/\//.test(each));
	return url ? html` at <a href="${url}/console/#/maintenance">${printableName(url)}</a>` : nothing;
}

function nameOf(id) {
	return memberName(session.overview, id);
}

function ask(title, action, path, request, effect, options = {}) {
	const run = () => call(path, request).then(() => 'Done.');
	confirm({ title, action, body: () => html`<p>${effect}</p>`, run, ...options });
}
