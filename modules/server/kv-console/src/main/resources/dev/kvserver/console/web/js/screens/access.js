/* Users, roles, and who may read and write the parameter "key". */
import { html, nothing } from 'lit';
import { call } from '../core/api.js';
import { printableName } from '../core/bytes.js';
import { go } from '../core/route.js';
import { session } from '../core/session.js';
import { contains, describe, ofKey, ofRequest } from '../data/ranges.js';
import { Screen } from '../ui/component.js';
import { icon } from '../ui/icons.js';
import { ACTIONS, badge, button, bytesField, card, empty, heading, notice, table } from '../ui/parts.js';
import { EACH_ACTION, Query } from '../ui/query.js';
import * as dialogs from './access/dialogs.js';

class Access extends Screen {
	#all = new Query(this, {
		inputs: () => [session.viewer.root],
		version: EACH_ACTION,
		load: (root, signal) => (root ? readAccess(signal) : {}),
	});

	render() {
		if (!session.viewer.root) {
			return html`
				${heading('Access', 'Users and roles are only shown to the role root.')}
				${card('Your ranges', ownRanges())}`;
		}
		const { key } = this.parameters;
		const refresh = button('Refresh', () => this.#all.reload());
		const keyField = bytesField('Key', key, 'a key', (next) => go('access', { key: next }));
		return html`
			${heading('Access', 'A user has the permissions of all its roles.', refresh)}
			${this.#all.render(({ users, roles }) => html`
				${session.viewer.user ? nothing : disabledNotice(users)}
				${card('Who can write this key?', accessTo(key, users, roles), keyField)}
				<div class="columns">${usersCard(users, roles)}${rolesCard(roles, users)}</div>`)}`;
	}
}

async function readAccess(signal) {
	const [{ users = [] }, { roles = [] }] = await Promise.all([
		call('auth/user/list', {}, signal),
		call('auth/role/list', {}, signal),
	]);
	const all = { users: [], roles: [] };
	for (const name of users) {
		all.users.push({ name, roles: (await call('auth/user/get', { name }, signal)).roles ?? [] });
	}
	for (const name of roles) {
		const role = name === 'root' ? {} : await call('auth/role/get', { role: name }, signal);
		all.roles.push({ name, permissions: role.perm ?? [] });
	}
	return all;
}

/** Authentication can only be enabled when the user root exists, and has the role root. */
function disabledNotice(users) {
	const root = users.find(({ name }) => name === 'root');
	const commands = [
		...(root ? [] : ['user add root']),
		...(root?.roles.includes('root') ? [] : ['user grant-role root root']),
		'auth enable',
	].map((command, i) => html`${i > 0 ? ', then ' : nothing}<code>etcdctl ${command}</code>`);
	const properties = html`Set <code>kv.server.auth.enabled</code> and <code>kv.server.auth.users.root.password</code>,
		or run`;
	return notice('warn', html`<strong>Authentication is disabled.</strong>
		<span>Whoever can ${session.principal ? 'log in' : 'connect'} may read and write all keys.
			${session.overview.application ? properties : 'Run'} ${commands}.</span>`);
}

function ownRanges() {
	const text = (range) => html`<span class="key">${describe({ key: '', ...range })}</span>`;
	const rows = (label, ranges = []) => ranges.map((range) => [label, text(range)]);
	const all = [...rows('read', session.viewer.readable), ...rows('write', session.viewer.writable)];
	return all.length > 0
		? table(['Permission', 'Keys'], all)
		: empty('You have no permissions', 'A user with the role root can grant some.');
}

/** The users who may write or read a key, the writers first. */
function accessTo(key, users, roles) {
	if (!key) {
		return html`<p class="more">Enter a key to see who has access to it, and through which role.</p>`;
	}
	const granting = (user, type) => user.roles.filter((name) => grants(name, type, key, roles));
	const rows = users
		.map((user) => ({ name: user.name, writing: granting(user, 'WRITE'), reading: granting(user, 'READ') }))
		.filter(({ writing, reading }) => writing.length + reading.length > 0)
		.sort((a, b) => Math.sign(b.writing.length) - Math.sign(a.writing.length))
		.map(({ name, writing, reading }) => [html`<b>${printableName(name)}</b>`, through(writing), through(reading)]);
	const others = session.viewer.user
		? 'The application that embeds the server has all permissions, too.'
		: 'While authentication is disabled, everyone can.';
	return html`${rows.length > 0 ? table(['User', 'Write', 'Read'], rows) : nothing}<p class="more">${others}</p>`;
}

function grants(roleName, type, key, roles) {
	const covers = (each) => (each.permType ?? 'READ').includes(type) && contains(ofRequest(each), ofKey(key));
	return roleName === 'root' || roles.find(({ name }) => name === roleName)?.permissions.some(covers);
}

function through(roleNames) {
	if (roleNames.length === 0) {
		return 'no';
	}
	return html`${badge('good', 'yes')} <small>through ${printableName(roleNames.join(', '))}</small>`;
}

function usersCard(users, roles) {
	const rows = users.map((user) => userRow(user, roles));
	const content = rows.length > 0 ? table(['User', 'Roles', ACTIONS], rows) : empty('No users');
	return card('Users', content, session.mayAdminister ? button('Add user', dialogs.addUser) : nothing);
}

function userRow(user, roles) {
	const declared = session.overview.declared_users?.includes(user.name);
	const tags = user.roles.map((role) => tag(printableName(role), declared, () => dialogs.revokeRole(user, role)));
	const actions = html`${button('Grant', () => dialogs.grantRole(user, roles))}
		${button('Password', () => dialogs.changePassword(user))}
		${button('Delete', () => dialogs.deleteUser(user), 'risky')}`;
	return [
		html`<b>${printableName(user.name)}</b>`,
		html`<span class="tags">${tags}</span>`,
		offered(actions, declared),
	];
}

function rolesCard(roles, users) {
	const rows = roles.map((role) => roleRow(role, users));
	const content = rows.length > 0 ? table(['Role', 'Permissions', ACTIONS], rows) : empty('No roles');
	return card('Roles', content, session.mayAdminister ? button('Add role', dialogs.addRole) : nothing);
}

function roleRow(role, users) {
	const members = users.filter((user) => user.roles.includes(role.name));
	const revoke = (permission) => dialogs.revokePermission(role, permission, members);
	const declared = session.overview.declared_roles?.includes(role.name);
	const tags = role.permissions.map((each) => tag(dialogs.permissionText(each), declared, () => revoke(each)));
	const actions = html`${button('Grant', () => dialogs.grantPermission(role))}
		${button('Delete', () => dialogs.deleteRole(role, members), 'risky')}`;
	return [
		html`<b>${printableName(role.name)}</b>`,
		html`<span class="tags">${role.name === 'root' ? badge('info', 'everything') : tags}</span>`,
		role.name !== 'root' ? offered(actions, declared) : '',
	];
}

function offered(actions, declared) {
	if (declared) {
		return html`<small>declared in the settings</small>`;
	}
	return session.mayAdminister ? actions : '';
}

function tag(text, declared, onRevoke) {
	const revoke = html`<button class="quiet" aria-label="Revoke ${text}" @click=${onRevoke}>${icon('close')}</button>`;
	return badge('', html`${text}${session.mayAdminister && !declared ? revoke : nothing}`);
}

customElements.define('kv-access', Access);
