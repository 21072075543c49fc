package wire

import (
	"errors"

	"google.golang.org/protobuf/encoding/protowire"
)

// Numbers of the fields of Payload and Metadata, as in package payload.
const fieldMetadata, fieldBody, fieldType, fieldHeaders protowire.Number = 2, 3, 3, 7

// Groups would be skipped by recursion, at a hundred bytes of stack for each byte.
var errGroup = errors.New("the message has a protobuf group, which proto3 does not know")

// outline is what the cost of parsing a payload depends on.
type outline struct {
	kind              []byte
	metadata, headers int
}

// outlineOf reads a message, or as much as there is of it, without allocating. Whether it is well-formed
// is for payload.Parse to say.
func outlineOf(b []byte) (o outline, err error) {
	err = fields(b, func(number protowire.Number, value []byte, _ bool) error {
		metadata := number == fieldMetadata
		if metadata {
			o.metadata += len(value)
		}
		if !metadata && number != fieldBody {
			return nil
		}
		return fields(value, func(number protowire.Number, value []byte, whole bool) error {
			if metadata && number == fieldType && whole {
				o.kind = value
			} else if metadata && number == fieldHeaders {
				o.headers++
				return fields(value, func(protowire.Number, []byte, bool) error { return nil })
			}
			return nil
		})
	})
	return o, err
}

// typeOf is the type of a message that begins with head, "" if that does not tell.
func typeOf(head []byte) string {
	o, _ := outlineOf(head[:min(len(head), Small)]) // an error is reported when all of it is read
	return string(o.kind)
}

// fields calls take for each length-delimited field; the last may be cut short.
func fields(b []byte, take func(number protowire.Number, value []byte, whole bool) error) error {
	for len(b) > 0 {
		number, kind, n := protowire.ConsumeTag(b)
		if n < 0 {
			return nil
		}
		if b = b[n:]; kind == protowire.StartGroupType {
			return errGroup
		}
		if kind != protowire.BytesType {
			if n = protowire.ConsumeFieldValue(number, kind, b); n < 0 {
				return nil
			}
			b = b[n:]
			continue
		}
		length, n := protowire.ConsumeVarint(b)
		if n < 0 {
			return nil
		}
		value := b[n:][:min(length, uint64(len(b)-n))]
		if err := take(number, value, uint64(len(value)) == length); err != nil {
			return err
		}
		b = b[n+len(value):]
	}
	return nil
}
