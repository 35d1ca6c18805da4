package main

import (
	"bytes"
	"encoding/binary"
	"log"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/protobuf/proto"
)

const watchStreams = 10

var (
	started = time.Now()
	changes atomic.Int64 // that were acknowledged
)

// A watchStream has a connection of its own, whose lock guards it.
type watchStream struct {
	*connection
	created int
	delays  []float64 // from sending a change to receiving its event, in milliseconds
}

// watch returns when the server has created all watchers.
func watch(endpoint string) (streams []*watchStream) {
	request := encode(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{
		CreateRequest: &pb.WatchCreateRequest{Key: key(0), RangeEnd: key(*keys)}}})
	each := *watchers / watchStreams
	for range min(*watchers, watchStreams) {
		w := &watchStream{connection: dial(endpoint)}
		w.open("Watch/Watch", w.note, bytes.Repeat(request, each), false)
		w.await("watchers", each, func() int { return w.created })
		streams = append(streams, w)
	}
	return streams
}

func (w *watchStream) note(message []byte) {
	now, before := time.Since(started), len(w.delays)
	for event := range fields(message, eventsField) {
		sent := time.Duration(binary.LittleEndian.Uint64(field(field(event, kvField), valueField)))
		w.delays = append(w.delays, (now-sent).Seconds()*1000)
	}
	if len(w.delays) == before {
		response := &pb.WatchResponse{}
		check(proto.Unmarshal(message, response))
		if !response.Created || response.Canceled {
			log.Fatal("wrong response ", response)
		}
		w.created++
	}
}

// awaitEvents waits for an event of each change for each watcher, and returns their delays.
func awaitEvents(streams []*watchStream) (delays []float64) {
	for _, w := range streams {
		w.await("events", w.created*int(changes.Load()), func() int { return len(w.delays) })
		delays = append(delays, w.delays...)
	}
	return delays
}

func (w *watchStream) await(what string, wanted int, count func() int) {
	for begin := time.Now(); ; time.Sleep(time.Millisecond) {
		w.Lock()
		found := count()
		w.Unlock()
		if found == wanted {
			return
		}
		if time.Since(begin) > time.Minute {
			log.Fatalf("a stream has %d of %d %s", found, wanted, what)
		}
	}
}
