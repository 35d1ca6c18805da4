import assert from 'node:assert/strict';
import { test } from 'node:test';
import { load } from './page.js';

const { jobsOf } = await load('data/jobs');

const FOLDER = 'leaders/%jobs/shop/';
const RECORD = 'outcome=failed turn=2027-01-01T00:00:00Z leader=1 instance=a';

const entry = (name, value, fields) => ({ key: FOLDER + name, value, ...fields });
const candidates = [{ value: 'a', lease: '1', create_revision: 1 }, { value: 'b', lease: '2', create_revision: 2 }];

test('a note and the copy of a record are no jobs', () => {
	const entries = [entry('%due/send', '2027-01-01T00:00:00Z'), entry('%replaced/send', RECORD), entry('send', 'run')];
	const jobs = jobsOf(FOLDER, entries, []);
	assert.deepEqual(jobs.map((job) => [job.name, job.requested, job.outcome, job.instance]),
		[['send', true, 'failed', 'a']]);
});

test('a job is frequent if it is scheduled without a record, or its record says so', () => {
	const entries = [entry('%lists/1', 'a/b/c'), entry('%paused/d'), entry('b', `frequent=true ${RECORD}`),
		entry('c', RECORD)];
	assert.deepEqual(jobsOf(FOLDER, entries, []).map((job) => job.frequent), [true, true, false, false]);
});

test('the runner is the candidate that has had the job for the longest time', () => {
	const entries = [
		entry('%lists/1', 'both', { lease: '1', create_revision: 4 }),
		entry('%lists/1-1', 'later', { lease: '1', create_revision: 5 }),
		entry('%lists/2', 'both/later/own', { lease: '2', create_revision: 3 }),
	];
	const runners = (stored) => jobsOf(FOLDER, stored, candidates).map((job) => job.runner);
	assert.deepEqual(runners(entries), ['a', 'b', 'b']);
	assert.deepEqual(runners(entries.slice(2)), ['a', 'a', 'a']);
});
