/* What a value is, and how it looks as text. Values are never evaluated or deserialized. */
import { fromHex, fromText, printable, toHex, toText } from '../core/bytes.js';
import { size } from '../core/format.js';

const SECRET_KEY = /secret|passw(or)?d|token|credential|(private|api|access)[-_.]?key/i;
const SECRET_VALUES = [
	/PRIVATE KEY-----/i,
	// A field of JSON, YAML, properties or XML.
	/(secret|passw(or)?d|token|(secret|private|api|access)[-_.]?key)["']?\s*[:=>]/i,
	// A password in a URL.
	/:\/\/[^/\s:@]{0,64}:[^/\s@]{1,128}@/,
];
const EXCERPT_BYTES = 160;

/** Without a limit, the indentation of nested arrays would have a quadratic size. */
const MAX_INDENTS = 16;

/** The formats in which a value can be edited, with their labels. */
export const FORMATS = { text: 'Text', json: 'JSON', yaml: 'YAML', hex: 'Hex' };

/** @typedef {keyof typeof FORMATS} Format */

/**
 * Whether a value should not appear on a shared screen unless the user asks for it.
 * @param {Bytes} key
 */
export function looksSecret(key, value = '') {
	return value !== '' && (SECRET_KEY.test(key) || SECRET_VALUES.some((pattern) => pattern.test(value)));
}

/**
 * Guesses the format of a value: one of FORMATS, or "kubernetes".
 * @param {Bytes} key
 * @param {Bytes} value
 */
export function formatOf(key, value) {
	if (value.startsWith('k8s\0')) {
		return 'kubernetes';
	}
	if (/[\0-\x08\x0e-\x1f]/.test(value) || toText(value) === undefined) {
		return 'hex';
	}
	const content = value.replace(/^\xef\xbb\xbf/, '');
	if (/^\s*[[{]/.test(content) && (key.endsWith('.json') || isJson(content))) {
		return 'json';
	}
	// A Makefile begins like YAML, which is never indented with tabs.
	const likeYaml = /^[\w.-]+:( [^\n]*|\r)?\n/.test(content) && !content.includes('\n\t');
	return /\.ya?ml$/.test(key) || likeYaml ? 'yaml' : 'text';
}

/**
 * Explains a value that is not readable, or returns undefined.
 * @param {Bytes} value
 */
export function describeBinary(value) {
	if (value.startsWith('k8s:enc:')) {
		return 'Encrypted by Kubernetes';
	}
	return value.startsWith('\xac\xed\0\x05') ? 'A serialized Java object' : undefined;
}

/**
 * Returns a value as the text of a format. Throws an error if it is malformed.
 * @param {Bytes} value
 * @param {Format | 'kubernetes'} format
 */
export async function display(value, format) {
	if (format === 'kubernetes') {
		const [{ decodeKubernetes }, yaml] = await Promise.all([import('./kubernetes.js'), import('./yaml.js')]);
		return yaml.writeYaml(await decodeKubernetes(value));
	}
	return format === 'hex' ? toHex(value) : toText(value);
}

/**
 * Returns the value for the text of one of FORMATS. Throws an error if it is malformed hex.
 * @param {string} text
 * @param {Format} format
 */
export function parse(text, format) {
	return format === 'hex' ? fromHex(text) : fromText(text);
}

/**
 * Returns what is wrong with JSON or YAML, or undefined.
 * @param {string} text
 * @param {Format} format
 */
export async function syntaxError(text, format) {
	/** @type {(text: string) => unknown} */
	const check = format === 'yaml' ? (await import('./yaml.js')).readYaml : readJson;
	try {
		if (format === 'json' || format === 'yaml') {
			check(text);
		}
		return undefined;
	} catch (error) {
		const verdict = error instanceof RangeError ? 'This cannot be checked as' : 'This is not valid';
		return `${verdict} ${FORMATS[format]}: ${/** @type {Error} */ (error).message.split('\n')[0]}`;
	}
}

/**
 * Indents JSON. Its tokens are copied, since parsing would round large numbers. Throws an error if it is malformed.
 * @param {string} text
 */
export function indentJson(text) {
	readJson(text);
	let depth = 0;
	const line = () => `\n${'  '.repeat(Math.min(depth, MAX_INDENTS))}`;
	return text.replace(/"(?:[^"\\]|\\.)*"|\[\s*\]|\{\s*\}|[[\]{},:]|[\t\n\r ]+/g, (token) => {
		switch (token) {
			case '{': case '[':
				depth++;
				return token + line();
			case '}': case ']':
				depth--;
				return line() + token;
			case ',':
				return token + line();
			case ':':
				return ': ';
			default:
				return token.startsWith('"') ? token : token.replace(/\s/g, '');
		}
	});
}

/**
 * Whether valid JSON has no white space between its tokens. Indenting two such texts hides none of their differences.
 * @param {string} text
 */
export function isCompactJson(text) {
	return !/[\t\n\r ]/.test(text.replace(/"(?:[^"\\]|\\.)*"/g, ''));
}

/**
 * Returns the beginning of a value, for a list.
 * @param {Bytes} key
 */
export function excerpt(key, value = '') {
	// With the remaining bytes of the last character.
	const head = value.slice(0, EXCERPT_BYTES) + /^[\x80-\xbf]{0,3}/.exec(value.slice(EXCERPT_BYTES))?.[0];
	if (looksSecret(key, value && value.slice(0, 2 * EXCERPT_BYTES))) {
		return '••••••••';
	}
	if (/[\0-\x08]/.test(head)) {
		const kind = describeBinary(head) ?? (head.startsWith('k8s\0') ? 'A Kubernetes object' : 'Binary');
		return `${kind}, ${size(value.length)}`;
	}
	return printable(head.replace(/[\t\n\r ]+/g, ' ')) + (value.length > head.length ? '…' : '');
}

/** @param {string} text */
function readJson(text) {
	return JSON.parse(text.replace(/^\ufeff/, ''));
}

/** @param {string} text */
function isJson(text) {
	try {
		JSON.parse(text);
		return true;
	} catch {
		return false;
	}
}
