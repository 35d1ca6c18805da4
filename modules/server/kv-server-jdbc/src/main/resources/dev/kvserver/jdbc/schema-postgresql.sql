-- The tables of KV Server for PostgreSQL 12 or later. For another table prefix, replace each kv_ below.
-- An empty line separates the statements.

CREATE TABLE IF NOT EXISTS kv_log (
	seq BIGINT NOT NULL PRIMARY KEY,
	id BIGINT NOT NULL,
	previous_id BIGINT NOT NULL,
	total_bytes BIGINT NOT NULL,
	payload BYTEA NOT NULL
) WITH (toast_tuple_target = 8160);

-- Compression would take most of the time of an append.
ALTER TABLE kv_log ALTER COLUMN payload SET STORAGE EXTERNAL;

CREATE TABLE IF NOT EXISTS kv_snapshot (
	id BIGINT NOT NULL,
	part INT NOT NULL,
	seq BIGINT NOT NULL,
	row_id BIGINT NOT NULL,
	created TIMESTAMPTZ NOT NULL DEFAULT CURRENT_TIMESTAMP,
	checksum BIGINT NOT NULL,
	payload BYTEA NOT NULL,
	PRIMARY KEY (id, part)
);

ALTER TABLE kv_snapshot ALTER COLUMN payload SET STORAGE EXTERNAL;

-- The procedure commits by itself, so the lock is never held while the database waits for an instance.
CREATE OR REPLACE PROCEDURE kv_append(new_id BIGINT, new_bytes BIGINT, new_payload BYTEA, expected_server BIGINT)
LANGUAGE plpgsql AS '
BEGIN
	COMMIT;
	SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
	SET LOCAL lock_timeout = 4000;
	SET LOCAL client_min_messages = warning;
	SET LOCAL enable_seqscan = off;
	IF current_setting(''synchronous_commit'') IN (''off'', ''local'') THEN
		SET LOCAL synchronous_commit = on;
	END IF;
	PERFORM FROM kv_store WHERE id = 1 FOR UPDATE;
	INSERT INTO kv_log (seq, id, previous_id, total_bytes, payload)
		SELECT seq + 1, new_id, id, total_bytes + new_bytes, new_payload FROM kv_log
		WHERE (EXTRACT(EPOCH FROM pg_postmaster_start_time()) * 1000)::BIGINT = expected_server
		ORDER BY seq DESC LIMIT 1;
	COMMIT;
END';

-- This table comes last, since instances take it for a sign that the schema is complete.
CREATE TABLE IF NOT EXISTS kv_store (
	id INT NOT NULL PRIMARY KEY,
	cluster_id BIGINT NOT NULL,
	token TEXT NOT NULL
);
