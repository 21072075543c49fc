package gate

import "encoding/binary"

// HTTP/2 framing, from RFC 9113.
const (
	prefaceSize = 24
	headerSize  = 9

	frameData    = 0
	frameHeaders = 1
	frameReset   = 3
	frameGoAway  = 7

	flagEndStream = 1
	flagPadded    = 8
)

// grpcPrefix is the compression flag and the length in front of a gRPC message.
const grpcPrefix = 5

// event is a Nacos message, the end of a stream, or the end of the connection (stream 0).
type event struct {
	stream uint32
	end    bool
	kind   string // the message's type
	body   []byte // its JSON
}

// decoder reads one direction of a plain-text gRPC connection.
type decoder struct {
	skip    int // bytes of the client's preface that are still to come
	pending []byte
	streams map[uint32][]byte // incomplete messages
}

func newDecoder(from Side) *decoder {
	d := &decoder{streams: map[uint32][]byte{}}
	if from == Client {
		d.skip = prefaceSize
	}
	return d
}

// feed takes the next bytes and returns the events that they complete.
func (d *decoder) feed(chunk []byte) (events []event) {
	skipped := min(d.skip, len(chunk))
	d.skip -= skipped
	d.pending = append(d.pending, chunk[skipped:]...)
	for len(d.pending) >= headerSize {
		size := headerSize + int(binary.BigEndian.Uint32(d.pending)>>8)
		if len(d.pending) < size {
			break
		}
		events = append(events, d.frame(d.pending[:size])...)
		d.pending = d.pending[size:]
	}
	return events
}

func (d *decoder) frame(f []byte) (events []event) {
	kind, flags, stream, payload := f[3], f[4], binary.BigEndian.Uint32(f[5:]), f[headerSize:]
	if kind == frameData {
		if flags&flagPadded != 0 && len(payload) > 0 {
			payload = payload[1:max(1, len(payload)-int(payload[0]))]
		}
		events = d.messages(stream, payload)
	}
	if kind == frameGoAway || kind == frameReset || kind <= frameHeaders && flags&flagEndStream != 0 {
		delete(d.streams, stream)
		events = append(events, event{stream: stream, end: true})
	}
	return events
}

// messages decodes Payload{metadata = 2 {type = 3}, body = 3 {value = 2}}.
func (d *decoder) messages(stream uint32, data []byte) (events []event) {
	data = append(d.streams[stream], data...)
	for len(data) >= grpcPrefix {
		size := grpcPrefix + int(binary.BigEndian.Uint32(data[1:]))
		if len(data) < size {
			break
		}
		m := data[grpcPrefix:size]
		events = append(events, event{stream: stream, kind: string(field(field(m, 2), 3)), body: field(field(m, 3), 2)})
		data = data[size:]
	}
	d.streams[stream] = data
	return events
}

// field returns a field of a protobuf message whose fields are all length-delimited, as Payload's are.
func field(message []byte, number uint64) []byte {
	for {
		tag, n := binary.Uvarint(message)
		if n <= 0 {
			return nil
		}
		size, m := binary.Uvarint(message[n:])
		if m <= 0 || size > uint64(len(message)-n-m) {
			return nil
		}
		message = message[n+m:]
		if tag>>3 == number {
			return message[:size]
		}
		message = message[size:]
	}
}
