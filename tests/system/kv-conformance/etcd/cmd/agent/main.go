// Command agent is an agent of the guide "Building a control plane", with etcd's Go client.
//
//	agent PORT API_KEY TENANT NAME ELECTION
//
// It registers itself with a lease, follows its tenant's configuration, and campaigns in an election. It prints what
// happens, and ends when it has lost both its lease and its watch.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"google.golang.org/grpc"
)

const ttlSeconds = 15

// apiKey adds its header to each call.
type apiKey string

func (key apiKey) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"x-api-key": string(key)}, nil
}

func (apiKey) RequireTransportSecurity() bool {
	return false
}

func main() {
	port, key, tenant, name, election := os.Args[1], apiKey(os.Args[2]), os.Args[3], os.Args[4], os.Args[5]
	ctx := context.Background()
	client, err := clientv3.New(clientv3.Config{
		Endpoints:   []string{"127.0.0.1:" + port},
		DialOptions: []grpc.DialOption{grpc.WithPerRPCCredentials(key)},
	})
	check(err)
	session, err := concurrency.NewSession(client, concurrency.WithTTL(ttlSeconds))
	check(err)
	_, err = client.Put(ctx, "agents/"+tenant+"/"+name, "up", clientv3.WithLease(session.Lease()))
	check(err)

	config := "tenants/" + tenant + "/config"
	current, err := client.Get(ctx, config)
	check(err)
	fmt.Printf("> config %s\n", current.Kvs[0].Value)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		for response := range client.Watch(ctx, config, clientv3.WithRev(current.Header.Revision+1)) {
			for _, event := range response.Events {
				fmt.Printf("> config %s\n", event.Kv.Value)
			}
		}
		fmt.Println("> watch interrupted")
	}()

	check(concurrency.NewElection(session, "tenants/"+tenant+"/elections/"+election).Campaign(ctx, name))
	fmt.Println("> leader")
	<-session.Done()
	fmt.Println("> lease lost")
	<-watched
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
