/** @import { ApiError } from './api.js' */
import { call, useCredentials } from './api.js';
import { fromText, toText } from './bytes.js';
import { duration, time } from './format.js';

const INTERVAL_MILLIS = 1000;
const TIMEOUT_MILLIS = 8000;
const MAX_SAMPLES = 300;

/**
 * What all screens know: the user, and the latest overview of the server. It asks for one each second while the page
 * is visible, and then sends the event "change". Screens read again when the revision in it has changed.
 */
class Session extends EventTarget {
	/** Only for what the page offers. The server enforces it. */
	readOnly = document.documentElement.dataset.readOnly === 'true';

	/**
	 * The latest OverviewResponse. It stays while the connection is lost.
	 * @type {Overview | undefined}
	 */
	overview;

	/**
	 * Why the last request for an overview has failed.
	 * @type {ApiError | undefined}
	 */
	error;

	/** Counts the overviews. */
	tick = 0;

	/** Counts the changes that were made on this page. */
	actions = 0;

	/**
	 * The activity of the last five minutes, for charts.
	 * @type {object[]}
	 */
	samples = [];

	/** Values that were edited but not saved, by key. */
	drafts = new Map();

	/** @type {number | undefined} */
	#timer;
	#round = 0;

	/** When the server has last accepted the login, on the clock of the browser. */
	#acceptedMillis = 0;

	/** @type {Credentials} */
	#credentials = {};

	/** @type {ApiError | undefined} */
	#refusal;

	/** The error because of which the page asks for a login, if it does. */
	get challenge() {
		return this.error?.needsLogin ? this.error : this.#refusal;
	}

	/** The name with which the user has logged in to the application. */
	get principal() {
		return this.#credentials.principal;
	}

	/** Who has logged in, as in "alice as editor". Empty for nobody. */
	get user() {
		return [...new Set([this.principal, this.overview?.viewer.user])].filter(Boolean).join(' as ');
	}

	/** Says how long the tokens of this login stay valid without the page. etcd's protocol cannot revoke them. */
	get tokenLifetimes() {
		const { token, authorization } = this.#credentials;
		const idle = `until it has not been used for ${duration(idleSeconds())}`;
		return [
			token && `Your token stays valid ${expiryOf(token) ?? idle}.`,
			authorization?.startsWith('Bearer ')
				&& `Your bearer token stays valid ${expiryOf(authorization) ?? 'for as long as its issuer allows'}.`,
		].filter(Boolean).join(' ');
	}

	/** Says why the server refuses a login that it has accepted before, as far as its error and the time tell. */
	get endOfLogin() {
		const { token = '', authorization = '' } = this.#credentials;
		const ofApplication = this.error?.needsApplicationLogin;
		const idleEnd = ofApplication ? Infinity : this.#acceptedMillis + 1000 * idleSeconds();
		if (Date.now() >= (expiryMillis(ofApplication ? authorization : token) || idleEnd)) {
			return 'Your login has expired.';
		}
		if (ofApplication) {
			return 'The application no longer accepts your login.';
		}
		return this.error?.isAuthChange
			? 'Your user or its roles were changed, which has ended your login.'
			: 'The server no longer accepts your login. It was restarted, or your user or its password was changed.';
	}

	/** The overview, for code that only runs after a login. A logout can interrupt such code. */
	get current() {
		if (!this.overview) {
			throw new Error('You have logged out.');
		}
		return this.overview;
	}

	get viewer() {
		return this.current.viewer;
	}

	get revision() {
		return this.current.revision;
	}

	/** Whether the page may offer what needs the role root and changes something. */
	get mayAdminister() {
		return !this.readOnly && Boolean(this.viewer.root);
	}

