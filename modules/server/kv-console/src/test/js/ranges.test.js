import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { session } = await load('core/session');
const { describe, folders, mayRead, mayWrite, ofKey, ofPrefix, ofRequest, readableParts, toRequest } =
	await load('data/ranges');

test('a prefix ends where etcd ends it', () => {
	assert.deepEqual(toRequest(ofPrefix('a/')), { key: 'a/', range_end: 'a0' });
	assert.deepEqual(toRequest(ofPrefix('a\xff\xff')), { key: 'a\xff\xff', range_end: 'b' });
	assert.deepEqual(toRequest(ofPrefix('\xff')), { key: '\xff', range_end: '\0' });
	assert.deepEqual(toRequest(ofPrefix('')), { key: '\0', range_end: '\0' });
});

test('ranges are described by their kind', () => {
	const texts = [undefined, 'b', 'c', '\0'].map((end) => describe(ofRequest({ key: 'a', range_end: end })));
	assert.deepEqual(texts, ['the key a', 'the prefix a', 'the keys from a up to c', 'the keys from a on']);
	assert.equal(describe(ofPrefix('')), 'all keys');
});

test('a range is cut to what the user may read', () => {
	session.overview = { viewer: { readable: [{ range_end: 'b1' }, ofKey('b2'), { key: 'b7' }] } };
	assert.deepEqual(readableParts(ofPrefix('b')).map(describe),
		['the keys from b up to b1', 'the key b2', 'the keys from b7 up to c']);
	assert.deepEqual(readableParts(ofPrefix('b1')), []);
	assert.deepEqual([ofKey('b2'), ofPrefix('b2'), ofPrefix('\xff')].map(mayRead), [true, false, true]);
});

test('writing needs the permission and a page that is not read-only', () => {
	session.overview = { viewer: { writable: [ofPrefix('a')] } };
	assert.deepEqual([ofKey('a'), ofKey('b'), { key: 'a' }].map(mayWrite), [true, false, false]);
	session.readOnly = true;
	assert.equal(mayWrite(ofKey('a')), false);
});

test('work that goes on after a logout fails with a message', () => {
	session.overview = undefined;
	assert.throws(() => mayRead(ofKey('a')), /logged out/);
});

test('folders end with the separator, and their number is limited', () => {
	assert.deepEqual(folders('a:::b::c', '::'), ['a::', 'a:::b::']);
	assert.deepEqual(folders('a/b', ''), []);
	assert.equal(folders('/'.repeat(1000), '/').length, 32);
});
