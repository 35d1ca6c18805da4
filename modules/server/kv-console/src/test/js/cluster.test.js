import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { alarmOwner, clusterState, membersByName } = await load('data/cluster');

const members = [{ ID: '1', name: 'm10' }, { ID: '2', name: 'm9' }, { ID: '18446744073709551615' }]
	.map((member) => ({ member }));

test('the worst finding is the state of the cluster', () => {
	const label = (fields) => clusterState({ leader_id: '1', members, ...fields }).label;
	assert.equal(label({}), 'Healthy');
	assert.equal(label({ members: [{ healthy: false }] }), 'Degraded');
	assert.equal(label({ warnings: ['slow'] }), 'Degraded');
	assert.equal(label({ warnings: ['slow'], alarms: [{}] }), 'Alarm');
	assert.equal(label({ leader_id: undefined, alarms: [{}] }), 'No leader');
	assert.equal(label({ leader_id: undefined, database: 'jdbc:postgresql:shop' }), 'No database');
});

test('members are sorted by the numbers in their names', () => {
	assert.deepEqual(membersByName({ members }).map(({ member }) => member.name), [undefined, 'm9', 'm10']);
});

test('an alarm is about a name, an id or the cluster', () => {
	const owners = ['2', '18446744073709551615', undefined].map((id) => alarmOwner({ members }, id));
	assert.deepEqual(owners, ['m9', 'ffffffffffffffff', 'the cluster']);
});
