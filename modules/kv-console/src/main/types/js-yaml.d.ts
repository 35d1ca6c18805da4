import { Type } from 'js-yaml';

/** What the published declarations of js-yaml lack. */
declare module 'js-yaml' {
	export const types: Record<'null' | 'merge' | 'bool' | 'int' | 'float', Type>;
}
