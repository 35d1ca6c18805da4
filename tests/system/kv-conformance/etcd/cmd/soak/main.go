// Command soak is the load of the soak test. It checks each response at once, so its memory does not grow, and fails
// at the first broken guarantee. Calls may fail, but each worker must make progress. The store must be empty.
//
//	soak [-rate CALLS] ENDPOINT...
//
// For each line of input, it prints the figures since the previous line as JSON. At the end of the input, it checks
// that each endpoint has all data, that each watcher has all events, and that the leases expire.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"log"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"time"
)

const watcherCount, writersPerWatcher, leaseHolders, lockContenders = 6, 3, 2, 3

var rate = flag.Int("rate", 0, "transactions and reads a second; 0 for no limit")

func main() {
	flag.Parse()
	debug.SetGCPercent(800)
	var interval time.Duration
	if *rate > 0 {
		interval = watcherCount * writersPerWatcher * time.Second / time.Duration(*rate)
		runtime.GOMAXPROCS(1) // idle threads would spin
	}
	var load, watches, audits team
	var watchers []*watcher
	for group := range watcherCount {
		watcher := newWatcher(group)
		watchers = append(watchers, watcher)
		watches.start("watcher", group, 0, watcher.follow)
		for i, writer := range watcher.writers {
			load.start("writer", group*writersPerWatcher+i, interval, writer.step)
		}
	}
	for i := range leaseHolders {
		load.start("lease holder", i, time.Second, holdLease)
	}
	for i := range lockContenders {
		load.start("lock contender", i, time.Second, holdLock)
	}
	load.start("standing lock", 1, time.Second, new(standingLock).step)
	load.start("lease expiry", 0, time.Second, awaitExpiry)
	load.start("compactor", 0, 10*time.Second, compactor(watchers))

	for input, begin := bufio.NewScanner(os.Stdin), time.Now(); input.Scan(); begin = time.Now() {
		figures.print(time.Since(begin))
	}

	load.finish()
	audits.start("final check of the leases", 0, 0, auditLeases)
	for _, watcher := range watchers {
		audits.start("final check of the watchers", 0, 0, watcher.audit)
		for _, writer := range watcher.writers {
			audits.start("final check of the data", 0, 0, writer.audit)
		}
	}
	audits.finish()
}

func fail(format string, arguments ...any) {
	log.Fatalf("FAILED: "+format, arguments...)
}

type sample struct {
	sync.Mutex
	latencies []time.Duration
	counts    map[string]int
}

var figures = sample{counts: map[string]int{}}

func (s *sample) count(name string, amount int) {
	s.Lock()
	defer s.Unlock()
	s.counts[name] += amount
}

func (s *sample) record(latency time.Duration) {
	s.Lock()
	defer s.Unlock()
	s.latencies = append(s.latencies, latency)
}

func (s *sample) print(elapsed time.Duration) {
	s.Lock()
	defer s.Unlock()
	line := map[string]any{"rate": float64(len(s.latencies)) / elapsed.Seconds()}
	if len(s.latencies) > 0 {
		slices.Sort(s.latencies)
		line["p99"] = 1000 * s.latencies[len(s.latencies)*99/100].Seconds()
	}
	for name, count := range s.counts {
		line[name] = count
	}
	if err := json.NewEncoder(os.Stdout).Encode(line); err != nil {
		log.Fatal(err)
	}
	s.latencies = s.latencies[:0]
	clear(s.counts)
}
