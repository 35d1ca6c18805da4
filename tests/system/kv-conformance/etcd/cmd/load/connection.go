package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"log"
	"net"
	"runtime"
	"sync"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/proto"
)

const defaultWindow, largeWindow, frameBytes, prefixBytes = 65_535, 1 << 30, 16_384, 5

// A connection makes unary calls with the frames of HTTP/2. The client of gRPC needs more processor time than the
// server, and would limit the rate on a small machine.
type connection struct {
	sync.Mutex
	written, widened     *sync.Cond
	output, headers      bytes.Buffer
	framer               *http2.Framer
	encoder              *hpack.Encoder
	streams              map[uint32]*stream
	nextID, received     uint32
	window, streamWindow int
}

type stream struct {
	used     int // of its window
	response []byte
	done     chan struct{}
}

func dial(endpoint string) *connection {
	socket, err := net.Dial("tcp", endpoint)
	check(err)
	c := &connection{streams: map[uint32]*stream{}, nextID: 1, window: defaultWindow, streamWindow: defaultWindow}
	c.written, c.widened, c.encoder = sync.NewCond(c), sync.NewCond(c), hpack.NewEncoder(&c.headers)
	c.framer = http2.NewFramer(&c.output, bufio.NewReaderSize(socket, 1<<17))
	c.framer.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	c.output.WriteString(http2.ClientPreface)
	check(c.framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: largeWindow}))
	check(c.framer.WriteWindowUpdate(0, largeWindow))
	go c.write(socket)
	go func() {
		for {
			frame, err := c.framer.ReadFrame()
			check(err)
			c.receive(frame)
		}
	}()
	return c
}

func (c *connection) call(method string, request, response proto.Message) {
	body, err := proto.MarshalOptions{}.MarshalAppend(make([]byte, prefixBytes), request)
	check(err)
	binary.BigEndian.PutUint32(body[1:], uint32(len(body)-prefixBytes))
	c.Lock()
	id, s := c.nextID, &stream{done: make(chan struct{})}
	c.streams[id] = s
	c.nextID += 2
	c.headers.Reset()
	for _, field := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":authority", "localhost"},
		{":path", "/etcdserverpb.KV/" + method}, {"content-type", "application/grpc"}, {"te", "trailers"}} {
		check(c.encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]}))
	}
	check(c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: c.headers.Bytes(), EndHeaders: true}))
	for len(body) > 0 {
		c.written.Signal()
		size := min(len(body), frameBytes, c.window, c.streamWindow-s.used)
		if size <= 0 {
			c.widened.Wait()
			continue
		}
		check(c.framer.WriteData(id, size == len(body), body[:size]))
		body, c.window, s.used = body[size:], c.window-size, s.used+size
	}
	c.Unlock()
	<-s.done
	check(proto.Unmarshal(s.response[prefixBytes:], response))
}

func (c *connection) write(socket net.Conn) {
	var pending bytes.Buffer
	for {
		c.Lock()
		for c.output.Len() == 0 {
			c.written.Wait()
		}
		c.Unlock()
		runtime.Gosched() // so that the other callers share the write
		c.Lock()
		pending, c.output = c.output, pending
		c.Unlock()
		_, err := pending.WriteTo(socket)
		check(err)
	}
}

func (c *connection) receive(frame http2.Frame) {
	c.Lock()
	defer c.Unlock()
	s := c.streams[frame.Header().StreamID]
	switch f := frame.(type) {
	case *http2.DataFrame:
		s.response = append(s.response, f.Data()...)
		if c.received += f.Length; c.received > largeWindow/2 {
			check(c.framer.WriteWindowUpdate(0, c.received))
			c.received = 0
		}
	case *http2.MetaHeadersFrame:
		for _, field := range f.Fields {
			if field.Name == "grpc-status" && field.Value != "0" {
				log.Fatal(f.Fields)
			}
		}
		if f.StreamEnded() {
			delete(c.streams, f.StreamID)
			close(s.done)
		}
	case *http2.WindowUpdateFrame:
		if f.StreamID == 0 {
			c.window += int(f.Increment)
		} else if s != nil {
			s.used -= int(f.Increment)
		}
		c.widened.Broadcast()
	case *http2.SettingsFrame:
		if size, ok := f.Value(http2.SettingInitialWindowSize); ok {
			c.streamWindow = int(size)
			c.widened.Broadcast()
		}
		if !f.IsAck() {
			check(c.framer.WriteSettingsAck())
		}
	case *http2.PingFrame:
		check(c.framer.WritePing(true, f.Data))
	case *http2.RSTStreamFrame:
		if s != nil {
			log.Fatal(f)
		}
	}
	if c.output.Len() > 0 {
		c.written.Signal()
	}
}
