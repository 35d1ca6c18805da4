/** Returns a text whose lines all end with a line feed. A carriage return by itself is no line end, and stays. */
export function withLineFeeds(text = '') {
	return text.replaceAll('\r\n', '\n');
}

/** Remembers how each line of a text ends, while an editor works on the result of withLineFeeds(). */
export class LineEnds {
	/** @type {string[]} */
	#ends;
	#usual;

	/** @param {string} text */
	constructor(text) {
		this.#ends = text.match(/\r?\n/g) ?? [];
		this.#usual = 2 * this.#ends.filter((end) => end === '\r\n').length > this.#ends.length ? '\r\n' : '\n';
	}

	/**
	 * Follows an edit that begins in the line with this index, and removes and adds these numbers of line ends. New
	 * ones are of the kind that most lines had.
	 * @param {number} index
	 * @param {number} removed
	 * @param {number} added
	 */
	replace(index, removed, added) {
		if (removed + added > 0) {
			const inserted = Array(added).fill(this.#usual);
			this.#ends = this.#ends.slice(0, index).concat(inserted, this.#ends.slice(index + removed));
		}
	}

	/**
	 * Returns the edited text with its own line ends.
	 * @param {string} edited
	 */
	restore(edited) {
		let index = 0;
		return edited.replace(/\n/g, () => this.#ends[index++]);
	}
}
