// Decodes the values that Kubernetes stores: "k8s", a zero byte, and an envelope with the object as protobuf.
//
// Protobuf has no names, so they come from kubernetes.json, which the script kubernetes-fields writes:
//
//   "v1.Secret": {"2": ["data", "bytes", "map"], "3": ["type", "string", "nonzero"]}
//
// A message is named by its API version and kind. A field has a number, a name, a type and perhaps a shape: "list",
// "map", or "nonzero" if JSON leaves its zero value out. Other zeros have a meaning, such as `replicas: 0`. A field
// with an empty name is inline: its fields belong to the message around it.
//
// Anybody may have written the value. So nesting is limited, and its keys are collected in a Map and never assigned to
// an object, where `__proto__` would not be a key.

import { LENGTH_DELIMITED, VARINT, readFields, readPacked } from './protobuf.js';

/**
 * @import { WireField } from './protobuf.js'
 * @typedef {Map<string, Record<number, [name: string, type: string, shape?: string]>>} Schema
 */

const MAGIC = 'k8s\0';
const MAX_DEPTH = 64;
const MAX_GUESS_DEPTH = 16;
const YEAR_1_SECONDS = -62135596800n;
const YEAR_10000_SECONDS = 253402300800n;
const UTF_8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** @type {Record<string, ((value: bigint) => unknown) | undefined>} */
const VARINT_TYPES = {
	bool: (value) => value !== 0n,
	int32: (value) => Number(BigInt.asIntN(32, value)),
	int64: safeInteger,
};

/** @type {Record<string, ((bytes: Bytes) => unknown) | undefined>} */
const BYTES_TYPES = {
	string: text,
	bytes: (bytes) => btoa(bytes),
	Time: (bytes) => time(readFields(bytes), false),
	MicroTime: (bytes) => time(readFields(bytes), true),
	Quantity: (bytes) => text(bytesAt(readFields(bytes), 1)),
	IntOrString: (bytes) => intOrString(readFields(bytes)),
	FieldsV1: embeddedJson,
	RawExtension: embeddedJson,
	Strings: (bytes) => readFields(bytes).map((field) => text(valueOf(field, LENGTH_DELIMITED))),
};

/** @type {Promise<Schema> | null} */
let loadingSchema = null;

/**
 * Decodes a stored object into the form that `kubectl get -o json` shows. Integers beyond 2^53 become strings. Unknown
 * fields, and all fields of an unknown kind, are named by their number, and their type is guessed. The first call
 * loads the names of the fields from the server.
 * @param {string} value the bytes, one character for each, starting with "k8s" and a zero byte
 * @returns {Promise<object>} plain data with `apiVersion` and `kind`, fit for `JSON.stringify`
 * @throws {Error} with a message for the user, if the value is malformed or the names cannot be loaded
 */
export async function decodeKubernetes(value) {
	if (!value.startsWith(MAGIC)) {
		throw new Error('The value does not start like an object of Kubernetes.');
	}
	const envelope = readFields(value.slice(MAGIC.length));
	const typeMeta = readFields(bytesAt(envelope, 1));
	const apiVersion = text(bytesAt(typeMeta, 1));
	const kind = text(bytesAt(typeMeta, 2));
	if (kind === '') {
		throw new Error('The value does not name its kind.');
	}
	const schema = await loadSchema();
	return { apiVersion, kind, ...decodeMessage(schema, `${apiVersion}.${kind}`, bytesAt(envelope, 2), 0) };
}

function loadSchema() {
	loadingSchema ??= fetchSchema().catch((cause) => {
		// The next call tries again: the connection may be back by then.
		loadingSchema = null;
		throw new Error('The names of Kubernetes\' fields could not be loaded.', { cause });
	});
	return loadingSchema;
}

async function fetchSchema() {
	const response = await fetch(new URL('./kubernetes.json', import.meta.url));
	if (!response.ok) {
		throw new Error(`The server answered with status ${response.status}.`);
	}
	return new Map(Object.entries(await response.json()));
}

