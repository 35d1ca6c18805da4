import { html, nothing } from 'lit';
import { printableName } from '../core/bytes.js';
import { count, duration, hex, integer, latency, period, short, size } from '../core/format.js';
import { link } from '../core/route.js';
import { session } from '../core/session.js';
import { describeBudget } from '../data/budgets.js';
import { alarmMeaning, alarmOwner, alarmsByType, memberName, membersByName, serverTitle } from '../data/cluster.js';
import { backupCard, backupProblems } from '../ui/backup.js';
import '../ui/chart.js';
import { Screen } from '../ui/component.js';
import { badge, bar, card, facts, heading, keyText, notice, numeric, table, upOrDown, warnings } from '../ui/parts.js';

const RATES = [
	{ label: 'Reads', color: '--series-1', of: (sample) => sample.reads },
	{ label: 'Writes', color: '--series-2', of: (sample) => sample.writes },
	{ label: 'Watch events', color: '--series-3', of: (sample) => sample.events },
];

const LATENCIES = [
	{ label: 'Read', color: '--series-1', of: (sample) => sample.readLatency?.median_micros },
	{ label: 'p99', color: '--series-1', dash: [3, 3], of: (sample) => sample.readLatency?.p99_micros },
	{ label: 'Write', color: '--series-2', of: (sample) => sample.writeLatency?.median_micros },
	{ label: 'p99', color: '--series-2', dash: [3, 3], of: (sample) => sample.writeLatency?.p99_micros },
];

const MEMBER_COLUMNS = ['Name', 'Role', 'State', numeric('Revision'), numeric('Lag'), 'Release', 'Clients', 'Id'];

const INSTANCE_COLUMNS = ['Name', 'Role', 'Release', 'Clients', 'Id'];

/** A longer value of a tile gets smaller letters, and wraps if that is not enough. */
const MAX_LARGE_CHARACTERS = 8;

/** Further prefixes with a quota are folded away. */
const MAX_OPEN_QUOTAS = 12;

class Overview extends Screen {
	render() {
		const { overview } = session;
		const level = isAlone(overview) ? '' : `format level ${overview.format_level}, `;
		return html`
			${heading('Overview', `Cluster ${hex(overview.cluster_id)}, etcd ${overview.release}, `
				+ `${level}data ${place(overview)}`)}
			${[...alarmsByType(overview)].map(alarm)}
			${overview.warnings ? warnings(overview) : nothing}
			${backupProblems(overview)}
			<div class="tiles">${tiles(overview)}</div>
			${overview.database ? card('Database', databaseFacts(overview)) : nothing}
			${overview.activity ? html`<div class="columns">
				${card('Operations per second', html`<kv-chart .series=${RATES} .format=${short}></kv-chart>`)}
				${card('Latency', html`<kv-chart .series=${LATENCIES} .format=${latency}></kv-chart>`)}
			</div>` : nothing}
			${overview.database ? card('Instances', table(INSTANCE_COLUMNS, membersByName(overview).map(instanceRow)))
				: card('Members', table(MEMBER_COLUMNS, positions(overview)))}
			${overview.settings ? card('Settings', settingsFacts(overview)) : nothing}
			${overview.resources ? card('Space', space(overview)) : nothing}
			${overview.resources?.prefix_quotas ? card('Prefix quotas', prefixQuotas(overview.resources)) : nothing}
			${overview.application?.budgets ? card('Budgets', budgets(overview.application.budgets)) : nothing}
			${overview.backup ? backupCard(overview) : nothing}`;
	}
}

/** Elections and format levels only matter to servers that must agree with others. */
function isAlone({ members = [] }) {
	return members.length === 1;
}

function place({ database, durable }) {
	if (database) {
		return 'in a database';
	}
	return durable ? 'on disk' : 'in memory';
}

function databaseFacts({ database, leader_id: leader, revision }) {
	const [tone, state] = leader ? ['good', 'answers'] : ['bad', 'unavailable'];
	return facts({
		'State': html`<span class="state ${tone}"><i></i>${state}</span>`,
		'Location': html`<span class="key">${database}</span>`,
		'Read up to revision': revision,
	});
}

function alarm([type, alarms]) {
	const owners = alarms.map(({ memberID }) => alarmOwner(session.overview, memberID)).join(', ');
	return notice('bad', html`<strong>Alarm ${type} on ${owners}.</strong>
		<span>${alarmMeaning(session.overview, type)} <a href=${link('maintenance')}>Open Maintenance</a></span>`);
}

