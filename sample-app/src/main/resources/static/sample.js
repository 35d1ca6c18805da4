'use strict';

// The table only shows data from the event stream, so that changes from all clients appear in all browsers.
// All text is set as text, never as HTML.

const POLL_MILLIS = 1_000;
const MAX_TEXT = 200;

const byId = (id) => document.getElementById(id);
const rows = new Map(); // by the flag's name

// --- The table

function row(name) {
	let found = rows.get(name);
	if (!found) {
		found = document.createElement('tr');
		const title = found.appendChild(document.createElement('th'));
		title.scope = 'row';
		title.textContent = name;
		found.append(...Array.from({ length: 3 }, () => document.createElement('td')));
		found.cells[3].append(button('Delete', `Delete ${name}`, () => send('DELETE', flagUrl(name))));
		found.dataset.name = name;
		const next = [...byId('flags').rows].find((other) => other.dataset.name > name);
		byId('flags').insertBefore(found, next ?? null);
		rows.set(name, found);
	}
	return found;
}

function button(text, label, action) {
	const made = document.createElement('button');
	made.type = 'button';
	made.textContent = text;
	made.ariaLabel = label;
	made.addEventListener('click', action);
	return made;
}

// Flags that are 'on' or 'off' get a switch, whose element is reused so that it keeps the focus.
function showValue(cell, { name, value }) {
	const isSwitch = value === 'on' || value === 'off';
	let control = cell.querySelector('button');
	if (isSwitch && !control) {
		control = button('', name, () => send('PUT', flagUrl(name), control.ariaChecked === 'true' ? 'off' : 'on'));
		control.setAttribute('role', 'switch');
		cell.replaceChildren(control);
	}
	if (isSwitch) {
		control.ariaChecked = String(value === 'on');
	}
	(isSwitch ? control : cell).textContent = value.length > MAX_TEXT ? value.slice(0, MAX_TEXT) + '…' : value;
}

function show(flag) {
	const changed = row(flag.name);
	const state = JSON.stringify(flag);
	if (changed.dataset.state !== state) {
		changed.dataset.state = state;
		showValue(changed.cells[1], flag);
		changed.cells[2].textContent = flag.revision;
		changed.classList.remove('changed');
		void changed.offsetWidth; // restarts the animation
		changed.classList.add('changed');
	}
}

function remove(name) {
	const gone = rows.get(name);
	const hadFocus = gone?.contains(document.activeElement);
	gone?.remove();
	rows.delete(name);
	if (hadFocus) {
		byId('set').elements.name.focus();
	}
}

// --- Event stream

let connected; // undefined until the first attempt has ended
let available; // whether the store responds; undefined until that is known

// The flags are null while the connection is lost.
function received({ data: flags }) {
	if (flags && !connected) {
		showSettings(); // the application may have restarted with different settings
	}
	connected = Boolean(flags);
	showState();
	if (flags) {
		const names = new Set(flags.map((flag) => flag.name));
		[...rows.keys()].filter((name) => !names.has(name)).forEach(remove);
		flags.forEach(show);
		byId('empty').hidden = rows.size > 0;
	}
}

// While the store is unavailable, the stream stays open, but its flags may be stale.
function showState() {
	if (connected === false) {
		state('lost', 'connection lost, trying again');
	}
	else if (available === false) {
		state('outage', 'the store is not available');
	}
	else if (connected && available) {
		state('live', 'live');
	}
}

function state(name, text) {
	const status = byId('status');
	if (status.dataset.state !== name) {
		status.dataset.state = name;
		status.textContent = text;
	}
}

// --- Requests

// A name must not become a path, since the browser would turn 'w/../beta' into 'beta'.
const flagUrl = (name) => `api/flags/?${new URLSearchParams({ name })}`;

const read = (url) => fetch(url).then((response) => response.ok && response.json()).catch(() => null);

async function poll(action) {
	await action();
	setTimeout(poll, POLL_MILLIS, action);
}

async function send(method, url, value) {
	byId('error').textContent = '';
	try {
		const response = await fetch(url, {
			method, body: value, headers: value === undefined ? {} : { 'Content-Type': 'text/plain;charset=UTF-8' }
		});
		if (response.ok) {
			return true;
		}
		const problem = await response.json().catch(() => ({}));
		byId('error').textContent = `Failed: ${problem.detail ?? `the server responded with ${response.status}`}`;
	}
	catch {
		byId('error').textContent = 'Failed: the server cannot be reached';
	}
	return false;
}

byId('set').addEventListener('submit', async (event) => {
	event.preventDefault();
	const { name, value } = event.target.elements;
	if (await send('PUT', flagUrl(name.value.trim()), value.value)) {
		event.target.reset();
		name.focus();
	}
});

// --- Lists

function part(tag, textContent, className = '') {
	return Object.assign(document.createElement(tag), { textContent, className });
}

