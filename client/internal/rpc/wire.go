package rpc

import (
	"google.golang.org/protobuf/encoding/protowire"
)

// Field numbers of Nacos' protobuf messages Payload and Metadata, and of map entries and Any.
const (
	payloadMetadata = 2
	payloadBody     = 3
	metadataType    = 3
	metadataHeaders = 7
	metadataIP      = 8
	entryKey        = 1
	entryValue      = 2
	anyValue        = 2
)

// envelope is a Payload: a JSON body and the name of its type. Only clients send ip and headers.
type envelope struct {
	kind, ip string
	headers  map[string]string
	body     []byte
}

// codec encodes *envelope by hand and is passed to each connection. Generated types would register
// the global name "Payload", and a program that also links nacos-sdk-go would panic at its start.
type codec struct{}

// Name is the content subtype that servers expect.
func (codec) Name() string { return "proto" }

// Marshal encodes an *envelope.
func (codec) Marshal(v any) ([]byte, error) {
	e := v.(*envelope)
	meta := appendField(appendField(nil, metadataType, e.kind), metadataIP, e.ip)
	for key, value := range e.headers {
		meta = appendField(meta, metadataHeaders, appendField(appendField(nil, entryKey, key), entryValue, value))
	}
	return appendField(appendField(nil, payloadMetadata, meta), payloadBody, appendField(nil, anyValue, e.body)), nil
}

// Unmarshal decodes the type and the body into an *envelope.
func (codec) Unmarshal(data []byte, v any) error {
	kind, err := field(data, payloadMetadata, metadataType)
	if err != nil {
		return err
	}
	body, err := field(data, payloadBody, anyValue)
	*v.(*envelope) = envelope{kind: string(kind), body: body}
	return err
}

func appendField[T string | []byte](b []byte, number protowire.Number, value T) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), []byte(value))
}

// field returns the bytes at a path of field numbers, nil when they are absent.
func field(message []byte, path ...protowire.Number) ([]byte, error) {
	if len(path) == 0 {
		return message, nil
	}
	for len(message) > 0 {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return nil, protowire.ParseError(size)
		}
		if number == path[0] && kind == protowire.BytesType {
			_, _, tag := protowire.ConsumeTag(message)
			value, _ := protowire.ConsumeBytes(message[tag:]) // ConsumeField has checked it
			return field(value, path[1:]...)
		}
		message = message[size:]
	}
	return nil, nil
}
