import { html } from 'lit';

/** Strokes in a square of 16 by 16. */
const PATHS = {
	overview: 'M2 2.5h5v6H2zM9 2.5h5v3H9zM2 10.5h5v3H2zM9 7.5h5v6H9z',
	keys: 'M3 2v9.5h4M3 6h4M9 4.5h5v3H9zM9 10h5v3H9z',
	history: 'M2.3 9.5A5.8 5.8 0 1 0 3 5M2.5 2v3.2h3.2M8 5v3.2l2.2 1.3',
	live: 'M1.5 8h3l2-5 3 10 2-5h3',
	application: 'M8 2l5.5 3v6L8 14l-5.5-3V5zM2.5 5L8 8l5.5-3M8 8v6',
	locks: 'M3.5 7h9v6.5h-9zM5.5 7V5a2.5 2.5 0 0 1 5 0v2',
	leases: 'M4 2h8M4 14h8M5 2v2.5L8 8l3-3.5V2M5 14v-2.5L8 8l3 3.5V14',
	services: 'M2.5 2.5h11v4.5h-11zM2.5 9h11v4.5h-11zM5 4.75h.01M5 11.25h.01',
	configuration: 'M2 4.5h7M12 4.5h2M2 11.5h2M7 11.5h7M10.5 3v3M5.5 10v3',
	load: 'M3 13.5V9M6.3 13.5v-11M9.7 13.5V6M13 13.5v-3',
	access: 'M8 8a2.75 2.75 0 1 0 0-5.5A2.75 2.75 0 0 0 8 8zM2.5 14c.5-2.5 2.5-3.7 5.5-3.7s5 1.2 5.5 3.7',
	maintenance: 'M13.5 4.5l-2.3 2.3-2-2 2.3-2.3a3.5 3.5 0 0 0-4.4 4.6L2.5 11.7l1.8 1.8 4.6-4.6a3.5 3.5 0 0 0 4.6-4.4z',
	folder: 'M2 3.5h4l1.5 2H14v7H2z',
	key: 'M4 2h5.5L12 4.5V14H4zM6 8h4M6 10.7h4',
	expand: 'M6 4l4 4-4 4',
	theme: 'M13.5 9.5A5.8 5.8 0 0 1 6.5 2.5a5.8 5.8 0 1 0 7 7z',
	close: 'M4 4l8 8M12 4l-8 8',
};

export function icon(name) {
	return html`<svg class="icon ${name}" viewBox="0 0 16 16" aria-hidden="true"><path d=${PATHS[name]}></path></svg>`;
}
