// Command mirror keeps a copy of all keys as an informer of Kubernetes does: it lists them, watches from there, and
// only lists again if the server says that its revision was compacted.
//
//	mirror ENDPOINT...   prints the copy after each change, as in map[a:1 b:2]
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	clientv3 "go.etcd.io/etcd/client/v3"
)

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: os.Args[1:]})
	for err == nil {
		err = mirrorUntilCompacted(client)
	}
	log.Fatal(err)
}

func mirrorUntilCompacted(client *clientv3.Client) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	list, err := client.Get(ctx, "", clientv3.WithPrefix())
	if err != nil {
		return err
	}
	keys := map[string]string{}
	for _, key := range list.Kvs {
		keys[string(key.Key)] = string(key.Value)
	}
	fmt.Println(keys)
	for response := range client.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(list.Header.Revision+1)) {
		if response.CompactRevision != 0 {
			return nil
		}
		for _, event := range response.Events {
			keys[string(event.Kv.Key)] = string(event.Kv.Value)
			if event.Type == clientv3.EventTypeDelete {
				delete(keys, string(event.Kv.Key))
			}
		}
		fmt.Println(keys)
		err = response.Err()
	}
	return fmt.Errorf("the watch has ended: %v", err)
}
