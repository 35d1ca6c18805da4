import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { session } = await load('core/session');
const { Feed } = await load('data/feed');

const FIRST = 36_000_000_000_000;

/** Lets a feed replay this number of changes, each with its own revision, while the store is at "current". */
async function replay(context, changes, current) {
	session.overview = { revision: FIRST, viewer: { readable: [{}] } };
	const feed = new Feed('');
	session.overview.revision = current;
	const header = { revision: current };
	const change = (unused, i) => ({ header, events: [{ kv: { key: 'YQ==', mod_revision: FIRST + 1 + i } }] });
	const responses = [{ header, created: true }, ...Array.from({ length: changes }, change)];
	const body = responses.map((result) => `${JSON.stringify({ result })}\n`).join('');
	context.mock.method(globalThis, 'fetch', async () => new Response(body));
	await feed.run();
	assert.ifError(feed.error);
	return feed;
}

test('a gap in the revisions is no lag', async (context) => {
	const feed = await replay(context, 3, FIRST + 90_000_000);
	assert.deepEqual([feed.changeCount, feed.gap], [3, undefined]);
});

test('a feed that is many changes behind continues with the present', async (context) => {
	const feed = await replay(context, 51_000, FIRST + 51_000);
	assert.deepEqual([feed.changeCount, feed.gap], [50_001, 'lag']);
});
