package main

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"iter"
	"log"
	"net"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

const defaultWindow, largeWindow, frameBytes, largeBytes, prefixBytes = 65_535, 1 << 30, 16_384, 1 << 16, 5

// A connection makes calls with the frames of HTTP/2. The client of gRPC needs more processor time than the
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
	received uint32
	pending  []byte               // the beginning of a message
	receive  func(message []byte) // must not keep the bytes
	done     chan struct{}
}

// largeBuffers has the buffers of ended streams, since new memory for each list would limit the rate.
var largeBuffers = sync.Pool{New: func() any { return []byte{} }}

func dial(endpoint string) *connection {
	socket, err := net.Dial("tcp", endpoint)
	check(err)
	c := &connection{streams: map[uint32]*stream{}, nextID: 1, window: defaultWindow, streamWindow: defaultWindow}
	c.written, c.widened, c.encoder = sync.NewCond(c), sync.NewCond(c), hpack.NewEncoder(&c.headers)
	c.framer = http2.NewFramer(&c.output, bufio.NewReaderSize(socket, 1<<17))
	c.framer.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	c.framer.SetReuseFrames()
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

// call makes a unary call of the service KV, and returns the encoded response.
func (c *connection) call(method string, request proto.Message) (response []byte) {
	<-c.open("KV/"+method, func(message []byte) { response = slices.Clone(message) }, encode(request), true).done
	return response
}

func encode(request proto.Message) []byte {
	body, err := proto.MarshalOptions{}.MarshalAppend(make([]byte, prefixBytes), request)
	check(err)
	binary.BigEndian.PutUint32(body[1:], uint32(len(body)-prefixBytes))
	return body
}

// open starts a call and sends its requests. Unless it is unary, its stream stays open.
func (c *connection) open(method string, receive func([]byte), body []byte, unary bool) *stream {
	c.Lock()
	defer c.Unlock()
	id, s := c.nextID, &stream{receive: receive, done: make(chan struct{})}
	c.streams[id] = s
	c.nextID += 2
	c.headers.Reset()
	for _, field := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":authority", "localhost"},
		{":path", "/etcdserverpb." + method}, {"content-type", "application/grpc"}, {"te", "trailers"}} {
		check(c.encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]}))
	}
	if *token != "" {
		check(c.encoder.WriteField(hpack.HeaderField{Name: "token", Value: *token}))
	}
	check(c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: id, BlockFragment: c.headers.Bytes(), EndHeaders: true}))
	for len(body) > 0 {
		c.written.Signal()
		size := min(len(body), frameBytes, c.window, c.streamWindow-s.used)
		if size <= 0 {
			c.widened.Wait()
			continue
		}
		check(c.framer.WriteData(id, unary && size == len(body), body[:size]))
		body, c.window, s.used = body[size:], c.window-size, s.used+size
	}
	return s
}

// add passes on the messages that are complete with this data.
func (s *stream) add(data []byte) {
	s.pending = append(s.pending, data...)
	rest, missing := s.pending, 0
	for len(rest) >= prefixBytes {
		end := prefixBytes + int(binary.BigEndian.Uint32(rest[1:]))
		if end > len(rest) {
			missing = end - len(rest)
			break
		}
		s.receive(rest[prefixBytes:end])
		rest = rest[end:]
	}
	if len(rest) < len(s.pending) {
		s.pending = append(s.pending[:0], rest...)
	}
	if missing > largeBytes && cap(s.pending) <= largeBytes {
		s.pending = append(largeBuffers.Get().([]byte), s.pending...)
	}
	s.pending = slices.Grow(s.pending, missing)
}

// fields yields the bytes or messages with this number. Decoding lists and events would take longer than serving them.
func fields(message []byte, wanted protowire.Number) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for rest := message; len(rest) > 0; {
			number, _, size := protowire.ConsumeField(rest)
			check(protowire.ParseError(size))
			if number == wanted {
				if content, _ := protowire.ConsumeBytes(rest[protowire.SizeTag(number):]); !yield(content) {
					return
				}
			}
			rest = rest[size:]
		}
	}
}

func field(message []byte, wanted protowire.Number) []byte {
	for content := range fields(message, wanted) {
		return content
	}
	return nil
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
		s.add(f.Data())
		if c.received += f.Length; c.received > largeWindow/2 {
			check(c.framer.WriteWindowUpdate(0, c.received))
			c.received = 0
		}
		if s.received += f.Length; s.received > largeWindow/2 {
			check(c.framer.WriteWindowUpdate(f.StreamID, s.received))
			s.received = 0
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
			if cap(s.pending) > largeBytes {
				largeBuffers.Put(s.pending[:0])
			}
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
