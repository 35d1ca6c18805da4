/* The modules that call the server. They share one, and each test has its own prefix. */
import assert from 'node:assert/strict';
import { after, before, beforeEach, describe, it } from 'node:test';
import { load } from './page.js';
import { startServer, stopServer, until } from './server.js';

const { call } = await load('core/api');
const { session } = await load('core/session');
const { readConfiguration } = await load('data/configuration');
const { Feed } = await load('data/feed');
const { readKey, readKeys, readPrefix, transactions, write } = await load('data/keys');
const { planImport, planUndo, writePlanned } = await load('data/plans');
const { readQueues } = await load('data/queues');
const { search } = await load('data/search');

const { signal } = new AbortController();

const grant = async () => (await call('lease/grant', { TTL: 3600 })).ID;
const contents = async (prefix, revision) => Object
	.fromEntries((await readPrefix(prefix, revision)).map(({ key, value }) => [key.slice(prefix.length), value]));

/** Writes one key after the other, and returns the last revision. */
async function put(prefix, values, lease) {
	let response;
	for (const [name, value] of Object.entries(values)) {
		response = await call('kv/txn', { success: [{ request_put: { key: prefix + name, value, lease } }] });
	}
	return response.header.revision;
}

describe('with a server', () => {
	before(startServer);
	after(stopServer);
	beforeEach(async () => {
		session.overview = await call('inspect/overview');
	});

	it('reads a prefix in pages, at one revision', async () => {
		const values = { a: 'a'.repeat(800_000), b: 'b'.repeat(800_000), c: '' };
		const revision = await put('pages/', values);
		await put('pages/', { c: 'later' });
		assert.deepEqual(await contents('pages/', revision), values);
		assert.deepEqual(await contents('nothing/'), {});
	});

	it('keeps to the limits of a transaction', async () => {
		const changes = [...'abcde'].map((name) => ({ key: `limits/${name}`, after: '' }));
		const sizes = (all) => transactions(all).map(({ length }) => length);
		assert.deepEqual(sizes(changes), [4, 1]);
		assert.deepEqual(sizes(changes.map((change) => ({ ...change, after: 'a'.repeat(700_000) }))), [2, 2, 1]);
		await Promise.all(transactions(changes).map(write));
		assert.equal((await readKeys([...changes, { key: 'absent' }])).size, 5);
	});

	it('writes only what the user has seen, and keeps the lease', async () => {
		const lease = await grant();
		await put('', { edited: '1' }, lease);
		const seen = await readKey('edited');
		assert.ok(await write([{ key: 'edited', before: seen, after: '2' }]));
		assert.equal(await write([{ key: 'edited', before: seen, after: '3' }]), undefined);
		const now = await readKey('edited');
		assert.deepEqual([now.value, now.lease], ['2', lease]);
	});

	it('does not overwrite another value with the revision that the user has seen', async () => {
		await put('', { replaced: 'theirs' });
		const before = { ...await readKey('replaced'), value: 'of the earlier store' };
		assert.equal(await write([{ key: 'replaced', before, after: 'mine' }]), undefined);
		assert.equal((await readKey('replaced')).value, 'theirs');
	});

	it('changes a value that fills most of a request', async () => {
		await put('', { large: 'a'.repeat(1_400_000) });
		assert.ok(await write([{ key: 'large', before: await readKey('large'), after: 'b'.repeat(1_400_000) }]));
	});

	it('writes once if a write is repeated, even at the same time', async () => {
		await put('repeated/', { changed: '1', deleted: '1' }, await grant());
		const changes = [
			{ key: 'repeated/changed', before: await readKey('repeated/changed'), after: '2' },
			{ key: 'repeated/deleted', before: await readKey('repeated/deleted') },
			{ key: 'repeated/created', after: '' },
		];
		const revisions = [...await Promise.all([write(changes), write(changes)]), await write(changes)];
		assert.deepEqual(revisions, Array(3).fill((await call('inspect/overview')).revision));
		assert.deepEqual(await contents('repeated/'), { changed: '2', created: '' });
	});

	it('undoes changes, except those of keys that have changed again', async () => {
		const from = await put('undo/', { changed: '1', deleted: '1', again: '1' });
		await call('kv/deleterange', { key: 'undo/deleted' });
		const to = await put('undo/', { changed: '2', created: '2', again: '2' });
		await put('undo/', { again: '3' });
		const plan = (await planUndo({ prefix: 'undo/', from, to })).filter(({ skipped }) => !skipped);
		assert.equal(await writePlanned(plan, signal), 3);
		assert.deepEqual(await contents('undo/'), { changed: '1', deleted: '1', again: '3' });
		await put('undo/', { changed: '3' });
		await assert.rejects(writePlanned(plan, signal), /Someone else/);
	});

	it('grants a lost lease again, unless its deadline has passed', async () => {
		const change = (lease, millis) => ({
			key: `leases/${lease}`,
			after: '',
			lease,
			undo: { lease, deadline_millis: session.overview.now_millis + millis },
		});
		assert.equal(await writePlanned([change('1', 3_600_000), change('2', -1)], signal), 1);
		assert.deepEqual(await contents('leases/'), { 1: '' });
	});

	it('imports neither equal values nor keys with a lease', async () => {
		await put('import/', { equal: '1' });
		await put('import/', { leased: '0' }, await grant());
		const entries = ['equal', 'leased', 'new'].map((name) => ({ key: `import/${name}`, value: '1' }));
		const plan = await planImport(entries);
		assert.deepEqual(plan.map(({ key, skipped }) => [key, skipped]),
			[['import/leased', 'has a lease'], ['import/new', undefined]]);
	});

	it('imports no part of a v2 directory with a time to live', async () => {
		const entries = ['', 'a/', 'a/\0.meta', 'a/b/c', 'ab'].map((name) => ({ key: `/v2/${name}`, value: '' }));
		const plan = await planImport([...entries, { key: '/v2/a/\0.timer', value: '', lease: '1' }]);
		assert.deepEqual(plan.filter(({ skipped }) => !skipped).map(({ key }) => key), ['/v2/', '/v2/ab']);
	});

	it('continues a search where it has stopped', async () => {
		await put('search/', { x1: '', x2: '', x3: '', y: '' });
		const first = await search({ prefix: 'search/', text: 'x' }, 2);
		const second = await search({ prefix: 'search/', text: 'x', start: first.next }, 2);
		assert.deepEqual([first, second].map(({ matches }) => matches.map(({ key }) => key)),
			[['search/x1', 'search/x2'], ['search/x3']]);
	});

	for (const [kind, modes, value, holds] of [
		['lock', ['', ''], 'holder=a', [true, false]],
		['election', ['', ''], 'name', [true, false]],
		['semaphore', ['', '', ''], '2 holder=a', [true, true, false]],
		['read-write lock', ['read/', 'read/', 'write/', 'read/'], '', [true, true, false, false]],
	]) {
		it(`finds the holders in the queue of the kind ${kind}`, async () => {
			for (const mode of modes) {
				const lease = await grant();
				await put(`${kind}/${mode}`, { [BigInt(lease).toString(16)]: value }, lease);
			}
			const { queues: [queue] } = await readQueues({ prefix: kind }, 10);
			assert.deepEqual([queue.kind, queue.contenders.map((each) => each.holds)], [kind, holds]);
		});
	}

	it('names the holder and the end of a lock of ShedLock', async () => {
		const lease = await grant();
		await put('job/', { [BigInt(lease).toString(16)]: '2030-01-01T00:00:00Z holder=a' }, lease);
		const { queues: [queue] } = await readQueues({ prefix: 'job' }, 10);
		assert.deepEqual([queue.kind, queue.contenders[0].identity], ['lock', 'a, until 2030-01-01T00:00:00Z']);
	});

	it('has no time for the changes that a feed replays', async () => {
		const feed = new Feed('feed/');
		await put('feed/', { a: 'missed' });
		const running = feed.run();
		await until(() => feed.changeCount === 1);
		await put('feed/', { a: 'seen' });
		await until(() => feed.changeCount === 2);
		feed.stop();
		await running;
		assert.deepEqual(feed.transactions.map(({ millis, changes }) => [changes[0].excerpt, millis > 0]),
			[['seen', true], ['missed', false]]);
	});

	it('keeps the newest transactions of a feed with several ranges', async () => {
		session.overview.viewer.readable = [{ key: 'parts/a', range_end: 'parts/b' }, { key: 'parts/c' }];
		const feed = new Feed('parts/');
		await put('parts/c', Array(100).fill(''));
		const newest = await put('parts/', { a: '' });
		feed.run();
		await until(() => feed.changeCount === 101);
		feed.stop();
		assert.deepEqual([feed.transactions.length, feed.transactions[0].revision], [100, newest]);
	});

	for (const [format, strongestFirst, others] of [
		['key-value', ['shop,eu/c', 'application,eu/c', 'shop/c', 'application/a/b'], ['shop,us/c', 'shops/c']],
		['yaml', ['shop,eu/data', 'application/data'], ['shop/c']],
		['files', ['shop-eu.yml', 'shop.properties', 'shop.yml', 'shop.yaml'], ['shop.json', 'shop-us.yml']],
	]) {
		it(`lists the keys that an application reads in the format ${format}`, async () => {
			const prefix = `${format}/`;
			await put(prefix, Object.fromEntries([...others, ...strongestFirst].map((name) => [name, ''])));
			const sources = await readConfiguration({ prefix, application: 'shop', profiles: ['eu'], format });
			const names = sources.flatMap(({ kvs }) => kvs).map(({ key }) => key.slice(prefix.length));
			assert.deepEqual(names, strongestFirst);
		});
	}
});
