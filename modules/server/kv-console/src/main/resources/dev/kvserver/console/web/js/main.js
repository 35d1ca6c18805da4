/*
 * The frame of the console: navigation, the state of the connection, and the current screen.
 *
 *   screens/   one module for each screen, loaded when it is first shown
 *   ui/        elements and templates that several screens use
 *   data/      what is read, worked out and written, without any markup
 *   core/      calls, the session, the URL, and conversions
 */
import { html, nothing } from 'lit';
import { keyed } from 'lit/directives/keyed.js';
import { printableName } from './core/bytes.js';
import { count } from './core/format.js';
import { currentRoute, link, TOO_LONG } from './core/route.js';
import { session } from './core/session.js';
import { clusterState, lacksMajority, serverTitle } from './data/cluster.js';
import './screens/login.js';
import { Component } from './ui/component.js';
import { confirm, toast } from './ui/dialog.js';
import { icon } from './ui/icons.js';
import { badge, empty, LOST_MAJORITY, notice } from './ui/parts.js';

const GROUPS = {
	Store: { overview: 'Overview', keys: 'Keys', history: 'History', live: 'Live' },
	Coordination: {
		application: 'Application',
		locks: 'Locks and leaders',
		leases: 'Leases',
		services: 'Services',
		configuration: 'Configuration',
	},
	Operation: { load: 'Load', access: 'Access', maintenance: 'Maintenance' },
};

const TITLES = new Map(Object.values(GROUPS).flatMap(Object.entries));

class Console extends Component {
	static properties = { route: { state: true }, failed: { state: true } };

	/** The element of the current screen, and the user for whom it was created. */
	#screen;
	#user;

	connectedCallback() {
		super.connectedCallback();
		window.addEventListener('hashchange', () => this.#navigate());
		this.#navigate();
		session.start();
	}

	shouldUpdate() {
		return true;
	}

	render() {
		const login = Boolean(session.challenge);
		return html`
			${session.overview ? this.#frame(login) : nothing}
			${login ? html`<kv-login></kv-login>` : nothing}
			${login || session.overview ? nothing : unavailable()}
			<div class="toasts" role="status"></div>`;
	}

	async #navigate() {
		const route = currentRoute();
		this.route = route;
		closeDialogs();
		document.title = `${TITLES.get(route.screen) ?? 'Not found'} · KV Server`;
		this.failed = false;
		if (TITLES.has(route.screen)) {
			await import(`./screens/${route.screen}.js`).catch(() => (this.failed = true));
			this.requestUpdate();
		}
	}

	updated(changed) {
		if (changed.has('route')) {
			this.querySelector('.sidebar [aria-current]')?.scrollIntoView({ block: 'nearest', inline: 'center' });
		}
		if (session.challenge) {
			// They would stay above the login, and block it.
			closeDialogs();
		}
	}

	#frame(inert) {
		return html`<div class="frame" ?inert=${inert}>${this.#navigation()}${this.#main()}</div>`;
	}

	#navigation() {
		const current = (name) => (name === this.route.screen ? 'page' : nothing);
		const entry = ([name, title]) => html`
			<a href=${link(name)} aria-current=${current(name)}>${icon(name)}${title}</a>`;
		return html`<nav class="sidebar" aria-label="Screens">
			<button class="skip" @click=${() => this.querySelector('main').focus()}>Skip to the content</button>
			<div class="brand"><img src="icon.svg" alt="">KV Server</div>
			${Object.entries(GROUPS).map(([group, screens]) => html`
				<div class="group">${group}</div>${Object.entries(screens).map(entry)}`)}
		</nav>`;
	}

	#main() {
		const { overview, error } = session;
		const state = error ? { tone: 'bad', label: 'Disconnected' } : clusterState(overview);
		const { user } = session;
		return html`<div class="page">
			<header class="top">
				<a class="state ${state.tone}" href=${link('overview')}><i></i>${state.label}</a>
				<span class="muted">${serverTitle(overview)} <b>${printableName(overview.name)}</b></span>
				<span class="muted revision">Revision <b>${overview.revision}</b></span>
				<span class="spacer"></span>
				${session.readOnly ? badge('', 'read-only') : nothing}
				${user ? html`<span>${printableName(user)}</span><button @click=${logOut}>Log out</button>` : nothing}
				<button class="quiet" aria-label="Switch between light and dark" @click=${switchTheme}>
					${icon('theme')}
				</button>
			</header>
			<main tabindex="-1">${this.#trouble()}${keyed(user, this.#content())}</main>
		</div>`;
	}

	#trouble() {
		if (session.error && !session.error.needsLogin) {
			return notice('bad', html`<strong>The connection is lost.</strong>
				<span>${session.error.message} What you see is not current. The page tries again each second.</span>`);
		}
		const { leader_id: leader, database } = session.overview;
		const cause = database ? 'This instance cannot use the database.' : 'The cluster has no leader.';
		return leader ? nothing : notice('bad', html`<strong>${cause}</strong>
			<span>Writes fail, and what you see can be outdated.
				${lacksMajority(session.overview) ? LOST_MAJORITY : nothing}</span>`);
	}

	#content() {
		const { screen, parameters } = this.route;
		if (session.error?.needsLogin) {
			// Removing the screen also ends its calls. Drafts are kept in the session.
			return nothing;
		}
		if (screen === TOO_LONG) {
			return empty('This key is too long for a link', 'Export its folder, or use etcdctl.');
		}
		if (!TITLES.has(screen)) {
			return empty('There is no such screen', 'Choose one in the navigation.');
		}
		if (this.failed) {
			return empty('This screen could not be loaded', 'Reload the page when the server responds again.');
		}
		if (!customElements.get(`kv-${screen}`)) {
			return nothing;
		}
		// An element that was removed has released its charts and editors, so it cannot return.
		const shown = this.#screen?.isConnected && this.#screen.localName === `kv-${screen}`;
		if (!shown || this.#user !== session.user) {
			this.#screen = document.createElement(`kv-${screen}`);
			this.#user = session.user;
		}
		return Object.assign(this.#screen, { parameters });
	}
}

function unavailable() {
	const content = session.error
		? empty('The console cannot read this server', `${session.error.message} The page tries again each second.`)
		: html`<p class="loading" role="status">Loading…</p>`;
	return html`<main class="cover">${content}</main>`;
}

function closeDialogs() {
	document.querySelectorAll('dialog').forEach((dialog) => dialog.close());
}

function logOut() {
	const run = () => {
		toast(`You have logged out. ${session.tokenLifetimes}`);
		return session.logOut();
	};
	if (session.drafts.size === 0) {
		run();
		return;
	}
	confirm({
		title: 'Log out',
		action: 'Discard and log out',
		danger: true,
		body: () => html`<p>This discards your unsaved changes of ${count(session.drafts.size, 'key')}.</p>`,
		run,
	});
}

function switchTheme() {
	const dark = getComputedStyle(document.documentElement).colorScheme === 'dark';
	document.documentElement.dataset.theme = dark ? 'light' : 'dark';
	localStorage.setItem('kv-console-theme', document.documentElement.dataset.theme);
}

document.documentElement.dataset.theme = localStorage.getItem('kv-console-theme') ?? '';
customElements.define('kv-console', Console);
