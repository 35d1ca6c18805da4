'use strict';

const POLL_MILLIS = 1_000;

const byId = (id) => document.getElementById(id);

function part(tag, textContent, className = '') {
	return Object.assign(document.createElement(tag), { textContent, className });
}

function item(state, tone, name, note = '') {
	const made = document.createElement('li');
	made.append(part('span', state, `badge ${tone}`), ' ', part('span', name), ' ', part('small', note));
	return made;
}

function memberItem({ name, learner, healthy }, leader) {
	if (!healthy) {
		return item('not ready', 'unhealthy', name, learner ? 'joins' : '');
	}
	return name === leader ? item('leads', 'good', name) : item(learner ? 'joins' : 'votes', '', name);
}

function state(name, text) {
	const status = byId('status');
	if (status.dataset.state !== name) {
		status.dataset.state = name;
		status.textContent = text;
	}
}

function show({ self, leader, all, clusterLeader, majority, members }) {
	byId('instance-list').replaceChildren(...all.map((name) => item(
		name === leader ? 'leads' : 'waits', name === leader ? 'good' : '',
		name, name === self ? 'serves this page' : '')));
	byId('members').replaceChildren(...members.map((member) => memberItem(member, clusterLeader)));
	byId('cluster-leader').textContent = clusterLeader || 'none';
	state(majority ? 'live' : 'outage', majority ? 'live' : 'the cluster has no majority');
}

async function poll() {
	const instances = await fetch('api/instances').then((response) => response.ok && response.json()).catch(() => null);
	byId('instances').hidden = !instances;
	if (instances) {
		show(instances);
	}
	else {
		state('lost', 'connection lost, trying again');
	}
	setTimeout(poll, POLL_MILLIS);
}

poll();
