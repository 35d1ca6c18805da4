import { html, nothing } from 'lit';
import { session } from '../core/session.js';
import { Component } from '../ui/component.js';
import { problem } from '../ui/parts.js';

/** Covers the page while there is no valid token. Unsaved work below it stays. */
class Login extends Component {
	static properties = { error: { state: true }, running: { state: true } };

	shouldUpdate() {
		return true;
	}

	render() {
		const user = session.overview?.viewer.user;
		return html`<div class="cover" role="dialog" aria-modal="true" aria-label="Log in">
			<form class="card login" @submit=${this.#submit}>
				<div class="brand"><img src="icon.svg" alt="">KV Server</div>
				<p class="muted">${user ? 'Your login has expired.' : 'Log in as a user of this server.'}</p>
				<label class="field">User<input name="name" autocomplete="username" required
					.value=${user ?? ''}></label>
				<label class="field">Password<input name="password" type="password"
					autocomplete="current-password"></label>
				${this.error ? problem(this.error) : nothing}
				<button class="primary" ?disabled=${this.running}>Log in</button>
			</form>
		</div>`;
	}

	firstUpdated() {
		this.querySelector(session.overview?.viewer.user ? '[name=password]' : '[name=name]').focus();
	}

	async #submit(event) {
		event.preventDefault();
		const { name, password } = Object.fromEntries(new FormData(event.target));
		event.target.elements.password.value = '';
		this.running = true;
		this.error = undefined;
		await session.logIn(name, password).catch((error) => {
			this.error = error;
			// Authentication may have been disabled meanwhile.
			return error.message.endsWith('not enabled') && session.logOut();
		});
		this.running = false;
	}
}

customElements.define('kv-login', Login);
