/* The changes under the parameter "prefix" as they happen. */
import { html, nothing } from 'lit';
import { count, time } from '../core/format.js';
import { go, link } from '../core/route.js';
import { session } from '../core/session.js';
import { Feed } from '../data/feed.js';
import { Screen } from '../ui/component.js';
import { bytesField, changeBadge, empty, heading, keyLink, moreKeys, problem } from '../ui/parts.js';

/** The page is drawn at this interval, however many changes there are. */
const FRAME_MILLIS = 250;

const GAPS = {
	lag: '; others were skipped to keep up',
	history: '; the list has begun again, since the store was compacted or replaced',
};

class Live extends Screen {
	static properties = { paused: { state: true } };

	#feed;
	#prefix;
	#timer;
	#drawnCount = 0;
	#tick;

	connectedCallback() {
		super.connectedCallback();
		this.#timer = setInterval(() => this.#frame(), FRAME_MILLIS);
	}

	disconnectedCallback() {
		clearInterval(this.#timer);
		this.#feed?.stop();
		super.disconnectedCallback();
	}

	willUpdate() {
		const prefix = this.parameters.prefix ?? '';
		if (prefix !== this.#prefix) {
			this.#feed?.stop();
			this.#feed = new Feed(prefix);
			this.#prefix = prefix;
			this.#tick = undefined;
		}
		if (this.paused) {
			this.#feed.stop();
			this.#tick = undefined;
		} else if (session.tick !== this.#tick && !session.error) {
			this.#tick = session.tick;
			this.#feed.run();
		}
	}

	render() {
		const { transactions, changeCount, gap, error } = this.#feed;
		this.#drawnCount = changeCount;
		const summary = `${count(changeCount, 'change')} since you began to watch${GAPS[gap] ?? ''}`;
		return html`
			${heading('Live', summary, html`
				${bytesField('Prefix', this.#prefix, 'all keys', (prefix) => go('live', { prefix }))}
				<button @click=${() => (this.paused = !this.paused)}>${this.paused ? 'Continue' : 'Pause'}</button>`)}
			${error && !session.error ? problem(error) : nothing}
			<section class="card">${transactions.length > 0 ? transactions.map(transaction) : this.#empty()}</section>`;
	}

	#empty() {
		return empty(this.paused ? 'Paused' : 'Waiting for changes',
			html`Earlier ones are in the <a href=${link('history', { prefix: this.#prefix })}>history</a>.`);
	}

	/** A hidden page must not keep one of the browser's six connections. */
	#frame() {
		if (document.hidden) {
			this.#feed?.stop();
		} else if (this.#feed?.changeCount !== this.#drawnCount) {
			this.requestUpdate();
		}
	}
}

function transaction({ revision, millis, count: number, changes }) {
	return html`<article class="transaction" aria-label="Revision ${revision}">
		<div class="when">
			<a href=${link('history', { before: revision + 1 })}>${revision}</a>
			<small>${millis ? time(millis) : nothing}</small>
		</div>
		<div class="changes">
			${changes.map((change) => html`<div class="change">
				${changeBadge(change)}${keyLink(change.key)}<span class="excerpt">${change.excerpt}</span>
			</div>`)}
			${moreKeys(number - changes.length)}
		</div>
	</article>`;
}

customElements.define('kv-live', Live);
