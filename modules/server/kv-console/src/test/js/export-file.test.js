import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { readExport, replacePrefix, writeExport } = await load('data/export-file');

const read = (text) => readExport(Buffer.from(text));

test('an export keeps text, a byte order mark and binary data', () => {
	const entries = ['', '\xc3\xa4', '\xef\xbb\xbfa', '\xff\0']
		.map((value) => ({ key: `a${value}`, value, lease: '7' }));
	const text = writeExport('a', entries);
	assert.match(text, /"value": "ä"/);
	assert.deepEqual(read(text), { prefix: 'a', entries, partial: false, valueless: false });
});

test('the output of etcdctl is read', () => {
	const { entries } = read('{"kvs": [{"key": "YQ==", "value": "Yg=="}, {"key": "Yg=="}]}');
	assert.deepEqual(entries.map(({ key, value }) => [key, value]), [['a', 'b'], ['b', '']]);
	assert.deepEqual(read('{"header": {}}').entries, []);
});

test('only the output of etcdctl can lack its values', () => {
	const files = ['{"kvs": [{"key": "YQ=="}]}', '{"header": {}}', writeExport('', [{ key: 'a', value: '' }])];
	assert.deepEqual(files.map((file) => read(file).valueless), [true, false, false]);
});

for (const [keys, prefix] of [
	[['a/b/c', 'a/b/d'], 'a/b/'],
	[['a/bc', 'a/bd/e'], 'a/'],
	[['a/b'], 'a/'],
	[['/a', '/b'], '/'],
	[['a/b', 'b/b'], ''],
]) {
	test(`the output of etcdctl with ${keys} has the prefix "${prefix}"`, () => {
		const kvs = keys.map((key) => ({ key: btoa(key), value: 'YQ==' }));
		assert.equal(read(JSON.stringify({ kvs })).prefix, prefix);
	});
}

test('a prefix is only replaced if all keys have it', () => {
	assert.deepEqual(replacePrefix([{ key: 'a/b' }], 'a/', 'c/'), [{ key: 'c/b' }]);
	assert.throws(() => replacePrefix([{ key: 'a/b' }, { key: 'ab' }], 'a/', 'c/'), /ab does not begin with a\//);
});

for (const [text, message] of [
	['null', /neither an export/],
	['{"kvs": [{"key": "YQ==", "value": null}]}', /not a string/],
	['{"kvs": [{"key": 1234, "value": "YQ=="}]}', /not a string/],
	['{"prefix": "", "entries": [{"key": "a", "value": 1}]}', /not a string/],
	['{"prefix": "b", "entries": [{"key": "a", "value": ""}]}', /lacks the prefix/],
	['{"prefix": "", "entries": [{"key": "a", "value": ""}, {"key_base64": "YQ==", "value": ""}]}', /twice/],
]) {
	test(`${text} is refused`, () => assert.throws(() => read(text), message));
}
