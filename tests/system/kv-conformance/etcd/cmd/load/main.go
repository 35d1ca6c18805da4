// Command load sends requests with random keys and values that cannot be compressed, and prints its figures as JSON.
// It fails at the first error or wrong response. SIGTERM ends the measurement.
//
//	load [FLAG...] fill|put|create|update|get|list ENDPOINT
package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

const fillKeys, listKeys = 100, 500

var (
	keys       = flag.Int64("keys", 10_000, "the number of keys, a multiple of 100")
	first      = flag.Int64("first", 0, "the key at which fill begins")
	valueBytes = flag.Int("value", 256, "the size of a value, a multiple of 8")
	calls      = flag.Int("calls", 256, "the number of concurrent calls")
	rate       = flag.Float64("rate", 0, "calls a second, whose latency counts from when they were due; 0 for no limit")
	seconds    = flag.Float64("seconds", 1e6, "the time after which it ends")
	total      = flag.Int64("total", math.MaxInt64, "the number of calls after which it ends")
)

// The last known revision of each key, for updates.
var revisions []atomic.Int64

func main() {
	flag.Parse()
	switch flag.Arg(0) {
	case "fill":
		*total = (*keys - *first) / fillKeys
	case "create":
		*total = *keys
	case "update":
		readRevisions(dial(flag.Arg(1)))
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	connections := make([]*connection, min(8, *calls))
	for i := range connections {
		connections[i] = dial(flag.Arg(1))
	}
	begin := time.Now()
	time.AfterFunc(time.Duration(*seconds*1e9), stop)
	latencies := make([][]float64, *calls)
	var next atomic.Int64
	var callers sync.WaitGroup
	for i := range *calls {
		callers.Go(func() {
			for number := next.Add(1) - 1; number < *total; number = next.Add(1) - 1 {
				due := time.Now()
				if *rate > 0 {
					due = begin.Add(time.Duration(float64(number) / *rate * 1e9))
					select {
					case <-time.After(time.Until(due)):
					case <-ctx.Done():
					}
				}
				if ctx.Err() != nil {
					return
				}
				send(connections[i%len(connections)], number)
				latencies[i] = append(latencies[i], time.Since(due).Seconds()*1000)
			}
		})
	}
	callers.Wait()
	passed, all := time.Since(begin).Seconds(), slices.Concat(latencies...)
	slices.Sort(all)
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"count": len(all), "seconds": passed,
		"rate": float64(len(all)) / passed, "p50": all[len(all)/2], "p99": all[len(all)*99/100], "max": all[len(all)-1]}))
}

func send(c *connection, number int64) {
	switch flag.Arg(0) {
	case "fill":
		txn := &pb.TxnRequest{}
		for i := range int64(fillKeys) {
			request := &pb.RequestOp_RequestPut{RequestPut: put(*first + number*fillKeys + i)}
			txn.Success = append(txn.Success, &pb.RequestOp{Request: request})
		}
		c.call("Txn", txn, &pb.TxnResponse{})
	case "put":
		c.call("Put", put(rand.Int64N(*keys)), &pb.PutResponse{})
	case "create":
		if !putIfUnchanged(c, number, 0).Succeeded {
			log.Fatalf("%s exists", key(number))
		}
	case "update":
		update(c, number%*keys)
	case "get":
		read(c, &pb.RangeRequest{Key: key(rand.Int64N(*keys))}, 1)
	case "list":
		from := rand.Int64N(*keys - listKeys)
		read(c, &pb.RangeRequest{Key: key(from), RangeEnd: key(from + listKeys)}, listKeys)
	default:
		log.Fatal("unknown operation ", flag.Arg(0))
	}
}

func readRevisions(c *connection) {
	response := &pb.RangeResponse{}
	c.call("Range", &pb.RangeRequest{Key: key(0), RangeEnd: key(*keys), KeysOnly: true}, response)
	revisions = make([]atomic.Int64, *keys)
	for i := range revisions {
		revisions[i].Store(response.Kvs[i].ModRevision)
	}
}

func update(c *connection, number int64) {
	response := putIfUnchanged(c, number, revisions[number].Load())
	for !response.Succeeded {
		response = putIfUnchanged(c, number, response.Responses[0].GetResponseRange().Kvs[0].ModRevision)
	}
	revisions[number].Store(response.Header.Revision)
}

// putIfUnchanged writes as an API server of Kubernetes does. kine understands no other transactions.
func putIfUnchanged(c *connection, number, revision int64) *pb.TxnResponse {
	txn := &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: key(number), Target: pb.Compare_MOD,
			TargetUnion: &pb.Compare_ModRevision{ModRevision: revision}}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: put(number)}}}}
	if revision != 0 {
		get := &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key(number)}}
		txn.Failure = []*pb.RequestOp{{Request: get}}
	}
	response := &pb.TxnResponse{}
	c.call("Txn", txn, response)
	return response
}

func read(c *connection, request *pb.RangeRequest, count int) {
	response := &pb.RangeResponse{}
	c.call("Range", request, response)
	if len(response.Kvs) != count || !slices.Equal(response.Kvs[0].Key, request.Key) ||
		len(response.Kvs[0].Value) != *valueBytes {
		log.Fatalf("wrong response with %d keys for %s", len(response.Kvs), request.Key)
	}
}

func put(number int64) *pb.PutRequest {
	value := make([]byte, 0, *valueBytes)
	for len(value) < *valueBytes {
		value = binary.LittleEndian.AppendUint64(value, rand.Uint64())
	}
	return &pb.PutRequest{Key: key(number), Value: value}
}

func key(number int64) []byte {
	return fmt.Appendf(nil, "load/%059d", number)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
