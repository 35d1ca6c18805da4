const LINE_END = /\r?\n/g;

/** Returns a text whose lines all end with a line feed. A carriage return by itself is no line end, and stays. */
export function withLineFeeds(text = '') {
	return text.replaceAll('\r\n', '\n');
}

/**
 * Gives a reformatted text, which has line feeds and no final one, the usual and the final line end of the original.
 * @param {string} original
 * @param {string} reformatted
 */
export function withLineEndsOf(original, reformatted) {
	const end = usualOf(original.match(LINE_END) ?? []);
	return reformatted.replaceAll('\n', end) + (original.slice(original.trimEnd().length).includes('\n') ? end : '');
}

/** Remembers how each line of a text ends, while an editor works on the result of withLineFeeds(). Immutable. */
export class LineEnds {
	#ends;
	#usual;

	/**
	 * @param {string[]} ends
	 * @param {string} [usual] the end of new lines
	 */
	constructor(ends, usual = usualOf(ends)) {
		this.#ends = ends;
		this.#usual = usual;
	}

	/** @param {string} text */
	static of(text) {
		return new LineEnds(text.match(LINE_END) ?? []);
	}

	/**
	 * Returns the line ends after an edit that begins in the line with this index, and removes and adds these numbers
	 * of them. New ones are of the kind that most lines had. If no others are left, pasted ones stay as they are.
	 * @param {number} index
	 * @param {number} removed
	 * @param {number} added
	 */
	replace(index, removed, added, pasted = '') {
		if (removed + added === 0) {
			return this;
		}
		const own = pasted.match(LINE_END) ?? [];
		if (removed === this.#ends.length && added > 0 && added === own.length) {
			return new LineEnds(own);
		}
		const inserted = Array(added).fill(this.#usual);
		const ends = this.#ends.slice(0, index).concat(inserted, this.#ends.slice(index + removed));
		return new LineEnds(ends, this.#usual);
	}

	/**
	 * Gives the edited text its line ends, or a part of it that begins in the line with this index.
	 * @param {string} edited
	 */
	restore(edited, index = 0) {
		return edited.replace(/\n/g, () => this.#ends[index++]);
	}
}

/** @param {string[]} ends */
function usualOf(ends) {
	return 2 * ends.filter((end) => end === '\r\n').length > ends.length ? '\r\n' : '\n';
}
