import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { readYaml, writeYaml } = await load('data/yaml');

const map = (object) => new Map(Object.entries(object));
const lines = (length, line) => Array.from({ length }, (_, i) => line(i)).join('\n');

test('scalars stay as they are written, also in YAML 1.1', () => {
	assert.deepEqual(readYaml('[1.0, 2026-01-02, !!int 010, ~, "null"]\n...\n%YAML 1.1\n---\non'),
		[['1.0', '2026-01-02', '010', null, 'null'], 'on']);
	assert.deepEqual(readYaml('# nothing'), []);
});

test('the keys of a map win over merged ones, and earlier merged ones over later ones', () => {
	const [[, merged]] = readYaml('- &a {x: 1, y: 1, z: 1}\n- {x: 2, <<: [*a, {z: 3, w: 3}], y: 2, "<<": 4}');
	assert.deepEqual(merged, map({ x: '2', y: '2', z: '1', w: '3', '<<': '4' }));
});

test('aliases are not expanded', () => {
	const [list] = readYaml(`- &a0 []\n${lines(100, (i) => `- &a${i + 1} [*a${i}, *a${i}]`)}`);
	assert.ok(list[100][0] === list[99]);
});

test('a document of the size that the starter accepts is read', () => {
	assert.equal(readYaml(`a:\n${lines(24_990, (i) => `  k${i}: v # comment`)}`)[0].get('a').size, 24_990);
});

for (const [text, message] of [
	['a: 1\nb: [[2, "\\q"]]', /^Invalid escape sequence \\q in line 2$/],
	['a: 1\n]', / in line 2$/],
	['a: 1\na: 2', /"a" occurs twice/],
	['&a [*a]', /no anchor/],
	['&a 1\n---\n*a', /no anchor/],
	['[a]: 1', /key is a list/],
	['<<: 1', /Only maps/],
	['!!js/function a', /tag is unknown/],
]) {
	test(`${JSON.stringify(text)} is malformed`, () => {
		assert.throws(() => readYaml(text), { name: 'SyntaxError', message });
	});
}

test('reading ends at the first error, and not at a later limit', () => {
	assert.throws(() => readYaml(`"\\q"\n---\n${'['.repeat(1000)}`), SyntaxError);
	assert.throws(() => readYaml(`a: 1\n]\n${'['.repeat(1000)}`), SyntaxError);
});

for (const [what, text] of Object.entries({
	'nested lists': '['.repeat(1_000_000),
	'nested blocks': '- '.repeat(1000),
	'a chain of merges': `- &a0 {}\n${lines(1000, (i) => `- &a${i + 1} {<<: *a${i}, k${i}: 1}`)}`,
	'merges of empty maps': `- &a [${'{},'.repeat(1000)}]\n${'- <<: *a\n'.repeat(1000)}`,
	'a long line that is deeply indented': `a\n${' '.repeat(10_000)}${'b'.repeat(10_000)}`,
	'a long key': `? ${'a'.repeat(2000)}`,
	'many documents': '---\n'.repeat(2000),
	'many tokens': '\n'.repeat(400_000),
})) {
	test(`a text with ${what} is refused`, () => {
		assert.throws(() => readYaml(text), { name: 'RangeError', message: /too large/ });
	});
}

test('objects are written as kubectl does', () => {
	const long = 'word '.repeat(30).trim();
	assert.equal(writeYaml({ a: ['on', '1', 1, {}], b: 'x\ny\n', c: long }),
		`a:\n- "on"\n- "1"\n- 1\n- {}\nb: |\n  x\n  y\nc: ${long}\n`);
});

test('an object with too many lines is not written', () => {
	assert.throws(() => writeYaml({ a: 'x\n'.repeat(300_000) }), /too large/);
});
