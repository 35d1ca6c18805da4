import { html, nothing, render } from 'lit';
import { session } from '../core/session.js';
import { problem } from './parts.js';

const TOAST_MILLIS = 6000;

/**
 * Shows what an action will do, and runs it when the user agrees. The options are:
 *
 *   title, action   the heading, and the label of the button
 *   load(signal, chosen)
 *                   optional: reads what the user has to see first
 *   choice          optional: the label of a checkbox, each change of which loads again
 *   body(loaded, fields)
 *                   the content; its inputs have names. It is rendered again with each input and, unless it shows
 *                   what was loaded, with each overview
 *   ready(loaded)   optional: whether there is anything to do
 *   run(fields, loaded, { signal, report, repeated })
 *                   does it, and returns a message. If it throws an error, the dialog stays open and shows it.
 *                   "repeated" is true if an earlier attempt may have taken effect
 *   alreadyDone     optional: the pattern of the error that a repetition gets if the first attempt has taken effect
 *   danger, wide    the looks
 *   typed           optional: a text that the user has to type, for what is hard to undo
 */
export function confirm(options) {
	const dialog = document.body.appendChild(document.createElement('dialog'));
	const closed = new AbortController();
	const state = { loading: Boolean(options.load), typed: '', fields: {} };
	const update = (changes) => render(content(options, Object.assign(state, changes), handlers), dialog);
	let loads = 0;
	const load = (chosen) => {
		const own = ++loads;
		const show = (changes) => own === loads && update(changes);
		options.load?.(closed.signal, chosen)
			.then((loaded) => show({ loaded, loading: false }), (error) => show({ error }));
	};
	let repeated = false;
	const run = async (fields, report) => {
		try {
			return await options.run(fields, state.loaded, { signal: closed.signal, report, repeated });
		} catch (error) {
			if (repeated && options.alreadyDone?.test(error.message)) {
				return 'Done.';
			}
			repeated ||= Boolean(error.isTransient);
			throw error;
		}
	};
	const handlers = {
		cancel: () => dialog.close(),
		type: (event) => update({ typed: event.target.value }),
		input: (event) => update({ fields: fieldsOf(event.currentTarget) }),
		choose(event) {
			update({ loading: true, error: undefined });
			load(event.target.checked);
		},
		async submit(event) {
			event.preventDefault();
			const fields = fieldsOf(event.target);
			const report = (progress) => update({ progress });
			update({ running: true, error: undefined });
			try {
				const message = await run(fields, report);
				dialog.close();
				toast(message);
			} catch (error) {
				update({ running: false, progress: undefined, error });
				if (closed.signal.aborted && error.name !== 'AbortError') {
					toast(error.message);
				}
			}
			await session.changed();
			if (document.activeElement === document.body) {
				// The button that has opened the dialog is gone or disabled.
				document.querySelector('main')?.focus({ preventScroll: true });
			}
		},
	};
	dialog.className = options.wide ? 'wide' : '';
	dialog.ariaLabel = options.title;
	dialog.addEventListener('close', () => {
		closed.abort();
		dialog.remove();
	});
	if (!options.load) {
		session.addEventListener('change', () => session.overview && update({}), { signal: closed.signal });
	}
	update({});
	dialog.showModal();
	load(false);
}

function fieldsOf(form) {
	return Object.fromEntries(new FormData(form));
}

function content(options, state, handlers) {
	const ready = !state.loading && (options.ready?.(state.loaded) ?? true);
	const blocked = !ready || state.running || state.typed !== (options.typed ?? '');
	const waiting = state.error ? nothing : html`<p class="loading" role="status">Loading…</p>`;
	const working = state.running ? 'Working…' : nothing;
	return html`<form @submit=${handlers.submit} @input=${handlers.input}>
		<h2>${options.title}</h2>
		<div class="body">
			${options.choice ? choiceField(options.choice, state.running, handlers.choose) : nothing}
			${state.loading ? waiting : options.body(state.loaded, state.fields)}
			${ready && options.typed ? typedField(options.typed, state.typed, handlers.type) : nothing}
		</div>
		${state.error ? problem(state.error) : nothing}
		<footer>
			<span role="status">${state.progress ?? working}</span>
			<button type="button" @click=${handlers.cancel}>Cancel</button>
			<button class=${options.danger ? 'danger' : 'primary'} ?disabled=${blocked}>${options.action}</button>
		</footer>
	</form>`;
}

function choiceField(label, disabled, onChange) {
	// The checkbox has the focus when the dialog opens, and Enter must not agree by accident.
	const ignoreEnter = (event) => event.key === 'Enter' && event.preventDefault();
	return html`<label>
		<input type="checkbox" ?disabled=${disabled} @change=${onChange} @keydown=${ignoreEnter}> ${label}</label>`;
}

function typedField(text, typed, onInput) {
	return html`<label class="field"><span>Type <code>${text}</code> to confirm</span>
		<input autocomplete="off" spellcheck="false" .value=${typed} @input=${onInput}></label>`;
}

/** Shows a message for a few seconds. */
export function toast(message) {
	if (message) {
		const element = document.querySelector('.toasts').appendChild(document.createElement('div'));
		element.textContent = message;
		setTimeout(() => element.remove(), TOAST_MILLIS);
	}
}
