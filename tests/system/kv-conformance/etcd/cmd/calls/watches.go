package main

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// A history has this many quiet keys, which are written once, and as many busy ones, which get all other puts.
const historyKeys = 500

var watchOperations = map[string]operation{
	"history":         plain(history),
	"resume-keys":     catchingUp(func(start int64) []watcher { return eachKey("quiet/", start, false) }),
	"resume-ranges":   catchingUp(func(start int64) []watcher { return eachKey("quiet/", start, true) }),
	"replay-keys":     catchingUp(func(start int64) []watcher { return eachKey("busy/", start, false) }),
	"replay":          catchingUp(func(start int64) []watcher { return wholePrefix(start, false) }),
	"replay-prev":     catchingUp(func(start int64) []watcher { return wholePrefix(start, true) }),
	"create-watch":    createAndCancel,
	"hold-watchers":   plain(holdWatchers),
	"idle":            plain(func() { time.Sleep(time.Second) }),
	"batches":         plain(func() { batches(func(i int) int { return i * *count / *keys }) }),
	"mixed-batches":   plain(func() { batches(func(i int) int { return i % *count }) }),
	"deleted-batches": plain(deletedBatches),
	"replay-folders":  catchingUp(eachFolder),
}

// A watcher has caught up when it gets the event of its last revision, or else its number of events.
type watcher struct {
	request *pb.WatchCreateRequest
	last    int64
	events  int
}

// history makes as many puts as there are keys.
func history() {
	must(client.Put(ctx, "filled/"+*prefix, ""))
	text := value()
	inParallel(*keys, func(i int) {
		name := fmt.Sprintf("%sbusy/%03d", *prefix, rand.IntN(historyKeys))
		if step := *keys / historyKeys; i%step == 0 {
			name = fmt.Sprintf("%squiet/%03d", *prefix, i/step%historyKeys)
		}
		must(client.Put(ctx, name, text))
	})
}

// batches writes the keys in transactions of 100 puts, each key into one of the folders.
func batches(folder func(key int) int) {
	must(client.Put(ctx, "filled/"+*prefix, ""))
	text := value()
	inParallel((*keys+99)/100, func(batch int) {
		var puts []clientv3.Op
		for i := 100 * batch; i < min(*keys, 100*(batch+1)); i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("%s%05d/%d", *prefix, folder(i), i), text))
		}
		must(client.Txn(ctx).Then(puts...).Commit())
	})
}

// deletedBatches leaves a history that consists of one deletion of all folders.
func deletedBatches() {
	batches(func(i int) int { return i % *count })
	must(client.Delete(ctx, "filled/"+*prefix))
	must(client.Put(ctx, "filled/"+*prefix, ""))
	must(client.Delete(ctx, *prefix, clientv3.WithPrefix()))
}

// eachFolder has a watcher for each folder of the batches, which waits for all of its keys.
func eachFolder(start int64) (all []watcher) {
	for i := range *count {
		folder := fmt.Sprintf("%s%05d/", *prefix, i)
		all = append(all, watcher{request: &pb.WatchCreateRequest{Key: []byte(folder),
			RangeEnd: []byte(clientv3.GetPrefixRangeEnd(folder)), StartRevision: start}, events: *keys / *count})
	}
	return all
}

// eachKey has watchers of single keys, or of the prefixes that these keys are. A quiet one starts at a random revision
// before its event, and a busy one at the start of the history.
func eachKey(folder string, start int64, ranges bool) (all []watcher) {
	found := must(client.Get(ctx, *prefix+folder, clientv3.WithPrefix(), clientv3.WithKeysOnly())).Kvs
	for _, i := range rand.Perm(len(found))[:min(*count, len(found))] {
		request := &pb.WatchCreateRequest{Key: found[i].Key, StartRevision: start}
		if folder == "quiet/" {
			request.StartRevision += rand.Int64N(found[i].ModRevision - start + 1)
		}
		if ranges {
			request.RangeEnd = []byte(clientv3.GetPrefixRangeEnd(string(found[i].Key)))
		}
		all = append(all, watcher{request: request, last: found[i].ModRevision})
	}
	return all
}

// wholePrefix has watchers of all keys, whose starts are spread over the history.
func wholePrefix(start int64, previous bool) (all []watcher) {
	last := must(client.Get(ctx, *prefix, clientv3.WithLastRev()...)).Kvs[0].ModRevision
	for i := range int64(*count) {
		all = append(all, watcher{last: last, request: &pb.WatchCreateRequest{Key: []byte(*prefix), PrevKv: previous,
			RangeEnd: []byte(clientv3.GetPrefixRangeEnd(*prefix)), StartRevision: start + i*(last-start)/int64(*count)}})
	}
	return all
}

func catchingUp(watchers func(start int64) []watcher) operation {
	return func() func() {
		all := watchers(firstFill() + 1)
		return func() {
			var running sync.WaitGroup
			for i := range *streams {
				running.Go(func() { catchUp(all[i*len(all) / *streams : (i+1)*len(all) / *streams]) })
			}
			running.Wait()
		}
	}
}

func openWatch(scope context.Context) pb.Watch_WatchClient {
	return must(pb.NewWatchClient(client.ActiveConnection()).Watch(scope, grpc.MaxCallRecvMsgSize(1<<30)))
}

func create(request *pb.WatchCreateRequest) *pb.WatchRequest {
	return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: request}}
}

// catchUp relies on the server's numbering of the watchers, which begins at 0.
func catchUp(all []watcher) {
	scope, cancel := context.WithCancel(ctx)
	defer cancel()
	stream := openWatch(scope)
	created := make(chan bool, len(all))
	go func() {
		for _, each := range all {
			check(stream.Send(create(each.request)))
			if *inTurn {
				<-created
			}
		}
	}()
	received := make([]int, len(all))
	for left := len(all); left > 0; {
		response := must(stream.Recv())
		if response.Canceled {
			log.Fatal("cancelled: ", response)
		}
		if response.Created {
			created <- true
		}
		id, n := response.WatchId, len(response.Events)
		received[id] += n
		if n > 0 && (response.Events[n-1].Kv.ModRevision == all[id].last || received[id] == all[id].events) {
			left--
		}
	}
}

// holdWatchers prints a line when it has created its watchers, and keeps them until the process is killed.
func holdWatchers() {
	each := *count / *streams
	inParallel(*streams, func(number int) {
		stream := openWatch(ctx)
		for i := range each {
			check(stream.Send(create(&pb.WatchCreateRequest{Key: []byte(key(number*each + i))})))
			if response := must(stream.Recv()); !response.Created || response.Canceled {
				log.Fatal("not created: ", response)
			}
		}
		go func() { log.Fatal("an idle watcher has received ", must(stream.Recv())) }()
	})
	fmt.Println("watching")
	select {}
}

func createAndCancel() func() {
	stream := openWatch(ctx)
	return func() {
		for range *count {
			check(stream.Send(create(&pb.WatchCreateRequest{Key: []byte(randomKey())})))
		}
		for range *count {
			id := must(stream.Recv()).WatchId
			check(stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{
				CancelRequest: &pb.WatchCancelRequest{WatchId: id}}}))
		}
		for range *count {
			if response := must(stream.Recv()); !response.Canceled {
				log.Fatal("not cancelled: ", response)
			}
		}
	}
}
