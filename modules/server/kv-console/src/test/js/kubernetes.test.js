import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { decodeKubernetes } = await load('data/kubernetes');
const { readFields, readPacked } = await load('data/protobuf');

/** Encodes a field with a number below 16 and less than 128 bytes. */
const field = (number, bytes) => String.fromCharCode((number << 3) | 2, bytes.length) + bytes;
const stored = (kind, bytes) => `k8s\0${field(1, field(1, 'v1') + field(2, kind))}${field(2, bytes)}`;

test('integers have 64 bits and a sign', () => {
	assert.deepEqual(readPacked(`\0\xac\x02${'\xff'.repeat(9)}\x01`), [0n, 300n, -1n]);
});

test('malformed messages are refused', () => {
	assert.throws(() => readFields('\x0a\x02a'), /middle of a field/);
	assert.throws(() => readFields(`\x0a${'\xff'.repeat(9)}\x01`), /middle of a field/);
	assert.throws(() => readFields('\0\0'), /invalid number/);
	assert.throws(() => readFields('\x0b'), /wire type 3/);
	assert.throws(() => readFields('\xff'.repeat(11)), /more than 64 bits/);
});

test('a known kind gets the names and types of its fields', async () => {
	const metadata = field(1, field(1, 'a') + field(8, '\x08\x3c'));
	const data = field(2, field(1, '__proto__') + field(2, '\xff'));
	assert.deepEqual(await decodeKubernetes(stored('Secret', `${metadata}${data}${field(3, '')}\x28\0`)), {
		apiVersion: 'v1',
		kind: 'Secret',
		metadata: { name: 'a', creationTimestamp: '1970-01-01T00:01:00Z' },
		data: { ['__proto__']: '/w==' },
		immutable: false,
	});
});

test('the fields of an unknown kind are guessed', async () => {
	assert.deepEqual(await decodeKubernetes(stored('Other', `${field(1, field(1, 'a'))}\x10\x01\x10\x02`)),
		{ apiVersion: 'v1', kind: 'Other', 1: { 1: 'a' }, 2: [1, 2] });
});

test('malformed objects are refused', async () => {
	await assert.rejects(decodeKubernetes('k8s\0'), /name its kind/);
	await assert.rejects(decodeKubernetes(stored('Secret', '\x08\x01')), /unexpected type/);
});
