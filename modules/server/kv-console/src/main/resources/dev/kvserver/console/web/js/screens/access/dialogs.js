/* The dialogs that change users and roles. */
import { html } from 'lit';
import { call } from '../../core/api.js';
import { fromPrintable, printableName } from '../../core/bytes.js';
import { describe, ofPrefix, ofRequest, toRequest } from '../../data/ranges.js';
import { confirm } from '../../ui/dialog.js';

const TYPES = { READ: 'read', WRITE: 'write', READWRITE: 'read and write' };

export function permissionText(permission) {
	return `${TYPES[permission.permType ?? 'READ']} ${describe(ofRequest(permission))}`;
}

export function addUser() {
	change('Add a user', 'Add', html`${nameField()}${passwordField()}`, 'auth/user/add', (fields) => fields);
}

export function changePassword({ name }) {
	const body = html`${passwordField()}<p>Its clients have to log in again.</p>`;
	change(`Change the password of ${printableName(name)}`, 'Change', body,
		'auth/user/changepw', ({ password }) => ({ name, password }));
}

export function deleteUser({ name }) {
	remove(`Delete the user ${printableName(name)}`, 'Delete', 'Its clients lose their access at once.',
		'auth/user/delete', { name });
}

export function grantRole({ name, roles: granted }, roles) {
	const names = [...new Set([...roles.map((role) => role.name), 'root'])].filter((role) => !granted.includes(role));
	const options = names.map((role) => html`<option value=${role}>${printableName(role)}</option>`);
	const body = html`<label class="field">Role<select name="role" required>${options}</select></label>`;
	change(`Grant a role to ${printableName(name)}`, 'Grant', body,
		'auth/user/grant', ({ role }) => ({ user: name, role }));
}

export function revokeRole({ name }, role) {
	remove(`Revoke the role ${printableName(role)}`, 'Revoke', `${printableName(name)} loses its permissions at once.`,
		'auth/user/revoke', { name, role });
}

export function addRole() {
	change('Add a role', 'Add', nameField(), 'auth/role/add', (fields) => fields);
}

export function deleteRole({ name }, users) {
	remove(`Delete the role ${printableName(name)}`, 'Delete', affected(users), 'auth/role/delete', { role: name });
}

export function grantPermission({ name, permissions }) {
	const options = Object.entries(TYPES).map(([type, label]) => html`<option value=${type}>${label}</option>`);
	const body = html`
		<label class="field">Permission<select name="type">${options}</select></label>
		<label class="field">Key<input class="key" name="key" required spellcheck="false"></label>
		<label><input type="checkbox" name="prefix" checked> All keys with this prefix</label>`;
	change(`Grant a permission to ${printableName(name)}`, 'Grant', body,
		'auth/role/grant', (fields) => ({ name, perm: permissionOf(fields, permissions) }));
}

/** The server replaces the permission for the same range, so the new one has to include it. */
function permissionOf(fields, granted) {
	const key = fromPrintable(fields.key);
	const range = fields.prefix ? toRequest(ofPrefix(key)) : { key };
	const replaced = granted.find((each) => each.key === range.key && each.range_end === range.range_end);
	const differs = replaced && (replaced.permType ?? 'READ') !== fields.type;
	return { ...range, permType: differs ? 'READWRITE' : fields.type };
}

export function revokePermission({ name }, permission, users) {
	remove(`Revoke "${permissionText(permission)}" from ${printableName(name)}`, 'Revoke', affected(users),
		'auth/role/revoke', { role: name, key: permission.key, range_end: permission.range_end });
}

function affected(users) {
	const names = users.map(({ name }) => name).join(', ');
	return users.length > 0 ? `This affects ${printableName(names)} at once.` : 'No user has this role.';
}

function nameField() {
	return html`<label class="field">Name<input name="name" required autocomplete="off" spellcheck="false"></label>`;
}

function passwordField() {
	return html`<label class="field">Password<input name="password" type="password" required
		autocomplete="new-password"></label>`;
}

function change(title, action, body, path, request) {
	confirm({ title, action, body: () => body, run: (fields) => call(path, request(fields)).then(() => 'Done.') });
}

function remove(title, action, effect, path, request) {
	const run = () => call(path, request).then(() => 'Done.');
	confirm({ title, action, danger: true, body: () => html`<p>${effect}</p>`, run });
}
