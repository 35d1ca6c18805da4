import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { readExport, writeExport } = await load('data/export-file');

test('an export keeps text, a byte order mark and binary data', () => {
	const entries = ['', '\xc3\xa4', '\xef\xbb\xbfa', '\xff\0']
		.map((value) => ({ key: `a${value}`, value, lease: '7' }));
	const text = writeExport('a', entries);
	assert.match(text, /"value": "ä"/);
	assert.deepEqual(readExport(text), { prefix: 'a', entries });
});

test('the output of etcdctl is read', () => {
	const { entries } = readExport('{"kvs": [{"key": "YQ==", "value": "Yg=="}, {"key": "Yg=="}]}');
	assert.deepEqual(entries.map(({ key, value }) => [key, value]), [['a', 'b'], ['b', '']]);
	assert.deepEqual(readExport('{"header": {}}').entries, []);
});

for (const [text, message] of [
	['null', /neither an export/],
	['{"kvs": [{"key": "YQ=="}]}', /--keys-only/],
	['{"kvs": [{"key": "YQ==", "value": null}]}', /not a string/],
	['{"kvs": [{"key": 1234, "value": "YQ=="}]}', /not a string/],
	['{"prefix": "", "entries": [{"key": "a", "value": 1}]}', /not a string/],
	['{"prefix": "b", "entries": [{"key": "a", "value": ""}]}', /lacks the prefix/],
	['{"prefix": "", "entries": [{"key": "a", "value": ""}, {"key_base64": "YQ==", "value": ""}]}', /twice/],
]) {
	test(`${text} is refused`, () => assert.throws(() => readExport(text), message));
}
