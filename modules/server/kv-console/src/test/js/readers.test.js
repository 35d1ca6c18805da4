/* What a file or a value means does not depend on its line ends, byte order mark, spacing or letter case. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { load } from './page.js';

const { fromHex, fromText, toHex } = await load('core/bytes');
const { readExport, writeExport } = await load('data/export-file');
const { LineEnds, withLineEndsOf, withLineFeeds } = await load('data/line-ends');
const { formatOf, indentJson, syntaxError } = await load('data/values');
const { readYaml } = await load('data/yaml');

fc.configureGlobal({ seed: 1, numRuns: 300 });

const text = fc.string({ unit: fc.constantFrom(...'aZ0 /:#"\\\t\r\né€😀\ufeff') });
const bytes = fc.oneof(text.map(fromText), fc.uint8Array().map((array) => String.fromCharCode(...array)));
const entries = fc.uniqueArray(fc.record({ key: bytes.map((key) => `p/${key}`), value: bytes }),
	{ minLength: 1, selector: ({ key }) => key });
const lineEnd = fc.constantFrom('\n', '\r\n');

/** How an editor or a shell saves a text. */
const style = fc.record({
	end: lineEnd,
	mark: fc.constantFrom('', '\ufeff'),
	indent: fc.constantFrom('', ' ', '    ', '\t'),
	tail: fc.constantFrom('', '\n', ' \n\n'),
	utf16: fc.boolean(),
});

function saved(content, { end, mark, tail }) {
	return mark + (content + tail).replaceAll('\n', end);
}

function jsonFile(json, chosen) {
	const content = JSON.stringify(json, undefined, chosen.indent);
	return chosen.utf16
		? Buffer.from(saved(content, { ...chosen, mark: '\ufeff' }), 'utf16le')
		: Buffer.from(saved(content, chosen));
}

const keysAndValues = (file) => readExport(file).entries.map(({ key, value }) => [key, value]);

test('an export has the same entries however it is saved', () => {
	fc.assert(fc.property(entries, style, (kvs, chosen) => {
		assert.deepEqual(keysAndValues(jsonFile(JSON.parse(writeExport('p/', kvs)), chosen)),
			kvs.map(({ key, value }) => [key, value]));
	}));
});

test('the output of etcdctl has the same entries however it is saved', () => {
	fc.assert(fc.property(entries, style, (kvs, chosen) => {
		fc.pre(kvs.some(({ value }) => value));
		const json = { header: {}, kvs: kvs.map(({ key, value }) => ({ key: btoa(key), value: btoa(value) })) };
		assert.deepEqual(keysAndValues(jsonFile(json, chosen)), kvs.map(({ key, value }) => [key, value]));
	}));
});

test('an export in Latin-1 is refused', () => {
	fc.assert(fc.property(fc.integer({ min: 0x80, max: 0xff }), (code) => {
		const file = Buffer.from(writeExport('', [{ key: 'a', value: fromText(String.fromCharCode(code)) }]), 'latin1');
		assert.throws(() => readExport(file), /not UTF-8/);
	}));
});

test('JSON is recognized, valid and indented alike however it is saved', () => fc.assert(
	fc.asyncProperty(fc.array(fc.jsonValue()), style, async (json, chosen) => {
		const content = saved(JSON.stringify(json, undefined, chosen.indent), chosen);
		assert.equal(formatOf('a', fromText(content)), 'json');
		assert.equal(await syntaxError(content, 'json'), undefined);
		assert.equal(indentJson(content), chosen.mark + JSON.stringify(json, undefined, 2));
	}),
));

test('YAML is recognized and read alike however it is saved', () => {
	const scalar = fc.string({ unit: fc.constantFrom(...'aZ0 :#"\né') });
	const settings = fc.dictionary(fc.stringMatching(/^k[a-z]{1,4}$/), fc.oneof(scalar, fc.array(scalar)));
	const toMap = (object) => new Map(Object.entries(object));
	fc.assert(fc.property(settings, style, fc.integer({ min: 2, max: 8 }), (server, chosen, indent) => {
		const content = saved(stringify({ server, last: 'a' }, { indent, blockQuote: false }), chosen);
		assert.equal(formatOf('a', fromText(content)), 'yaml');
		assert.deepEqual(readYaml(content), [toMap({ server: toMap(server), last: 'a' })]);
	}));
});

test('hexadecimal digits give the same bytes in each case and spacing', () => {
	fc.assert(fc.property(bytes, style, fc.boolean(), (value, chosen, capitals) => {
		const content = saved(toHex(value).replaceAll(' ', chosen.indent), chosen);
		assert.equal(fromHex(capitals ? content.toUpperCase() : content), value);
	}));
});

test('an edit keeps the ends of all other lines', () => {
	const lines = fc.array(fc.tuple(fc.constantFrom('', 'a', 'a\rb'), lineEnd).map((parts) => parts.join('')));
	fc.assert(fc.property(lines, lines, lines, fc.nat(3), (head, removed, tail, added) => {
		const [before, after] = [head.join(''), tail.join('')];
		const ends = LineEnds.of(before + removed.join('') + after).replace(head.length, removed.length, added);
		const result = ends.restore(withLineFeeds(before) + 'x\n'.repeat(added) + withLineFeeds(after));
		assert.ok(['x\n', 'x\r\n'].some((line) => result === before + line.repeat(added) + after));
	}));
});

test('a reformatted text gets the line ends of its original', () => {
	assert.deepEqual(['a', 'a\n', 'a\r\n', 'a\r\n ', '\r\na'].map((original) => withLineEndsOf(original, 'b\nc')),
		['b\nc', 'b\nc\n', 'b\r\nc\r\n', 'b\r\nc\r\n', 'b\r\nc']);
});
