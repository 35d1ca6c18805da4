// A shared worker that receives the flags for all tabs. A browser has only six connections to a server, so six tabs
// with a stream each would block all other requests. A tab gets the list of flags, or null if the connection is lost.

const TIMEOUT_MILLIS = 25_000; // the server sends all flags after each change, and every 10 seconds
const RETRY_MILLIS = 2_000;

/** @type {MessagePort[]} */
const tabs = [];
/** @type {object[] | null | undefined} */
let latest;
/** @type {EventSource} */
let stream;
/** @type {ReturnType<typeof setTimeout>} */
let timer;

function connect() {
	stream = new EventSource('api/flags');
	stream.onerror = lost;
	stream.onmessage = ({ data }) => {
		publish(JSON.parse(data));
		schedule(lost, TIMEOUT_MILLIS);
	};
	schedule(lost, TIMEOUT_MILLIS);
}

// EventSource does not reconnect after every kind of failure, and does not detect a silent server.
function lost() {
	stream.close();
	publish(null);
	schedule(connect, RETRY_MILLIS);
}

/** @param {object[] | null} flags */
function publish(flags) {
	latest = flags;
	tabs.forEach((tab) => tab.postMessage(flags));
}

/**
 * @param {() => void} action
 * @param {number} millis
 */
function schedule(action, millis) {
	clearTimeout(timer);
	timer = setTimeout(action, millis);
}

addEventListener('connect', (event) => {
	const [tab] = /** @type {MessageEvent} */ (event).ports;
	tabs.push(tab);
	if (latest !== undefined) {
		tab.postMessage(latest);
	}
});

connect();
