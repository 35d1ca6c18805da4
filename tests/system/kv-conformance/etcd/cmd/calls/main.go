// Command calls repeats one kind of call with etcd's own client or over HTTP, and prints its figures as JSON. It fails
// at the first error or wrong response. Unlike load, it covers the whole API, and is not built for high rates.
//
//	calls [FLAG...] OPERATION ENDPOINT
package main

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

var (
	prefix      = flag.String("prefix", "calls/", "the prefix of the keys")
	keys        = flag.Int("keys", 1000, "the number of keys")
	valueBytes  = flag.Int("value", 256, "the size of a value")
	count       = flag.Int("count", 1, "the number of watchers, of keys in a page or a transaction, or of locks")
	streams     = flag.Int("streams", 1, "the number of streams that the watchers share")
	concurrency = flag.Int("calls", 1, "the number of concurrent calls")
	seconds     = flag.Float64("seconds", 0, "the time after which no further call begins")
	user        = flag.String("user", "", "a user whose password is its name")
	token       = flag.String("token", "", "a JWT that each call carries")
	inTurn      = flag.Bool("in-turn", false, "whether a watcher waits for the previous one, as in etcd's client")
	secure      = flag.Bool("tls", false, "whether the server has the self-signed certificate of the benchmark")

	ctx       = context.Background()
	client    *clientv3.Client
	tlsConfig *tls.Config
)

// An operation prepares a caller, and returns its call.
type operation func() func()

func main() {
	flag.Parse()
	operations := map[string]operation{}
	for _, group := range []map[string]operation{keyOperations, watchOperations, otherOperations, httpOperations} {
		maps.Copy(operations, group)
	}
	prepare, known := operations[flag.Arg(0)]
	if !known {
		log.Fatal("the operations are ", slices.Sorted(maps.Keys(operations)))
	}
	if *secure {
		tlsConfig = &tls.Config{InsecureSkipVerify: true}
	}
	client = must(clientv3.New(clientv3.Config{Endpoints: []string{flag.Arg(1)}, TLS: tlsConfig,
		Username: *user, Password: *user, Token: *token, MaxCallSendMsgSize: 8 << 20}))
	var calls atomic.Int64
	var callers sync.WaitGroup
	begin := time.Now()
	for range *concurrency {
		callers.Go(func() {
			call := prepare()
			for first := true; first || time.Since(begin).Seconds() < *seconds; first = false {
				call()
				calls.Add(1)
			}
		})
	}
	callers.Wait()
	check(json.NewEncoder(os.Stdout).Encode(map[string]any{"count": calls.Load(), "seconds": time.Since(begin).Seconds()}))
}

// plain makes an operation of a call that needs no preparation.
func plain(call func()) operation {
	return func() func() { return call }
}

// inParallel calls a function for each number below n.
func inParallel(n int, action func(int)) {
	var next atomic.Int64
	var workers sync.WaitGroup
	for range min(n, 64) {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				action(i)
			}
		})
	}
	workers.Wait()
}

// key scatters the numbers, so that the order of the keys is not the order of their revisions.
func key(number int) string {
	return fmt.Sprintf("%s%08x", *prefix, uint32(number)*0x9E3779B1)
}

func randomKey() string {
	return key(rand.IntN(*keys))
}

// value returns random letters, which the v2 API can store, too.
func value() string {
	text := make([]byte, *valueBytes)
	for i := range text {
		text[i] = byte('a' + rand.Uint32()%26)
	}
	return string(text)
}

func expect(what string, found, wanted int) {
	if found != wanted {
		log.Fatalf("%d %s instead of %d", found, what, wanted)
	}
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
