/* What an overview says about the cluster. */
import { printableName } from '../core/bytes.js';
import { hex } from '../core/format.js';

/**
 * What an alarm means, and what to do. The remedy for NOSPACE depends on the settings, so it is among the warnings.
 * @param {Overview} overview
 * @param {string} type
 */
export function alarmMeaning({ database }, type) {
	if (type === 'NOSPACE') {
		return 'There is no space left, so only reads and deletions are accepted.';
	}
	return database
		? 'An instance was reported to have other data, so reads and writes are refused. Restart it, which loads the '
			+ 'data from the database, and then disarm the alarm.'
		: 'The data of this member differs from that of the others, so reads and writes are refused. Replace the '
			+ 'member or restore a backup, and then disarm the alarm.';
}

/**
 * Says what has become of the alarms of one type that were disarmed. Throws an error if one is still there.
 * @param {Overview} overview one that was read afterwards
 * @param {Alarm[]} disarmed
 */
export function disarmingOutcome({ alarms = [], exhausted }, disarmed) {
	const [{ alarm }] = disarmed;
	if (alarms.some((each) => each.alarm === alarm)) {
		const reason = alarm === 'NOSPACE' ? 'The store is still full' : 'The cause remains';
		throw new Error(`${reason}, so the alarm stays.`);
	}
	// The alarm of the autopilot would have ended by itself if there were space.
	return alarm === 'NOSPACE' && (exhausted || disarmed.some(({ memberID }) => !memberID))
		? 'The alarm is disarmed, but the store is still full, so it will return.'
		: 'The alarm is disarmed. It returns if its cause remains.';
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
export function clusterState({ leader_id: leader, database, alarms, exhausted, warnings, backup, members = [] }) {
	if (!leader) {
		return { tone: 'bad', label: database ? 'No database' : 'No leader' };
	}
	if (alarms) {
		return { tone: 'bad', label: 'Alarm' };
	}
	if (exhausted) {
		return { tone: 'bad', label: 'Full' };
	}
	if (warnings || members.some(({ healthy }) => !healthy)) {
		return { tone: 'warn', label: 'Degraded' };
	}
	return backup?.problems ? { tone: 'warn', label: 'Backup problem' } : { tone: 'good', label: 'Healthy' };
}

/**
 * Whether so many voting members are down that no leader can be elected.
 * @param {Overview} overview
 */
export function lacksMajority({ database, members = [] }) {
	const voters = members.filter(({ member }) => !member.isLearner);
	return !database && 2 * voters.filter(({ healthy }) => healthy).length <= voters.length;
}

/**
 * The voting members that the removal of a member leaves, how many of them are down, and how many more can fail. The
 * last number is negative if the others are no majority.
 * @param {Overview} overview
 * @param {string} id
 */
export function votersWithout({ members = [] }, id) {
	const left = members.filter(({ member }) => !member.isLearner && member.ID !== id);
	const down = left.filter(({ healthy }) => !healthy).length;
	return { voters: left.length, down, tolerated: Math.floor((left.length - 1) / 2) - down };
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
 * The alarms by their type. Each member can have raised its own.
 * @param {Overview} overview
 */
export function alarmsByType({ alarms = [] }) {
	return Map.groupBy(alarms, ({ alarm }) => alarm);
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
