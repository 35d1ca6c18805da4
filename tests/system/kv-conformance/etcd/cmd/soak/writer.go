package main

import (
	"bytes"
	"encoding/binary"
	"flag"
	"fmt"
	"math/rand/v2"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
)

const liveKeys, valueBytes = 500, 256 // of each writer

// A writer numbers its transactions from 1. Transaction n raises the version of the head key to n, creates key n and
// deletes key n - liveKeys. So one number determines all its data and events, and each value is checked when it is
// deleted, or at the end. Each third call is a read.
type writer struct {
	prefix  string
	seed    uint64
	written int64
	inDoubt bool // whether the next transaction was sent without a response
	calls   int
	begin   time.Time // of the first attempt of the current call
}

func (w *writer) head() []byte {
	return []byte(w.prefix + "head")
}

func (w *writer) key(n int64) []byte {
	return fmt.Appendf(nil, "%s%012d", w.prefix, n)
}

func (w *writer) value(n int64) []byte {
	value, random := make([]byte, 0, valueBytes), rand.NewPCG(w.seed, uint64(n))
	for len(value) < valueBytes {
		value = binary.LittleEndian.AppendUint64(value, random.Uint64())
	}
	return value
}

func (w *writer) step(client *worker) (err error) {
	if w.begin.IsZero() {
		w.begin = time.Now()
	}
	if w.calls%3 == 2 {
		err = w.read(client.kv, w.key(w.written-1), 2)
	} else {
		err = w.write(client.kv)
	}
	if err == nil {
		figures.record(time.Since(w.begin))
		w.calls, w.begin = w.calls+1, time.Time{}
	}
	return err
}

func (w *writer) write(kv pb.KVClient) error {
	n := w.written + 1
	oldest := &pb.DeleteRangeRequest{Key: w.key(n - liveKeys), PrevKv: true}
	response, err := call(kv.Txn, &pb.TxnRequest{
		Compare: hasVersion(w.head(), w.written),
		Success: []*pb.RequestOp{
			put(&pb.PutRequest{Key: w.head()}),
			put(&pb.PutRequest{Key: w.key(n), Value: w.value(n)}),
			{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: oldest}},
		},
		Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: w.head()}}}},
	})
	if err != nil {
		w.inDoubt = true
		return err
	}
	if !response.Succeeded {
		if head := response.Responses[0].GetResponseRange().Kvs; !w.inDoubt || len(head) == 0 || head[0].Version != n {
			fail("lost or repeated write: %s has %v after %d writes (%v)", w.prefix, head, w.written, response.Header)
		}
	} else if n > liveKeys {
		w.expect(response.Responses[2].GetResponseDeleteRange().PrevKvs, n-liveKeys, 1, response.Header)
	}
	w.written, w.inDoubt = n, false
	figures.count("writes", 1)
	return nil
}

// read expects exactly this number of the newest keys, from a key on.
func (w *writer) read(kv pb.KVClient, from []byte, count int64) error {
	first := w.written - count + 1
	response, err := call(kv.Range, &pb.RangeRequest{Key: from, RangeEnd: w.head()})
	if err == nil {
		w.expect(response.Kvs, first, count, response.Header)
	}
	return err
}

func (w *writer) expect(found []*mvccpb.KeyValue, first, count int64, header *pb.ResponseHeader) {
	if int64(len(found)) != count {
		fail("lost write: %d keys instead of %d from %s on (%v)", len(found), count, w.key(first), header)
	}
	for i, entry := range found {
		if n := first + int64(i); !bytes.Equal(entry.Key, w.key(n)) || !bytes.Equal(entry.Value, w.value(n)) {
			fail("lost write: %s is missing or has another value (%v)", w.key(n), header)
		}
	}
}

// audit checks all keys at each endpoint, once the writer has finished.
func (w *writer) audit(*worker) error {
	for _, endpoint := range flag.Args() {
		connection := dial(endpoint)
		err := w.read(pb.NewKVClient(connection), []byte(w.prefix), min(w.written, liveKeys))
		connection.Close()
		if err != nil {
			return fmt.Errorf("reading from %s: %w", endpoint, err)
		}
	}
	return nil
}
