/*
 * The properties that an application imports with "spring.config.import=kv:". This follows the starter's
 * KvConfigDataLocationResolver and ConfigDocuments.
 */
import { printable, toText } from '../core/bytes.js';
import { readPrefix } from './keys.js';
import { limit, readYaml } from './yaml.js';

/**
 * @import { StoredKey } from './keys.js'
 * @typedef {[name: string, value: string]} Pair
 * @typedef {(text: string) => Pair[][]} Parser
 * @typedef {{ name: string, value: string, key: Bytes }} Property
 */

/** As in the starter. An alias repeats any number of nodes, and each property repeats the names of its parents. */
const MAX_NODES = 50_000;
const MAX_DEPTH = 50;
const MAX_CHARACTERS = 8_000_000;

/** A line of a properties file, with its name and its value. */
const PROPERTY = /^\s*((?:\\.|[^\s\\=:])+)\s*[=:]?\s*(.*)$/s;
/** @type {Record<string, string | undefined>} */
const ESCAPES = { f: '\f', n: '\n', r: '\r', t: '\t' };

const ON_PROFILE = /^spring\.config\.activate\.on-profile(\[\d+\])?$/;

/**
 * Returns the sources in ascending precedence, each with a prefix and its properties, and all properties by name. The
 * "candidates" of a property begin with the one that wins.
 * @param {{ prefix: Bytes, application: string, profiles: string[], format: string }} location
 * @param {AbortSignal} [signal]
 */
export async function readConfiguration({ prefix, application, profiles, format }, signal) {
	const names = [...new Set(['application', application].filter(Boolean))];
	/** @type {(name: string, profile?: string) => string} */
	const prefixOf = (name, profile) => (format === 'files'
		? `${prefix}${name}${profile ? `-${profile}` : ''}.`
		: `${prefix}${name}${profile ? `,${profile}` : ''}/`);
	const prefixes = [
		...names.map((name) => prefixOf(name)),
		...names.flatMap((name) => profiles.map((profile) => prefixOf(name, profile))),
	];
	const sources = [];
	for (const each of prefixes) {
		sources.push(readSource(each, await readPrefix(each, undefined, signal), format, profiles));
	}
	const strongestFirst = sources.flatMap(({ properties }) => properties).reverse();
	const byName = Map.groupBy(strongestFirst, ({ name }) => uniform(name));
	const properties = [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, candidates]) => ({
		candidates,
		restricted: /[#$]\{/.test(candidates[0].value),
	}));
	return { sources, properties };
}

/**
 * Spring Boot binds "poolSize" and "pool-size" to the same field.
 * @param {string} name
 */
function uniform(name) {
	return name.toLowerCase().replace(/[-_]/g, '');
}

/**
 * @param {Bytes} prefix
 * @param {StoredKey[]} kvs
 * @param {string} format
 * @param {string[]} profiles
 */
function readSource(prefix, kvs, format, profiles) {
	if (format === 'key-value') {
		return { prefix, properties: fromKeys(prefix, kvs), errors: [] };
	}
	/** @type {{ prefix: Bytes, properties: Property[], errors: string[] }} */
	const source = { prefix, properties: [], errors: [] };
	for (const [name, parse] of Object.entries(parsersOf(format))) {
		const kv = kvs.find(({ key }) => key === prefix + name);
		try {
			source.properties.push(...(kv ? fromDocuments(kv, parse, profiles) : []));
		} catch (error) {
			source.errors.push(`${printable(prefix + name)} cannot be read: ${/** @type {Error} */ (error).message}`);
		}
	}
	return source;
}

/**
 * By what follows the prefix in the key. A parser returns the documents, each as a list of names and values.
 * @param {string} format
 * @returns {Record<string, Parser>}
 */
function parsersOf(format) {
	if (format === 'files') {
		return { yaml: parseYaml, yml: parseYaml, properties: parseProperties };
	}
	return { data: format === 'yaml' ? parseYaml : parseProperties };
}

/**
 * @param {Bytes} prefix
 * @param {StoredKey[]} kvs
 */
function fromKeys(prefix, kvs) {
	/** @type {(key: Bytes) => string} */
	const nameOf = (key) => textOf(key.slice(prefix.length)).replaceAll('/', '.');
	return kvs
		.map(({ key, value }) => ({ name: nameOf(key), value: textOf(value), key }))
		.filter(({ name }) => name && !name.endsWith('.'));
}