function tiles(overview) {
	const { resources } = overview;
	const here = `on this ${serverTitle(overview).toLowerCase()}`;
	return [
		...serverTiles(overview),
		keysTile(overview),
		tile('Oldest revision', String(overview.oldest_revision),
			overview.oldest ? `since ${period(overview.oldest)}` : 'never compacted', 'history'),
		resources ? tile('Leases', integer(resources.lease_count), 'in the store', 'leases') : nothing,
		resources ? tile('Watchers', integer(resources.watcher_count), here, 'load') : nothing,
	];
}

function serverTiles(overview) {
	const { leader_id: leader, database, members = [] } = overview;
	if (isAlone(overview)) {
		return [tile(serverTitle(overview), memberName(overview, overview.member_id), 'runs alone')];
	}
	return [
		database ? tile('Instances', integer(members.length), 'on this database') : toleranceTile(overview),
		tile('Leader', leader ? memberName(overview, leader) : 'none',
			database ? 'expires leases' : `term ${integer(overview.term)}`),
	];
}

function keysTile({ key_count: keys, data_bytes: bytes, viewer }) {
	return keys < 0 ? tile('Keys', '?', 'the application restricts them', 'keys')
		: tile(viewer.root ? 'Keys' : 'Keys you may read', integer(keys), size(bytes), 'keys');
}

function toleranceTile({ failures_tolerated: tolerated, members }) {
	const voters = members.filter(({ member }) => !member.isLearner).length;
	const note = tolerated < 0 ? 'no majority' : `of ${count(voters, 'voting member')}`;
	return tile('Failures tolerated', integer(Math.max(0, tolerated)), note);
}

function tile(label, value, note, screen) {
	const kind = value.length > MAX_LARGE_CHARACTERS ? 'long' : '';
	const content = html`<span>${label}</span><b class=${kind}>${value}</b><small>${note}</small>`;
	return screen
		? html`<a class="card tile" href=${link(screen)}>${content}</a>`
		: html`<div class="card tile">${content}</div>`;
}

/** The backup is one more copy of the data, so its revision is shown below those of the members. */
function positions(overview) {
	return [...membersByName(overview).map(memberRow), ...(overview.backup ? [backupRow(overview.backup)] : [])];
}

function backupRow({ archived_revision: revision, problems }) {
	const state = html`<span class="state bad"><i></i>failing</span>`;
	return [html`<b>Backup</b>`, '', problems ? state : '', revision || '–', '', '', '', ''];
}

function memberRow({ revision, lag, healthy, ...rest }) {
	const [name, role, ...details] = instanceRow(rest);
	return [
		name,
		role,
		upOrDown(healthy),
		revision || '–',
		lag === undefined ? '–' : integer(lag),
		...details,
	];
}

/** Instances of a database know nothing about the progress of the others, and one that is silent leaves the list. */
function instanceRow({ member, ...rest }) {
	const { leader_id: leader, member_id: self } = session.overview;
	const role = member.isLearner ? 'learner' : 'follower';
	return [
		html`<b>${printableName(member.name) || 'not started'}</b>
			${member.ID === self ? html`<small class="self">this one</small>` : nothing}`,
		member.ID === leader ? badge('info', 'leader') : badge('', role),
		release(rest),
		html`<span class="key">${printableName(member.clientURLs?.join(', '))}</span>`,
		html`<code class="muted">${hex(member.ID)}</code>`,
	];
}

function release({ build, min_level: min, target_level: target, max_level: max }) {
	const levels = min === max ? `level ${max}` : `levels ${min} to ${max}, activates ${target}`;
	const note = isAlone(session.overview) ? nothing : html`<small>${levels}</small>`;
	return build ? html`${printableName(build)} ${note}` : '–';
}

/** Only an application has names for its interceptors. */
function settingsFacts({ settings, database, application }) {
	return html`<div class="settings">${facts({
		'Store': store(database, settings.data_directory),
		'Interceptors': application && interceptors(application.interceptors),
		'Keepalive policy': keepalive(settings),
	})}</div>`;
}

function store(database, directory) {
	if (!database && !directory) {
		return html`<b>Memory</b><p>The data ends with the process.</p>`;
	}
	return html`<b>${database ? 'Database' : 'RocksDB'}</b><p class="key">${printableName(database ?? directory)}</p>`;
}

function interceptors(names) {
	return names ? html`<b>${names.map((name) => printableName(name)).join(' → ')}</b>` : 'none';
}

