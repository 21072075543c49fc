package codec_test

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
)

func TestUnpack_ResolvesOnlyEarlierContentsOfTheKey(t *testing.T) {
	record := func(dataID string, revision uint64) []byte {
		return codec.AppendConfigVersion(nil, config.NewKey("", "g", dataID), &config.Version{Revision: revision, Value: config.Value{Content: "text"}})
	}
	p := codec.Packer{Level: codec.Level}
	first, second := p.Pack(record("a", 3)), p.Pack(record("a", 4))
	var stored Record
	if err := proto.Unmarshal(second, &stored); err != nil || stored.GetConfigVersion().GetContentOf() != 3 || stored.GetConfigVersion().GetContent() != "" {
		t.Fatalf("stored %v: %v", &stored, err)
	}
	if _, err := codec.DecodeRecord(string(second)); err == nil {
		t.Error("an unresolved reference reads as a deletion")
	}
	for name, before := range map[string][]byte{"its origin": first, "another key": record("b", 3), "another revision": record("a", 2)} {
		u := codec.Unpacker{Level: codec.Level}
		if whole, err := u.Unpack(before); whole != nil || err != nil {
			t.Fatalf("%s: %q, %v", name, whole, err)
		}
		whole, err := u.Unpack(second)
		if valid := name == "its origin"; (err == nil) != valid || valid && !bytes.Equal(whole, record("a", 4)) {
			t.Errorf("after %s: %q, %v", name, whole, err)
		}
	}
}
