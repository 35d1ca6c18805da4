/* What an overview says about the cluster. */
import { printableName } from '../core/bytes.js';
import { hex } from '../core/format.js';

/** @type {Record<string, string>} */
const ALARMS = {
	NOSPACE: 'The quota or the disk is full, so only reads and deletions are accepted. Delete keys, compact, '
		+ 'defragment each member, and then disarm the alarm. With the autopilot, writes go on while a majority has '
		+ 'space, and the alarm ends by itself.',
	CORRUPT: 'The data of this member differs from that of the others, so reads and writes are refused. Replace the '
		+ 'member or restore a backup, and then disarm the alarm.',
};

/** @type {Record<string, string>} */
const ALARMS_WITH_DATABASE = {
	NOSPACE: 'The quota is reached, so only reads and deletions are accepted. Delete keys and compact, or raise '
		+ 'kv.server.store.quota (--quota-backend-bytes) in all instances. If only the heap of the store is full, '
		+ 'raise kv.server.store.jdbc.key-quota (--database-key-quota-bytes). The alarm then ends by itself.',
	CORRUPT: 'An instance was reported to have other data, so reads and writes are refused. Restart it, which loads '
		+ 'the data from the database, and then disarm the alarm.',
};

/**
 * What an alarm means, and what to do.
 * @param {Overview} overview
 * @param {string} type
 */
export function alarmRemedy({ database }, type) {
	return (database ? ALARMS_WITH_DATABASE : ALARMS)[type];
}

/**
 * What one server is called: those that share a database have no votes.
 * @param {Overview} overview
 */
export function serverTitle({ database }) {
	return database ? 'Instance' : 'Member';
}

/**
 * Returns a tone and a label for the whole cluster.
 * @param {Overview} overview
 */
export function clusterState({ leader_id: leader, database, alarms, warnings, members = [] }) {
	if (!leader) {
		return { tone: 'bad', label: database ? 'No database' : 'No leader' };
	}
	if (alarms) {
		return { tone: 'bad', label: 'Alarm' };
	}
	const degraded = warnings || members.some(({ healthy }) => healthy === false);
	return degraded ? { tone: 'warn', label: 'Degraded' } : { tone: 'good', label: 'Healthy' };
}

/**
 * The members in the order of their names.
 * @param {Overview} overview
 */
export function membersByName({ members = [] }) {
	/** @type {(state: MemberState) => string} */
	const name = ({ member }) => member.name ?? '';
	return members.toSorted((a, b) => name(a).localeCompare(name(b), 'en', { numeric: true }));
}

/**
 * Whom an alarm is about. That of the autopilot has no member.
 * @param {Overview} overview
 * @param {string} [id]
 */
export function alarmOwner(overview, id) {
	return id ? memberName(overview, id) : 'the cluster';
}

/**
 * The name of a member, or its id if it has none.
 * @param {Overview} overview
 * @param {string} id
 */
export function memberName({ members = [] }, id) {
	return printableName(members.find(({ member }) => member.ID === id)?.member.name) || hex(id);
}