/**
 * @param {Schema} schema
 * @param {string} message
 * @param {Bytes} bytes
 * @param {number} depth
 * @returns {object}
 */
function decodeMessage(schema, message, bytes, depth) {
	if (depth > MAX_DEPTH) {
		throw new Error('The value is nested too deeply.');
	}
	const declarations = schema.get(message) ?? {};
	const entries = new Map();
	for (const [number, fields] of groupByNumber(readFields(bytes))) {
		if (!Object.hasOwn(declarations, number)) {
			entries.set(String(number), guessFields(fields, 0));
			continue;
		}
		const [name, type, shape] = declarations[number];
		const value = decodeFields(schema, type, shape, fields, depth);
		if (name === '') {
			inline(entries, number, /** @type {object} */ (value));
		} else if (shape === 'nonzero' ? Boolean(value) : value !== null) {
			entries.set(name, value);
		}
	}
	return Object.fromEntries(entries);
}

/** @param {WireField[]} fields */
function groupByNumber(fields) {
	return Map.groupBy(fields, ({ number }) => number);
}

/**
 * @param {Map<string, unknown>} entries
 * @param {number} number
 * @param {object} inner
 */
function inline(entries, number, inner) {
	for (const [name, value] of Object.entries(inner)) {
		// The number of an unknown field could also be one of the outer message.
		entries.set(/^\d/.test(name) ? `${number}.${name}` : name, value);
	}
}

/**
 * @param {Schema} schema
 * @param {string} type
 * @param {string | undefined} shape
 * @param {WireField[]} fields
 * @param {number} depth
 * @returns {unknown}
 */
function decodeFields(schema, type, shape, fields, depth) {
	/** @type {(field: WireField) => unknown} */
	const decode = (field) => decodeField(schema, type, field, depth);
	switch (shape) {
		case 'list':
			return (VARINT_TYPES[type] ? fields.flatMap(unpack) : fields).map(decode);
		case 'map':
			return Object.fromEntries(fields.map((field) => mapEntry(field, decode)));
		default:
			return decode(fields[fields.length - 1]);
	}
}

/**
 * @param {Schema} schema
 * @param {string} type
 * @param {WireField} field
 * @param {number} depth
 */
function decodeField(schema, type, field, depth) {
	if (VARINT_TYPES[type]) {
		return VARINT_TYPES[type](valueOf(field, VARINT));
	}
	const bytes = valueOf(field, LENGTH_DELIMITED);
	return BYTES_TYPES[type] ? BYTES_TYPES[type](bytes) : decodeMessage(schema, type, bytes, depth + 1);
}

/** @param {WireField} field */
function unpack(field) {
	if (field.wireType !== LENGTH_DELIMITED) {
		return [field];
	}
	return readPacked(valueOf(field, LENGTH_DELIMITED)).map((value) => ({ ...field, wireType: VARINT, value }));
}

/**
 * @param {WireField} field
 * @param {(field: WireField) => unknown} decode
 */
function mapEntry(field, decode) {
	const entry = readFields(valueOf(field, LENGTH_DELIMITED));
	// No map of Kubernetes has integers as values.
	return [text(bytesAt(entry, 1)), decode({ ...field, value: bytesAt(entry, 2) })];
}

/**
 * @param {WireField[]} fields
 * @param {boolean} withMicros
 */
function time(fields, withMicros) {
	if (fields.length === 0) {
		return null;
	}
	const seconds = integerAt(fields, 1);
	const nanos = integerAt(fields, 2);
	if (seconds < YEAR_1_SECONDS || seconds >= YEAR_10000_SECONDS || nanos < 0n || nanos >= 1_000_000_000n) {
		throw new Error('The value has a time that is out of range.');
	}
	const fraction = withMicros ? `.${String(nanos / 1000n).padStart(6, '0')}` : '';
	return new Date(Number(seconds) * 1000).toISOString().replace('.000', fraction);
}

