import { html } from 'lit';
import uPlot from 'uplot';
import { time } from '../core/format.js';
import { session } from '../core/session.js';
import { Component } from './component.js';

const HEIGHT = 170;
const MIN_SECONDS = 30;

/**
 * Draws the samples of the session. Each of "series" has a label, the name of a color of the theme, a function "of"
 * for its value in a sample, and optionally a dash. "format" writes a value.
 */
class Chart extends Component {
	static properties = { series: {}, format: {}, pointed: { state: true } };

	#plot;
	#resizing = new ResizeObserver(() => this.#plot?.setSize({ width: this.#canvas.clientWidth, height: HEIGHT }));

	get #canvas() {
		return this.querySelector('.plot');
	}

	render() {
		const sample = session.samples.at(this.pointed ?? -1);
		return html`<div class="legend">${this.series.map(({ label, color, dash, of }) => html`
			<span><i class=${dash ? 'dashed' : ''} .style=${`color: var(${color})`}></i>${label}
				<b>${sample && of(sample) !== undefined ? this.format(of(sample)) : '–'}</b></span>`)}
		</div><div class="plot" aria-hidden="true"></div>`;
	}

	firstUpdated() {
		this.#plot = new uPlot(this.#options(), this.#data(), this.#canvas);
		this.#resizing.observe(this.#canvas);
	}

	updated(changed) {
		if (!changed.has('pointed')) {
			this.#plot.setData(this.#data());
		}
	}

	disconnectedCallback() {
		this.#resizing.disconnect();
		this.#plot?.destroy();
		super.disconnectedCallback();
	}

	#data() {
		const { samples } = session;
		const values = this.series.map(({ of }) => samples.map((each) => of(each) ?? null));
		return [samples.map(({ seconds }) => seconds), ...values];
	}

	/** A canvas does not understand the colors of the theme, so an element resolves them. */
	#color(name, percent = 100) {
		this.#canvas.style.color = `color-mix(in srgb, var(${name}) ${percent}%, transparent)`;
		return getComputedStyle(this.#canvas).color;
	}

	#options() {
		const color = (name, percent) => () => this.#color(name, percent);
		const font = `11px ${getComputedStyle(this).fontFamily}`;
		const axis = { stroke: color('--muted'), font, ticks: { show: false } };
		const grid = { stroke: color('--line'), width: 1 };
		const labels = (format) => (_, values) => values.map(format);
		const clock = (seconds) => time(1000 * seconds);
		const now = () => session.overview.now_millis / 1000;
		return {
			width: this.#canvas.clientWidth,
			height: HEIGHT,
			legend: { show: false },
			cursor: { y: false, drag: { x: false } },
			hooks: { setCursor: [({ cursor }) => (this.pointed = cursor.idx ?? undefined)] },
			scales: {
				x: { range: (_, first) => [Math.min(first ?? now(), now() - MIN_SECONDS), now()] },
				y: { range: (_, least, most) => [0, 1.15 * Math.max(most ?? 0, 4)] },
			},
			axes: [
				{ ...axis, size: 26, space: 90, grid: { show: false }, values: labels(clock) },
				{ ...axis, size: 56, space: 36, grid, values: labels(this.format) },
			],
			series: [{}, ...this.series.map((each) => ({
				stroke: color(each.color),
				fill: each.dash ? undefined : color(each.color, 8),
				width: 1.5,
				dash: each.dash,
				points: { show: false },
				spanGaps: true,
			}))],
		};
	}
}

customElements.define('kv-chart', Chart);
