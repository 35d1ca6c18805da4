package outside

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/scenarios"
	"go.etcd.io/raft/v3/raftpb"
)

// etcd's own scenarios have one member or three. Those with two are instances on an empty database.
const instances = 2

// dialect has what differs between the databases.
type dialect struct {
	// client is a command that runs the statements in its last argument, and prints only the values.
	client []string
	// flags connect an instance to the database.
	flags []string
	// The validators need the whole log, also the rows that a snapshot replaces.
	keepDeletedRows, selectPayloads string
	// selectKills returns a statement for each connection of the instances, which ends that connection.
	selectKills string
}

// postgres is the database that the variables of pg_virtualenv name.
var postgres = dialect{
	client: []string{"psql", "--no-psqlrc", "--no-align", "--tuples-only", "--command"},
	flags: []string{
		os.ExpandEnv("--database-url=jdbc:postgresql://localhost:$PGPORT/$PGDATABASE?sslmode=disable"),
		os.ExpandEnv("--database-user=$PGUSER"), os.ExpandEnv("--database-password=$PGPASSWORD"),
	},
	keepDeletedRows: `CREATE TABLE deleted (LIKE kv_log);
		CREATE RULE keep AS ON DELETE TO kv_log DO ALSO INSERT INTO deleted VALUES (OLD.*)`,
	selectPayloads: "SELECT encode(payload, 'hex') FROM (TABLE deleted UNION TABLE kv_log) log ORDER BY seq",
	selectKills: `SELECT 'SELECT pg_terminate_backend(' || pid || ');' FROM pg_stat_activity
		WHERE application_name = 'kv-server'`,
}

// mysql is the MySQL or MariaDB that the variables of .ci/with-mysql name.
var mysql = dialect{
	client: []string{"mysql", "--no-defaults", "--user=root", "--database=shop", "--skip-column-names", "--execute"},
	flags:  []string{os.ExpandEnv("--database-url=$KV_DATABASE_URL")},
	keepDeletedRows: `CREATE TABLE deleted (seq BIGINT, payload LONGBLOB);
		CREATE TRIGGER keep AFTER DELETE ON kv_log FOR EACH ROW INSERT INTO deleted VALUES (OLD.seq, OLD.payload)`,
	selectPayloads: `SELECT HEX(payload)
		FROM (SELECT seq, payload FROM deleted UNION ALL SELECT seq, payload FROM kv_log) log ORDER BY seq`,
	selectKills: "SELECT CONCAT('KILL ', id, ';') FROM information_schema.processlist WHERE user = 'shop'",
}

// database is the dialect of the scenario that runs.
var database = postgres

var flagOfMember = regexp.MustCompile(`^--(data-dir|initial-cluster|[a-z-]*peer-urls)=`)

var disconnect = fault{"Disconnect", func(in *injection) error {
	for range 5 {
		err := endConnections()
		if err == nil {
			err = in.awaitWrites(revisionsAroundFault, in.leader, in.follower())
		}
		if err != nil {
			return err
		}
	}
	return nil
}}

// endConnections fails unless it has ended a connection. Others may have ended by themselves since they were listed.
func endConnections() error {
	kills, err := execute(database.selectKills)
	ended := false
	for kill := range strings.Lines(kills) {
		_, err = execute(kill)
		ended = ended || err == nil
	}
	if !ended {
		return errors.Join(errors.New("no connection of an instance was ended"), err)
	}
	return nil
}

// onDatabase returns the traffic of a scenario for one member with each fault of instances, on each database.
func onDatabase(scenario scenarios.TestScenario) (all []scenarios.TestScenario) {
	scenario.Cluster.ClusterSize = instances
	for _, f := range []fault{kill, killAll, suspendLeader, disconnect} {
		for _, name := range []string{"PostgreSQL", "MySQL", "MariaDB"} {
			next := with(scenario, f)
			next.Name += "-" + name
			all = append(all, next)
		}
	}
	return all
}

