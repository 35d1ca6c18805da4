// Command transfers moves money between accounts with etcd's STM, until it is killed.
//
//	transfers ENDPOINT,... ACCOUNTS
//
// The keys are bank/0, bank/1 and so on. The key bank/go counts the transfers.
package main

import (
	"context"
	"log"
	"math/rand"
	"os"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"
)

func main() {
	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Args[1], ","), Logger: zap.NewNop()})
	if err != nil {
		log.Fatal(err)
	}
	accounts := number(os.Args[2])
	for {
		from, to, amount := rand.Intn(accounts), rand.Intn(accounts), rand.Intn(100)
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		// Transfers fail while there is no leader.
		_, _ = concurrency.NewSTM(client, func(stm concurrency.STM) error {
			add(stm, strconv.Itoa(from), -amount)
			add(stm, strconv.Itoa(to), amount)
			add(stm, "go", 1)
			return nil
		}, concurrency.WithAbortContext(ctx))
		cancel()
	}
}

func add(stm concurrency.STM, name string, amount int) {
	stm.Put("bank/"+name, strconv.Itoa(number(stm.Get("bank/"+name))+amount))
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	if err != nil {
		log.Fatal(err)
	}
	return value
}
