// Command keepalive keeps many leases and a session alive with one client, which renews all of them on one stream.
//
//	keepalive ENDPOINT LEASES TTL SECONDS
//
// It grants the leases with a TTL in seconds, and renews each of them for the given time. It fails if the client or the
// server has given up a lease. With a fifth argument, the renewals only begin that many seconds after the last grant.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

const granters = 100

func main() {
	count, ttl := number(2), number(3)
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{os.Args[1]}})
	check(err)
	session, err := concurrency.NewSession(client, concurrency.WithTTL(10))
	check(err)

	var lost atomic.Int64
	keep := func(id clientv3.LeaseID) {
		responses, err := client.KeepAlive(context.Background(), id)
		check(err)
		go func() {
			for range responses {
			}
			lost.Add(1)
		}()
	}
	if len(os.Args) > 5 {
		ids := grant(client, count, ttl, func(clientv3.LeaseID) {})
		time.Sleep(time.Duration(number(5)) * time.Second)
		for _, id := range ids {
			keep(id)
		}
	} else {
		grant(client, count, ttl, keep)
	}

	select {
	case <-session.Done():
		log.Fatalf("the session and %d leases are lost", lost.Load())
	case <-time.After(time.Duration(number(4)) * time.Second):
	}
	listed, err := client.Leases(context.Background())
	check(err)
	if lost.Load() > 0 || len(listed.Leases) <= count {
		log.Fatalf("%d leases are lost, and the server has %d", lost.Load(), len(listed.Leases))
	}
	fmt.Println("alive")
}

func grant(client *clientv3.Client, count, ttl int, granted func(clientv3.LeaseID)) []clientv3.LeaseID {
	ids := make([]clientv3.LeaseID, count)
	var all sync.WaitGroup
	for first := range granters {
		all.Go(func() {
			for i := first; i < count; i += granters {
				lease, err := client.Grant(context.Background(), int64(ttl))
				check(err)
				ids[i] = lease.ID
				granted(lease.ID)
			}
		})
	}
	all.Wait()
	return ids
}

func number(argument int) int {
	value, err := strconv.Atoi(os.Args[argument])
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