	start() {
		document.addEventListener('visibilitychange', () => this.#poll());
		window.addEventListener('beforeunload', (event) => this.drafts.size > 0 && event.preventDefault());
		this.#poll();
	}

	/**
	 * Asks for a login although the overview needs none, or stops asking.
	 * @param {ApiError} [refusal]
	 */
	askForLogin(refusal) {
		this.#refusal = refusal;
		this.dispatchEvent(new Event('change'));
	}

	/**
	 * Logs in as a user of the server. A login to the application stays.
	 * @param {string} name
	 * @param {string} password
	 */
	async logIn(name, password) {
		this.#use({ ...this.#credentials, token: undefined });
		const { token } = await call('auth/authenticate', { name, password });
		await this.#enter({ ...this.#credentials, token }, name === this.overview?.viewer.user);
	}

	/**
	 * Logs in as a user of the application.
	 * @param {string} name
	 * @param {string} password
	 */
	async logInWithBasic(name, password) {
		const authorization = `Basic ${btoa(fromText(`${name}:${password}`))}`;
		await this.#enter({ authorization, principal: name }, name === this.principal);
	}

	/** @param {string} text */
	async logInWithBearer(text) {
		const token = text.trim().replace(/^Bearer\s+/i, '');
		if (!/^[!-~]+$/.test(token)) {
			throw new Error('A token has only ASCII characters, and no spaces.');
		}
		const name = String(claimsOf(token)?.sub ?? '');
		await this.#enter({ authorization: `Bearer ${token}`, principal: name || 'token' }, name === this.principal);
	}

	async logOut() {
		this.#use({});
		this.#forget();
		await this.#poll();
	}

	/** Makes all screens read again, after this page has changed something. */
	async changed() {
		this.actions++;
		await this.#poll();
	}

	/**
	 * Keeps credentials unless they are refused. After those of the application, the server can still need a user.
	 * @param {Credentials} credentials
	 * @param {boolean} sameUser
	 */
	async #enter(credentials, sameUser) {
		// Only this call gets them before they are accepted.
		useCredentials(credentials);
		const checked = call('inspect/overview', {}, AbortSignal.timeout(TIMEOUT_MILLIS));
		useCredentials(this.#credentials);
		await checked.catch((error) => {
			if (error.needsApplicationLogin || !error.needsLogin) {
				throw error;
			}
		});
		// Work from before the first login belongs to this user.
		if (!sameUser && this.user) {
			this.#forget();
		}
		this.#use(credentials);
		this.#refusal = undefined;
		await this.changed();
	}

	/** @param {Credentials} credentials */
	#use(credentials) {
		this.#credentials = credentials;
		useCredentials(credentials);
	}

	#forget() {
		this.overview = undefined;
		this.samples = [];
		this.drafts.clear();
		this.askForLogin(undefined);
	}

	async #poll() {
		const round = ++this.#round;
		clearTimeout(this.#timer);
		if (document.hidden && this.overview) {
			return;
		}
		const outcome = await call('inspect/overview', {}, AbortSignal.timeout(TIMEOUT_MILLIS)).catch((error) => error);
		if (round !== this.#round) {
			return;
		}
		this.error = outcome instanceof Error ? /** @type {ApiError} */ (outcome) : undefined;
		if (!this.error) {
			this.#sample(this.overview, outcome);
			this.overview = outcome;
			this.#acceptedMillis = Date.now();
			this.tick++;
		}
		if (!this.error?.needsLogin) {
			this.#timer = setTimeout(() => this.#poll(), INTERVAL_MILLIS);
		}
		this.dispatchEvent(new Event('change'));
	}

	/**
	 * @param {Overview | undefined} before
	 * @param {Overview} now
	 */
	#sample(before, now) {
		const seconds = (now.now_millis - (before ?? now).now_millis) / 1000;
		if (!now.activity || !before?.activity || before.member_id !== now.member_id || !(seconds > 0)) {
			return;
		}
		/** @type {(field: Counter) => number} */
		const rate = (field) => Math.max(0, (now.activity?.[field] ?? 0) - (before.activity?.[field] ?? 0)) / seconds;
		this.samples = [...this.samples.slice(1 - MAX_SAMPLES), {
			seconds: now.now_millis / 1000,
			reads: rate('range_count'),
			writes: rate('put_count') + rate('delete_count'),
			events: rate('event_count'),
			readLatency: now.activity.reads,
			writeLatency: now.activity.writes,
		}];
	}
}

/**
 * The claims of a JSON Web Token, only to show them. Undefined for other tokens.
 * @param {string} token
 * @returns {{ sub?: unknown, exp?: unknown } | undefined}
 */
function claimsOf(token) {
	try {
		const claims = atob(token.split('.')[1].replaceAll('-', '+').replaceAll('_', '/'));
		return JSON.parse(toText(claims) ?? '');
	} catch {
		return undefined;
	}
}

/**
 * As in "until 12:30:00". Undefined if the token does not tell.
 * @param {string} token
 */
function expiryOf(token) {
	const millis = expiryMillis(token);
	return millis ? `until ${time(millis)}` : undefined;
}

/**
 * Returns when a token expires, or NaN if the token does not tell.
 * @param {string} token
 */
function expiryMillis(token) {
	return new Date(1000 * Number(claimsOf(token)?.exp)).getTime();
}

/** After how long a simple token expires if it is not used. */
function idleSeconds() {
	return Number(document.documentElement.dataset.tokenSeconds);
}

export const session = new Session();
