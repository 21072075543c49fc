// Package payload is the envelope of the Nacos 2.x gRPC protocol: one protobuf message,
// Payload, that names the type of its JSON body, and the two services that carry it.
//
// The wire form is written by hand. Generated code would register the root names Payload
// and Metadata with protobuf, and a process that also links another Nacos client's
// generated code would panic at its start. The package owns no goroutine and no state.
package payload

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// Numbers of the fields that are used, as in Nacos' nacos_grpc_service.proto.
const (
	fieldMetadata protowire.Number = 2 // of Payload
	fieldBody     protowire.Number = 3
	fieldType     protowire.Number = 3 // of Metadata
	fieldHeaders  protowire.Number = 7
	fieldClientIP protowire.Number = 8
	fieldKey      protowire.Number = 1 // of an entry of headers
	fieldValue    protowire.Number = 2 // of an entry, and of google.protobuf.Any
)

// Payload is one message in either direction.
type Payload struct {
	// Type is the simple name of the message's class; it alone says what Body is.
	Type string
	// Headers carry tokens and the application's name; answers have none.
	Headers map[string]string
	// ClientIP is what the client takes for its address. Nothing is decided by it.
	ClientIP string
	// Body is JSON.
	Body []byte
	// More follows Body in what is sent: buffers that several messages share and nobody
	// modifies. It is empty in what was received.
	More [][]byte

	gzipped bool // Body and More are the wire form in gzip; see Gzipped
}

// errTruncated says that a message ends in the middle of a field.
var errTruncated = errors.New("payload: message is cut short")

// maxMetadata bounds type, headers and client address together, in bytes.
const maxMetadata = 64 << 10

var errMetadata = errors.New("payload: type and headers exceed 64 KiB")

// size is the number of bytes of the JSON.
func (p *Payload) size() int {
	n := len(p.Body)
	for _, part := range p.More {
		n += len(part)
	}
	return n
}

// head is the wire form of a payload up to and including Body; what More holds follows it.
func (p *Payload) head() []byte {
	if p.gzipped {
		return p.Body[:len(p.Body):len(p.Body)]
	}
	meta := p.metadata()
	json := p.size()
	anySize := protowire.SizeTag(fieldValue) + protowire.SizeBytes(json)
	b := make([]byte, 0, len(meta)+len(p.Body)+32)
	b = protowire.AppendTag(b, fieldMetadata, protowire.BytesType)
	b = protowire.AppendBytes(b, meta)
	b = protowire.AppendTag(b, fieldBody, protowire.BytesType)
	b = protowire.AppendVarint(b, uint64(anySize))
	b = protowire.AppendTag(b, fieldValue, protowire.BytesType)
	b = protowire.AppendVarint(b, uint64(json))
	return append(b, p.Body...)
}

func (p *Payload) metadata() []byte {
	b := make([]byte, 0, len(p.Type)+len(p.ClientIP)+16)
	b = appendText(b, fieldType, p.Type)
	for k, v := range p.Headers {
		var entry []byte
		entry = appendText(entry, fieldKey, k)
		entry = appendText(entry, fieldValue, v)
		b = protowire.AppendTag(b, fieldHeaders, protowire.BytesType)
		b = protowire.AppendBytes(b, entry)
	}
	return appendText(b, fieldClientIP, p.ClientIP)
}

func appendText(b []byte, number protowire.Number, text string) []byte {
	if text == "" {
		return b
	}
	b = protowire.AppendTag(b, number, protowire.BytesType)
	return protowire.AppendString(b, text)
}

// Append appends the wire form of p to b.
func (p *Payload) Append(b []byte) []byte {
	b = append(b, p.head()...)
	for _, part := range p.More {
		b = append(b, part...)
	}
	return b
}

// Parse reads a payload in its wire form. Body is a part of b. Fields that are not known
// are skipped, of one that is repeated the last counts, as protobuf asks. The error says
// that b is no protobuf message, or has more than 64 KiB of metadata.
func Parse(b []byte) (*Payload, error) {
	p, metadata := new(Payload), 0
	err := fields(b, func(number protowire.Number, value []byte) error {
		switch number {
		case fieldMetadata:
			if metadata += len(value); metadata > maxMetadata {
				return errMetadata
			}
			return p.parseMetadata(value)
		case fieldBody:
			return fields(value, func(number protowire.Number, value []byte) error {
				if number == fieldValue {
					p.Body = value
				}
				return nil
			})
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return p, nil
}

func (p *Payload) parseMetadata(b []byte) error {
	return fields(b, func(number protowire.Number, value []byte) error {
		switch number {
		case fieldType:
			p.Type = string(value)
		case fieldClientIP:
			p.ClientIP = string(value)
		case fieldHeaders:
			return p.parseHeader(value)
		}
		return nil
	})
}

func (p *Payload) parseHeader(b []byte) error {
	var key, text string
	err := fields(b, func(number protowire.Number, value []byte) error {
		switch number {
		case fieldKey:
			key = string(value)
		case fieldValue:
			text = string(value)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if p.Headers == nil {
		p.Headers = make(map[string]string)
	}
	p.Headers[key] = text
	return nil
}

// fields calls take for each length-delimited field of a message and skips the others.
func fields(b []byte, take func(number protowire.Number, value []byte) error) error {
	for len(b) > 0 {
		number, kind, n := protowire.ConsumeTag(b)
		if n < 0 {
			return fmt.Errorf("%w: %w", errTruncated, protowire.ParseError(n))
		}
		b = b[n:]
		if kind != protowire.BytesType {
			if n = protowire.ConsumeFieldValue(number, kind, b); n < 0 {
				return fmt.Errorf("%w: %w", errTruncated, protowire.ParseError(n))
			}
			b = b[n:]
			continue
		}
		value, n := protowire.ConsumeBytes(b)
		if n < 0 {
			return fmt.Errorf("%w: %w", errTruncated, protowire.ParseError(n))
		}
		b = b[n:]
		if err := take(number, value); err != nil {
			return err
		}
	}
	return nil
}
