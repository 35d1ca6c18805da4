import { LitElement } from 'lit';
import { session } from '../core/session.js';

/** An element that uses the styles of the page, and is rendered again with each overview. */
export class Component extends LitElement {
	#refresh = () => this.requestUpdate();

	createRenderRoot() {
		return this;
	}

	connectedCallback() {
		super.connectedCallback();
		session.addEventListener('change', this.#refresh);
	}

	disconnectedCallback() {
		session.removeEventListener('change', this.#refresh);
		super.disconnectedCallback();
	}

	/** Between a logout and their removal, elements have nothing to show. After it, they must not start anything. */
	shouldUpdate() {
		return this.isConnected && session.overview !== undefined;
	}
}

/** A screen, with the parameters of its URL. */
export class Screen extends Component {
	static properties = { parameters: {} };
}
