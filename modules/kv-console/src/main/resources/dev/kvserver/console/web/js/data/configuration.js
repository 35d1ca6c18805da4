/*
 * The properties that an application imports with "spring.config.import=kv:". This follows the starter's
 * KvConfigDataLocationResolver and ConfigDocuments.
 */
import { FAILSAFE_SCHEMA, loadAll, types } from 'js-yaml';
import { printable, toText } from '../core/bytes.js';
import { readPrefix } from './keys.js';

/** As in the starter. Aliases of YAML can expand to any size. */
const NODES_MAX = 50_000;

/** Scalars stay as they are written: 1.0 is not 1, and a date has no time. */
const SCHEMA = FAILSAFE_SCHEMA.extend({
	implicit: [types.null, types.merge],
	explicit: [types.bool, types.int, types.float],
});

/** A line of a properties file, with its name and its value. */
const PROPERTY = /^\s*((?:\\.|[^\s\\=:])+)\s*[=:]?\s*(.*)$/s;
const ESCAPES = { n: '\n', r: '\r', t: '\t' };

const ON_PROFILE = /^spring\.config\.activate\.on-profile(\[\d+\])?$/;

/** What the starter refuses unless the application allows it; the most common of ImportPolicy's names. */
const RESERVED = /^(spring|server|management|kv|logging(?!\.level\.)|debug|trace|info|java|javax|jakarta|jdk)(\.|$)/;

/**
 * Returns the sources in ascending precedence, each with a prefix and its properties, and all properties by name. The
 * "candidates" of a property begin with the one that wins.
 */
export async function readConfiguration({ prefix, application, profiles, format }, signal) {
	const names = [...new Set(['application', application].filter(Boolean))];
	const prefixes = names.flatMap((name) => [undefined, ...profiles].map((profile) => (format === 'files'
		? `${prefix}${name}${profile ? `-${profile}` : ''}.`
		: `${prefix}${name}${profile ? `,${profile}` : ''}/`)));
	const sources = [];
	for (const each of prefixes) {
		sources.push(readSource(each, await readPrefix(each, undefined, signal), format, profiles));
	}
	const strongestFirst = sources.flatMap(({ properties }) => properties).reverse();
	const byName = Map.groupBy(strongestFirst, ({ name }) => uniform(name));
	const properties = [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, candidates]) => ({
		candidates,
		restricted: RESERVED.test(name) || /[#$]\{/.test(candidates[0].value),
	}));
	return { sources, properties };
}

/** Spring Boot binds "poolSize" and "pool-size" to the same field. */
function uniform(name) {
	return name.toLowerCase().replace(/[-_]/g, '');
}

function readSource(prefix, kvs, format, profiles) {
	if (format === 'key-value') {
		return { prefix, properties: fromKeys(prefix, kvs), errors: [] };
	}
	const source = { prefix, properties: [], errors: [] };
	for (const [name, parse] of Object.entries(parsersOf(format))) {
		const kv = kvs.find(({ key }) => key === prefix + name);
		try {
			source.properties.push(...(kv ? fromDocuments(kv, parse, profiles) : []));
		} catch (error) {
			source.errors.push(`${printable(kv.key)} cannot be read: ${error.reason ?? error.message}`);
		}
	}
	return source;
}

/** By what follows the prefix in the key. A parser returns the documents, each as a list of names and values. */
function parsersOf(format) {
	if (format === 'files') {
		return { yaml: parseYaml, yml: parseYaml, properties: parseProperties };
	}
	return { data: format === 'yaml' ? parseYaml : parseProperties };
}

function fromKeys(prefix, kvs) {
	const nameOf = (key) => textOf(key.slice(prefix.length)).replaceAll('/', '.');
	return kvs
		.map(({ key, value }) => ({ name: nameOf(key), value: textOf(value), key }))
		.filter(({ name }) => name && !name.endsWith('.'));
}

function fromDocuments(kv, parse, profiles) {
	return parse(textOf(kv.value))
		.filter((document) => isActive(document, profiles))
		.flat()
		.filter(([name]) => !ON_PROFILE.test(name))
		.map(([name, value]) => ({ name, value, key: kv.key }));
}

function textOf(bytes) {
	return toText(bytes) ?? bytes;
}

function parseYaml(text) {
	let nodes = 0;
	const flatten = (name, node) => {
		if (++nodes > NODES_MAX) {
			throw new Error('it is too large');
		}
		const scalar = typeof node !== 'object';
		if (scalar || Object.keys(node ?? {}).length === 0) {
			const value = scalar ? String(node) : '';
			return name ? [[name, value]] : [];
		}
		if (Array.isArray(node)) {
			return node.flatMap((element, i) => flatten(`${name}[${i}]`, element));
		}
		return Object.entries(node).flatMap(([field, value]) => flatten(name ? `${name}.${field}` : field, value));
	};
	return loadAll(text, { schema: SCHEMA }).map((document) => flatten('', document));
}

function parseProperties(text) {
	return text.replace(/\r\n?/g, '\n').split(/^[#!]---$/m).map((document) => logicalLines(document)
		.map((line) => PROPERTY.exec(line)?.slice(1).map(unescaped))
		.filter(Boolean));
}

/** Removes comments, and joins the lines that end with a backslash. */
function logicalLines(document) {
	return document
		.replace(/(^|\n)[ \t]*[#!][^\n]*/g, '$1')
		.replace(/\\(\n[ \t]*|[^])/g, (escape, next) => (next.startsWith('\n') ? '' : escape))
		.split('\n');
}

function unescaped(text) {
	return text.replace(/\\(?:u([0-9a-f]{4})|(.))/gis, (_, code, character) => (code
		? String.fromCharCode(parseInt(code, 16))
		: ESCAPES[character] ?? character));
}

function isActive(document, profiles) {
	const expressions = document.filter(([name]) => ON_PROFILE.test(name)).flatMap(([, value]) => value.split(','));
	return expressions.length === 0 || expressions.some((each) => matches(each, profiles));
}

/** Evaluates a profile expression of Spring, such as "prod & !(eu | us)". */
function matches(expression, profiles) {
	const tokens = expression.match(/[()&|!]|[^()&|!\s]+/g) ?? [];
	const operand = () => {
		const token = tokens.shift();
		if (token === '!') {
			return !operand();
		}
		return token === '(' ? sequence() : profiles.includes(token);
	};
	const sequence = () => {
		let result = operand();
		for (let operator; (operator = tokens.shift()) && operator !== ')'; ) {
			result = operator === '&' ? operand() && result : operand() || result;
		}
		return result;
	};
	return sequence();
}
