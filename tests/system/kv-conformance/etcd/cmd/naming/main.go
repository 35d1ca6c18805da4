// Command naming serves or calls a service with etcd's package naming.
//
//	naming serve ENDPOINT SERVICE        registers a health service until its input ends
//	naming call ENDPOINT SERVICE COUNT   calls it repeatedly and prints the addresses that have responded
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"slices"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/naming/endpoints"
	"go.etcd.io/etcd/client/v3/naming/resolver"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
)

func main() {
	client := must(clientv3.New(clientv3.Config{Endpoints: []string{os.Args[2]}, DialTimeout: 10 * time.Second}))
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	switch os.Args[1] {
	case "serve":
		serve(ctx, client, os.Args[3])
	case "call":
		call(ctx, client, os.Args[3], must(strconv.Atoi(os.Args[4])))
	}
}

func serve(ctx context.Context, client *clientv3.Client, service string) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	server := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(server, health.NewServer())
	go server.Serve(listener)
	address := listener.Addr().String()
	lease := must(client.Grant(ctx, 10))
	must(client.KeepAlive(ctx, lease.ID))
	manager := must(endpoints.NewManager(client, service))
	endpoint := endpoints.Endpoint{Addr: address, Metadata: map[string]string{"language": "go"}}
	if err := manager.AddEndpoint(ctx, service+"/"+address, endpoint, clientv3.WithLease(lease.ID)); err != nil {
		log.Fatal(err)
	}
	fmt.Println(address)
	io.Copy(io.Discard, os.Stdin)
	must(client.Revoke(ctx, lease.ID))
}

func call(ctx context.Context, client *clientv3.Client, service string, count int) {
	builder := must(resolver.NewBuilder(client))
	conn := must(grpc.NewClient("etcd:///"+service, grpc.WithResolvers(builder),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultServiceConfig(`{"loadBalancingConfig": [{"round_robin": {}}]}`)))
	stub := grpc_health_v1.NewHealthClient(conn)
	var answered []string
	for range count {
		var from peer.Peer
		must(stub.Check(ctx, &grpc_health_v1.HealthCheckRequest{}, grpc.Peer(&from), grpc.WaitForReady(true)))
		if address := from.Addr.String(); !slices.Contains(answered, address) {
			answered = append(answered, address)
		}
	}
	slices.Sort(answered)
	for _, address := range answered {
		fmt.Println(address)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
