package codec_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func encode(t testing.TB, c command.Command) []byte {
	t.Helper()
	b, err := codec.EncodeCommand(c)
	if err != nil {
		t.Fatalf("encode %T: %v", c, err)
	}
	return b
}

// The files are the format as it was released: a change that breaks one breaks logs.
func TestCommand_Golden(t *testing.T) {
	for name, c := range samples {
		path := filepath.Join("testdata", fmt.Sprint("command-v", command.Version(c)), name+".hex")
		got := hex.EncodeToString(encode(t, c)) + "\n"
		if *update {
			if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got != string(want) {
			t.Errorf("%s: encoded as %s want %s", name, got, want)
		}
		b, err := hex.DecodeString(strings.TrimSpace(string(want)))
		if err != nil {
			t.Fatal(err)
		}
		back, err := codec.DecodeCommand(b)
		if err != nil || !reflect.DeepEqual(back, c) {
			t.Errorf("%s: decoded as %+v, %v, want %+v", name, back, err, c)
		}
	}
}

func TestCommand_AgreesWithTheProtoFile(t *testing.T) {
	for name, c := range samples {
		if _, err := byProtoFile(t, "rollcall.log.v1.Command", encode(t, c)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestCommand_EveryKindHasASample(t *testing.T) {
	seen := map[command.Kind]bool{}
	for _, c := range samples {
		seen[c.CommandKind()] = true
	}
	for k := command.KindRegister; k < command.KindEnd; k++ {
		if seen[k] != (codec.KindName(k) != "") {
			t.Errorf("no sample of kind %d %q", k, codec.KindName(k))
		}
	}
	if name := codec.KindName(command.KindEnd); name != "" {
		t.Errorf("the end of kinds is called %q", name)
	}
}

func TestPackAttempt_WritesWhatEncodeCommandDoes(t *testing.T) {
	for _, size := range []int{0, 100, 20_000} {
		c := command.Deregister{ClientIP: strings.Repeat("a", size)}
		if !bytes.Equal(codec.PackAttempt(1<<63, 7, encode(t, c)), encode(t, command.Attempt{ID: 1 << 63, Term: 7, Command: c})) {
			t.Errorf("the bytes differ for a text of %d", size)
		}
	}
}

func TestEncodeCommand_Refusals(t *testing.T) {
	bad := string([]byte{0xff})
	for name, c := range map[string]command.Command{
		"text":     command.NamespaceDelete{ID: bad},
		"metadata": command.MetadataBatch{Metadata: registry.Metadata{{Key: "b"}, {Key: "a"}}},
		"repeated": command.MetadataBatch{Metadata: registry.Metadata{{Key: "a"}, {Key: "a"}}},
		"envelope": command.IfRevision(command.NoOp{}, 1),
		"attempt":  command.Attempt{Command: samples["attempt"]},
		"kind":     command.Deregister{Kind: 3},
		"code":     command.ClusterUpdate{Cluster: registry.Cluster{Checker: registry.Checker{ExpectedCode: -1}}},
		"size":     command.NamespaceDelete{ID: strings.Repeat("a", codec.MaxCommand)},
	} {
		if b, err := codec.EncodeCommand(c); !errors.Is(err, registry.ErrInvalid) {
			t.Errorf("%s: encoded as %d bytes, %v", name, len(b), err)
		}
	}
	if _, err := codec.EncodeCommand(nil); err == nil {
		t.Error("nil was encoded")
	}
}

func TestDecodeCommand_Refusals(t *testing.T) {
	for name, tc := range map[string]struct{ hex, want string }{
		"empty":              {"", "cut off"},
		"no kind":            {"0801", "cut off"},
		"no version":         {"c20100", "version 0"},
		"new version":        {"0802c20100", "version 2"},
		"field of version 2": {"08012a023801", "fields of version 2"},
		"needless version 2": {"08022a00", "fields of version 1"},
		"empty attempt":      {"0801da0300", "is missing"},
		"nested attempt":     {"0801da03071a050801da0300", "cannot hold"},
		"new kind":           {"0801a20600", "field 100"},
		"session":            {"0801120161c20100", "field 2"},
		"trailing":           {"0801c201001801", "more than one kind"},
		"unknown nested":     {"0801ba010410011801", "field 2"},
		"zero spelled out":   {"0801ba01020800", "not in 1.."},
		"long varint":        {"0801ba0103088100", "shortest"},
		"wrong wire type":    {"0801c0010100", "is not a message"},
		"length beyond":      {"0801ba017f08", "announced"},
		"spec missing":       {"080122030a0161", "is missing"},
		"text is not utf-8":  {"08019a01030a01ff", "UTF-8"},
		"metadata unordered": {"08014210320412001200", "announced"},
		"empty envelope":     {"0801a20200", "is missing"},
		"nested envelope":    {"0801a202070a050801a20200", "cannot hold"},
		"short digest":       {"0801b201050801120101", "16 bytes"},
		"session missing":    {"08018a0200", "SessionInfo"},
	} {
		b, err := hex.DecodeString(tc.hex)
		if err != nil {
			t.Fatal(name, err)
		}
		c, err := codec.DecodeCommand(b)
		var e *codec.Error
		if !errors.As(err, &e) || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: decoded as %+v, %v; want an error with %q", name, c, err, tc.want)
		}
	}
}

func TestCommand_FloatsKeepTheirBits(t *testing.T) {
	for _, w := range []float64{math.Inf(1), math.Copysign(0, -1), math.NaN(), math.SmallestNonzeroFloat64} {
		c, err := codec.DecodeCommand(encode(t, command.Register{Spec: registry.Spec{Weight: w}}))
		if err != nil {
			t.Fatal(err)
		}
		if got := c.(command.Register).Spec.Weight; math.Float64bits(got) != math.Float64bits(w) {
			t.Errorf("weight %v came back as %v", w, got)
		}
	}
}

func FuzzDecodeCommand(f *testing.F) {
	for _, c := range samples {
		f.Add(encode(f, c))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		c, err := codec.DecodeCommand(b)
		if err != nil {
			return
		}
		if len(b) > codec.MaxCommand {
			return
		}
		if again := encode(t, c); !bytes.Equal(again, b) {
			t.Fatalf("%x decodes to %+v, which encodes as %x", b, c, again)
		}
	})
}

func TestCommand_Allocations(t *testing.T) {
	c := samples["register"]
	b := encode(t, c)
	if got := testing.AllocsPerRun(100, func() { _, _ = codec.EncodeCommand(c) }); got > 1 {
		t.Errorf("encoding a registration: %v allocations, want 1", got)
	}
	// One copy of the text, the metadata, the spec of the command and its interface.
	if got := testing.AllocsPerRun(100, func() { _, _ = codec.DecodeCommand(b) }); got > 4 {
		t.Errorf("decoding a registration: %v allocations, want at most 4", got)
	}
}
