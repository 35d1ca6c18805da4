// Command v2client uses etcd's Go client of the v2 API. Its argument lists the members of a cluster, separated by
// commas. Its output does not depend on their number, or on the values of indexes.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/client/v2"
)

var ctx = context.Background()

func main() {
	var members []client.KeysAPI
	addresses := strings.Split(os.Args[1], ",")
	for _, address := range addresses {
		members = append(members, client.NewKeysAPI(connect(address)))
	}
	changeAndWatch(members[0], members[len(members)-1])
	compete(members)
	cluster := connect(addresses[0])
	fmt.Println("sync", cluster.Sync(ctx), len(cluster.Endpoints()) == len(addresses))
	api := client.NewMembersAPI(connect(addresses[0]))
	leader := must(api.Leader(ctx))
	fmt.Println("leader", slices.Contains(cluster.Endpoints(), leader.ClientURLs[0]))
	fmt.Println("update", api.Update(ctx, leader.ID, leader.PeerURLs))
	_, err := api.Add(ctx, leader.PeerURLs[0])
	fmt.Println("add again", err)
	if len(addresses) > 1 {
		must(0, api.Remove(ctx, must(api.Add(ctx, "http://127.0.0.1:1")).ID))
	}
}

func connect(address string) client.Client {
	return must(client.New(client.Config{Endpoints: []string{"http://" + address}}))
}

func changeAndWatch(keys, other client.KeysAPI) {
	first := must(keys.Create(ctx, "/go/a", "1"))
	show(keys.Create(ctx, "/go/a", "1"))
	show(keys.Set(ctx, "/go/a", "2", &client.SetOptions{PrevIndex: first.Index, TTL: time.Hour}))
	show(keys.Set(ctx, "/go/a", "", &client.SetOptions{Refresh: true, TTL: time.Minute}))
	show(keys.Update(ctx, "/go/a", "3"))
	show(keys.Delete(ctx, "/go", &client.DeleteOptions{Dir: true}))
	show(keys.Delete(ctx, "/go/a", &client.DeleteOptions{PrevValue: "3"}))
	show(keys.Set(ctx, "/go/session/b", "4", nil))
	show(keys.Set(ctx, "/go/session", "", &client.SetOptions{PrevExist: client.PrevExist, TTL: 6 * time.Second}))
	watcher := other.Watcher("/go", &client.WatcherOptions{AfterIndex: first.Index, Recursive: true})
	for action := ""; action != "expire"; {
		event := must(watcher.Next(ctx))
		action = event.Action
		fmt.Println("event", action, event.Node.Key, event.Node.Value)
	}
	show(keys.Get(ctx, "/go/session/b", &client.GetOptions{Quorum: true}))
}

// compete writes the same keys through all members at once.
func compete(members []client.KeysAPI) {
	must(members[0].Create(ctx, "/counter", "0"))
	quorum := &client.GetOptions{Quorum: true, Sort: true}
	var writers sync.WaitGroup
	for i := range 6 {
		keys := members[i%len(members)]
		writers.Go(func() {
			for range 20 {
				must(keys.CreateInOrder(ctx, "/queue", "x", nil))
			}
			for added := 0; added < 20; {
				node := must(keys.Get(ctx, "/counter", quorum)).Node
				next := strconv.Itoa(must(strconv.Atoi(node.Value)) + 1)
				_, err := keys.Set(ctx, "/counter", next, &client.SetOptions{PrevIndex: node.ModifiedIndex})
				if err == nil {
					added++
				}
			}
		})
	}
	writers.Wait()
	queue := must(members[0].Get(ctx, "/queue", quorum)).Node.Nodes
	byIndex := func(a, b *client.Node) int { return int(a.CreatedIndex) - int(b.CreatedIndex) }
	fmt.Println("queue", len(queue), slices.IsSortedFunc(queue, byIndex))
	fmt.Println("counter", must(members[0].Get(ctx, "/counter", quorum)).Node.Value)
}

func show(response *client.Response, err error) {
	if refusal, ok := errors.AsType[client.Error](err); ok {
		fmt.Println("error", refusal.Code, refusal.Message, refusal.Cause)
		return
	}
	node := must(response, err).Node
	fmt.Println(response.Action, node.Key, node.Value, node.Dir, node.Expiration != nil, response.PrevNode != nil)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
