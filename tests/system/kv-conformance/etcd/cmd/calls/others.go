package main

import (
	"crypto/tls"
	"flag"
	"io"
	"math/rand/v2"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	recipes "go.etcd.io/etcd/client/v3/concurrency"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

var otherOperations = map[string]operation{
	"lease":        withValue(lease),
	"keep-alive":   keepAlive,
	"lock":         lock,
	"lock-service": lockService,
	"election":     election,
	"status":       plain(func() { must(client.Status(ctx, flag.Arg(1))) }),
	"hash":         plain(func() { must(pb.NewMaintenanceClient(client.ActiveConnection()).HashKV(ctx, &pb.HashKVRequest{})) }),
	"snapshot":     plain(func() { must(io.Copy(io.Discard, must(client.SnapshotWithVersion(ctx)).Snapshot)) }),
	"connect":      plain(connect),
}

// lease attaches count keys to a new lease, and revokes it.
func lease(text string) {
	id := must(client.Grant(ctx, 60)).ID
	var puts []clientv3.Op
	for i := range *count {
		puts = append(puts, clientv3.OpPut(key(int(id)+i), text, clientv3.WithLease(id)))
	}
	must(client.Txn(ctx).Then(puts...).Commit())
	must(client.Revoke(ctx, id))
}

// keepAlive renews count leases on one stream.
func keepAlive() func() {
	ids := make([]int64, *count)
	inParallel(*count, func(i int) { ids[i] = int64(must(client.Grant(ctx, 30)).ID) })
	stream := must(pb.NewLeaseClient(client.ActiveConnection()).LeaseKeepAlive(ctx))
	return func() {
		for _, id := range ids {
			check(stream.Send(&pb.LeaseKeepAliveRequest{ID: id}))
		}
		for range ids {
			expect("seconds", int(must(stream.Recv()).TTL), 30)
		}
	}
}

func lock() func() {
	session := must(recipes.NewSession(client))
	return func() {
		mutex := recipes.NewMutex(session, key(rand.IntN(*count)))
		check(mutex.Lock(ctx))
		check(mutex.Unlock(ctx))
	}
}

// lockService lets the server take the lock. The recipe of etcd's client only uses the KV service.
func lockService() func() {
	lease := int64(must(recipes.NewSession(client)).Lease())
	locks := v3lockpb.NewLockClient(client.ActiveConnection())
	return func() {
		held := must(locks.Lock(ctx, &v3lockpb.LockRequest{Name: []byte(key(rand.IntN(*count))), Lease: lease}))
		must(locks.Unlock(ctx, &v3lockpb.UnlockRequest{Key: held.Key}))
	}
}

func election() func() {
	candidate := recipes.NewElection(must(recipes.NewSession(client)), *prefix)
	return func() {
		check(candidate.Campaign(ctx, "candidate"))
		check(candidate.Resign(ctx))
	}
}

// connect makes a full handshake, and waits for the first byte of the server's settings.
func connect() {
	config := tlsConfig.Clone()
	config.NextProtos = []string{"h2"}
	connection := must(tls.Dial("tcp", flag.Arg(1), config))
	must(connection.Write([]byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00")))
	must(connection.Read(make([]byte, 1)))
	check(connection.Close())
}
