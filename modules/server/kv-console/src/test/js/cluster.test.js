import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { alarmOwner, clusterState, disarmingOutcome, lacksMajority, membersByName, votersWithout } =
	await load('data/cluster');

const members = [{ ID: '1', name: 'm10' }, { ID: '2', name: 'm9' }, { ID: '18446744073709551615' }]
	.map((member) => ({ member, healthy: true }));

test('the worst finding is the state of the cluster', () => {
	const label = (fields) => clusterState({ leader_id: '1', members, ...fields }).label;
	assert.equal(label({}), 'Healthy');
	assert.equal(label({ members: [{ healthy: false }] }), 'Degraded');
	assert.equal(label({ members: [{}] }), 'Degraded');
	assert.equal(label({ backup: {} }), 'Healthy');
	assert.equal(label({ backup: { problems: ['away'] } }), 'Backup problem');
	assert.equal(label({ warnings: ['slow'] }), 'Degraded');
	assert.equal(label({ warnings: ['full'], exhausted: 'QUOTA' }), 'Full');
	assert.equal(label({ warnings: ['slow'], alarms: [{}] }), 'Alarm');
	assert.equal(label({ leader_id: undefined, alarms: [{}] }), 'No leader');
	assert.equal(label({ leader_id: undefined, database: 'jdbc:postgresql:shop' }), 'No database');
});

test('a removal counts neither learners nor members that are down', () => {
	const all = [true, true, true, true, false].map((healthy, i) => ({ member: { ID: `${i}` }, healthy }));
	const learner = { member: { ID: '9', isLearner: true }, healthy: true };
	assert.deepEqual(votersWithout({ members: [...all, learner] }, '4'), { voters: 4, down: 0, tolerated: 1 });
	assert.deepEqual(votersWithout({ members: all }, '0'), { voters: 4, down: 1, tolerated: 0 });
	assert.deepEqual(votersWithout({ members: all.slice(2) }, '2'), { voters: 2, down: 1, tolerated: -1 });
});

test('a majority is more than half of the voting members', () => {
	const of = (...states) => states.map((healthy) => ({ member: {}, healthy }));
	assert.equal(lacksMajority({ members: of(true, true, false) }), false);
	const learner = { member: { isLearner: true }, healthy: true };
	assert.equal(lacksMajority({ members: [...of(true, false), learner] }), true);
	assert.equal(lacksMajority({ members: of(true, false), database: 'jdbc:postgresql:shop' }), false);
});

test('disarming tells whether the store is still full', () => {
	const alarm = { alarm: 'NOSPACE', memberID: '1' };
	const isFull = (overview, disarmed = alarm) => disarmingOutcome(overview, [disarmed]).includes('still full');
	assert.throws(() => isFull({ alarms: [alarm] }), /still full, so the alarm stays/);
	assert.throws(() => isFull({ alarms: [{ ...alarm, memberID: '2' }] }), /still full, so the alarm stays/);
	assert.equal(isFull({ resources: { database_bytes: 99, quota_bytes: 100 } }), false);
	assert.equal(isFull({ exhausted: 'QUOTA' }), true);
	assert.equal(isFull({ exhausted: 'HEAP' }, { ...alarm, alarm: 'CORRUPT' }), false);
	assert.equal(isFull({}, { alarm: 'NOSPACE' }), true);
});

test('members are sorted by the numbers in their names', () => {
	assert.deepEqual(membersByName({ members }).map(({ member }) => member.name), [undefined, 'm9', 'm10']);
});

test('an alarm is about a name, an id or the cluster', () => {
	const owners = ['2', '18446744073709551615', undefined].map((id) => alarmOwner({ members }, id));
	assert.deepEqual(owners, ['m9', 'ffffffffffffffff', 'the cluster']);
});
