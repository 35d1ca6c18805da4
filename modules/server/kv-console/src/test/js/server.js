/* Runs the command of the last build, and connects the console's modules to it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { load } from './page.js';

const { call } = await load('core/api');

let directory;
let server;
let exit;

/** Starts the server. Transactions are limited to four operations, so that few keys need several. */
export async function startServer() {
	directory = await mkdtemp(join(tmpdir(), 'kv-console-'));
	const url = `http://127.0.0.1:${await freePort()}`;
	const flags = [`--data-dir=${directory}`, `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`,
		'--listen-peer-urls=http://127.0.0.1:0', '--max-txn-ops=4', '--log-level=error'];
	server = spawn('../kv-etcd/target/etcd/bin/etcd', flags, { stdio: ['ignore', 'ignore', 'inherit'] });
	exit = once(server, 'exit');
	document.baseURI = `${url}/console/`;
	await until(() => call('kv/range', { key: 'ready' }).catch(() => false));
}

export async function stopServer() {
	server.kill('SIGKILL');
	await exit;
	await rm(directory, { recursive: true });
}

/** Waits for a state. */
export async function until(condition) {
	const signal = AbortSignal.timeout(120_000);
	while (!(await condition())) {
		await setTimeout(50, undefined, { signal });
	}
}

async function freePort() {
	const socket = createServer().listen(0, '127.0.0.1');
	await once(socket, 'listening');
	const { port } = socket.address();
	await once(socket.close(), 'close');
	return port;
}
