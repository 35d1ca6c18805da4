/* The element <kv-editor>. It is large, so only screens that show a value import it. */
import { defaultKeymap, history, historyKeymap, invertedEffects } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import { bracketMatching, HighlightStyle, indentOnInput, indentUnit, syntaxHighlighting } from '@codemirror/language';
import { Annotation, EditorSelection, EditorState, StateEffect, StateField } from '@codemirror/state';
import { EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';
import { ReactiveElement } from 'lit';
import { LineEnds, withLineFeeds } from '../data/line-ends.js';

const LANGUAGES = { json, yaml, kubernetes: yaml };

/** For how long after Escape the key Tab moves the focus. Any other key ends that, too. */
const LEAVING_MILLIS = 60_000;

const COLORS = HighlightStyle.define([
	{ tag: tags.propertyName, color: 'var(--code-name)' },
	{ tag: tags.string, color: 'var(--code-string)' },
	{ tag: [tags.number, tags.bool, tags.null], color: 'var(--code-number)' },
	{ tag: [tags.comment, tags.meta], color: 'var(--muted)' },
]);

const THEME = EditorView.theme({
	'&': { maxHeight: 'max(20rem, 100vh - 380px)', font: '12.5px/1.6 var(--mono)' },
	'&.cm-focused': { outline: 'none' },
	'.cm-scroller': { font: 'inherit' },
	'.cm-content': { minHeight: '9rem', padding: '8px 0', caretColor: 'var(--text)' },
	'.cm-gutters': {
		minWidth: '2.5rem',
		justifyContent: 'end',
		border: 'none',
		background: 'none',
		color: 'var(--muted)',
	},
	'.cm-lineNumbers .cm-gutterElement': { paddingRight: '8px' },
	'.cm-specialChar': { color: 'var(--bad)' },
});

/** The text of a paste or a drop, with its own line ends. */
const PASTED = Annotation.define();

/** Undo and redo bring back the line ends that belong to their text. */
const RETURN_TO = StateEffect.define();

/** The LineEnds of the document, whose own lines all end with a line feed. */
const LINE_ENDS = StateField.define({
	create: () => LineEnds.of(''),
	update: (ends, transaction) => transaction.effects.findLast((effect) => effect.is(RETURN_TO))?.value
		?? follow(ends, transaction),
	provide: (field) => invertedEffects
		.of(({ docChanged, startState }) => (docChanged ? [RETURN_TO.of(startState.field(field))] : [])),
});

/**
 * Edits the property "text", and sends the event "edit" when the user has changed it. It has a shadow root, since
 * CodeMirror would otherwise add a style element, which the security policy forbids.
 */
class Editor extends ReactiveElement {
	static properties = { text: {}, format: {}, readOnly: {} };

	#view;

	/** The text that the view shows. */
	#shown;

	update(changed) {
		super.update(changed);
		this.#view ??= new EditorView({ parent: this.renderRoot, root: this.renderRoot });
		if (changed.has('format') || changed.has('readOnly') || this.text !== this.#shown) {
			this.#shown = this.text;
			this.#view.setState(EditorState.create({ doc: withLineFeeds(this.text), extensions: this.#extensions() }));
		}
	}

	disconnectedCallback() {
		this.#view?.destroy();
		this.#view = undefined;
		this.#shown = undefined;
		super.disconnectedCallback();
	}

	#extensions() {
		return [
			keepLineEnds(this.text),
			EditorState.readOnly.of(this.readOnly),
			EditorView.contentAttributes.of({ 'aria-label': 'Value', tabindex: '0' }),
			EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
			EditorView.lineWrapping,
			EditorView.updateListener.of((update) => update.docChanged && this.#edited(update)),
			keymap.of([{ key: 'Tab', run: typeTab }, { key: 'Escape', run: letTabLeave }]),
			keymap.of([{ key: 'Enter', run: keepTabs, shift: keepTabs }, ...defaultKeymap, ...historyKeymap]),
			/^\t/m.test(this.text) ? indentUnit.of('\t') : [],
			LANGUAGES[this.format]?.() ?? [],
			[history(), lineNumbers(), highlightSpecialChars(), bracketMatching(), indentOnInput()],
			[syntaxHighlighting(COLORS), THEME],
		];
	}

	#edited({ state }) {
		this.#shown = state.field(LINE_ENDS).restore(state.doc.toString());
		this.text = this.#shown;
		this.dispatchEvent(new Event('edit'));
	}
}

function keepLineEnds(text) {
	let pasted;
	return [
		LINE_ENDS.init(() => LineEnds.of(text)),
		// Otherwise a carriage return within a line would be lost.
		EditorState.lineSeparator.of('\n'),
		EditorView.clipboardInputFilter.of((input) => {
			pasted = input;
			return withLineFeeds(input);
		}),
		EditorView.clipboardOutputFilter.of((output, state) => state.field(LINE_ENDS)
			.restore(output, state.doc.lineAt(state.selection.main.from).number - 1)),
		EditorState.transactionExtender.of((transaction) => {
			const pastes = transaction.isUserEvent('input.paste') || transaction.isUserEvent('input.drop');
			return pastes ? { annotations: PASTED.of(pasted) } : null;
		}),
	];
}

function follow(ends, transaction) {
	const { changes, startState: { doc: before }, newDoc: after } = transaction;
	const pasted = transaction.annotation(PASTED);
	let result = ends;
	changes.iterChanges((from, to, begin, end, inserted) => {
		const removed = before.lineAt(to).number - before.lineAt(from).number;
		result = result.replace(after.lineAt(begin).number - 1, removed, inserted.lines - 1, pasted);
	});
	return result;
}

/**
 * In a value with tabs in its indentation, a new line gets exactly the indentation before the cursor. CodeMirror would
 * compute one from the column, but tabs and spaces have different meanings in a Makefile.
 * @param {EditorView} view
 */
function keepTabs(view) {
	const { state } = view;
	if (state.readOnly || !/^ *\t/m.test(state.doc.toString())) {
		return false;
	}
	view.dispatch(state.changeByRange(({ from, to }) => {
		const insert = `\n${/^[ \t]*/.exec(state.sliceDoc(state.doc.lineAt(from).from, from))[0]}`;
		return { changes: { from, to, insert }, range: EditorSelection.cursor(from + insert.length) };
	}), { userEvent: 'input', scrollIntoView: true });
	return true;
}

/** @param {EditorView} view */
function typeTab(view) {
	if (!view.state.readOnly) {
		view.dispatch(view.state.replaceSelection('\t'), { userEvent: 'input.type', scrollIntoView: true });
	}
	return !view.state.readOnly;
}

/** @param {EditorView} view */
function letTabLeave(view) {
	view.setTabFocusMode(LEAVING_MILLIS);
	return true;
}

/** In a shadow root, Firefox would keep a selection that spans several elements, and insert the text before it. */
function typeOverSelection({ inputType, data }, view) {
	const replaces = inputType === 'insertText' && Boolean(data) && !view.state.selection.main.empty;
	if (replaces && !view.state.readOnly) {
		view.dispatch(view.state.replaceSelection(data), { userEvent: 'input.type', scrollIntoView: true });
	}
	return replaces;
}

customElements.define('kv-editor', Editor);