// NewCluster starts the members or the instances of a scenario.
func NewCluster(ctx context.Context, t *testing.T, option e2e.EPClusterOption) (*e2e.EtcdProcessCluster, error) {
	config := e2e.NewConfig(option)
	if config.ClusterSize != instances {
		return e2e.NewEtcdProcessCluster(ctx, t, option)
	}
	cluster, err := e2e.InitEtcdProcessCluster(t, config)
	if err != nil {
		return nil, err
	}
	command := e2e.BinPath.Etcd
	if !strings.HasSuffix(t.Name(), "-PostgreSQL") {
		database, command = mysql, os.Getenv("KV_COMMAND")
	}
	for _, instance := range cluster.Procs {
		process := instance.Config()
		process.ExecPath = command
		process.Args = append(slices.DeleteFunc(process.Args, flagOfMember.MatchString), database.flags...)
		// The model only knows the compactions that its clients request.
		process.Args = append(process.Args, "--auto-compaction-retention=0")
	}
	if cluster, err = e2e.StartEtcdProcessCluster(ctx, t, cluster, config); err == nil {
		_, err = execute(database.keepDeletedRows)
	}
	return cluster, err
}

func execute(sql string) (string, error) {
	command := exec.Command(database.client[0], append(database.client[1:], sql)...)
	command.Stderr = os.Stderr
	output, err := command.Output()
	return string(output), err
}

// readDatabase returns the requests of clients in the rows that count, by the rules of the class LogState. The leader
// decides nothing that the model has, since no lease expires during a test.
func readDatabase() (entries []*raftpb.Entry, err error) {
	payloads, err := execute(database.selectPayloads)
	if err != nil {
		return nil, err
	}
	lastRows := map[uint64]uint64{}
	var term, leader uint64
	for i, payload := range strings.Fields(payloads) {
		row, err := parseBatch(payload)
		if err != nil {
			return nil, fmt.Errorf("row %d: %w", i+1, err)
		}
		previous, listed := lastRows[row.writer]
		if row.seen < previous || (!listed && !row.joins) {
			continue
		}
		lastRows[row.writer] = uint64(i + 1)
		if row.claim == term+1 {
			term, leader = row.claim, row.writer
		}
		if !listed {
			continue
		}
		for _, request := range row.requests {
			next := record{index: uint64(len(entries) + 1), term: term, content: request}
			if entries, err = applySingle(entries, next); err != nil {
				return nil, err
			}
		}
		for _, id := range row.leaving {
			if id == row.writer || (row.writer == leader && row.term == term) {
				delete(lastRows, id)
			}
		}
	}
	return entries, nil
}

// batch is a part of the message databasepb.Batch.
type batch struct {
	writer, seen, claim, term uint64
	joins                     bool
	requests                  [][]byte
	leaving                   []uint64
}

func parseBatch(payload string) (row batch, err error) {
	const writerField, seenField, joinField, claimField, requestField, termField, leaveField = 1, 2, 5, 6, 7, 8, 12
	message, err := hex.DecodeString(payload)
	for len(message) > 0 {
		field, _, length := protowire.ConsumeField(message)
		if length < 0 {
			return row, protowire.ParseError(length)
		}
		value := message[protowire.SizeTag(field):length]
		switch field {
		case writerField:
			row.writer, _ = protowire.ConsumeFixed64(value)
		case seenField:
			row.seen, _ = protowire.ConsumeVarint(value)
		case joinField:
			row.joins = true
		case claimField:
			row.claim, _ = protowire.ConsumeVarint(value)
		case requestField:
			request, _ := protowire.ConsumeBytes(value)
			row.requests = append(row.requests, request)
		case termField:
			row.term, _ = protowire.ConsumeVarint(value)
		case leaveField:
			packed, _ := protowire.ConsumeBytes(value)
			for encoded := range slices.Chunk(packed, protowire.SizeFixed64()) {
				id, _ := protowire.ConsumeFixed64(encoded)
				row.leaving = append(row.leaving, id)
			}
		}
		message = message[length:]
	}
	return row, err
}
