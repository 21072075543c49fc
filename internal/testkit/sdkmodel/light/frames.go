package light

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
)

const (
	// readBuffer holds a list of ten instances with its frames.
	readBuffer = 4 << 10
	// firstWindow and maxFrame are what every HTTP/2 peer accepts; ownWindow is all that a Light
	// receives in its life, since it never opens its windows again.
	firstWindow, maxFrame, ownWindow = 1<<16 - 1, 16 << 10, 1 << 30
	// prefixSize is that of gRPC's flag and length before a message.
	prefixSize = 5
)

var (
	callHeaders, streamHeaders = headerBlock(methodRequest), headerBlock(methodStream)

	errNoRoom     = errors.New("the message exceeds a frame or the node's window")
	errNoResponse = errors.New("the call ended without a response")
	errEnded      = errors.New("the node ended the stream of pushes")
)

// headerBlock uses no dynamic table, so that all calls can share it.
func headerBlock(path string) []byte {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	encoder.SetMaxDynamicTableSize(0)
	for _, f := range [][2]string{{":method", "POST"}, {":scheme", "http"}, {":path", path}, {":authority", "rollcall"},
		{"content-type", "application/grpc"}, {"te", "trailers"}} {
		_ = encoder.WriteField(hpack.HeaderField{Name: f[0], Value: f[1]}) // a buffer takes everything
	}
	return block.Bytes()
}

// greet queues the opening of the connection, which leaves with the first call.
func (c *Light) greet() {
	c.out.WriteString(http2.ClientPreface)
	_ = c.framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: ownWindow}) // a buffer takes everything
	_ = c.framer.WriteWindowUpdate(0, ownWindow)
}

// write sends the frames that queue makes in one system call. A failure ends the connection.
func (c *Light) write(queue func() error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	err := queue()
	if err == nil {
		err = c.conn.SetWriteDeadline(time.Now().Add(c.opts.Timeout))
	}
	if err == nil {
		_, err = c.out.WriteTo(c.conn)
	}
	if err != nil {
		_ = c.conn.Close() // err says more
	}
	return err
}

// open queues the start of a stream. The caller holds mu.
func (c *Light) open(headers []byte) uint32 {
	c.lastID = (c.lastID + 1) | 1
	_ = c.framer.WriteHeaders(http2.HeadersFrameParam{StreamID: c.lastID, BlockFragment: headers, EndHeaders: true}) // a buffer takes everything
	return c.lastID
}

// message queues a message, which is the last one of a call. The caller holds mu.
func (c *Light) message(stream uint32, kind string, body []byte) error {
	var token string
	if c.opts.Token != nil && stream != c.pushID {
		token = c.opts.Token()
	}
	data := envelope{kind, body}.appendTo(make([]byte, prefixSize, 80+len(body)), c.clientIP, token)
	binary.BigEndian.PutUint32(data[1:], uint32(len(data)-prefixSize))
	if c.room -= len(data); stream == c.pushID {
		c.pushRoom -= len(data)
	}
	if len(data) > maxFrame || c.room < 0 || c.pushRoom < 0 {
		return errNoRoom
	}
	return c.framer.WriteData(stream, stream != c.pushID, data)
}

// inbox is the state of a Light's goroutine.
type inbox struct {
	*Light
	partial map[uint32][]byte // the start of a message, by stream
}

func (c *Light) receive() {
	defer close(c.done)
	for in := (inbox{Light: c}); ; {
		frame, err := c.framer.ReadFrame()
		if err != nil || in.handle(frame) != nil {
			return
		}
	}
}

func (in *inbox) handle(frame http2.Frame) error {
	switch f := frame.(type) {
	case *http2.DataFrame:
		return in.data(f.StreamID, f.Data())
	case *http2.HeadersFrame:
		if f.StreamEnded() {
			return in.ended(f.StreamID)
		}
	case *http2.RSTStreamFrame:
		return in.ended(f.StreamID)
	case *http2.SettingsFrame:
		if !f.IsAck() {
			return in.write(in.framer.WriteSettingsAck)
		}
	case *http2.PingFrame:
		if !f.IsAck() {
			return in.write(func() error { return in.framer.WritePing(true, f.Data) })
		}
	case *http2.WindowUpdateFrame:
		in.mu.Lock()
		defer in.mu.Unlock()
		switch f.StreamID {
		case 0:
			in.room += int(f.Increment)
		case in.pushID:
			in.pushRoom += int(f.Increment)
		}
	}
	return nil
}

// data handles the messages that a frame completes, and keeps the rest.
func (in *inbox) data(stream uint32, data []byte) error {
	if start, found := in.partial[stream]; found {
		data = append(start, data...)
		delete(in.partial, stream)
	}
	for len(data) >= prefixSize {
		end := prefixSize + int(binary.BigEndian.Uint32(data[1:]))
		if len(data) < end {
			break
		}
		if err := in.deliver(stream, data[prefixSize:end]); err != nil {
			return err
		}
		data = data[end:]
	}
	if len(data) > 0 {
		if in.partial == nil {
			in.partial = map[uint32][]byte{}
		}
		in.partial[stream] = bytes.Clone(data)
	}
	return nil
}

func (in *inbox) deliver(stream uint32, message []byte) error {
	if !in.respond(stream, message, nil) {
		return nil
	}
	p, err := parse(message)
	if err != nil || !strings.HasSuffix(p.Type, "Request") {
		return err
	}
	if in.opts.Pushed != nil {
		in.opts.Pushed(p.Type, p.Body)
	}
	kind := in.opts.Ack(p.Type)
	if kind == "" {
		return nil
	}
	ack := fmt.Appendf(nil, `{"requestId":"%s","resultCode":200,"errorCode":0,"success":true}`, Field(p.Body, "requestId"))
	return in.write(func() error { return in.message(stream, kind, ack) })
}

// AckOf is the type of the response to a push.
func AckOf(kind string) string {
	if kind == "NamingFuzzyWatchSyncRequest" {
		return "NamingFuzzyWatchChangeNotifyResponse"
	}
	return strings.TrimSuffix(kind, "Request") + "Response"
}

func (in *inbox) ended(stream uint32) error {
	if delete(in.partial, stream); in.respond(stream, nil, errNoResponse) {
		return errEnded
	}
	return nil
}

// respond ends the call on a stream if it is awaited, and reports whether the stream is that of the pushes.
func (in *inbox) respond(stream uint32, message []byte, err error) (pushes bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if replies, found := in.awaited[stream]; found {
		delete(in.awaited, stream)
		replies <- reply{bytes.Clone(message), err}
	}
	return stream == in.pushID
}
