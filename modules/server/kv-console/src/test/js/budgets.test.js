import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { describeBudget } = await load('data/budgets');

const states = (kind) => [undefined, 254, 255, 299, 300, 400]
	.map((bytes) => describeBudget({ kind, used_bytes: bytes, limit_bytes: 300 }).state);

test('a budget evicts near its limit, and is full at the limit', () => {
	assert.deepEqual(states('sessions'), ['', '', 'evicting', 'evicting', 'full', 'full']);
});

test('rate limits are never evicted', () => {
	assert.deepEqual(states('rate-limits'), ['', '', 'filling up', 'filling up', 'full', 'full']);
	assert.equal(describeBudget({ kind: 'rate-limits', refusal_count: 1 }).counts, '1 write refused');
});

test('a missing limit is 0, which leaves no room', () => {
	assert.deepEqual(describeBudget({ kind: 'caches', eviction_count: 1200 }),
		{ label: 'Caches', share: 1, tone: 'bad', state: 'full', counts: '1,200 evictions, 0 writes refused' });
});
