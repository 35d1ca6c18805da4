package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/net/websocket"
)

type object = map[string]any

var httpOperations = map[string]operation{
	"json-get":         plain(func() { post("kv/range", object{"key": []byte(randomKey())}) }),
	"json-put":         withValue(func(text string) { post("kv/put", object{"key": []byte(randomKey()), "value": []byte(text)}) }),
	"json-list":        plain(func() { post("kv/range", ofPrefix(object{})) }),
	"json-replay":      replaying(overHTTP),
	"websocket-replay": replaying(overWebSocket),
	"metrics":          plain(func() { request("GET", "/metrics", "") }),
	"health":           plain(func() { request("GET", "/health", "") }),
	"v2-fill":          plain(func() { inParallel(*keys, func(i int) { request("PUT", "/v2/keys/"+key(i), "value="+value()) }) }),
	"v2-get":           plain(func() { request("GET", "/v2/keys/"+randomKey(), "") }),
	"v2-set":           withValue(func(text string) { request("PUT", "/v2/keys/"+randomKey(), "value="+text) }),
	"v2-list":          plain(func() { request("GET", "/v2/keys/"+*prefix, "") }),
}

var httpClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}}

func open(method, path, body string) io.ReadCloser {
	message := must(http.NewRequest(method, "http://"+flag.Arg(1)+path, strings.NewReader(body)))
	if method == "PUT" {
		message.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	response := must(httpClient.Do(message))
	expect("as the class of the status", response.StatusCode/100, 2)
	return response.Body
}

func request(method, path, body string) {
	response := open(method, path, body)
	must(io.Copy(io.Discard, response))
	check(response.Close())
}

func post(path string, body object) {
	request("POST", "/v3/"+path, string(must(json.Marshal(body))))
}

func ofPrefix(body object) object {
	body["key"], body["range_end"] = []byte(*prefix), []byte(clientv3.GetPrefixRangeEnd(*prefix))
	return body
}

// replaying watches the whole history through a function that sends the request, and returns the responses.
func replaying(watch func(request string) (next func() []byte, connection io.Closer)) operation {
	return func() func() {
		whole := wholePrefix(firstFill()+1, false)[0]
		body := object{"create_request": ofPrefix(object{"start_revision": whole.request.StartRevision})}
		last := fmt.Appendf(nil, `"mod_revision":"%d"`, whole.last)
		return func() {
			next, connection := watch(string(must(json.Marshal(body))))
			for done := false; !done; {
				done = bytes.Contains(next(), last)
			}
			check(connection.Close())
		}
	}
}

func overHTTP(request string) (func() []byte, io.Closer) {
	response := open("POST", "/v3/watch", request)
	lines := bufio.NewReader(response)
	return func() []byte { return must(lines.ReadBytes('\n')) }, response
}

func overWebSocket(request string) (func() []byte, io.Closer) {
	socket := must(websocket.Dial("ws://"+flag.Arg(1)+"/v3/watch", "", "http://"+flag.Arg(1)))
	check(websocket.Message.Send(socket, request))
	return func() (message []byte) {
		check(websocket.Message.Receive(socket, &message))
		return message
	}, socket
}