/**
 * @param {StoredKey} kv
 * @param {Parser} parse
 * @param {string[]} profiles
 */
function fromDocuments(kv, parse, profiles) {
	const documents = parse(textOf(kv.value));
	const pairs = documents.flat();
	const characters = pairs.reduce((sum, [name, value]) => sum + name.length + value.length, 0);
	limit(pairs.length > MAX_NODES || characters > MAX_CHARACTERS);
	return documents
		.filter((document) => isActive(document, profiles))
		.flat()
		.filter(([name]) => !ON_PROFILE.test(name))
		.map(([name, value]) => ({ name, value, key: kv.key }));
}

/** @param {Bytes} bytes */
function textOf(bytes) {
	return toText(bytes) ?? bytes;
}

/** @param {string} text */
function parseYaml(text) {
	let nodes = 0;
	/** @type {(name: string, node: YamlValue, depth: number) => Pair[]} */
	const flatten = (name, node, depth) => {
		limit(++nodes > MAX_NODES || depth > MAX_DEPTH);
		if (Array.isArray(node) && node.length > 0) {
			return node.flatMap((element, i) => flatten(`${name}[${i}]`, element, depth + 1));
		}
		if (node instanceof Map && node.size > 0) {
			return [...node].flatMap(([field, value]) => {
				const separator = name && !field.startsWith('[') ? '.' : '';
				return flatten(name + separator + field, value, depth + 1);
			});
		}
		return name ? [[name, typeof node === 'string' ? node : '']] : [];
	};
	return readYaml(text).map((document) => flatten('', document, 0));
}

/**
 * @param {string} text
 * @returns {Pair[][]}
 */
function parseProperties(text) {
	return text.replace(/\r\n?/g, '\n').split(/^[#!]---$/m).map((document) => logicalLines(document)
		.map((line) => PROPERTY.exec(line))
		.filter((match) => match !== null)
		.flatMap(([, name, value]) => expandList(unescaped(name), value)));
}

/**
 * Spring Boot reads "a[]=x,y" as a list.
 * @param {string} name
 * @param {string} value still with its escapes
 * @returns {Pair[]}
 */
function expandList(name, value) {
	if (!name.endsWith('[]')) {
		return [[name, unescaped(value)]];
	}
	return [...`,${value}`.matchAll(/,\s*((?:\\.|[^\\,])*)/gs)]
		.map(([, element], i) => [`${name.slice(0, -2)}[${i}]`, unescaped(element)]);
}

/**
 * Removes comments, and joins the lines that end with a backslash.
 * @param {string} document
 */
function logicalLines(document) {
	// In one pass, since a comment cannot be continued, and a continuation is no comment.
	return `\n${document}`.replace(/\n[ \t]*[#!][^\n]*|\\\n[ \t]*|(\\[^])/g, '$1').split('\n');
}

/** @param {string} text */
function unescaped(text) {
	return text.replace(/\\(?:u([0-9a-f]{4})|(.))/gis, (_, code, character) => (code
		? String.fromCharCode(parseInt(code, 16))
		: ESCAPES[character] ?? character));
}

/**
 * @param {Pair[]} document
 * @param {string[]} profiles
 */
function isActive(document, profiles) {
	const expressions = document.filter(([name]) => ON_PROFILE.test(name)).flatMap(([, value]) => value.split(','));
	return expressions.length === 0 || expressions.some((each) => matches(each, profiles));
}

/**
 * Evaluates a profile expression of Spring, such as "prod & !(eu | us)".
 * @param {string} expression
 * @param {string[]} profiles
 */
function matches(expression, profiles) {
	// Reversed, since taking the first element of a long array moves all others.
	const tokens = (expression.match(/[()&|!]|[^()&|!\s]+/g) ?? []).reverse();
	/** @type {() => boolean} */
	const operand = () => {
		const token = tokens.pop() ?? '';
		if (token === '!') {
			return !operand();
		}
		return token === '(' ? sequence() : profiles.includes(token);
	};
	const sequence = () => {
		let result = operand();
		for (let operator; (operator = tokens.pop()) && operator !== ')'; ) {
			result = operator === '&' ? operand() && result : operand() || result;
		}
		return result;
	};
	return sequence();
}