function item(state, tone, name, note = '') {
	const made = document.createElement('li');
	made.append(part('span', state, `badge ${tone}`), ' ', part('span', name), ' ', part('small', note));
	return made;
}

// --- The lock and the election

function contest(id, words) {
	const control = byId(id).querySelector('header button');
	const join = control.textContent;
	let joined = false;
	let latest; // only the response to the latest request is shown

	async function refresh() {
		const request = latest = read(`api/${id}`);
		const found = await request;
		available = Boolean(found);
		showState();
		if (found && request === latest) {
			joined = found.joined;
			const leave = found.entrants[0]?.identity === found.self ? words.giveUp : 'Stop waiting';
			control.textContent = joined ? leave : join;
			control.classList.toggle('primary', !joined);
			byId(id).querySelector('ol').replaceChildren(...found.entrants.map(({ identity, token }, place) => item(
				place === 0 ? words.first : 'waits', place === 0 ? 'good' : '',
				identity === found.self ? 'This page' : identity || 'An etcd client', `fencing token ${token}`)));
		}
	}

	control.addEventListener('click', () => send(joined ? 'DELETE' : 'PUT', `api/${id}`).then(refresh));
	poll(refresh);
}

// --- Links, commands and settings

async function showPorts(addresses) {
	const { port, tls, login } = await read('api/client-port') || {};
	const url = `${tls ? 'https' : 'http'}://${location.hostname}:${port}`;
	for (const link of document.querySelectorAll('[data-path]')) {
		link.href = url + link.dataset.path;
		link.hidden = !port;
	}
	const etcdctl = (endpoint, command) =>
		['etcdctl', endpoint && `--endpoints=${endpoint}`, login && '--user=root', command].filter(Boolean).join(' ');
	for (const code of document.querySelectorAll('[data-command]')) {
		code.textContent = etcdctl(port && url !== 'http://localhost:2379' && url, code.dataset.command);
	}
	byId('ports').hidden = addresses.length === 0;
	byId('ports').querySelector('ol').replaceChildren(
		...addresses.map(({ protocols, address, server }) => item(protocols, '', address, server)));
	// Spring Boot's gRPC server is listed after the client port.
	const last = addresses.at(-1)?.address.replace('*', location.hostname);
	byId('ports').querySelector('code').textContent = etcdctl(tls ? `https://${last}` : last, 'get --prefix flags/');
}

async function showCalls() {
	const counts = await read('api/calls');
	if (counts) {
		byId('calls').querySelector('ol').replaceChildren(
			...Object.entries(counts).map(([method, count]) => item(count, '', method.split('.').at(-1))));
	}
}

function setting(id, ...texts) {
	byId(id).querySelectorAll('dd').forEach((line, i) => line.replaceChildren(texts[i]));
}

// Turns 'PT1M30S' into '1 min 30 s', with a no-break space between each number and its unit.
const UNITS = { H: 'h', M: 'min', S: 's' };
const duration = (iso) => iso.slice(2).replace(/[HMS]/g, (unit) => `\u00a0${UNITS[unit]} `).trim();

// The Actuator reports the effective settings, whether they come from a property or from a bean.
async function showSettings() {
	const { store, interceptors, keepalive, addresses = [] } = await read('actuator/kv') || {};
	await showPorts(addresses);
	byId('calls').hidden = !interceptors?.includes('callCounter');
	byId('settings').hidden = !store;
	if (store) {
		const { permitTime, permitWithoutCalls, time, timeout } = keepalive;
		setting('store', { memory: 'Memory', rocksdb: 'RocksDB', jdbc: 'Database' }[store.type],
			store.dataDirectory ?? store.database
				?? 'The data is lost on shutdown. A data directory or a database would keep it.');
		setting('interceptors', interceptors.join(' → ') || 'None', 'Calls from etcd clients pass through this chain.'
			+ (interceptors.includes('audit') ? " The application logs their writes." : ''));
		setting('keepalive',
			`Clients may ping ${permitTime === 'PT0S' ? 'at any rate' : `every ${duration(permitTime)}`}`,
			(permitWithoutCalls ? '' : 'They must have an active call. ')
			+ (time === 'PT0S' ? 'The server sends no pings.'
				: `The server pings after ${duration(time)} of silence, `
					+ `and waits ${duration(timeout)} for the response.`));
	}
}

// Browsers only offer the clipboard on localhost and with TLS.
for (const code of navigator.clipboard ? document.querySelectorAll('footer code') : []) {
	code.after(button('Copy', null, async ({ target }) => {
		await navigator.clipboard.writeText(code.textContent);
		target.textContent = 'Copied';
		setTimeout(() => target.replaceChildren('Copy'), 1_500);
	}));
}

new SharedWorker('flag-stream.js').port.onmessage = received;
contest('lock', { first: 'holds', giveUp: 'Release' });
contest('election', { first: 'leads', giveUp: 'Resign' });
poll(showCalls);
