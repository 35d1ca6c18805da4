/*
 * Calls the server. Requests and responses are those of etcd's JSON gateway, with two conversions: bytes are binary
 * strings, and revisions, sizes and counts are numbers. Ids stay strings, since they have 64 bits. As in the gateway,
 * fields with a default value are missing.
 */

const BYTES = /^(key|keys|value|prefix|range_end|separator|start|next|text|blob)$/;
const NUMBER = /(^version|^lag|^term|^deleted|revision|TTL|_count|_bytes|_seconds|_millis|_micros)$/;

/** The calls that change nothing. For a transaction, that depends on its operations. */
const READ = /^(inspect\/(?!backup)|kv\/range|watch|lease\/timetolive|auth\/authenticate|.*\/(get|list|snapshot)$)/;

/** The server rejects a call with this error if users or roles change while it runs, or if its JWT is outdated. */
const AUTH_CHANGED = /^etcdserver: revision of auth store is old/;
const MAX_AUTH_CHANGES = 3;

const NO_RESPONSE = /no leader|timed out|leader changed/;
const HEALTH_TIMEOUT_MILLIS = 2000;

/**
 * The headers with the user's login. They are only in memory, since pages of the application can have the same origin.
 * @type {Record<string, string>}
 */
let login = {};

/** A failed call. The code is that of gRPC, and 0 if the server has not responded. */
export class ApiError extends Error {
	/** Whether the call was meant to change something. */
	changes = false;

	/** The reason that /health gives while the store does not respond, such as "DATABASE ERROR". */
	outage = '';

	/**
	 * @param {number} code
	 * @param {string} message
	 */
	constructor(code, message) {
		super(message);
		this.code = code;
	}

	/** Whether an interceptor of the application, such as that of Spring Security, asks for a login. */
	get needsApplicationLogin() {
		return this.code === 16 && !this.message.startsWith('etcdserver: ');
	}

	get needsLogin() {
		return this.needsApplicationLogin || this.isAuthChange
			|| /^etcdserver: (user name is empty|invalid auth token)/.test(this.message);
	}

	get isAuthChange() {
		return AUTH_CHANGED.test(this.message);
	}

	/** Whether the server runs, but has no response from its cluster or its database. */
	get isOutage() {
		return NO_RESPONSE.test(this.message);
	}

	/** Whether the same call can succeed later. */
	get isTransient() {
		return [0, 4, 8, 14].includes(this.code) || this.needsLogin;
	}
}

/**
 * Sets the credentials for all later calls: the header for the application, and the token of a user of the server.
 * @param {Credentials} credentials
 */
export function useCredentials({ authorization, token }) {
	// An interceptor of the application can take the usual header for a token of its own.
	const name = authorization ? 'Grpc-Metadata-Kv-Token' : 'Grpc-Metadata-Token';
	login = { ...(authorization && { Authorization: authorization }), ...(token && { [name]: token }) };
}

/**
 * Makes a call with one response, such as call('kv/range', { key }).
 * @template {keyof Calls} P
 * @param {P} path
 * @param {Calls[P][0]} request
 * @param {AbortSignal} [signal]
 * @returns {Promise<Calls[P][1]>}
 */
export async function call(path, request = {}, signal = undefined) {
	const response = await post(path, [request], signal);
	return decode(await connected(response.text(), signal));
}

/**
 * Makes a call with a stream of responses, and yields those that have arrived together.
 * @template {keyof Calls} P
 * @param {P} path
 * @param {Calls[P][0][]} requests
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Calls[P][1][]>}
 */
export async function* stream(path, requests, signal) {
	const response = await post(path, requests, signal);
	const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
	let incomplete = '';
	for (let part; !(part = await connected(reader.read(), signal)).done; ) {
		const lines = part.value.split('\n');
		lines[0] = incomplete + lines[0];
		incomplete = lines.pop() ?? '';
		yield lines.map(decode).map(({ result, error }) => {
			if (error) {
				throw new ApiError(error.code, error.message);
			}
			return result;
		});
	}
}

/**
 * @param {string} path
 * @param {object[]} requests
 * @param {AbortSignal} [signal]
 */
async function post(path, requests, signal) {
	const headers = { 'Content-Type': 'application/json', 'Grpc-Metadata-Kv-Client': 'console', ...login };
	const body = requests.map(encode).join('\n');
	for (let repetitions = 0; ; repetitions++) {
		const response = await connected(fetch(`api/${path}`, { method: 'POST', headers, body, signal }), signal);
		if (response.ok) {
			return response;
		}
		const error = failure(response, await connected(response.text(), signal));
		if (!error.isAuthChange || repetitions === MAX_AUTH_CHANGES) {
			error.changes = !READ.test(path) && !requests.every(onlyReads);
			error.outage = error.isOutage ? await outage() : '';
			throw error;
		}
	}
}

/** @param {{ success?: RequestOp[] }} request */
function onlyReads({ success }) {
	return success?.every((operation) => 'request_range' in operation) ?? false;
}

/**
 * Asks why the store does not respond. Unlike the overview, this needs no login.
 * @returns {Promise<string>}
 */
async function outage() {
	try {
		const signal = AbortSignal.timeout(HEALTH_TIMEOUT_MILLIS);
		const response = await fetch('api/health?exclude=NOSPACE&exclude=CORRUPT', { signal });
		return (await response.json()).reason ?? '';
	} catch {
		return '';
	}
}

/**
 * @template T
 * @param {Promise<T>} promise
 * @param {AbortSignal} [signal]
 */
async function connected(promise, signal) {
	try {
		return await promise;
	} catch (cause) {
		throw signal?.reason?.name === 'AbortError' ? cause : new ApiError(0, 'The server does not respond.');
	}
}

/**
 * Proxies and the checks of the port do not respond with JSON.
 * @param {Response} response
 * @param {string} body
 */
function failure(response, body) {
	const type = response.headers.get('Content-Type') ?? '';
	if (type.startsWith('application/json')) {
		const json = JSON.parse(body);
		const { code, message } = json.error ?? json;
		return new ApiError(code ?? 2, message ?? '');
	}
	const message = type.startsWith('text/plain') ? body.trim() : `The response has the status ${response.status}.`;
	return new ApiError(response.status >= 500 ? 0 : 2, message);
}

/** @param {object} request */
function encode(request) {
	/** @type {(name: string, value: unknown) => boolean} */
	const isBytes = (name, value) => BYTES.test(name) && typeof value === 'string';
	return JSON.stringify(request, (name, value) => (isBytes(name, value) ? btoa(value) : value));
}

/** @param {string} json */
function decode(json) {
	return convert('', JSON.parse(json));
}

/**
 * @param {string} name
 * @param {any} value
 * @returns {any}
 */
function convert(name, value) {
	if (typeof value === 'string') {
		if (BYTES.test(name)) {
			return atob(value);
		}
		return NUMBER.test(name) ? Number(value) : value;
	}
	if (Array.isArray(value)) {
		return value.map((element) => convert(name, element));
	}
	if (typeof value === 'object') {
		for (const field in value) {
			value[field] = convert(field, value[field]);
		}
	}
	return value;
}
