package codec_test

import (
	"bytes"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/config"
)

func TestUnpack_ResolvesOnlyEarlierContentsOfTheKey(t *testing.T) {
	record := func(dataID string, revision uint64) []byte {
		return codec.AppendConfigVersion(nil, config.NewKey("", "g", dataID), &config.Version{Revision: revision, Value: config.Value{Content: "text"}})
	}
	p := codec.Packer{Level: codec.Level}
	first, second := p.Pack(record("a", 3)), p.Pack(record("a", 4))
	stored, err := byProtoFile(t, "rollcall.snapshot.v1.Record", second)
	if err != nil {
		t.Fatal(err)
	}
	version := field(stored, "config_version").Message()
	if field(version, "content_of").Uint() != 3 || field(version, "content").String() != "" {
		t.Fatalf("stored %v", stored)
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
