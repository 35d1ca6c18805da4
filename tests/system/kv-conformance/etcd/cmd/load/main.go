// Command load sends requests with random keys and values that cannot be compressed, and prints its figures as JSON.
// It fails at the first error or wrong response. SIGTERM ends the measurement.
//
//	load [FLAG...] fill|put|create|update|get|list|mix ENDPOINT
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
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
)

const fillKeys, listKeys = 100, 500

// The numbers of RangeResponse.kvs, WatchResponse.events, Event.kv, KeyValue.key and KeyValue.value.
const kvsField, eventsField, kvField, keyField, valueField = 2, 11, 2, 1, 5

var (
	keys       = flag.Int64("keys", 10_000, "the number of keys, a multiple of 100")
	first      = flag.Int64("first", 0, "the key at which fill begins")
	valueBytes = flag.Int("value", 256, "the size of a value, a multiple of 8")
	calls      = flag.Int("calls", 256, "the number of concurrent calls")
	rate       = flag.Float64("rate", 0, "calls a second, whose latency counts from when they were due; 0 for no limit")
	seconds    = flag.Float64("seconds", 1e6, "the time after which it ends")
	total      = flag.Int64("total", math.MaxInt64, "the number of calls after which it ends")
	watchers   = flag.Int("watchers", 0, "watchers of all keys during put, update or mix, a multiple of 10")
	token      = flag.String("token", "", "a JWT that each call carries")
)

// The last known revision of each key, for updates.
var revisions []atomic.Int64

func main() {
	flag.Parse()
	debug.SetGCPercent(400)
	switch flag.Arg(0) {
	case "fill":
		*total = (*keys - *first) / fillKeys
	case "create":
		*total = *keys
	case "update", "mix":
		readRevisions(dial(flag.Arg(1)))
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	connections := make([]*connection, min(8, *calls))
	for i := range connections {
		connections[i] = dial(flag.Arg(1))
	}
	watches := watch(flag.Arg(1))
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
				send(connections[i%len(connections)], flag.Arg(0), number)
				latencies[i] = append(latencies[i], time.Since(due).Seconds()*1000)
			}
		})
	}
	callers.Wait()
	delays := awaitEvents(watches)
	passed, all := time.Since(begin).Seconds(), slices.Concat(latencies...)
	figures := percentiles(all)
	figures["seconds"], figures["rate"] = passed, float64(len(all))/passed
	if len(delays) > 0 {
		figures["events"] = percentiles(delays)
	}
	check(json.NewEncoder(os.Stdout).Encode(figures))
}

func percentiles(all []float64) map[string]any {
	slices.Sort(all)
	return map[string]any{"count": len(all), "p50": all[len(all)/2], "p99": all[len(all)*99/100], "max": all[len(all)-1]}
}

// Each 25 calls of the mix have a list, three gets and 21 updates.
var mix = append([]string{"list", "get", "get", "get"}, slices.Repeat([]string{"update"}, 21)...)

func send(c *connection, operation string, number int64) {
	switch operation {
	case "mix":
		send(c, mix[number%int64(len(mix))], number)
	case "fill":
		txn := &pb.TxnRequest{}
		for i := range int64(fillKeys) {
			request := &pb.RequestOp_RequestPut{RequestPut: put(*first + number*fillKeys + i)}
			txn.Success = append(txn.Success, &pb.RequestOp{Request: request})
		}
		c.call("Txn", txn)
	case "put":
		c.call("Put", put(rand.Int64N(*keys)))
		changes.Add(1)
	case "create":
		if !putIfUnchanged(c, number, 0).Succeeded {
			log.Fatalf("%s exists", key(number))
		}
	case "update":
		update(c, number%*keys)
		changes.Add(1)
	case "get":
		read(c, &pb.RangeRequest{Key: key(rand.Int64N(*keys))}, 1)
	case "list":
		from := rand.Int64N(*keys - listKeys)
		read(c, &pb.RangeRequest{Key: key(from), RangeEnd: key(from + listKeys)}, listKeys)
	default:
		log.Fatal("unknown operation ", operation)
	}
}

func readRevisions(c *connection) {
	response := &pb.RangeResponse{}
	check(proto.Unmarshal(c.call("Range", &pb.RangeRequest{Key: key(0), RangeEnd: key(*keys), KeysOnly: true}), response))
	found := map[string]int64{}
	for _, each := range response.Kvs {
		found[string(each.Key)] = each.ModRevision
	}
	revisions = make([]atomic.Int64, *keys)
	for i := range revisions {
		// kine's list can lack a key. A wrong revision only costs that key's first update another attempt.
		revisions[i].Store(max(1, found[string(key(int64(i)))]))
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
	check(proto.Unmarshal(c.call("Txn", txn), response))
	return response
}

func read(c *connection, request *pb.RangeRequest, count int) {
	right := false
	<-c.open("KV/Range", func(response []byte) {
		kvs := slices.Collect(fields(response, kvsField))
		right = len(kvs) == count && slices.Equal(field(kvs[0], keyField), request.Key) &&
			len(field(kvs[0], valueField)) == *valueBytes
	}, encode(request), true).done
	if !right {
		log.Fatalf("wrong response for %s", request.Key)
	}
}

// With watchers, a value begins with the time at which it is sent.
func put(number int64) *pb.PutRequest {
	value := make([]byte, 0, *valueBytes)
	if *watchers > 0 {
		value = binary.LittleEndian.AppendUint64(value, uint64(time.Since(started)))
	}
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
