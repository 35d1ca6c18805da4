import { html, nothing } from 'lit';
import { repeat } from 'lit/directives/repeat.js';
import { call } from '../../core/api.js';
import { integer, size } from '../../core/format.js';
import { folders } from '../../data/ranges.js';
import { Component } from '../../ui/component.js';
import { icon } from '../../ui/icons.js';
import { keyText } from '../../ui/parts.js';
import { EACH_REVISION, Query } from '../../ui/query.js';

/** A folder shows one page of its children, so the size of the page does not depend on that of the store. */
const PAGE = 100;

/** The open folders as a flat list of rows, with the keyboard of a tree. */
class Tree extends Component {
	static properties = { place: {}, selected: {}, folder: {}, focused: { state: true } };

	/** The open folders, each with the first key of its page. */
	#open = new Map([['', undefined]]);

	/** The folders on the way to a new selection, each with the child that has to be on its page. */
	#wanted = new Map();

	#scrolledTo;

	#root = new Query(this, {
		inputs: () => [this.place.separator, this.place.revision],
		version: EACH_REVISION,
		load: (separator, revision, signal) => this.#load('', { separator, revision, limit: PAGE }, signal),
	});

	willUpdate(changed) {
		if (changed.has('selected') || changed.has('folder')) {
			const above = ['', ...folders(this.selected, this.place.separator)];
			const path = this.folder ? above : [...above, this.selected];
			this.#wanted = new Map(path.slice(0, -1).map((prefix, i) => [prefix, path[i + 1]]));
			above.forEach((prefix) => this.#open.set(prefix, this.#open.get(prefix)));
			if (this.hasUpdated) {
				this.#root.reload();
			}
		}
	}

	render() {
		return this.#root.render((page) => {
			const root = { key: '', folder: true, key_count: page.key_count, data_bytes: page.data_bytes, page };
			const rows = this.#rows(root, '', 1);
			const stop = rows.find(({ id }) => id === this.focused) ?? rows.find(({ selected }) => selected) ?? rows[0];
			const item = (row, i) => this.#row(row, row === stop, (event) => this.#press(event, rows, i));
			return html`<div class="tree" role="tree" aria-label="Keys">${repeat(rows, ({ id }) => id, item)}</div>`;
		});
	}

	updated() {
		const row = this.querySelector('[aria-selected=true]');
		if (row && this.#scrolledTo !== this.selected) {
			this.#scrolledTo = this.selected;
			const { top, bottom } = row.getBoundingClientRect();
			const own = this.getBoundingClientRect();
			this.scrollTop += top < own.top || bottom > own.bottom ? top - own.top - own.height / 3 : 0;
		}
	}

	/** Reads a page, and those of the open folders on it. */
	async #load(prefix, request, signal) {
		const read = () => call('inspect/children', { ...request, prefix, start: this.#open.get(prefix) }, signal);
		let page = await read();
		const wanted = this.#wanted.get(prefix);
		const beyond = wanted < this.#open.get(prefix) || wanted >= page.next;
		if (beyond || (!page.children && this.#open.get(prefix))) {
			this.#open.set(prefix, beyond ? wanted : undefined);
			page = await read();
		}
		this.#wanted.delete(prefix);
		// One after the other, since the server limits the calls of a user.
		for (const child of (page.children ?? []).filter(({ key, folder }) => folder && this.#open.has(key))) {
			child.page = await this.#load(child.key, request, signal);
		}
		return { ...page, start: this.#open.get(prefix) };
	}

	#rows(child, parent, level) {
		const { key, folder = false, page } = child;
		const open = folder && this.#open.has(key);
		const name = key === '' ? 'All keys' : keyText(key.slice(parent.length)) || '(the prefix itself)';
		const selected = key === this.selected && folder === this.folder;
		const row = { ...child, id: `${folder}${key}`, name, level, open, selected };
		if (!open || !page) {
			return [row];
		}
		const turn = (label, start) => ({
			id: `${label}${key}`,
			name: label,
			level: level + 1,
			turn: () => this.#show(key, start),
		});
		return [
			row,
			...(page.start ? [turn('Back to the first', undefined)] : []),
			...(page.children ?? []).flatMap((each) => this.#rows(each, key, level + 1)),
			...(page.next ? [turn(`Next ${PAGE}`, page.next)] : []),
		];
	}

	#row(row, stop, onKey) {
		const toggle = (event) => {
			event.stopPropagation();
			this.#toggle(row);
		};
		const symbol = row.folder ? 'folder' : 'key';
		return html`<div role="treeitem" class=${row.turn ? 'turn' : ''} tabindex=${stop ? 0 : -1}
			aria-level=${row.level} aria-selected=${Boolean(row.selected)}
			aria-expanded=${row.folder ? row.open : nothing} .style=${`--level: ${row.level}`}
			@click=${() => this.#choose(row)} @keydown=${onKey} @focus=${() => (this.focused = row.id)}>
			<span class="twist" @click=${row.folder ? toggle : undefined}>
				${row.folder ? icon('expand') : nothing}
			</span>
			${row.turn ? nothing : icon(symbol)}<span class="name">${row.name}</span>
			${row.folder ? html`<span class="count">${integer(row.key_count)}</span>` : nothing}
			${row.turn ? nothing : html`<span class="size">${size(row.data_bytes)}</span>`}
		</div>`;
	}

	#press(event, rows, i) {
		const row = rows[i];
		const focus = (index) => this.querySelectorAll('[role=treeitem]')[index]?.focus();
		const parent = rows.findLastIndex((each, j) => j < i && each.level < row.level);
		const action = {
			ArrowDown: () => focus(i + 1),
			ArrowUp: () => focus(i - 1),
			Home: () => focus(0),
			End: () => focus(rows.length - 1),
			ArrowRight: () => (row.folder && !row.open ? this.#toggle(row) : focus(i + 1)),
			ArrowLeft: () => (row.open ? this.#toggle(row) : focus(parent)),
			Enter: () => this.#choose(row),
			' ': () => this.#choose(row),
		}[event.key];
		if (action && !event.altKey) {
			event.preventDefault();
			action();
		}
	}

	#choose(row) {
		if (row.turn) {
			row.turn();
		} else if (row.selected && row.folder) {
			this.#toggle(row);
		} else {
			location.hash = this.place.linkTo(row.folder ? { prefix: row.key } : { key: row.key });
		}
	}

	#toggle({ key, open }) {
		if (open && key !== '') {
			this.#open.delete(key);
			this.requestUpdate();
		} else {
			this.#show(key, undefined);
		}
	}

	#show(prefix, start) {
		this.#open.set(prefix, start);
		this.#root.reload();
	}
}

customElements.define('kv-tree', Tree);
