package outside

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"testing"
	"time"

	"go.uber.org/zap"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/tests/v3/framework/e2e"
	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/failpoint"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

const (
	// The writes that each member must have applied before a fault, and again after it. This replaces etcd's minimum
	// rate of requests, which a new JVM or a slow machine misses.
	revisionsAroundFault = 50
	// For clusters that keep few entries, so that a member that misses some needs a snapshot.
	fewEntries           = 50
	revisionsForSnapshot = 6 * fewEntries

	faultTimeout = 3 * time.Minute
	callTimeout  = 2 * time.Second
	pollInterval = 50 * time.Millisecond
	// How long after the start of a compaction or defragmentation its member is killed at the latest.
	maxKillDelay = 20 * time.Millisecond
)

var receivedSnapshot = regexp.MustCompile(`\netcd_network_snapshot_receive_success\S* [1-9]`)

// fault is a failpoint that needs no support by the server.
type fault struct {
	name   string
	inject func(*injection) error
}

var (
	kill          = ofEtcd("Kill", failpoint.KillFailpoint)
	blackhole     = ofEtcd("Blackhole", failpoint.BlackholePeerNetwork)
	delay         = ofEtcd("Delay", failpoint.DelayPeerNetwork)
	drop          = ofEtcd("Drop", failpoint.DropPeerNetwork)
	memberReplace = ofEtcd("MemberReplace", failpoint.MemberReplace)

	killAll = fault{"KillAll", func(in *injection) error {
		if err := errors.Join(in.cluster.Kill(), in.cluster.Wait(in.ctx)); err != nil {
			return err
		}
		return in.cluster.Start(in.ctx)
	}}
	restartLeader = fault{"RestartLeader", func(in *injection) error {
		return in.cluster.Procs[in.leader].Restart(in.ctx)
	}}
	moveLeader = fault{"MoveLeader", func(in *injection) error {
		return in.await("a move of the leader", func(ctx context.Context) bool {
			target := in.clients[in.follower()]
			status, err := target.Status(ctx, target.Endpoints()[0])
			if err == nil && in.findLeader() == nil {
				_, err = in.clients[in.leader].MoveLeader(ctx, status.Header.MemberId)
			}
			return err == nil
		})
	}}
	suspendLeader = fault{"SuspendLeader", func(in *injection) error {
		return in.whileSuspended(in.leader, func() error {
			if len(in.clients) == 1 {
				time.Sleep(time.Second)
				return nil
			}
			return in.awaitWrites(revisionsAroundFault, in.follower())
		})
	}}
	// etcd's black hole only stops the connections to a member. Here, it still gets entries over its own.
	suspendUntilSnapshot = fault{"SuspendUntilSnapshot", func(in *injection) error {
		// How many writes it must miss also depends on when the leader has time to shorten its log.
		for missed := int64(revisionsForSnapshot); !in.hasReceivedSnapshot(in.follower()); missed *= 2 {
			err := in.whileSuspended(in.follower(), func() error { return in.awaitWrites(missed, in.leader) })
			if err = errors.Join(err, in.awaitWrites(revisionsAroundFault, in.leader, in.follower())); err != nil {
				return err
			}
		}
		return nil
	}}
	killDuringDefragmentation = fault{"KillDuringDefragmentation", func(in *injection) error {
		return in.killDuring(func(ctx context.Context, c *client.RecordingClient) { _, _ = c.Defragment(ctx) })
	}}
	killDuringCompaction = fault{"KillDuringCompaction", func(in *injection) error {
		revision, err := in.awaitRevision(in.leader, 0)
		if err != nil {
			return err
		}
		return in.killDuring(func(ctx context.Context, c *client.RecordingClient) { _, _ = c.Compact(ctx, revision) })
	}}
)

func ofEtcd(name string, original failpoint.Failpoint) fault {
	return fault{name, func(in *injection) (err error) {
		in.reports, err = original.Inject(in.ctx, in.t, in.lg, in.cluster, in.baseTime, in.ids)
		return err
	}}
}

func (f fault) Name() string { return f.name }

func (fault) Timeout() time.Duration { return faultTimeout }

func (fault) Available(e2e.EtcdProcessClusterConfig, e2e.EtcdProcess, traffic.Profile) bool {
	return true
}

