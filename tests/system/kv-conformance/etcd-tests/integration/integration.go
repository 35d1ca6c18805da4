// Package integration replaces etcd's package of the same name, so that etcd's tests of its client run with the server
// at $ENDPOINT instead of starting their own.
package integration

import (
	"os"
	"testing"

	"go.etcd.io/etcd/client/pkg/v3/testutil"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// LazyCluster is the server.
type LazyCluster struct{}

// NewLazyCluster returns the server.
func NewLazyCluster() LazyCluster { return LazyCluster{} }

// EndpointsGRPC returns the endpoint of the server.
func (LazyCluster) EndpointsGRPC() []string { return []string{os.Getenv("ENDPOINT")} }

// Terminate does nothing, since the server is used by all tests.
func (LazyCluster) Terminate() {}

// ClusterConfig is accepted but not used.
type ClusterConfig struct{ Size int }

// Cluster has two clients of the server.
type Cluster [2]*clientv3.Client

// BeforeTest does nothing.
func BeforeTest(testutil.TB) {}

// NewClient creates a client.
func NewClient(_ testing.TB, config clientv3.Config) (*clientv3.Client, error) {
	return clientv3.New(config)
}

// NewCluster deletes all keys of the server.
func NewCluster(t *testing.T, _ *ClusterConfig) *Cluster {
	var cluster Cluster
	for i := range cluster {
		client, err := NewClient(t, clientv3.Config{Endpoints: LazyCluster{}.EndpointsGRPC()})
		if err != nil {
			t.Fatal(err)
		}
		cluster[i] = client
	}
	if _, err := cluster[0].Delete(t.Context(), "", clientv3.WithPrefix()); err != nil {
		t.Fatal(err)
	}
	return &cluster
}

// RandClient returns a client.
func (c *Cluster) RandClient() *clientv3.Client { return c[0] }

// Client returns the client of a member.
func (c *Cluster) Client(i int) *clientv3.Client { return c[i] }

// Terminate closes the clients.
func (c *Cluster) Terminate(t *testing.T) {
	for _, client := range c {
		if err := client.Close(); err != nil {
			t.Error(err)
		}
	}
}
