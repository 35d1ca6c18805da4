package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

const shortTTL, lockHold = 5 * time.Second, 20 * time.Millisecond

type lease struct {
	id        int64
	safeUntil time.Time
}

func grant(client *worker, ttl time.Duration) (*lease, error) {
	safeUntil := time.Now().Add(ttl)
	response, err := call(client.leases.LeaseGrant, &pb.LeaseGrantRequest{TTL: int64(ttl.Seconds())})
	return &lease{response.GetID(), safeUntil}, err
}

func (l *lease) revoke(client *worker) error {
	_, err := call(client.leases.LeaseRevoke, &pb.LeaseRevokeRequest{ID: l.id})
	return l.checked(err)
}

func (l *lease) lock(client *worker, name string) (*v3lockpb.LockResponse, error) {
	request := &v3lockpb.LockRequest{Name: []byte(name), Lease: l.id}
	response, err := call(v3lockpb.NewLockClient(client.connection).Lock, request)
	return response, l.checked(err)
}

func (l *lease) renew(client *worker) error {
	sent := time.Now()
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
	if err != nil {
		return err
	}
	if response.TTL <= 0 {
		l.checkExpiry()
		return errors.New("the lease has expired before its renewal")
	}
	l.safeUntil = sent.Add(time.Duration(response.TTL) * time.Second)
	return nil
}

// checked returns the error of a call that has used the lease. The service Lock has no status code for a missing one.
func (l *lease) checked(err error) error {
	if err != nil && strings.Contains(err.Error(), "requested lease not found") {
		l.checkExpiry()
	}
	return err
}

// checkExpiry is called when the lease or one of its keys is gone.
func (l *lease) checkExpiry() {
	if left := time.Until(l.safeUntil); left > 0 {
		fail("lost write: the lease %x or its key is gone %v before its time", l.id, left)
	}
}

func (l *lease) key() []byte {
	return fmt.Appendf(nil, "lease/%x", l.id)
}

func grantWithKey(client *worker) (*lease, error) {
	lease, err := grant(client, shortTTL)
	if err == nil {
		_, err = call(client.kv.Put, &pb.PutRequest{Key: lease.key(), Lease: lease.id})
	}
	return lease, lease.checked(err)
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

// awaitExpiry renews a lease once, and checks that it lasts as long as the renewal has promised.
func awaitExpiry(client *worker) error {
	lease, err := grantWithKey(client)
	if err != nil {
		return err
	}
	time.Sleep(shortTTL / 2)
	if err = lease.renew(client); err != nil {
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
	lease, err := grant(client, shortTTL)
	if err != nil {
		return err
	}
	lock, err := lease.lock(client, name)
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

// A standingLock has one holder through all faults. Its lease outlasts any outage that the test accepts.
type standingLock struct {
	holder *lease
	held   bool
}

// step renews the holder's lease, and lets a rival wait for the lock until its call times out.
func (s *standingLock) step(client *worker) error {
	const name = "standing"
	if s.holder == nil {
		holder, err := grant(client, 2*progressLimit)
		if err != nil {
			return err
		}
		s.holder = holder
	}
	if !s.held {
		if _, err := s.holder.lock(client, name); err != nil {
			return err
		}
		s.held = true
	}
	if err := s.holder.renew(client); err != nil {
		return err
	}
	rival, err := grant(client, 2*callTimeout)
	if err != nil {
		return err
	}
	if lock, err := rival.lock(client, name); err == nil {
		fail("two lock holders: the lease %x and %s (%v)", s.holder.id, lock.Key, lock.Header)
	}
	return nil
}

// auditLeases succeeds when the keys of all short leases have expired, once the load has finished.
func auditLeases(client *worker) error {
	for _, prefix := range []string{"lease/", "lock/", "holder/"} {
		response, err := call(client.kv.Range, &pb.RangeRequest{Key: []byte(prefix), RangeEnd: []byte(prefix + "~")})
		if err != nil {
			return err
		}
		if response.Count > 0 {
			return fmt.Errorf("%s has not expired yet", response.Kvs[0].Key)
		}
	}
	return nil
}