function keepalive({
	keepalive_min_time_millis: minTime, keepalive_permit_without_stream: withoutCall,
	keepalive_interval_millis: interval, keepalive_timeout_millis: timeout,
	connection_max_age_millis: maxAge, connection_grace_millis: grace, connection_max_idle_millis: maxIdle,
}) {
	const time = (millis = 0) => (millis % 1000 === 0 ? duration(millis / 1000) : `${integer(millis)} ms`);
	return html`<p>Clients may ping <b>${minTime ? `every ${time(minTime)}` : 'at any rate'}</b>,
			${withoutCall ? 'also without a call' : 'but only during a call'}.</p>
		<p>${interval ? html`The server pings after <b>${time(interval)}</b> of silence, and waits
			<b>${time(timeout)}</b> for the response.` : 'The server sends no pings.'}</p>
		${maxAge ? html`<p>Clients reconnect after about <b>${time(maxAge)}</b>, and their calls get
			<b>${time(grace)}</b> to finish.</p>` : nothing}
		${maxIdle ? html`<p>A connection without calls is closed after <b>${time(maxIdle)}</b>.</p>` : nothing}`;
}

/** Only the server knows whether a limit makes writes fail, so no share makes a gauge red. */
function space({ resources, exhausted }) {
	const stored = `${size(resources.database_bytes)} stored, ${size(resources.history_bytes)} of history`;
	const tone = (limit) => (exhausted === limit ? 'bad' : '');
	return html`<div class="gauges">
		${gauge('Data', resources.quota_used_bytes, resources.quota_bytes, tone('QUOTA'), stored)}
		${gauge('Heap of the store', resources.store_heap_bytes, resources.store_heap_max_bytes, tone('HEAP'))}
		${gauge('Heap of the JVM', resources.heap_bytes, resources.heap_max_bytes)}
	</div>`;
}

function gauge(label, bytes = 0, maxBytes, tone, note) {
	return html`<div>
		<span>${label} <small>${note}</small></span>
		<span><b>${size(bytes)}</b> <small>${maxBytes ? `of ${size(maxBytes)}` : 'no limit'}</small></span>
		${bar(bytes / maxBytes, tone)}
	</div>`;
}

function prefixQuotas({ prefix_quotas: quotas, prefix_quota_count: total }) {
	const gauges = (some) => html`<div class="gauges budgets">${some.map(quotaGauge)}</div>`;
	const folded = quotas.slice(MAX_OPEN_QUOTAS);
	return html`<div class="quotas">${gauges(quotas.slice(0, MAX_OPEN_QUOTAS))}
		${folded.length ? html`<details><summary class="more">${integer(folded.length)} more</summary>
			${gauges(folded)}</details>` : nothing}
		<p class="more">${total > quotas.length ? `These are the fullest of ${integer(total)} prefixes.` : nothing}
			Clients cannot grow a prefix that is full. To change its quota, put a size such as <code>20MB</code> into
			the key <code>quotas/&lt;prefix&gt;</code>.</p></div>`;
}

function quotaGauge({ prefix, used_bytes: bytes, limit_bytes: maxBytes = 0 }) {
	const share = Math.min(1, bytes / maxBytes);
	return html`<div>
		<a class="key" href=${link('keys', { prefix })}>${keyText(prefix)}</a>
		<span><b>${size(bytes)}</b> <small>of ${size(maxBytes)}</small></span>
		${bar(share, bytes >= maxBytes ? 'bad' : '')}
	</div>`;
}

function budgets(all) {
	return html`<div class="gauges budgets">${all.map(budgetGauge)}</div>
		<p class="more">Sessions and cache values are evicted from 90 % of their limit. New rate limits are refused at
			theirs. To change a limit, set <code>kv.client.budgets</code>. The
			counts are those of this instance since its start.</p>`;
}

function budgetGauge(budget) {
	const { prefix = '', used_bytes: bytes, limit_bytes: maxBytes } = budget;
	const { label, share, tone, state, counts } = describeBudget(budget);
	return html`<div role="group" aria-label=${label}>
		<span>${label} ${state ? badge(tone, state) : nothing}</span>
		<span><b>${size(bytes)}</b> <small>of ${size(maxBytes)}</small></span>
		${bar(share, tone)}
		<a class="key" href=${link('keys', { prefix })}>${keyText(prefix)}</a>
		<small>${counts}</small>
	</div>`;
}

customElements.define('kv-overview', Overview);
