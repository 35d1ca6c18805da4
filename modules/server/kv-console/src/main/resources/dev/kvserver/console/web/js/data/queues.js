/* The queues of locks and elections. The store only has their keys, so the kind of a queue is inferred from those. */
import { call } from '../core/api.js';
import { readKeys } from './keys.js';

/** Values of contenders are short names. */
const MAX_VALUE_BYTES = 1024;

/** What KvLocks writes: the permits of a semaphore or the mark of a plain lock, and the holder. */
const HOLDER = /^(?:([1-9]\d*) |plain )?holder=([^]*)$/;

/** What ShedLock writes: the end of the lock, and the holder. */
const SHEDLOCK = /^(\d{4}-\d\d-\d\dT[\d:.]+Z) holder=([^]*)$/;

/**
 * Returns a page of queues. Each has a "kind", and each of its contenders an "identity", a "mode" and "holds".
 * @param {PageRequest} request
 * @param {number} maxContenders
 * @param {AbortSignal} [signal]
 */
export async function readQueues(request, maxContenders, signal) {
	const page = await call('inspect/queues', request, signal);
	/** @type {(queue: Queue) => Queue} */
	const shorten = (queue) => ({ ...queue, contenders: queue.contenders.slice(0, maxContenders) });
	const queues = (page.queues ?? []).map(shorten);
	const small = queues.flatMap(({ contenders }) => contenders)
		.filter(({ value_bytes: bytes }) => bytes && bytes <= MAX_VALUE_BYTES);
	const values = await readKeys(small, undefined, signal);
	return { ...page, queues: queues.map((queue) => interpret(queue, values)) };
}

/**
 * @param {Queue} queue
 * @param {Map<Bytes, KeyValue>} values
 */
function interpret(queue, values) {
	const valueOf = (/** @type {KeyState} */ { key }) => values.get(key)?.value ?? '';
	const contenders = queue.contenders.map((contender) => ({
		...contender,
		identity: valueOf(contender).replace(SHEDLOCK, '$2, until $1').replace(HOLDER, '$2'),
		mode: /^(read|write)\//.exec(contender.key.slice(queue.prefix.length))?.[1],
	}));
	const [first] = contenders;
	const [named, permits] = HOLDER.exec(valueOf(first)) ?? [];
	const described = (/** @type {string} */ kind, /** @type {number} */ holders) => ({
		...queue,
		kind,
		permits,
		contenders: contenders.map((each, i) => ({ ...each, holds: i < holders })),
	});
	if (contenders.some(({ mode }) => mode)) {
		const writer = contenders.findIndex(({ mode }) => mode !== 'read');
		return described('read-write lock', writer < 0 ? contenders.length : Math.max(1, writer));
	}
	if (permits) {
		return described('semaphore', Number(permits));
	}
	return described(first.value_bytes && !named && !SHEDLOCK.test(valueOf(first)) ? 'election' : 'lock', 1);
}
