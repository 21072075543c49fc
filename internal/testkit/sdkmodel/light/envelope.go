package light

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// The protocol's two methods, and the fields of its Payload. Shared code cannot import internal/grpcapi/payload, which is
// the node's side of them.
const (
	methodRequest, methodStream = "/Request/request", "/BiRequestStream/requestBiStream"

	fieldMetadata, fieldBody protowire.Number = 2, 3
	fieldType, fieldClientIP protowire.Number = 3, 8 // of the metadata
	fieldHeaders             protowire.Number = 7    // of the metadata
	fieldKey, fieldValue     protowire.Number = 1, 2 // of a header; the body has a value too
)

var errNoPayload = errors.New("the message is no payload")

// envelope is a Payload: the name of a message's class, and its JSON.
type envelope struct {
	Type string
	Body []byte
}

func (e envelope) appendTo(b []byte, clientIP, token string) []byte {
	metadata := appendField(appendField(make([]byte, 0, 64), fieldType, []byte(e.Type)), fieldClientIP, []byte(clientIP))
	if token != "" {
		metadata = appendField(metadata, fieldHeaders, appendField(appendField(nil, fieldKey, []byte("accessToken")), fieldValue, []byte(token)))
	}
	b = protowire.AppendTag(appendField(b, fieldMetadata, metadata), fieldBody, protowire.BytesType)
	b = protowire.AppendVarint(b, uint64(protowire.SizeTag(fieldValue)+protowire.SizeBytes(len(e.Body))))
	return appendField(b, fieldValue, e.Body)
}

func appendField(b []byte, number protowire.Number, value []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(b, number, protowire.BytesType), value)
}

// parse returns an envelope whose Body is a part of message.
func parse(message []byte) (envelope, error) {
	e := envelope{string(field(field(message, fieldMetadata), fieldType)), field(field(message, fieldBody), fieldValue)}
	if e.Type == "" {
		return e, errNoPayload
	}
	return e, nil
}

// field is the value of a length-delimited field, nil if it is absent or the message is damaged.
func field(message []byte, want protowire.Number) []byte {
	for {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			return nil
		}
		if number == want && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(message[protowire.SizeTag(number):])
			return value
		}
		message = message[size:]
	}
}
