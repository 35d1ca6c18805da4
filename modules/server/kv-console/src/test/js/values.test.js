import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { load } from './page.js';

const { fromText } = await load('core/bytes');
const { display, excerpt, formatOf, indentJson, looksSecret, parse, syntaxError } = await load('data/values');

test('the format is guessed from the value and the key', () => {
	const formats = ['on', '{"a": 1}', '{a', 'a: 1\n', '\xff', '\x01', 'k8s\0'].map((value) => formatOf('a', value));
	assert.deepEqual(formats, ['text', 'json', 'text', 'yaml', 'hex', 'hex', 'kubernetes']);
	assert.equal(formatOf('a.json', '{a'), 'json');
	assert.equal(formatOf('Makefile', 'all:\n\tcc a.c\n'), 'text');
});

test('a value that is shown and saved stays the same', async () => {
	const bytes = String.fromCharCode(...Array(256).keys());
	assert.equal(parse(await display(bytes, 'hex'), 'hex'), bytes);
	assert.equal(parse(await display('\xc3\xa4\r\n', 'text'), 'text'), '\xc3\xa4\r\n');
	assert.throws(() => parse('abc', 'hex'), /two hexadecimal digits/);
});

test('secrets are recognized by the key or the value', () => {
	assert.equal(excerpt('db/password', 'a'), '••••••••');
	const values = ['{"apiKey": "a"}', 'postgres://user:a@host', 'http://host:80/a@b', ''];
	assert.deepEqual(values.map((value) => looksSecret('a', value)), [true, true, false, false]);
});

test('an excerpt is one line of visible text', () => {
	assert.equal(excerpt('a', `a\n\tb\\\xff${fromText('ä\u202e')}`), String.raw`a b\\\xffä\xe2\x80\xae`);
	assert.equal(excerpt('a', '\xac\xed\0\x05'), 'A serialized Java object, 4 B');
});

test('an excerpt does not end within a character', () => {
	assert.match(excerpt('a', fromText('€'.repeat(100))), /^€+…$/);
});

test('indenting keeps large numbers and strings', () => {
	assert.equal(indentJson('{"a,\\"":[9007199254740993]}'), '{\n  "a,\\"": [\n    9007199254740993\n  ]\n}');
});

test('indenting gives empty lists one form', () => {
	assert.equal(indentJson('[[\n],{ }]'), indentJson('[[],{}]'));
});

test('only JSON and YAML can have syntax errors', async () => {
	assert.match(await syntaxError('{', 'json'), /^This is not valid JSON: .+$/);
	assert.match(await syntaxError('{', 'yaml'), /^This is not valid YAML: .+$/);
	assert.equal(await syntaxError('{', 'text'), undefined);
});

test('YAML beyond the limits is not called invalid', async () => {
	assert.match(await syntaxError('- '.repeat(1000), 'yaml'), /^This cannot be checked as YAML: It is too large/);
});

test('these tests have the YAML parser of the page', () => {
	const pom = readFileSync('pom.xml', 'utf8');
	const [, version] = /mvnpm<\/groupId>\s*<artifactId>yaml<\/artifactId>\s*<version>(.*)</.exec(pom);
	assert.equal(JSON.parse(readFileSync('package.json', 'utf8')).devDependencies.yaml, version);
});
