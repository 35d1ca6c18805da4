/*
 * Reads and writes YAML. Whoever can write a key chooses its text, and the library's own functions take any time for a
 * hostile one: they search all keys for each key, search all anchors for each alias, and copy a map for each merge. So
 * the library only parses, within limits, and its nodes are converted here.
 */
import { Composer, isAlias, isMap, isSeq, Lexer, Parser, stringify } from 'yaml';

/** @import { ParsedNode, YAMLMap } from 'yaml' */

/** Enough for the 50,000 nodes and the 50 levels that the starter accepts. */
const MAX_TOKENS = 300_000;
const MAX_MERGED = 50_000;
const MAX_DEPTH = 100;

const MAX_DOCUMENTS = 1000;
const MAX_KEY_LENGTH = 1024;
const MAX_WRITTEN_LINES = 200_000;

/** For the sum over all lines of their indentation times their length, which the library's time can grow with. */
const MAX_AREA = 20_000_000;

/** @type {ConstructorParameters<typeof Composer>[0]} */
const OPTIONS = { schema: 'failsafe', customTags: ['null'], resolveKnownTags: false, uniqueKeys: false };

const TAGS = new Set(['!', ...'binary bool float int map merge null omap pairs seq set str timestamp'.split(' ')
	.map((name) => `tag:yaml.org,2002:${name}`)]);

/**
 * Returns the documents of a text. Scalars stay as they are written: 1.0 is not 1, and a date has no time. An alias is
 * the same object as its anchor, so a caller that visits all values needs a limit. Throws a SyntaxError if the text is
 * malformed, and a RangeError if it is too large.
 * @param {string} text
 * @returns {YamlValue[]}
 */
export function readYaml(text) {
	/** @type {SyntaxError | undefined} */
	let first;
	/** @type {YamlErrorHandler} */
	const onError = (source, _code, message, warning) => {
		if (!warning) {
			const [offset] = [typeof source === 'object' && 'offset' in source ? source.offset : source].flat();
			throw (first ??= new SyntaxError(`${message} in line ${text.slice(0, offset).split('\n').length}`));
		}
	};
	// The library would collect all errors, which takes seconds, and has no option to stop at the first one.
	const composer = Object.assign(/** @type {Pick<Composer, 'compose'>} */ (new Composer(OPTIONS)), { onError });
	const converter = new Converter();
	return Array.from(composer.compose(tokens(text, onError)), ({ errors: [error], contents }, i) => {
		limit(i >= MAX_DOCUMENTS);
		if (error) {
			onError(error.pos, error.code, error.message);
		}
		return converter.document(contents);
	});
}

/**
 * Returns YAML in the style of kubectl, which also quotes the strings that YAML 1.1 would take for something else.
 * Throws a RangeError if it is too large.
 * @param {unknown} value
 */
export function writeYaml(value) {
	let lines = 0;
	/** @type {(name: unknown, node: unknown) => unknown} */
	const counted = (_name, node) => {
		lines += typeof node === 'string' ? node.split('\n').length : 1;
		limit(lines > MAX_WRITTEN_LINES);
		return node;
	};
	return stringify(value, counted,
		{ compat: 'yaml-1.1', lineWidth: 0, indentSeq: false, aliasDuplicateObjects: false });
}

/**
 * @param {string} text
 * @param {YamlErrorHandler} onError
 */
function* tokens(text, onError) {
	let area = 0;
	for (const [line, indentation] of text.matchAll(/\n([ \t]+)[^\n]*/g)) {
		area += indentation.length * line.length;
	}
	limit(area > MAX_AREA);
	const parser = new Parser();
	let count = 0;
	for (const lexeme of new Lexer().lex(text)) {
		limit(++count > MAX_TOKENS || parser.stack.length > MAX_DEPTH);
		for (const token of parser.next(lexeme)) {
			if (token.type === 'error') {
				onError(token, 'UNEXPECTED_TOKEN', token.message);
			}
			yield token;
		}
	}
	yield* parser.end();
}

/**
 * Refuses a document that exceeds a limit.
 * @param {boolean} exceeded
 */
function limit(exceeded) {
	if (exceeded) {
		throw new RangeError('It is too large, or nested too deeply');
	}
}

/** Converts the documents of one text. */
class Converter {
	/** @type {Map<string, YamlValue>} */
	#anchors = new Map();
	#merged = 0;

	/** @param {ParsedNode | null} root */
	document(root) {
		this.#anchors.clear();
		return this.#value(root);
	}

	/**
	 * @param {ParsedNode | null} node
	 * @returns {YamlValue}
	 */
	#value(node) {
		if (!node) {
			return null;
		}
		if (isAlias(node)) {
			expect(this.#anchors.has(node.source), 'An alias has no anchor before it');
			return this.#anchors.get(node.source) ?? null;
		}
		expect(!node.tag || TAGS.has(node.tag), 'A tag is unknown');
		const value = this.#content(node);
		// An anchor only counts after the end of its node, so no value can contain itself.
		if (node.anchor) {
			this.#anchors.set(node.anchor, value);
		}
		return value;
	}

	/** @param {Exclude<ParsedNode, import('yaml').Alias>} node */
	#content(node) {
		if (isMap(node)) {
			return this.#map(node);
		}
		return isSeq(node) ? node.items.map((item) => this.#value(item)) : /** @type {string | null} */ (node.value);
	}

	/** @param {YAMLMap.Parsed} node */
	#map({ items }) {
		/** @type {Map<string, YamlValue>} */
		const map = new Map();
		const written = new Set();
		for (const { key, value } of items) {
			const name = this.#value(key) ?? 'null';
			expect(typeof name === 'string', 'A key is a list or a map');
			limit(name.length > MAX_KEY_LENGTH);
			if (name === '<<' && 'type' in key && key.type === 'PLAIN') {
				[this.#value(value)].flat().forEach((source) => this.#merge(source, map));
			} else {
				expect(!written.has(name), `The key "${name}" occurs twice`);
				written.add(name);
				map.set(name, this.#value(value));
			}
		}
		return map;
	}

	/**
	 * @param {YamlValue} source
	 * @param {Map<string, YamlValue>} map
	 */
	#merge(source, map) {
		expect(source instanceof Map, 'Only maps can be merged');
		this.#merged += 1 + source.size;
		limit(this.#merged > MAX_MERGED);
		for (const [name, value] of source) {
			if (!map.has(name)) {
				map.set(name, value);
			}
		}
	}
}

/**
 * @param {boolean} condition
 * @param {string} message
 * @returns {asserts condition}
 */
function expect(condition, message) {
	if (!condition) {
		throw new SyntaxError(message);
	}
}
