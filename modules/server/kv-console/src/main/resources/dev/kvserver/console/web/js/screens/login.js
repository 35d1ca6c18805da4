import { html, nothing } from 'lit';
import { printableName } from '../core/bytes.js';
import { session } from '../core/session.js';
import { Component } from '../ui/component.js';
import { choice, problem } from '../ui/parts.js';

const METHODS = { server: 'Account of the server', basic: 'Account of the application', bearer: 'Bearer token' };

/** How the user has last logged in to the application. Its refusals do not say what it accepts. */
let applicationMethod = 'basic';

/** Covers the page while there is no valid login. Drafts stay. */
class Login extends Component {
	static properties = { error: { state: true }, running: { state: true }, chosen: { state: true } };

	get #method() {
		return this.chosen ?? (session.challenge?.needsApplicationLogin ? applicationMethod : 'server');
	}

	shouldUpdate() {
		return true;
	}

	render() {
		const choose = (chosen) => Object.assign(this, { chosen, error: undefined });
		return html`<div class="cover" role="dialog" aria-modal="true" aria-label="Log in">
			<form class="card login" @submit=${this.#submit}>
				<div class="brand"><img src="icon.svg" alt="">KV Server</div>
				<p class="muted">${reason()}</p>
				${choice('Log in with', METHODS, this.#method, choose)}
				${fields(this.#method)}
				${this.error ? problem(this.error) : nothing}
				<button class="primary" ?disabled=${this.running}>Log in</button>
				${exitButton()}
			</form>
		</div>`;
	}

	updated() {
		if (!this.running && !this.contains(document.activeElement)) {
			[...this.querySelectorAll('input')].find((input) => !input.value)?.focus();
		}
	}

	async #submit(event) {
		event.preventDefault();
		const form = event.target;
		const { name, password } = Object.fromEntries(new FormData(form));
		form.elements.password.value = '';
		this.running = true;
		this.error = undefined;
		try {
			await logIn(this.#method, name, password);
			this.chosen = undefined;
		} catch (error) {
			this.error = error.needsApplicationLogin ? new Error('The application has refused this login.') : error;
			// Authentication may have been disabled meanwhile.
			await (error.message.endsWith('not enabled') && session.logOut());
		}
		this.running = false;
	}
}

function logIn(method, name, secret) {
	if (method === 'server') {
		return session.logIn(name, secret);
	}
	applicationMethod = method;
	return method === 'basic' ? session.logInWithBasic(name, secret) : session.logInWithBearer(secret);
}

function reason() {
	if (session.error && session.overview && session.user) {
		return `${session.endOfLogin} Log in again to return to this screen.`;
	}
	if (session.challenge?.needsApplicationLogin) {
		return 'The application asks for a login.';
	}
	return session.principal
		? `No user of this server is mapped to "${printableName(session.principal)}". Log in as one, too.`
		: 'Log in as a user of this server.';
}

function fields(method) {
	if (method === 'bearer') {
		return html`<label class="field">Token<input name="password" type="password" autocomplete="off"
			required></label>`;
	}
	const name = method === 'basic' ? session.principal : session.overview?.viewer.user;
	return html`<label class="field">User<input name="name" autocomplete="username" required
			.value=${name ?? ''}></label>
		<label class="field">Password<input name="password" type="password" autocomplete="current-password"></label>`;
}

function exitButton() {
	if (!session.error?.needsLogin) {
		return html`<button type="button" @click=${() => session.askForLogin(undefined)}>Cancel</button>`;
	}
	const label = session.drafts.size > 0 ? 'Discard changes and log out' : 'Log out';
	return session.principal ? html`<button type="button" @click=${() => session.logOut()}>${label}</button>` : nothing;
}

customElements.define('kv-login', Login);
