package main

import (
	clientv3 "go.etcd.io/etcd/client/v3"
)

var keyOperations = map[string]operation{
	"fill":          plain(fill),
	"get":           plain(func() { expect("keys", len(must(client.Get(ctx, randomKey())).Kvs), 1) }),
	"put":           withValue(func(text string) { must(client.Put(ctx, randomKey(), text)) }),
	"txn":           withValue(func(text string) { transaction(randomKey(), text) }),
	"delete":        withValue(deleteRange),
	"count":         plain(func() { expect("keys", int(list(clientv3.WithCountOnly()).Count), *keys) }),
	"list":          listing(false),
	"list-keys":     listing(false, clientv3.WithKeysOnly()),
	"list-old":      listing(true),
	"list-old-keys": listing(true, clientv3.WithKeysOnly()),
	"sort":          listing(false, clientv3.WithSort(clientv3.SortByValue, clientv3.SortAscend)),
	"pages":         withValue(pages),
}

func withValue(call func(string)) operation {
	return func() func() {
		text := value()
		return func() { call(text) }
	}
}

// fill writes each key, in transactions of up to 100 keys and 1 MB.
func fill() {
	each := max(1, min(100, 1<<20/(*valueBytes+100)))
	inParallel((*keys+each-1)/each, func(batch int) {
		var puts []clientv3.Op
		for i := batch * each; i < min(*keys, (batch+1)*each); i++ {
			puts = append(puts, clientv3.OpPut(key(i), value()))
		}
		must(client.Txn(ctx).Then(puts...).Commit())
	})
	must(client.Put(ctx, "filled/"+*prefix, ""))
}

// firstFill returns the revision at which the keys had been written once.
func firstFill() int64 {
	return must(client.Get(ctx, "filled/"+*prefix)).Kvs[0].CreateRevision
}

func list(options ...clientv3.OpOption) *clientv3.GetResponse {
	return must(client.Get(ctx, *prefix, append(options, clientv3.WithPrefix())...))
}

func listing(old bool, options ...clientv3.OpOption) operation {
	return func() func() {
		all := options
		if old {
			all = append([]clientv3.OpOption{clientv3.WithRev(firstFill())}, options...)
		}
		return func() { expect("keys", len(list(all...).Kvs), *keys) }
	}
}

// pages lists as Kubernetes does, at a fixed revision, while a key of the list changes before each page.
func pages(text string) {
	found, revision := 0, int64(0)
	for from, more := *prefix, true; more; {
		page := must(client.Get(ctx, from, clientv3.WithRange(clientv3.GetPrefixRangeEnd(*prefix)),
			clientv3.WithLimit(int64(*count)), clientv3.WithRev(revision)))
		expect("remaining keys", int(page.Count), *keys-found)
		if revision == 0 {
			revision = page.Header.Revision
		}
		found, from, more = found+len(page.Kvs), string(page.Kvs[len(page.Kvs)-1].Key)+"\x00", page.More
		must(client.Put(ctx, randomKey(), text))
	}
}

// transaction compares a key, and writes count keys below it.
func transaction(parent, text string) {
	var puts []clientv3.Op
	for i := range *count {
		puts = append(puts, clientv3.OpPut(parent+key(i), text))
	}
	must(client.Txn(ctx).If(clientv3.Compare(clientv3.Version(parent), ">", -1)).Then(puts...).Commit())
}

func deleteRange(text string) {
	parent := randomKey()
	transaction(parent, text)
	must(client.Delete(ctx, parent+*prefix, clientv3.WithPrefix(), clientv3.WithPrevKV()))
}
