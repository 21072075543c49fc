package codec_test

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/bufbuild/protocompile"
	"github.com/bufbuild/protocompile/linker"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"
)

var protoFiles = sync.OnceValues(func() (linker.Files, error) {
	compiler := protocompile.Compiler{Resolver: &protocompile.SourceResolver{}}
	return compiler.Compile(context.Background(), "log.proto", "snapshot.proto")
})

// byProtoFile reads bytes as a message of the .proto files. The protobuf library must know every field, and must
// write the same bytes again.
func byProtoFile(t *testing.T, name protoreflect.FullName, b []byte) (protoreflect.Message, error) {
	t.Helper()
	files, err := protoFiles()
	if err != nil {
		t.Fatal(err)
	}
	kind, err := files.AsResolver().FindMessageByName(name)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	m := dynamicpb.NewMessage(kind.Descriptor())
	if err := proto.Unmarshal(b, m); err != nil {
		return m, err
	}
	if unknown(m) {
		return m, fmt.Errorf("unknown fields in %v", m)
	}
	again, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil || !bytes.Equal(again, b) {
		return m, fmt.Errorf("the library writes %x, %v, want %x", again, err, b)
	}
	return m, nil
}

func field(m protoreflect.Message, name protoreflect.Name) protoreflect.Value {
	return m.Get(m.Descriptor().Fields().ByName(name))
}

// unknown tells whether a message or one inside it has fields that its type lacks.
func unknown(m protoreflect.Message) bool {
	found := len(m.GetUnknown()) > 0
	m.Range(func(fd protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case fd.Message() == nil:
		case fd.IsList():
			for i := range v.List().Len() {
				found = found || unknown(v.List().Get(i).Message())
			}
		default:
			found = found || unknown(v.Message())
		}
		return true
	})
	return found
}