/** @param {WireField[]} fields */
function intOrString(fields) {
	const isString = integerAt(fields, 1) === 1n;
	return isString ? text(bytesAt(fields, 3)) : safeInteger(integerAt(fields, 2));
}

/**
 * Content that is not JSON is shown as text or Base64, and so is JSON that would not survive JSON.stringify.
 * @param {Bytes} bytes
 */
function embeddedJson(bytes) {
	const content = bytesAt(readFields(bytes), 1);
	if (content === '') {
		return null;
	}
	const parsed = attempt(() => JSON.parse(text(content)));
	return parsed !== undefined && isSafeJson(parsed, 0) ? parsed : textOrBase64(content);
}

/**
 * @param {unknown} value
 * @param {number} depth
 * @returns {boolean}
 */
function isSafeJson(value, depth) {
	if (typeof value === 'number') {
		return Math.abs(value) <= Number.MAX_SAFE_INTEGER;
	}
	if (typeof value !== 'object' || value === null) {
		return true;
	}
	return depth < MAX_DEPTH && Object.values(value).every((inner) => isSafeJson(inner, depth + 1));
}

/**
 * @param {WireField[]} fields
 * @param {number} depth
 */
function guessFields(fields, depth) {
	const values = fields.map((field) => guessField(field, depth));
	return values.length === 1 ? values[0] : values;
}

/**
 * @param {WireField} field
 * @param {number} depth
 * @returns {unknown}
 */
function guessField({ wireType, value }, depth) {
	if (typeof value === 'bigint') {
		return safeInteger(value);
	}
	if (wireType !== LENGTH_DELIMITED) {
		return btoa(value);
	}
	// Many short words are also valid messages, so text wins. But a line feed is how a message with field 1 starts.
	const mayBeMessage = depth < MAX_GUESS_DEPTH && (value.startsWith('\n') || !isReadable(text(value)));
	const fields = mayBeMessage ? attempt(() => readFields(value)) : undefined;
	if (fields === undefined) {
		return textOrBase64(value);
	}
	const groups = [...groupByNumber(fields)];
	return Object.fromEntries(groups.map(([number, group]) => [number, guessFields(group, depth + 1)]));
}

/**
 * @template T
 * @param {() => T} parse
 */
function attempt(parse) {
	try {
		return parse();
	} catch {
		return undefined;
	}
}

/** @param {Bytes} bytes */
function textOrBase64(bytes) {
	const decoded = text(bytes);
	return isReadable(decoded) ? decoded : btoa(bytes);
}

/** @param {string} decoded */
function isReadable(decoded) {
	return !/[\0-\x08\x0b\x0c\x0e-\x1f\x7f\ufffd]/.test(decoded);
}

/** @param {Bytes} bytes */
function text(bytes) {
	const isAscii = !/[\x80-\xff]/.test(bytes);
	return isAscii ? bytes : UTF_8.decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
}

/** @param {bigint} value */
function safeInteger(value) {
	return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
}

/**
 * @param {WireField[]} fields
 * @param {number} number
 */
function bytesAt(fields, number) {
	const field = fields.findLast((candidate) => candidate.number === number);
	return field ? valueOf(field, LENGTH_DELIMITED) : '';
}

/**
 * @param {WireField[]} fields
 * @param {number} number
 */
function integerAt(fields, number) {
	const field = fields.findLast((candidate) => candidate.number === number);
	return field ? valueOf(field, VARINT) : 0n;
}

/**
 * @template {typeof VARINT | typeof LENGTH_DELIMITED} T
 * @param {WireField} field
 * @param {T} wireType
 */
function valueOf(field, wireType) {
	if (field.wireType !== wireType) {
		throw new Error(`The value has a field ${field.number} of an unexpected type.`);
	}
	return /** @type {T extends typeof VARINT ? bigint : Bytes} */ (field.value);
}
