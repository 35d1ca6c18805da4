import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { alarmOwner, clusterState, disarmingOutcome, membersByName, votersWithout } = await load('data/cluster');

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

test('disarming tells whether the store is still full', () => {
	const alarm = { alarm: 'NOSPACE', memberID: '1' };
	const isFull = (overview, disarmed = alarm) => disarmingOutcome(overview, disarmed).includes('still full');
	const resources = { database_bytes: 99, in_use_bytes: 10, quota_bytes: 100 };
	assert.throws(() => isFull({ alarms: [alarm] }), /still full, so the alarm stays/);
	assert.equal(isFull({ alarms: [{ ...alarm, memberID: '2' }], resources: { database_bytes: 99 } }), false);
	assert.equal(isFull({ resources }), true);
	assert.equal(isFull({ resources, oldest: {} }), false);
	assert.equal(isFull({ resources }, { ...alarm, alarm: 'CORRUPT' }), false);
	assert.equal(isFull({ resources: { store_heap_bytes: 99, store_heap_max_bytes: 100 } }), true);
	assert.equal(isFull({}, { alarm: 'NOSPACE' }), true);
});

test('members are sorted by the numbers in their names', () => {
	assert.deepEqual(membersByName({ members }).map(({ member }) => member.name), [undefined, 'm9', 'm10']);
});

test('an alarm is about a name, an id or the cluster', () => {
	const owners = ['2', '18446744073709551615', undefined].map((id) => alarmOwner({ members }, id));
	assert.deepEqual(owners, ['m9', 'ffffffffffffffff', 'the cluster']);
});