func (f fault) Inject(ctx context.Context, t *testing.T, lg *zap.Logger, cluster *e2e.EtcdProcessCluster,
	baseTime time.Time, ids identity.Provider,
) ([]report.ClientReport, error) {
	in := &injection{ctx: ctx, t: t, lg: lg, cluster: cluster, baseTime: baseTime, ids: ids}
	var all []int
	for i, member := range cluster.Procs {
		c, err := clientv3.New(clientv3.Config{Endpoints: member.EndpointsGRPC(), Logger: zap.NewNop()})
		if err != nil {
			return nil, err
		}
		defer c.Close()
		in.clients, all = append(in.clients, c), append(all, i)
	}
	if err := in.awaitWrites(revisionsAroundFault, all...); err != nil {
		return nil, fmt.Errorf("before the fault: %w", err)
	}
	if err := in.findLeader(); err != nil {
		return nil, err
	}
	if err := f.inject(in); err != nil {
		return nil, err
	}
	return in.reports, in.awaitWrites(revisionsAroundFault, all...)
}

// injection is a fault in progress. Members are known by their position in the cluster.
type injection struct {
	ctx      context.Context
	t        *testing.T
	lg       *zap.Logger
	cluster  *e2e.EtcdProcessCluster
	baseTime time.Time
	ids      identity.Provider
	// One for each member. They only read, and are not a part of the history.
	clients []*clientv3.Client
	// The leader before the fault.
	leader int
	// The requests of the fault that belong to the history.
	reports []report.ClientReport
}

func (in *injection) follower() int {
	return (in.leader + 1) % len(in.clients)
}

func (in *injection) findLeader() error {
	return in.await("a leader", func(ctx context.Context) bool {
		in.leader = slices.IndexFunc(in.clients, func(c *clientv3.Client) bool {
			status, err := c.Status(ctx, c.Endpoints()[0])
			return err == nil && status.Leader == status.Header.MemberId
		})
		return in.leader >= 0
	})
}

// awaitWrites blocks until the members have a number of further revisions.
func (in *injection) awaitWrites(revisions int64, members ...int) error {
	start, err := in.awaitRevision(members[0], 0)
	for _, member := range members {
		if err == nil {
			_, err = in.awaitRevision(member, start+revisions)
		}
	}
	return err
}

func (in *injection) awaitRevision(member int, wanted int64) (revision int64, err error) {
	err = in.await(fmt.Sprintf("revision %d on member %d", wanted, member), func(ctx context.Context) bool {
		// Otherwise gRPC waits longer and longer between attempts to reach a member that was down.
		in.clients[member].ActiveConnection().ResetConnectBackoff()
		response, err := in.clients[member].Get(ctx, "revision")
		if err == nil {
			revision = response.Header.Revision
		}
		return err == nil && revision >= wanted
	})
	return revision, err
}

func (in *injection) await(state string, isReached func(context.Context) bool) error {
	for ; in.ctx.Err() == nil; time.Sleep(pollInterval) {
		ctx, cancel := context.WithTimeout(in.ctx, callTimeout)
		reached := isReached(ctx)
		cancel()
		if reached {
			return nil
		}
	}
	return fmt.Errorf("waiting for %s: %w", state, in.ctx.Err())
}

func (in *injection) whileSuspended(member int, meanwhile func() error) error {
	process := in.cluster.Procs[member]
	if err := process.Pause(); err != nil {
		return err
	}
	return errors.Join(meanwhile(), process.Resume())
}

func (in *injection) hasReceivedSnapshot(member int) bool {
	response, err := http.Get(in.cluster.Procs[member].EndpointsHTTP()[0] + "/metrics")
	if err != nil {
		return false
	}
	defer response.Body.Close()
	metrics, _ := io.ReadAll(response.Body)
	return receivedSnapshot.Match(metrics)
}

// killDuring kills the leader shortly after it was sent a request, and starts it again.
func (in *injection) killDuring(request func(context.Context, *client.RecordingClient)) error {
	process := in.cluster.Procs[in.leader]
	c, err := client.NewRecordingClient(process.EndpointsGRPC(), in.ids, in.baseTime)
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(in.ctx, callTimeout)
	defer cancel()
	_, _ = c.Get(ctx, "revision") // opens the connection
	killed := make(chan error)
	time.AfterFunc(rand.N(maxKillDelay), func() {
		killed <- errors.Join(process.Kill(), process.Wait(in.ctx))
	})
	request(ctx, c)
	in.reports = append(in.reports, c.Report())
	if err = <-killed; err != nil {
		return err
	}
	return process.Start(in.ctx)
}
