-- The tables of KV Server for MySQL and MariaDB. For another table prefix, replace each kv_ below.
-- An empty line separates the statements.

CREATE TABLE IF NOT EXISTS kv_log (
	seq BIGINT NOT NULL PRIMARY KEY,
	id BIGINT NOT NULL,
	previous_id BIGINT NOT NULL,
	total_bytes BIGINT NOT NULL,
	payload LONGBLOB NOT NULL
) ENGINE = InnoDB;

CREATE TABLE IF NOT EXISTS kv_snapshot (
	id BIGINT NOT NULL,
	part INT NOT NULL,
	seq BIGINT NOT NULL,
	row_id BIGINT NOT NULL,
	created DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP,
	checksum BIGINT NOT NULL,
	payload LONGBLOB NOT NULL,
	PRIMARY KEY (id, part)
) ENGINE = InnoDB;

-- This table comes last, since instances take it for a sign that the schema is complete.
CREATE TABLE IF NOT EXISTS kv_store (
	id INT NOT NULL PRIMARY KEY,
	cluster_id BIGINT NOT NULL,
	token TEXT CHARACTER SET utf8mb4 NOT NULL
) ENGINE = InnoDB;
