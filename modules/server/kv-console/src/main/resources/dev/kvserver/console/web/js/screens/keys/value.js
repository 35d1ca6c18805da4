import { html, nothing } from 'lit';
import { toText } from '../../core/bytes.js';
import { session } from '../../core/session.js';
import { isSameState, write } from '../../data/keys.js';
import { withLineEndsOf } from '../../data/line-ends.js';
import {
	describeBinary, display, formatOf, FORMATS, indentJson, looksSecret, parse, syntaxError,
} from '../../data/values.js';
import { Component } from '../../ui/component.js';
import { confirm } from '../../ui/dialog.js';
import { masked } from '../../ui/difference.js';
import { button, choice, empty, keyText, notice, problem } from '../../ui/parts.js';
import { Query } from '../../ui/query.js';

const KEYBOARD_HINT = html`<p class="more">Tab types a tab. To leave the editor, press Esc and then Tab.</p>`;

/**
 * The editor for the KeyValue "stored", which is undefined for a new key. It follows the store until the user types.
 * From then on there is a draft, with the KeyValue that it began with. Saving only succeeds while that is current.
 */
class Value extends Component {
	static properties = {
		key: {},
		stored: {},
		editable: {},
		format: { state: true },
		revealed: { state: true },
		error: { state: true },
	};

	#shown = new Query(this, { load: () => show(this.key, this.stored, this.format) });

	get #draft() {
		return this.editable ? session.drafts.get(this.key) : undefined;
	}

	willUpdate(changed) {
		const replaced = changed.has('stored') && !isSameState(changed.get('stored'), this.stored);
		this.#recognizeOwnChange();
		if (this.hasUpdated && (replaced || changed.has('format'))) {
			this.#shown.reload();
		}
	}

	/** A save can take effect although its response is lost, or after the user has closed its dialog and typed on. */
	#recognizeOwnChange() {
		const { key, stored } = this;
		const draft = this.#draft;
		if (draft?.sent && draft.sent.value === stored?.value && !isSameState(draft.base, stored)) {
			if (draft.text === draft.sent.text) {
				session.drafts.delete(key);
			} else {
				session.drafts.set(key, { ...draft, base: stored, sent: undefined });
			}
		}
	}

	render() {
		const { key, stored } = this;
		if (!stored && !this.editable) {
			return empty('There is no such key', 'If it was deleted, its versions show when.');
		}
		if (!this.revealed && !this.#draft && looksSecret(key, stored?.value)) {
			return masked(() => (this.revealed = true));
		}
		return this.#shown.render((shown) => this.#editor(this.#draft ?? shown));
	}

	#editor({ base, format, text, malformed }) {
		const draft = this.#draft;
		const editable = this.editable && !/^k8s(\0|:enc:)/.test(base?.value ?? '');
		const outdated = draft && !isSameState(base, this.stored);
		const note = base ? describeBinary(base.value) : 'This key does not exist. Saving creates it.';
		const formats = draft ? FORMATS : formatsOf(base?.value ?? '');
		const indentable = format === 'json' && !text.trim().includes('\n');
		const savable = (draft || !base) && !outdated;
		return html`
			${outdated ? this.#conflict(draft) : nothing}
			<div class="toolbar">
				${choice('Format', formats, format, (next) => this.#convert(next))}
				${indentable ? button('Indent', () => this.#indent()) : nothing}
				<span class="muted spacer">${malformed?.message ?? note}</span>
				${editable ? this.#actions(savable) : nothing}
			</div>
			${this.error ? problem(this.error) : nothing}
			<kv-editor .text=${text} .format=${format} .readOnly=${!editable}
				@edit=${({ target }) => this.#edit(target.text)}></kv-editor>
			${editable ? KEYBOARD_HINT : nothing}`;
	}

	#actions(savable) {
		return html`<button ?disabled=${!this.#draft} @click=${this.#discard}>Discard</button>
			<button class="primary" ?disabled=${!savable} @click=${this.#review}>Review and save</button>`;
	}

	#conflict(draft) {
		const { key, stored } = this;
		const deed = stored ? `changed this key, in revision ${stored.mod_revision}` : 'deleted this key';
		const message = html`<strong>Someone else has ${deed}.</strong>
			<span>Your text is not saved. Take over from their change what you need, then continue.</span>
			${button('Continue with my text', () => this.#keep({ ...draft, base: stored }))}`;
		return html`${notice('warn', message)}${difference(key, draft.base?.value, stored?.value)}`;
	}

	#edit(text) {
		this.#keep({ ...(this.#draft ?? this.#shown.value), text });
	}

	#keep(draft) {
		session.drafts.set(this.key, draft);
		this.revealed = true;
		this.error = undefined;
		this.requestUpdate();
	}

	#discard() {
		session.drafts.delete(this.key);
		this.error = undefined;
		this.requestUpdate();
	}

	/** Only changes the view until the user types. */
	async #indent() {
		const shown = this.#draft ?? this.#shown.value;
		const mistake = await syntaxError(shown.text, 'json');
		this.error = mistake && new Error(mistake);
		shown.text = mistake ? shown.text : withLineEndsOf(shown.text, indentJson(shown.text));
		this.requestUpdate();
	}

	async #convert(format) {
		const draft = this.#draft;
		try {
			if (draft) {
				const text = await display(parse(draft.text, draft.format), format);
				if (text === undefined) {
					throw new Error('These bytes are not valid UTF-8.');
				}
				this.#keep({ ...draft, format, text });
			}
			this.format = format;
		} catch (error) {
			this.error = error;
		}
	}

	async #review() {
		const reviewed = this.#draft ?? this.#shown.value;
		const { base, format, text } = reviewed;
		try {
			const change = { key: this.key, before: base, after: parse(text, format) };
			confirmSave(change, reviewed, await syntaxError(text, format));
		} catch (error) {
			this.error = error;
		}
	}
}

/** Returns a KeyValue as the text of a format, together with that KeyValue as the base for a draft. */
async function show(key, base, wanted) {
	const value = base?.value ?? '';
	const format = Object.hasOwn(formatsOf(value), wanted) ? wanted : formatOf(key, value);
	await import('../../ui/editor.js');
	try {
		return { base, format, text: await display(value, format) };
	} catch (malformed) {
		return { base, format: 'hex', text: await display(value, 'hex'), malformed };
	}
}

function formatsOf(value) {
	if (value.startsWith('k8s\0')) {
		return { kubernetes: 'Kubernetes', hex: FORMATS.hex };
	}
	return toText(value) === undefined ? { hex: FORMATS.hex } : FORMATS;
}

/** The user already sees these values, so they are not masked. */
function difference(key, before, after) {
	return html`<kv-difference .key=${key} .before=${before} .after=${after} .exact=${true}
		.revealed=${true}></kv-difference>`;
}

function confirmSave(change, reviewed, mistake) {
	confirm({
		title: `Save ${keyText(change.key)}`,
		action: mistake ? 'Save anyway' : 'Save',
		wide: true,
		body: () => html`${mistake ? notice('warn', mistake) : nothing}
			${difference(change.key, change.before?.value, change.after)}`,
		run: async () => {
			if (session.drafts.get(change.key) === reviewed) {
				reviewed.sent = { value: change.after, text: reviewed.text };
			}
			const revision = await write([change]);
			if (!revision) {
				return 'Not saved: someone else has changed this key.';
			}
			// The user may have closed the dialog meanwhile, and typed on.
			if (session.drafts.get(change.key) === reviewed) {
				session.drafts.delete(change.key);
			}
			return `Saved in revision ${revision}.`;
		},
	});
}

customElements.define('kv-value', Value);
