package main

import (
	"context"
	"flag"
	"log"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

const (
	callTimeout    = 5 * time.Second
	retryDelay     = 250 * time.Millisecond
	connectionLife = 10 * time.Second // on average
	progressLimit  = 2 * time.Minute
)

// A worker repeats one step on a connection of its own. Workers with an even number are pinned to one endpoint, so each
// endpoint has to take writes and send events. The others move to a random one after an error, and after some seconds.
type worker struct {
	connection *grpc.ClientConn
	kv         pb.KVClient
	leases     pb.LeaseClient
	pinned     bool
	moveAt     time.Time
	watchdog   *time.Timer
}

func (w *worker) connect(endpoint string) {
	w.connection = dial(endpoint)
	w.kv, w.leases = pb.NewKVClient(w.connection), pb.NewLeaseClient(w.connection)
	w.moveAt = time.Now().Add(rand.N(2 * connectionLife))
}

func (w *worker) progress() {
	w.watchdog.Reset(progressLimit)
}

// A team is a set of workers that finish together.
type team struct {
	workers   sync.WaitGroup
	finishing atomic.Bool
}

// start adds a worker, which takes at most one step in each interval.
func (t *team) start(kind string, number int, interval time.Duration, step func(*worker) error) {
	w := &worker{pinned: number%2 == 0}
	w.watchdog = time.AfterFunc(progressLimit, func() {
		fail("no progress: %s %d, for %v", kind, number, progressLimit)
	})
	w.connect(flag.Arg(number / 2 % flag.NArg()))
	t.workers.Go(func() {
		defer w.watchdog.Stop()
		ticks := time.Tick(interval)
		for {
			last := t.finishing.Load()
			err := step(w)
			if err != nil {
				log.Printf("%s %d at %s: %v", kind, number, w.connection.Target(), err)
				figures.count("errors", 1)
				time.Sleep(retryDelay)
			} else if last {
				return
			} else {
				w.progress()
			}
			if !w.pinned && (err != nil || time.Now().After(w.moveAt)) {
				w.connection.Close()
				w.connect(flag.Arg(rand.N(flag.NArg())))
			}
			if ticks != nil {
				<-ticks
			}
		}
	})
}

// finish waits until each worker has taken one more step without an error.
func (t *team) finish() {
	t.finishing.Store(true)
	t.workers.Wait()
}

// dial uses plain gRPC, since etcd's client would repeat calls and resume watches unnoticed.
func dial(endpoint string) *grpc.ClientConn {
	connection, err := grpc.NewClient(endpoint, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithStaticStreamWindowSize(1<<20), grpc.WithStaticConnWindowSize(1<<20), // saves a ping for each call
		grpc.WithNoProxy())
	if err != nil {
		log.Fatal(err)
	}
	return connection
}

func call[Q, R any](method func(context.Context, Q, ...grpc.CallOption) (R, error), request Q) (R, error) {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	return method(ctx, request)
}

func hasVersion(key []byte, version int64) []*pb.Compare {
	return []*pb.Compare{{Key: key, Target: pb.Compare_VERSION, TargetUnion: &pb.Compare_Version{Version: version}}}
}

func put(request *pb.PutRequest) *pb.RequestOp {
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: request}}
}
