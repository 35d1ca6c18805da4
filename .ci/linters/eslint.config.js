import js from '@eslint/js';
import globals from 'globals';

const PAGES = '**/src/main/resources/**';

export default [
	js.configs.recommended,
	{ files: [`${PAGES}/*.js`], languageOptions: { globals: globals.browser } },
	{ ignores: [PAGES], languageOptions: { globals: globals.node } },
];
