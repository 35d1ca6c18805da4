// Command etcd is the real etcd, built from its published modules. It is the reference with which the server
// is compared. Build it, and the client, with `GOEXPERIMENT=nojsonv2 go build -o bin/ ./...`. That setting keeps the
// implementation of JSON that etcd is released with, and so the words of its errors.
package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() {
	etcdmain.Main(os.Args)
}
