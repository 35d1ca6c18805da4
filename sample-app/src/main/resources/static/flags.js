'use strict';

// The table only shows data from the event stream, so that changes from all clients appear in all browsers.
// All text is set as text, never as HTML.

const TIMEOUT_MILLIS = 25_000; // the server sends all flags after each change, and every 10 seconds
const RETRY_MILLIS = 2_000;
const TEXT_MAX = 200;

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
		found.cells[3].append(button('Delete', `Delete ${name}`, () => send('DELETE', name)));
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

// Flags that are 'on' or 'off' get a switch, which stays the same element while it is used.
function showValue(cell, { name, value }) {
	const isSwitch = value === 'on' || value === 'off';
	let control = cell.querySelector('button');
	if (isSwitch && !control) {
		control = button('', name, () => send('PUT', name, control.ariaChecked === 'true' ? 'off' : 'on'));
		control.setAttribute('role', 'switch');
		cell.replaceChildren(control);
	}
	if (isSwitch) {
		control.ariaChecked = String(value === 'on');
	}
	(isSwitch ? control : cell).textContent = value.length > TEXT_MAX ? value.slice(0, TEXT_MAX) + '…' : value;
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

let stream;
let timer;
let connected; // undefined until the first attempt has ended
let majority; // undefined until it is known

function connect() {
	stream?.close();
	stream = new EventSource('api/flags');
	stream.onopen = received;
	stream.onerror = lost;
	stream.onmessage = ({ data }) => {
		received();
		const flags = JSON.parse(data);
		const names = new Set(flags.map((flag) => flag.name));
		[...rows.keys()].filter((name) => !names.has(name)).forEach(remove);
		flags.forEach(show);
		byId('empty').hidden = rows.size > 0;
	};
}

function received() {
	connected = true;
	showState();
	clearTimeout(timer);
	timer = setTimeout(lost, TIMEOUT_MILLIS);
}

// The browser does not reconnect after every failure, and not if the server sends nothing.
function lost() {
	connected = false;
	showState();
	stream.close();
	clearTimeout(timer);
	timer = setTimeout(connect, RETRY_MILLIS);
}

// Without a majority, the stream stays open, but repeats flags that may be old.
function showState() {
	if (connected === false) {
		state('lost', 'connection lost, trying again');
	}
	else if (majority === false) {
		state('outage', 'the cluster has no majority');
	}
	else if (connected && majority) {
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

async function send(method, name, value) {
	byId('error').textContent = '';
	try {
		// Slashes in the name are slashes in the path.
		const path = name.split('/').map(encodeURIComponent).join('/');
		const response = await fetch(`api/flags/${path}`, {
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
	if (await send('PUT', name.value.trim(), value.value)) {
		event.target.reset();
		name.focus();
	}
});

// --- Instances and members

function item(name, ...notes) {
	const made = document.createElement('li');
	const shown = notes.filter(Boolean);
	made.textContent = name + (shown.length > 0 ? ` (${shown.join(', ')})` : '');
	return made;
}

function memberItem({ name, learner, healthy }, leader) {
	const made = item(name, name === leader && 'leads', learner && 'joins', !healthy && 'not ready');
	made.classList.toggle('unhealthy', !healthy);
	return made;
}

async function showInstances() {
	const instances = await fetch('api/instances').then((response) => response.ok && response.json()).catch(() => null);
	if (instances) {
		const { self, leader, all, clusterLeader, members } = instances;
		byId('instance-list').replaceChildren(
			...all.map((name) => item(name, name === leader && 'leads', name === self && 'serves this page')));
		byId('members').replaceChildren(...members.map((member) => memberItem(member, clusterLeader)));
		byId('cluster').hidden = members.length === 0;
		byId('cluster-leader').textContent = clusterLeader || 'none';
		majority = instances.majority;
		showState();
	}
	byId('instances').hidden = !instances;
}

connect();
showInstances();
setInterval(showInstances, 2_000);
