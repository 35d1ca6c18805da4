package main

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
)

const streamLife = time.Second // on average

// A watcher expects each event of some writers exactly once and in order, across all its streams.
type watcher struct {
	prefix   string
	writers  [writersPerWatcher]*writer
	seen     [writersPerWatcher]atomic.Int64 // transactions
	revision atomic.Int64                    // of the last event
}

func newWatcher(group int) *watcher {
	w := &watcher{prefix: fmt.Sprintf("data/%d/", group)}
	for i := range w.writers {
		w.writers[i] = &writer{prefix: fmt.Sprintf("%s%d/", w.prefix, i), seed: rand.Uint64()}
	}
	return w
}

// follow reads one stream. A pinned worker keeps it for as long as possible.
func (w *watcher) follow(client *worker) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	stream, err := pb.NewWatchClient(client.connection).Watch(ctx)
	if err != nil {
		return err
	}
	create := &pb.WatchCreateRequest{
		Key: []byte(w.prefix), RangeEnd: []byte(w.prefix + "~"), StartRevision: w.revision.Load() + 1,
	}
	err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	if err != nil {
		return err
	}
	for end := time.Now().Add(rand.N(2 * streamLife)); ; {
		response, err := stream.Recv()
		switch {
		case err != nil:
			return err
		case response.CompactRevision != 0:
			fail("watch gap: the events of %s after %d are compacted (%v)", w.prefix, w.revision.Load(), response)
		case response.Canceled:
			return fmt.Errorf("the watch was canceled: %s", response.CancelReason)
		case len(response.Events) > 0:
			for events := response.Events; len(events) > 0; {
				events = w.consume(events, response.Header)
			}
			figures.count("events", len(response.Events))
			client.progress()
			if !client.pinned && time.Now().After(end) {
				return nil
			}
		}
	}
}

// consume checks the events of the first transaction, and returns the others.
func (w *watcher) consume(events []*mvccpb.Event, header *pb.ResponseHeader) []*mvccpb.Event {
	index, revision := events[0].Kv.Key[len(w.prefix)]-'0', events[0].Kv.ModRevision
	if previous := w.revision.Swap(revision); revision <= previous {
		fail("watch out of order: %s has revision %d after %d (%v)", w.prefix, revision, previous, header)
	}
	expect := func(kind mvccpb.Event_EventType, key, value []byte) {
		if len(events) == 0 || events[0].Type != kind || events[0].Kv.ModRevision != revision ||
			!bytes.Equal(events[0].Kv.Key, key) || !bytes.Equal(events[0].Kv.Value, value) {
			fail("watch gap: revision %d lacks %v %s (%v)", revision, kind, key, header)
		}
		events = events[1:]
	}
	writer, n := w.writers[index], w.seen[index].Load()+1
	expect(mvccpb.PUT, writer.head(), nil)
	expect(mvccpb.PUT, writer.key(n), writer.value(n))
	if n > liveKeys {
		expect(mvccpb.DELETE, writer.key(n-liveKeys), nil)
	}
	w.seen[index].Store(n)
	return events
}

// audit succeeds when the last events have arrived, once the writers have finished.
func (w *watcher) audit(*worker) error {
	for i, writer := range w.writers {
		if seen := w.seen[i].Load(); seen != writer.written {
			return fmt.Errorf("the watcher of %s has %d of %d writes", writer.prefix, seen, writer.written)
		}
	}
	return nil
}

// compactor returns a step that compacts what all watchers had received at the step before. So no watcher has a reason
// to miss an event.
func compactor(watchers []*watcher) func(*worker) error {
	var requested, next int64
	return func(client *worker) error {
		revision := next
		next = math.MaxInt64
		for _, watcher := range watchers {
			next = min(next, watcher.revision.Load())
		}
		if revision == requested {
			return nil
		}
		requested = revision
		_, err := call(client.kv.Compact, &pb.CompactionRequest{Revision: revision})
		if err == nil {
			figures.count("compactions", 1)
		}
		return err
	}
}
