/* What a browser gives the console's modules, and Node.js lacks. */
import { readFile } from 'node:fs/promises';

globalThis.document = { documentElement: { dataset: {} }, baseURI: undefined };

const fetchAbsolute = fetch;
globalThis.fetch = async (address, options) => {
	const url = new URL(address, document.baseURI);
	return url.protocol === 'file:' ? new Response(await readFile(url)) : fetchAbsolute(url, options);
};

/** Imports a module of the console, such as "data/keys". */
export function load(name) {
	return import(`../../main/resources/dev/kvserver/console/web/js/${name}.js`);
}
