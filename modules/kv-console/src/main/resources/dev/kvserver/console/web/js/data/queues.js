/* The queues of locks and elections. The store only has their keys, so the kind of a queue is inferred from those. */
import { call } from '../core/api.js';
import { readKeys } from './keys.js';

/** Values of contenders are names, or numbers of permits. */
const VALUE_BYTES_MAX = 1024;

/**
 * Returns a page of queues. Each has a "kind", and each of its contenders a "value", a "mode" and "holds".
 * @param {PageRequest} request
 * @param {number} contendersMax
 * @param {AbortSignal} [signal]
 */
export async function readQueues(request, contendersMax, signal) {
	const page = await call('inspect/queues', request, signal);
	/** @type {(queue: Queue) => Queue} */
	const shorten = (queue) => ({ ...queue, contenders: queue.contenders.slice(0, contendersMax) });
	const queues = (page.queues ?? []).map(shorten);
	const small = queues.flatMap(({ contenders }) => contenders)
		.filter(({ value_bytes: bytes }) => bytes && bytes <= VALUE_BYTES_MAX);
	const values = await readKeys(small, undefined, signal);
	return { ...page, queues: queues.map((queue) => interpret(queue, values)) };
}

/**
 * @param {Queue} queue
 * @param {Map<Bytes, KeyValue>} values
 */
function interpret(queue, values) {
	const contenders = queue.contenders.map((contender) => ({
		...contender,
		value: values.get(contender.key)?.value ?? '',
		mode: /^(read|write)\//.exec(contender.key.slice(queue.prefix.length))?.[1],
	}));
	const [{ value, value_bytes: bytes }] = contenders;
	const described = (/** @type {string} */ kind, /** @type {number} */ holders) => ({
		...queue,
		kind,
		contenders: contenders.map((each, i) => ({ ...each, holds: i < holders })),
	});
	if (contenders.some(({ mode }) => mode)) {
		const writer = contenders.findIndex(({ mode }) => mode !== 'read');
		return described('read-write lock', writer < 0 ? contenders.length : Math.max(1, writer));
	}
	if (/^[1-9]\d{0,8}$/.test(value) && contenders.every((each) => each.value === value)) {
		return described('semaphore', Number(value));
	}
	return described(bytes ? 'election' : 'lock', 1);
}
