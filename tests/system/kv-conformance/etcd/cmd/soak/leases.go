package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

const leaseSeconds, lockHold = 5, 20 * time.Millisecond

type lease struct {
	id        int64
	safeUntil time.Time
}

func grant(client *worker) (lease, error) {
	safeUntil := time.Now().Add(leaseSeconds * time.Second)
	response, err := call(client.leases.LeaseGrant, &pb.LeaseGrantRequest{TTL: leaseSeconds})
	return lease{response.GetID(), safeUntil}, err
}

func (l lease) revoke(client *worker) error {
	_, err := call(client.leases.LeaseRevoke, &pb.LeaseRevokeRequest{ID: l.id})
	return err
}

func (l lease) renew(client *worker) error {
	ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
	defer cancel()
	stream, err := client.leases.LeaseKeepAlive(ctx)
	if err != nil {
		return err
	}
	if err = stream.Send(&pb.LeaseKeepAliveRequest{ID: l.id}); err != nil {
		return err
	}
	response, err := stream.Recv()
	if err == nil && response.TTL <= 0 {
		l.checkExpiry()
		return errors.New("the lease has expired before its renewal")
	}
	return err
}

// checkExpiry is called when the lease or one of its keys is gone.
func (l lease) checkExpiry() {
	if left := time.Until(l.safeUntil); left > 0 {
		fail("lost write: the lease %x or its key is gone %v before its time", l.id, left)
	}
}

func (l lease) key() []byte {
	return fmt.Appendf(nil, "lease/%x", l.id)
}

func grantWithKey(client *worker) (lease, error) {
	lease, err := grant(client)
	if err == nil {
		_, err = call(client.kv.Put, &pb.PutRequest{Key: lease.key(), Lease: lease.id})
	}
	return lease, err
}

// holdLease renews a new lease. Then it revokes the lease, or lets it expire.
func holdLease(client *worker) error {
	lease, err := grantWithKey(client)
	if err != nil {
		return err
	}
	if err = lease.renew(client); err != nil {
		return err
	}
	figures.count("leases", 1)
	if rand.N(2) == 0 {
		return nil
	}
	return lease.revoke(client)
}

func awaitExpiry(client *worker) error {
	lease, err := grantWithKey(client)
	if err != nil {
		return err
	}
	for ; ; time.Sleep(retryDelay) {
		response, err := call(client.kv.Range, &pb.RangeRequest{Key: lease.key()})
		if err != nil {
			return err
		}
		if response.Count == 0 {
			lease.checkExpiry()
			return nil
		}
	}
}

// holdLock takes the lock of the current second. Its holder keeps a marker, which has the same lease as the lock. So a
// holder never finds another marker, however long the previous holder was delayed.
func holdLock(client *worker) error {
	name, locks := fmt.Sprint("lock/", time.Now().Unix()), v3lockpb.NewLockClient(client.connection)
	lease, err := grant(client)
	if err != nil {
		return err
	}
	lock, err := call(locks.Lock, &v3lockpb.LockRequest{Name: []byte(name), Lease: lease.id})
	if err != nil {
		return err
	}
	marker := &pb.PutRequest{Key: []byte("holder/" + name), Value: lock.Key, Lease: lease.id, PrevKv: true}
	whileHeld := func(operation *pb.RequestOp) (*pb.TxnResponse, error) {
		request := &pb.TxnRequest{Compare: hasVersion(lock.Key, 0), Failure: []*pb.RequestOp{operation}}
		response, err := call(client.kv.Txn, request)
		if err == nil && response.Succeeded {
			lease.checkExpiry()
			err = errors.New("the lock has expired")
		}
		return response, err
	}
	marked, err := whileHeld(put(marker))
	if err != nil {
		return err
	}
	if other := marked.Responses[0].GetResponsePut().PrevKv; other != nil {
		fail("two lock holders: %s and %s (%v)", other.Value, lock.Key, marked.Header)
	}
	time.Sleep(lockHold)
	unmark := &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: marker.Key}}
	if _, err = whileHeld(&pb.RequestOp{Request: unmark}); err != nil {
		return err
	}
	if _, err = call(locks.Unlock, &v3lockpb.UnlockRequest{Key: lock.Key}); err != nil {
		return err
	}
	figures.count("locks", 1)
	return lease.revoke(client)
}
