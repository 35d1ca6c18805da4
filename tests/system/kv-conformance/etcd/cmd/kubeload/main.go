// Command kubeload acts as the nodes of a Kubernetes cluster. It creates their leases and pods, and prints "created".
// Then it renews each lease every ten seconds, changes pods, and prints its figures as JSON. It fails unless its watches
// deliver each acknowledged change once and in order, and lists end with the last version of each object.
//
//	kubeload [FLAG...] URL CERTIFICATE TOKEN
package main

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const workers = 20

const lease = `{"metadata":{"name":"n%d","resourceVersion":"%d"},
	"spec":{"holderIdentity":"n%[1]d","leaseDurationSeconds":40,"renewTime":"%[3]s"}}`

const pod = `{"metadata":{"name":"n%d","labels":{"app":"shop"},"annotations":{"configuration":"%s"}},
	"spec":{"nodeName":"n%d","containers":[{"name":"app","image":"shop:1","ports":[{"containerPort":8080}],
	"resources":{"requests":{"cpu":"100m","memory":"256Mi"}}}]}}`

var (
	nodes   = flag.Int("nodes", 5_000, "the number of leases, a multiple of 20")
	pods    = flag.Int("pods", 50_000, "the number of pods, a multiple of 20")
	changes = flag.Int("changes", 50, "changes of pods a second")
	seconds = flag.Int("seconds", 600, "the duration of the changes")
	again   = flag.Bool("repeat", false, "repeat requests that fail in the store, such as when a member is killed")
	client  http.Client
	repeats atomic.Int64
)

type object struct {
	Metadata struct {
		Name, Continue  string
		ResourceVersion int64 `json:",string"`
	}
	Items []object
}

// A resource has the objects n0, n1 and so on. Each of them is written by one worker.
type resource struct {
	path     string
	versions []int64
	sync.Mutex
	acknowledged []int64
}

func main() {
	flag.Parse()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(flag.Arg(1))))
	client.Transport = &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, ForceAttemptHTTP2: true}
	leases := &resource{path: "/apis/coordination.k8s.io/v1/namespaces/default/leases", versions: make([]int64, *nodes)}
	running := &resource{path: "/api/v1/namespaces/default/pods", versions: make([]int64, *pods)}
	renewal := func(n int) string {
		return fmt.Sprintf(lease, n, leases.versions[n], time.Now().UTC().Format("2006-01-02T15:04:05.000000Z"))
	}
	repeat(*nodes, 0, func(n int) { leases.write(n, "POST", "", renewal(n)) })
	repeat(*pods, 0, func(n int) { running.write(n, "POST", "", fmt.Sprintf(pod, n, randomText(), n%*nodes)) })
	fmt.Println("created")
	var both sync.WaitGroup
	both.Go(func() {
		running.change(*changes, func(n int) {
			running.write(n, "PATCH", fmt.Sprintf("/n%d/status", n), `{"status":{"message":"`+rand.Text()+`"}}`)
		})
	})
	times := leases.change(*nodes/10, func(n int) { leases.write(n, "PUT", fmt.Sprintf("/n%d", n), renewal(n)) })
	both.Wait()
	slices.Sort(times)
	fmt.Printf(`{"p50": %f, "p99": %f, "repeated": %d}`+"\n", times[len(times)/2], times[len(times)*99/100], repeats.Load())
}

// randomText brings a stored pod to about 3 KB.
func randomText() (text string) {
	for len(text) < 2_000 {
		text += rand.Text()
	}
	return text
}

// repeat returns the milliseconds that each action has taken.
func repeat(count int, interval time.Duration, action func(int)) []float64 {
	times, begin := make([]float64, count), time.Now()
	var all sync.WaitGroup
	for worker := range workers {
		all.Go(func() {
			for i := worker; i < count; i += workers {
				time.Sleep(time.Until(begin.Add(time.Duration(i) * interval)))
				sent := time.Now()
				action(i)
				times[i] = time.Since(sent).Seconds() * 1000
			}
		})
	}
	all.Wait()
	return times
}

func (r *resource) change(rate int, action func(int)) []float64 {
	count, watched, from := rate**seconds, make(chan []int64), slices.Max(r.versions)
	r.acknowledged = nil
	go func() { watched <- r.watch(from, count) }()
	times := repeat(count, time.Second/time.Duration(rate), func(i int) { action(i % len(r.versions)) })
	slices.Sort(r.acknowledged)
	select {
	case events := <-watched:
		if !slices.Equal(events, r.acknowledged) || !slices.Equal(r.list(), r.versions) {
			log.Fatal("the watch or the list differs from the writes to ", r.path)
		}
	case <-time.After(time.Minute):
		log.Fatal("the watch lacks changes of ", r.path)
	}
	return times
}

func (r *resource) write(n int, method, suffix, body string) {
	r.versions[n] = read(send(method, r.path+suffix, body, "")).Metadata.ResourceVersion
	r.Lock()
	defer r.Unlock()
	r.acknowledged = append(r.acknowledged, r.versions[n])
}

// watch continues if the API server ends the stream, as an informer does.
func (r *resource) watch(from int64, count int) (versions []int64) {
	for len(versions) < count {
		body := send("GET", fmt.Sprintf("%s?watch=1&resourceVersion=%d", r.path, from), "", "")
		var event struct {
			Type   string
			Object object
		}
		for events := json.NewDecoder(body); len(versions) < count && events.Decode(&event) == nil; {
			if event.Type != "MODIFIED" {
				log.Fatal("unexpected event ", event)
			}
			from = event.Object.Metadata.ResourceVersion
			versions = append(versions, from)
		}
		body.Close()
	}
	return versions
}

func (r *resource) list() []int64 {
	versions := make([]int64, len(r.versions))
	for next := ""; ; {
		page := read(send("GET", r.path+"?limit=500&continue="+next, "", "List"))
		for _, item := range page.Items {
			var n int
			must(fmt.Sscanf(item.Metadata.Name, "n%d", &n))
			versions[n] = item.Metadata.ResourceVersion
		}
		if next = page.Metadata.Continue; next == "" {
			return versions
		}
	}
}

// send can repeat a change, since it is applied only once: the same patch has no effect, and the same update conflicts.
func send(method, path, body, kind string) io.ReadCloser {
	response := try(method, path, body, kind)
	for attempt := 0; *again && response.StatusCode >= 500 && attempt < 10; attempt++ {
		log.Printf("%s %s is repeated: %s", method, path, must(io.ReadAll(response.Body)))
		repeats.Add(1)
		if response = try(method, path, body, kind); response.StatusCode == http.StatusConflict {
			return send("GET", path, "", kind)
		}
	}
	if response.StatusCode >= 300 {
		log.Fatalf("%s %s: %s", method, path, must(io.ReadAll(response.Body)))
	}
	return response.Body
}

func try(method, path, body, kind string) *http.Response {
	request := must(http.NewRequest(method, flag.Arg(0)+path, strings.NewReader(body)))
	request.Header.Set("Authorization", "Bearer "+flag.Arg(2))
	request.Header.Set("Accept", "application/json;g=meta.k8s.io;v=v1;as=PartialObjectMetadata"+kind)
	if method == "PATCH" {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	return must(client.Do(request))
}

func read(body io.ReadCloser) (result object) {
	defer body.Close()
	must(0, json.Unmarshal(must(io.ReadAll(body)), &result))
	return result
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
