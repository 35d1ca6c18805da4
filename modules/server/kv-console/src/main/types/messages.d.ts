/*
 * The messages of the server as core/api.js converts them, with the fields that data/ uses. A field is optional if it
 * can have its default value, since it is then missing.
 */

/** A binary string, with one character from 0 to 255 for each byte. */
type Bytes = string;

type Credentials = { authorization?: string, principal?: string, token?: string };
type Header = { revision: number };
type Interval = { key?: Bytes, range_end?: Bytes };
type Revisions = { mod_revision: number, create_revision?: number, version?: number };
type KeyValue = Revisions & { key: Bytes, value?: Bytes, lease?: string };
type KeyState = { key: Bytes, mod_revision?: number, value_bytes?: number };
type RangeRequest = Interval & { revision?: number, limit?: number, serializable: boolean };
type RangeResponse = { kvs?: KeyValue[], more?: boolean };
type RequestOp =
	| { request_range: RangeRequest }
	| { request_put: { key: Bytes, value?: Bytes, lease?: string } }
	| { request_delete_range: Interval };
type WatchEvent = { type?: 'DELETE', kv: KeyValue };
type Member = { ID: string, name?: string, isLearner?: boolean, clientURLs?: string[] };
type MemberState = { member: Member, healthy?: boolean };
type Alarm = { alarm: string, memberID?: string };
type Latency = { median_micros?: number, p99_micros?: number };
type Counter = 'range_count' | 'put_count' | 'delete_count' | 'event_count';
type UndoStep = { skipped?: string, lease?: string, deadline_millis?: number, companions?: RequestOp[] };
type KeyDifference = { key: Bytes, from?: KeyState, to?: KeyState, current?: KeyState, undo: UndoStep };
type Totals = { key_count?: number, data_bytes?: number };
type Child = Totals & { key: Bytes, folder?: boolean };
type Feature = { kind: string, prefix?: Bytes, names?: string[] };
type Queue = { prefix: Bytes, contenders: KeyState[] };
type PageRequest = { prefix?: Bytes, start?: Bytes, limit?: number };
type SearchRequest = PageRequest & { text?: Bytes, in_values?: boolean };

interface Budget {
	kind: string;
	prefix?: Bytes;
	used_bytes?: number;
	limit_bytes?: number;
	eviction_count?: number;
	refusal_count?: number;
}

interface DifferenceRequest extends PageRequest {
	exact?: boolean;
	from_revision: number;
	to_revision?: number;
	undo: true;
	only_missing?: boolean;
}

interface WatchResponse {
	header: Header;
	events?: WatchEvent[];
	created?: boolean;
	canceled?: boolean;
	cancel_reason?: string;
	compact_revision?: number;
}

interface Overview {
	viewer: { user?: string, root?: boolean, readable?: Interval[], writable?: Interval[] };
	application?: { namespace?: string, features?: Feature[], budgets?: Budget[] };
	member_id: string;
	leader_id?: string;
	database?: string;
	now_millis: number;
	revision: number;
	members?: MemberState[];
	warnings?: string[];
	alarms?: Alarm[];
	exhausted?: 'QUOTA' | 'HEAP' | 'DISK';
	backup?: { problems?: string[] };
	max_txn_ops: number;
	max_request_bytes: number;
	activity?: Partial<Record<Counter, number>> & { reads?: Latency, writes?: Latency };
}

/** The request and the response of each call, by its path. */
interface Calls {
	'auth/authenticate': [{ name: string, password: string }, { token: string }];
	'inspect/children': [
		PageRequest & { revision?: number, separator?: Bytes },
		Header & Totals & { children?: Child[], next?: Bytes },
	];
	'inspect/difference': [DifferenceRequest, Header & { differences?: KeyDifference[], next?: Bytes }];
	'inspect/history': [
		PageRequest & { before_revision?: number },
		{ oldest_revision: number, transactions?: Header[] },
	];
	'inspect/overview': [{}, Overview];
	'inspect/queues': [PageRequest, { queues?: Queue[], next?: Bytes }];
	'inspect/search': [SearchRequest, { matches?: KeyState[], next?: Bytes }];
	'kv/range': [RangeRequest, RangeResponse];
	'kv/txn': [
		{ compare?: { key: Bytes, target: string, mod_revision: number }[], success: RequestOp[] },
		{ header: Header, succeeded?: boolean, responses: { response_range: RangeResponse }[] },
	];
	'lease/grant': [{ ID: string, TTL: number }, {}];
	'lease/timetolive': [{ ID: string }, { grantedTTL?: number }];
	watch: [{ create_request: Interval & { start_revision: number } }, WatchResponse];
}
