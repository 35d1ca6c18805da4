import { html, nothing } from 'lit';
import { printableName } from '../core/bytes.js';
import { session } from '../core/session.js';
import { memberName } from '../data/cluster.js';

/** Sends the user to the console of the leader, for what only the leader can do. */
export function openTheLeader() {
	const overview = session.current;
	const { leader_id: leader, members = [] } = overview;
	if (!leader) {
		return html`The cluster has no leader now.`;
	}
	// Only an address for browsers becomes a link.
	const urls = members.find(({ member }) => member.ID === leader)?.member.clientURLs;
	const url = urls?.find((each) => /^https?:\/\//.test(each));
	const address = url ? html` at <a href="${url}/console/#/maintenance">${printableName(url)}</a>` : nothing;
	return html`Open the console of ${memberName(overview, leader)}${address}.`;
}
