// Package outside adapts etcd's robustness tests to a server that is only known from outside: it has no failpoints,
// and its log has another format. The traffic, the model and the validators remain those of etcd. The script
// build-robustness connects this package with etcd's main_test.go.
package outside

import (
	"flag"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/coreos/go-semver/semver"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/failpoint"
	"go.etcd.io/etcd/tests/v3/robustness/scenarios"
)

var (
	reference       = flag.Bool("reference", false, "The server is etcd, and has etcd's log.")
	list            = flag.Bool("list-scenarios", false, "Print the names of the scenarios, and run none.")
	defaultTimeouts = flag.Bool("default-timeouts", false, "Do not choose the election timeout at random.")
)

// The faults of etcd's exploratory scenarios by the number of members.
var explored = map[int][]fault{
	1: {kill, suspendLeader, killDuringDefragmentation, killDuringCompaction},
	3: {kill, killAll, restartLeader, moveLeader, suspendLeader, suspendUntilSnapshot, blackhole, delay, drop,
		memberReplace},
}

// The nearest fault from outside for each failpoint of etcd's regression scenarios.
var substitutes = map[string]fault{
	failpoint.KillFailpoint.Name():                             kill,
	failpoint.RaftBeforeSavePanic.Name():                       kill,
	failpoint.DefragBeforeCopyPanic.Name():                     killDuringDefragmentation,
	failpoint.BatchCompactBeforeSetFinishedCompactPanic.Name(): killDuringCompaction,
	failpoint.SleepBeforeSendWatchResponse.Name():              suspendLeader,
	failpoint.BlackholeUntilSnapshot.Name():                    suspendUntilSnapshot,
}

// Scenarios returns etcd's regression scenarios, and each of its exploratory scenarios with each fault.
func Scenarios(t *testing.T) (all []scenarios.TestScenario) {
	rememberVersion()
	for _, scenario := range scenarios.Regression(t) {
		substitute, found := substitutes[scenario.Failpoint.Name()]
		if !found {
			t.Fatalf("There is no substitute for the failpoint %s", scenario.Failpoint.Name())
		}
		all = append(all, with(scenario, substitute))
	}
	for i, scenario := range scenarios.Exploratory(t) {
		for _, f := range explored[scenario.Cluster.ClusterSize] {
			// Each call chooses other options for the servers.
			all = append(all, with(scenarios.Exploratory(t)[i], f))
		}
		if scenario.Cluster.ClusterSize == 1 && !*reference {
			all = append(all, onDatabase(scenario)...)
		}
	}
	if !*list {
		return all
	}
	for _, scenario := range all {
		fmt.Println("Scenario:", scenario.Name)
	}
	return nil
}

func with(scenario scenarios.TestScenario, f fault) scenarios.TestScenario {
	name, _, _ := strings.Cut(scenario.Name, "/")
	scenario.Name = fmt.Sprintf("%s-%d-%s", name, scenario.Cluster.ClusterSize, f.name)
	scenario.Failpoint = f
	scenario.Cluster.GoFailEnabled = false
	load := *scenario.Profile.KeyValue
	load.MinimalQPS = 0 // see revisionsAroundFault
	scenario.Profile.KeyValue = &load
	server := &scenario.Cluster.ServerConfig
	if f.name == suspendUntilSnapshot.name {
		server.SnapshotCount = min(server.SnapshotCount, fewEntries)
		server.SnapshotCatchUpEntries = min(server.SnapshotCatchUpEntries, fewEntries)
	}
	if *defaultTimeouts {
		defaults := embed.NewConfig()
		server.TickMs, server.ElectionMs = defaults.TickMs, defaults.ElectionMs
	}
	return scenario
}

// The framework asks for the version many times, and would start a JVM each time.
func rememberVersion() {
	ask := e2e.GetVersionFromBinary
	version := sync.OnceValues(func() (*semver.Version, error) { return ask(e2e.BinPath.Etcd) })
	e2e.GetVersionFromBinary = func(string) (*semver.Version, error) { return version() }
}
