// Command etcd is the real etcd, built from its published modules. It is the reference with which the server
// is compared. Build it, and the client, with `go build -o bin/ ./...`.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
