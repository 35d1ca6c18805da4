/* The dialogs that change users and roles. */
import { html, nothing } from 'lit';
import { call } from '../../core/api.js';
import { fromPrintable, printableName } from '../../core/bytes.js';
import { contains, describe, ofPrefix, ofRequest, toRequest } from '../../data/ranges.js';
import { confirm } from '../../ui/dialog.js';

const TYPES = { READ: 'read', WRITE: 'write', READWRITE: 'read and write' };

const SCOPES = { prefix: 'the keys with a prefix', key: 'a single key', all: 'all keys' };

export function permissionText(permission) {
	return `${TYPES[typeOf(permission)]} ${describe(ofRequest(permission))}`;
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
		'auth/user/delete', { name }, /user name not found/);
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
		'auth/user/revoke', { name, role }, /role is not granted/);
}

export function addRole() {
	change('Add a role', 'Add', nameField(), 'auth/role/add', (fields) => fields);
}

export function deleteRole({ name }, users) {
	remove(`Delete the role ${printableName(name)}`, 'Delete', affected(users),
		'auth/role/delete', { role: name }, /role name not found/);
}

export function grantPermission({ name }) {
	const options = Object.entries(TYPES).map(([type, label]) => html`<option value=${type}>${label}</option>`);
	const scopes = Object.entries(SCOPES).map(([scope, label]) => html`<option value=${scope}>${label}</option>`);
	const body = (loaded, { scope = 'prefix', key = '' }) => html`
		<label class="field">Permission<select name="type">${options}</select></label>
		<label class="field">Applies to<select name="scope">${scopes}</select></label>
		${scope === 'all' ? nothing : html`<label class="field">${scope === 'key' ? 'Key' : 'Prefix'}
			<input class="key" name="key" required spellcheck="false"></label>`}
		${scope !== 'all' && key.endsWith('*') ? starQuestion(scope, key) : nothing}
		<p>If the role may read and write exactly these keys, it only keeps what you choose.</p>`;
	const title = `Grant a permission to ${printableName(name)}`;
	confirm({ title, action: 'Grant', body, run: (fields) => grant(name, fields) });
}

/** People write a prefix as "app/*", but for the server, a star is an ordinary character. */
function starQuestion(scope, key) {
	const answer = (star, meaning) => html`<label><input type="radio" name="star" value=${star} required>
		${meaning}: grant ${describe(ofRequest(rangeOf({ scope, key, star })))}</label>`;
	return html`<fieldset><legend>Does the star stand for any ending, or is it a part of the key?</legend>
		${answer('wildcard', 'Any ending')}${answer('literal', 'A part of the key')}</fieldset>`;
}

/** The fields of a permission for the keys that the user has chosen. */
function rangeOf({ scope, key = '', star }) {
	const bytes = fromPrintable(star === 'wildcard' ? key.replace(/\*+$/, '') : key);
	return scope === 'key' && star !== 'wildcard' ? { key: bytes } : toRequest(ofPrefix(bytes));
}

/** Says what the role has afterwards, since its other permissions can allow more than was chosen. */
async function grant(name, fields) {
	const range = rangeOf(fields);
	const { perm: granted = [] } = await call('auth/role/get', { role: name });
	// The server keeps one permission for a range, so reading and writing have to be joined.
	const replaced = granted.find((each) => each.key === range.key && each.range_end === range.range_end);
	const joins = replaced && ![fields.type, 'READWRITE'].includes(typeOf(replaced));
	const perm = { ...range, permType: joins ? 'READWRITE' : fields.type };
	await call('auth/role/grant', { name, perm });
	const wider = granted.find((each) => each !== replaced && !perm.permType.includes(typeOf(each))
		&& contains(ofRequest(each), ofRequest(perm)));
	return `The role may ${permissionText(perm)}.${wider ? ` It may still ${permissionText(wider)}.` : ''}`;
}

function typeOf(permission) {
	return permission.permType ?? 'READ';
}

export function revokePermission({ name }, permission, users) {
	remove(`Revoke "${permissionText(permission)}" from ${printableName(name)}`, 'Revoke', affected(users),
		'auth/role/revoke', { role: name, key: permission.key, range_end: permission.range_end },
		/permission is not granted/);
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

function remove(title, action, effect, path, request, alreadyDone) {
	const run = () => call(path, request).then(() => 'Done.');
	const body = () => html`<p>${effect}</p>`;
	confirm({ title, action, danger: true, body, run, alreadyDone });
}
