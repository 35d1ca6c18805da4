/*
 * The place in the console is in the fragment of the URL, as in #/keys?key=flags/beta. So links can be shared, and
 * the page works under any path of a proxy. Parameters are bytes, written as printable() shows them.
 */
import { fromPrintable, printable } from './bytes.js';

/** The screen to which a link leads if a parameter does not fit into it. */
export const TOO_LONG = 'toolong';

/** A key can have a megabyte. That is more than a URL holds, and links are written again with each overview. */
const MAX_PARAMETER_BYTES = 8 << 10;

/** Returns the name of the current screen, and its parameters. */
export function currentRoute() {
	const [, screen, query] = /^#?\/?([a-z]*)\??(.*)$/s.exec(location.hash);
	const parameters = [...new URLSearchParams(query)].map(([name, text]) => [name, fromPrintable(text)]);
	return { screen: screen || 'overview', parameters: Object.fromEntries(parameters) };
}

/** Returns the URL of a screen. Parameters that are undefined are left out. */
export function link(screen, parameters = {}) {
	// The beginning of a key is enough to start a page.
	const start = parameters.start?.slice(0, MAX_PARAMETER_BYTES);
	const given = Object.entries({ ...parameters, start }).filter(([, value]) => value !== undefined);
	if (given.some(([, value]) => value.length > MAX_PARAMETER_BYTES)) {
		return `#/${TOO_LONG}`;
	}
	const encode = (value) => encodeURIComponent(printable(String(value))).replaceAll('%2F', '/');
	const query = given.map(([name, value]) => `${name}=${encode(value)}`);
	return `#/${screen}${query.length > 0 ? '?' : ''}${query.join('&')}`;
}

/** Reads a revision, also with commas or spaces. Returns undefined for anything else. */
export function revisionOf(text = '') {
	const digits = text.replace(/[,\s]/g, '');
	return /^[1-9]\d{0,14}$/.test(digits) ? Number(digits) : undefined;
}

/** Shows a screen. */
export function go(screen, parameters) {
	location.hash = link(screen, parameters);
}
