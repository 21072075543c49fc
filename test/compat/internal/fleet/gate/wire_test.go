package gate

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"
)

func frame(kind, flags byte, stream uint32, payload []byte) []byte {
	f := binary.BigEndian.AppendUint32(nil, uint32(len(payload))<<8|uint32(kind))
	return append(binary.BigEndian.AppendUint32(append(f, flags), stream), payload...)
}

func nested(number byte, value []byte) []byte {
	return append(binary.AppendUvarint([]byte{number<<3 | 2}, uint64(len(value))), value...)
}

func message(kind, body string) []byte {
	m := slices.Concat(nested(2, slices.Concat(nested(8, []byte("127.0.0.1")), nested(3, []byte(kind)))), nested(3, nested(2, []byte(body))))
	return append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(m))), m...)
}

// connection feeds a recorder one byte at a time.
type connection struct {
	recorder
	decoders map[Side]*decoder
}

func connect() *connection {
	c := &connection{decoders: map[Side]*decoder{Client: newDecoder(Client), Server: newDecoder(Server)}}
	c.send(Client, []byte("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), frame(frameData, 0, 3, message("ConnectionSetupRequest", "{}")))
	return c
}

func (c *connection) send(from Side, parts ...[]byte) {
	for _, b := range slices.Concat(parts...) {
		for _, e := range c.decoders[from].feed([]byte{b}) {
			c.note(from, e, time.Unix(1, 0))
		}
	}
}

func TestRecorder_Requests(t *testing.T) {
	c := connect()
	m := message("InstanceRequest", `{"type":"registerInstance","instance":{"ip":"127.9.0.1","metadata":{"version":"7"}}}`)
	c.send(Client, frame(frameData, 0, 5, m[:20]),
		frame(frameData, flagEndStream, 7, message("SubscribeServiceRequest", "{}")),
		frame(frameData, flagEndStream|flagPadded, 5, slices.Concat([]byte{2}, m[20:], []byte{0, 0})),
		frame(frameData, flagEndStream, 9, message("InstanceRequest", `{"type":"deregisterInstance","instance":{"ip":"127.9.0.1"}}`)))
	l := c.snapshot()
	if len(l.Sent) != 2 || !l.Sent[0].Register || l.Sent[0].IP != "127.9.0.1" || l.Sent[0].Metadata["version"] != "7" || l.Sent[1].Register {
		t.Errorf("sent %+v, want a registration of version 7 and a deregistration", l.Sent)
	}
	if l.Subscribed.IsZero() || l.EndedBy != "" {
		t.Errorf("link %+v, want it subscribed and open", l)
	}
}

func TestRecorder_WhoEndsFirstEndedTheLink(t *testing.T) {
	for name, c := range map[string]struct {
		first, second Side
		sign          []byte
	}{
		"GOAWAY":                   {Server, Client, frame(frameGoAway, 0, 0, make([]byte, 8))},
		"a request to reconnect":   {Server, Client, frame(frameData, 0, 3, message("ConnectResetRequest", "{}"))},
		"trailers of the stream":   {Server, Client, frame(frameHeaders, flagEndStream, 3, nil)},
		"half-close of the stream": {Client, Server, frame(frameData, flagEndStream, 3, nil)},
		"reset of the stream":      {Client, Server, frame(frameReset, 0, 3, make([]byte, 4))},
	} {
		conn := connect()
		conn.send(c.first, c.sign)
		conn.send(c.second, frame(frameGoAway, 0, 0, make([]byte, 8)))
		if got := conn.snapshot().EndedBy; got != c.first {
			t.Errorf("%s: ended by %q, want %q", name, got, c.first)
		}
	}
}
