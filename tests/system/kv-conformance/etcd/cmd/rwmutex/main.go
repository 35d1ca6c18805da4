// Command rwmutex holds the read-write lock of etcd's recipes until it is terminated.
//
//	rwmutex read|write ENDPOINT NAME   prints "held" when it has the lock
package main

import (
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
)

func main() {
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{os.Args[2]}, DialTimeout: 10 * time.Second})
	check(err)
	session, err := concurrency.NewSession(client)
	check(err)
	mutex := recipe.NewRWMutex(session, os.Args[3])
	if os.Args[1] == "write" {
		check(mutex.Lock())
	} else {
		check(mutex.RLock())
	}
	fmt.Println("held")
	<-terminated
	check(mutex.Unlock())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
