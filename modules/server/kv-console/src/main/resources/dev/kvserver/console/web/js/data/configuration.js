/* The keys that an application reads with "spring.config.import=kv:". Only the starter works out their properties. */
import { readPrefix } from './keys.js';

/**
 * What follows the prefix of a source in the keys of its documents, by format. The strongest comes first.
 * @type {Record<string, string[] | undefined>}
 */
const DOCUMENTS = { yaml: ['data'], properties: ['data'], files: ['properties', 'yml', 'yaml'] };

/**
 * Returns the sources, the strongest first, each with its prefix and its KeyValues.
 * @param {{ prefix: Bytes, application: string, profiles: string[], format: string }} location
 * @param {AbortSignal} [signal]
 */
export async function readConfiguration({ prefix, application, profiles, format }, signal) {
	const names = [...new Set(['application', application].filter(Boolean))];
	/** @type {(name: string, profile?: string) => string} */
	const prefixOf = (name, profile) => (format === 'files'
		? `${prefix}${name}${profile ? `-${profile}` : ''}.`
		: `${prefix}${name}${profile ? `,${profile}` : ''}/`);
	const prefixes = [
		...names.map((name) => prefixOf(name)),
		...names.flatMap((name) => profiles.map((profile) => prefixOf(name, profile))),
	];
	const sources = [];
	for (const each of prefixes.reverse()) {
		const kvs = await readPrefix(each, undefined, signal);
		const documents = DOCUMENTS[format]?.flatMap((name) => kvs.filter(({ key }) => key === each + name));
		sources.push({ prefix: each, kvs: documents ?? kvs });
	}
	return sources;
}
