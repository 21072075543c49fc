package transport

import (
	"bytes"
	"io"
	"net"
	"strconv"
	"time"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc/codes"

	"github.com/rollcall-io/rollcall/internal/protocol/proxyhint"
)

const (
	// requiresTLS is what an SDK writes into its log.
	requiresTLS = "this port requires TLS: turn on TLS for gRPC in the SDK, and give it the CA; see docs/tls-clients.md"
	// maxRefusedBytes bounds what is read from a connection that is refused.
	maxRefusedBytes = 2 * maxHeaders
	// refusalLinger is how long a refused client has to read the reason. A close with unread bytes would reset the connection.
	refusalLinger = time.Second
	// defaultHeaderTable is HPACK's, which holds until the client has read the settings.
	defaultHeaderTable = 4096
)

// refusePlain fails the first call of a connection without TLS with the reason, where a closed connection would look
// like a node that is down. The gRPC server never sees the connection. tell hears of a client that makes a call,
// and so of no probe that only connects. c must have a deadline.
func refusePlain(c net.Conn, hints *proxyhint.Log, tell func(peer net.Addr, agent string)) {
	in := io.LimitReader(c, maxRefusedBytes)
	framer := http2.NewFramer(c, in)
	framer.SetMaxReadFrameSize(maxHeaders)
	framer.MaxHeaderListSize = maxHeaders
	framer.ReadMetaHeaders = hpack.NewDecoder(defaultHeaderTable, nil)
	// The connection ends either way, and after a failed write the next read fails too.
	_ = framer.WriteSettings()
	if !readPreface(c, in, hints) {
		return
	}
	call := awaitCall(framer)
	if call == nil {
		return
	}
	if tell != nil {
		tell(c.RemoteAddr(), agentOf(call))
	}
	_ = framer.WriteHeaders(http2.HeadersFrameParam{StreamID: call.StreamID, BlockFragment: refusalHeaders(), EndStream: true, EndHeaders: true})
	_ = framer.WriteGoAway(call.StreamID, http2.ErrCodeNo, []byte(requiresTLS))
	_ = c.SetReadDeadline(time.Now().Add(refusalLinger))
	_, _ = io.Copy(io.Discard, in)
}

// readPreface reports whether the client speaks HTTP/2. It also looks for the PROXY protocol, which comes before TLS.
func readPreface(c net.Conn, in io.Reader, hints *proxyhint.Log) bool {
	opening := hints.GRPCOpening()
	var preface [len(http2.ClientPreface)]byte
	for read := 0; read < len(preface); {
		n, err := in.Read(preface[read:])
		opening.Saw(c, preface[read:read+n])
		read += n
		isOther := read >= proxyhint.ProxyHeaderSize && string(preface[:read]) != http2.ClientPreface[:read]
		if err != nil || isOther {
			return false
		}
	}
	return true
}

// awaitCall returns nil if the connection ends first.
func awaitCall(framer *http2.Framer) *http2.MetaHeadersFrame {
	for {
		frame, err := framer.ReadFrame()
		if err != nil {
			return nil
		}
		switch frame := frame.(type) {
		case *http2.MetaHeadersFrame:
			return frame
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				_ = framer.WriteSettingsAck()
			}
		}
	}
}

func agentOf(call *http2.MetaHeadersFrame) string {
	for _, field := range call.RegularFields() {
		if field.Name == "user-agent" {
			return field.Value
		}
	}
	return ""
}

func refusalHeaders() []byte {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for _, field := range []hpack.HeaderField{
		{Name: ":status", Value: "200"},
		{Name: "content-type", Value: "application/grpc"},
		{Name: "grpc-status", Value: strconv.Itoa(int(codes.Unavailable))},
		{Name: "grpc-message", Value: requiresTLS},
	} {
		field.Sensitive = true        // which keeps it out of a table that the client may have turned off
		_ = encoder.WriteField(field) // a Buffer takes all
	}
	return block.Bytes()
}
