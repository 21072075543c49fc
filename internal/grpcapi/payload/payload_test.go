package payload

import (
	"bytes"
	"encoding/hex"
	"maps"
	"testing"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
)

// The bytes that a generated message of nacos_grpc_service.proto gives, worked out by hand.
const known = "12" + "1e" + // metadata
	"1a0b" + "5265717565737454797065" + // 3: RequestType
	"3a06" + "0a016b" + "120176" + // 7: k -> v
	"4207" + "312e322e332e34" + // 8: 1.2.3.4
	"1a" + "04" + "1202" + "7b7d" // body: Any{value: {}}

func TestPayload_HasTheBytesOfTheProtoFile(t *testing.T) {
	p := &Payload{Type: "RequestType", Headers: map[string]string{"k": "v"}, ClientIP: "1.2.3.4", Body: []byte("{}")}
	if got := hex.EncodeToString(p.Append(nil)); got != known {
		t.Errorf("%s\nnot %s", got, known)
	}
	b, err := hex.DecodeString(known)
	if err != nil {
		t.Fatal(err)
	}
	got, err := Parse(b)
	if err != nil || got.Type != p.Type || got.ClientIP != p.ClientIP || !maps.Equal(got.Headers, p.Headers) || string(got.Body) != "{}" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestPayload_SharedPartsFollowTheBody(t *testing.T) {
	p := &Payload{Type: "T", Body: []byte(`{"a":`), More: [][]byte{[]byte("[1]"), nil, []byte("}")}}
	got, err := Parse(p.Append(nil))
	if err != nil || string(got.Body) != `{"a":[1]}` {
		t.Errorf("%+v, %v", got, err)
	}
	sent, err := Codec{}.Marshal(p)
	if err != nil || !bytes.Equal(sent.Materialize(), p.Append(nil)) {
		t.Errorf("%v, %v", sent, err)
	}
	if &sent[1].ReadOnlyData()[0] != &p.More[0][0] {
		t.Error("a shared part was copied")
	}
}

func TestPayload_UnknownFieldsAreSkippedAndTypeURLsIgnored(t *testing.T) {
	p := &Payload{Type: "T", Body: []byte("{}")}
	b := append([]byte{0x08, 0x01, 0x21, 1, 2, 3, 4, 5, 6, 7, 8, 0x2a, 0x01, 'x'}, p.Append(nil)...)
	b = append(b, 0x1a, 0x06, 0x0a, 0x01, 'u', 0x12, 0x01, '1') // a later body with a type_url
	if got, err := Parse(b); err != nil || got.Type != "T" || string(got.Body) != "1" {
		t.Errorf("%+v, %v", got, err)
	}
}

// Generated code of another Nacos client, linked into the same binary, registers these.
func TestPayload_RegistersNoNames(t *testing.T) {
	for _, name := range []protoreflect.FullName{"Payload", "Metadata", "Request", "BiRequestStream"} {
		if d, err := protoregistry.GlobalFiles.FindDescriptorByName(name); err == nil {
			t.Errorf("%s is registered by %s", name, d.ParentFile().Path())
		}
	}
}

func TestCodec_RefusesWhatIsNoPayload(t *testing.T) {
	if _, err := (Codec{}).Marshal("x"); err == nil {
		t.Error("encoded")
	}
	if err := (Codec{}).Unmarshal(nil, "x"); err == nil {
		t.Error("decoded")
	}
	if err := (Codec{}).Unmarshal(mem.BufferSlice{mem.SliceBuffer{0x12, 0x7f}}, new(Payload)); err == nil {
		t.Error("half a message decoded")
	}
}

func FuzzParse(f *testing.F) {
	b, _ := hex.DecodeString(known)
	f.Add(b)
	f.Add([]byte{0x12, 0xff})
	f.Fuzz(func(t *testing.T, b []byte) {
		p, err := Parse(b)
		if err != nil {
			return
		}
		again, err := Parse(p.Append(nil))
		if err != nil || again.Type != p.Type || !bytes.Equal(again.Body, p.Body) || !maps.Equal(again.Headers, p.Headers) {
			t.Errorf("%+v became %+v, %v", p, again, err)
		}
	})
}
