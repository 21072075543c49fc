package grpcapi_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
	"net"
	"sync"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// keptResponse is how much of a response a rawConn keeps.
const keptResponse = 2 << 10

// rawConn speaks HTTP/2 itself, so that it can leave messages incomplete and responses unread, and
// allocates next to nothing. It takes no response until it is asked to.
type rawConn struct {
	w      *world
	socket net.Conn
	stream *rawStream // the connection's own, once it is set up

	writing sync.Mutex
	framer  *http2.Framer
	lastID  uint32

	mu      sync.Mutex
	changed sync.Cond
	window  int
	streams map[uint32]*rawStream
	ended   bool
}

type rawStream struct {
	conn   *rawConn
	id     uint32
	window int
	got    []byte
	size   int
	status string // grpc-message of the trailers
	ended  bool
}

// dialRaw connects without a stream.
func (w *world) dialRaw() *rawConn {
	w.tb.Helper()
	dial := func() (net.Conn, error) { return net.Dial("tcp", w.server.Addr().String()) }
	if w.memory != nil {
		dial = w.memory.Dial
	}
	socket, err := dial()
	if err != nil {
		w.tb.Fatal(err)
	}
	c := &rawConn{w: w, socket: socket, framer: http2.NewFramer(socket, socket), window: 1<<16 - 1, streams: make(map[uint32]*rawStream)}
	c.changed.L, c.framer.ReadMetaHeaders = &c.mu, hpack.NewDecoder(4096, nil)
	c.framer.SetReuseFrames()
	c.send(func() error { _, err := io.WriteString(socket, http2.ClientPreface); return err })
	c.send(func() error { return c.framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize}) })
	c.send(func() error { return c.framer.WriteWindowUpdate(0, 1<<30) })
	var reader sync.WaitGroup
	reader.Go(c.receive)
	w.tb.Cleanup(func() { _ = socket.Close(); reader.Wait() })
	return c
}

// setUpRaw is a Go client that is set up.
func (w *world) setUpRaw() *rawConn {
	c := w.dialRaw()
	c.stream = c.open(payload.MethodStream)
	c.stream.write(framed(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(grpcclient.GoSetup)}), false)
	c.ok("HealthCheckRequest", object{})
	return c
}

// send ignores errors, since receive notices the connection's end.
func (c *rawConn) send(write func() error) {
	c.writing.Lock()
	defer c.writing.Unlock()
	_ = write()
}

func (c *rawConn) receive() {
	for {
		frame, err := c.framer.ReadFrame()
		if ping, is := frame.(*http2.PingFrame); is {
			c.send(func() error { return c.framer.WritePing(true, ping.Data) })
		}
		c.mu.Lock()
		if c.ended = err != nil; !c.ended {
			c.take(frame)
		}
		c.changed.Broadcast()
		c.mu.Unlock()
		if err != nil {
			return
		}
	}
}

// take needs mu.
func (c *rawConn) take(frame http2.Frame) {
	s := c.streams[frame.Header().StreamID]
	switch f := frame.(type) {
	case *http2.WindowUpdateFrame:
		if s == nil {
			c.window += int(f.Increment)
		} else {
			s.window += int(f.Increment)
		}
	case *http2.DataFrame:
		s.size += len(f.Data())
		s.got = append(s.got, f.Data()[:min(len(f.Data()), keptResponse-len(s.got))]...)
	case *http2.RSTStreamFrame:
		s.ended = true
	case *http2.MetaHeadersFrame:
		s.ended = f.StreamEnded()
		for _, h := range f.Fields {
			if h.Name == "grpc-message" {
				s.status = h.Value
			}
		}
	}
}

func (c *rawConn) gone() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended
}

// open begins a stream; more are names and values of further headers.
func (c *rawConn) open(method string, more ...string) *rawStream {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	all := append([]string{":method", "POST", ":scheme", "http", ":path", method, ":authority", "x", "content-type", "application/grpc"}, more...)
	for i := 0; i < len(all); i += 2 {
		_ = encoder.WriteField(hpack.HeaderField{Name: all[i], Value: all[i+1], Sensitive: true}) // a bytes.Buffer does not fail
	}
	s := &rawStream{conn: c, window: 64 << 10}
	c.send(func() error {
		c.lastID++
		s.id = 2*c.lastID - 1
		c.mu.Lock()
		c.streams[s.id] = s
		c.mu.Unlock()
		return c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: s.id, BlockFragment: block.Bytes(), EndHeaders: true})
	})
	return s
}

// write sends bytes as the windows allow, unless the stream ends.
func (s *rawStream) write(b []byte, end bool) {
	for c := s.conn; len(b) > 0; {
		c.mu.Lock()
		for min(c.window, s.window) <= 0 && !c.ended && !s.ended {
			c.changed.Wait()
		}
		n, over := min(len(b), 16<<10, c.window, s.window), c.ended || s.ended
		if !over {
			c.window, s.window = c.window-n, s.window-n
		}
		c.mu.Unlock()
		if over {
			return
		}
		c.send(func() error { return c.framer.WriteData(s.id, end && n == len(b), b[:n]) })
		b = b[n:]
	}
}

func (s *rawStream) reset() {
	s.conn.send(func() error { return s.conn.framer.WriteRSTStream(s.id, http2.ErrCodeCancel) })
}

// outcome reads the response. It is the start of the message, or else the text of the gRPC status.
func (s *rawStream) outcome() string {
	c := s.conn
	c.send(func() error { return c.framer.WriteWindowUpdate(s.id, 1<<30) })
	c.mu.Lock()
	defer c.mu.Unlock()
	for !s.ended && !c.ended {
		c.changed.Wait()
	}
	return string(s.got) + s.status
}

// framed is a payload with gRPC's prefix.
func framed(p *payload.Payload) []byte { return prefixed(0, p.Append(nil)) }

func prefixed(compressed byte, message []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{compressed}, uint32(len(message))), message...)
}

// ask sends a request and leaves the response unread.
func (c *rawConn) ask(kind string, body object) *rawStream {
	b, err := json.Marshal(body)
	if err != nil {
		c.w.tb.Fatal(err)
	}
	s := c.open(payload.MethodRequest)
	s.write(framed(&payload.Payload{Type: kind, Body: b}), true)
	return s
}

// ok makes a call that must succeed.
func (c *rawConn) ok(kind string, body object) {
	c.w.tb.Helper()
	if got := c.ask(kind, body).outcome(); !contains(got, `"success":true`) {
		c.w.tb.Fatalf("%s: %q", kind, got)
	}
}
