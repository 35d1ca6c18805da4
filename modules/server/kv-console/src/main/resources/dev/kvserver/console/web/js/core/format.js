/*
 * Numbers and times for people. A missing number is 0, as in the responses of the server. Revisions are not formatted,
 * since people copy them into commands.
 */

const INTEGER = new Intl.NumberFormat('en');
const SHORT = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
const TIME = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });
const DATE = new Intl.DateTimeFormat('en-GB', { dateStyle: 'medium', timeStyle: 'short' });

/** Longer periods are shown with both ends. */
const EXACT_MILLIS = 2000;

export function integer(number = 0) {
	return INTEGER.format(number);
}

/** As in "12.3K". */
export function short(number = 0) {
	return SHORT.format(number < 10 ? Math.round(number * 10) / 10 : Math.round(number));
}

/**
 * As in "1 key" and "2 keys".
 * @param {number} number
 * @param {string} noun
 */
export function count(number, noun) {
	return `${integer(number)} ${noun}${number === 1 ? '' : 's'}`;
}

export function size(bytes = 0) {
	const power = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
	const scaled = bytes / 1024 ** power;
	return `${scaled.toFixed(power > 0 && scaled < 100 ? 1 : 0)} ${['B', 'KB', 'MB', 'GB', 'TB'][power]}`;
}

export function latency(micros = 0) {
	if (micros < 1000) {
		return `${short(micros)} µs`;
	}
	return micros < 1e6 ? `${short(micros / 1000)} ms` : `${short(micros / 1e6)} s`;
}

/** As in "5 min 20 s". */
export function duration(seconds = 0) {
	/** @type {[string, number][]} */
	const units = [['d', 86_400], ['h', 3600], ['min', 60], ['s', 1]];
	const first = units.findIndex(([, length]) => seconds >= length);
	if (first < 0) {
		return '0 s';
	}
	const [large, largeLength] = units[first];
	const [small, smallLength] = units[first + 1] ?? [];
	const rest = Math.floor((seconds % largeLength) / smallLength);
	return `${Math.floor(seconds / largeLength)} ${large}${rest > 0 ? ` ${rest} ${small}` : ''}`;
}

/**
 * The local time, with the date unless it is today.
 * @param {number} millis
 */
export function time(millis) {
	return (new Date(millis).toDateString() === new Date().toDateString() ? TIME : DATE).format(millis);
}

/**
 * When a revision was applied.
 * @param {{ from_millis?: number, to_millis?: number }} period
 */
export function period({ from_millis: from, to_millis: to } = {}) {
	if (!to) {
		return 'time unknown';
	}
	if (!from) {
		return `before ${time(to)}`;
	}
	return to - from > EXACT_MILLIS ? `${time(from)} to ${time(to)}` : time(to);
}

/** The id of a lease, a member or a cluster, as etcdctl shows it. */
export function hex(id = '0') {
	return BigInt(id).toString(16);
}
