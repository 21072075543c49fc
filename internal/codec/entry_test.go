package codec_test

import (
	"bytes"
	"encoding/hex"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// entryFiles are the golden files of entries, each of all samples that a feature level
// added. A file that was released is never rewritten.
var entryFiles = map[uint32]string{
	1: "entry-v1.hex", command.LevelSessions: "entry-v1-level2.hex", command.LevelClaims: "entry-v1-level5.hex",
	command.LevelRestore: "entry-v1-level6.hex", command.LevelQuotas: "entry-v1-level7.hex",
	command.LevelConfigs: "entry-v1-level8.hex", command.LevelLiveClients: "entry-v1-level9.hex",
	command.LevelHistory: "entry-v1-level10.hex", command.LevelAdmins: "entry-v1-level11.hex",
	command.LevelSignIn: "entry-v1-level12.hex", command.LevelPublishBatch: "entry-v1-level13.hex",
	command.LevelLastingEdits: "entry-v1-level14.hex",
	command.LevelOutages:      "entry-v1-level15.hex",
	command.LevelMinimums:     "entry-v1-level16.hex",
	command.LevelAttempts:     "entry-v1-level17.hex",

	command.LevelStandingDrains: "entry-v1-level18.hex",
	command.LevelFallbacks:      "entry-v1-level19.hex",
	command.LevelCalls:          "entry-v1-level21.hex",
	command.LevelKeptMirrors:    "entry-v1-level22.hex",
	command.LevelKeyRotation:    "entry-v1-level23.hex",
	command.LevelDiscards:       "entry-v1-level24.hex",
	command.LevelAuthMode:       "entry-v1-level25.hex",
	command.LevelHostDrains:     "entry-v1-level26.hex",

	command.LevelNamespaceAccess: "entry-v1-level27.hex",
	command.LevelReasons:         "entry-v1-level28.hex",
}

// sampleEntry is an entry of the samples of one level, of all with level 0.
func sampleEntry(t testing.TB, level uint32) (command.Entry, []byte) {
	t.Helper()
	want := command.Entry{Node: "n1", Term: 7, Time: 1_800_000_000_123}
	var encoded [][]byte
	names := make([]string, 0, len(samples))
	for name := range samples {
		needs := command.LevelOf(samples[name])
		if command.Version(samples[name]) == 2 {
			needs = max(needs, command.LevelClaims)
		}
		if c, is := samples[name].(command.Evolving); is && c.Extended() {
			needs = max(needs, command.LevelHistory)
		}
		if !reflect.DeepEqual(command.AtLevel(samples[name], command.LevelPublishBatch), samples[name]) {
			needs = command.LevelLastingEdits
		}
		if !reflect.DeepEqual(command.AtLevel(samples[name], command.LevelCalls-1), samples[name]) {
			needs = command.LevelCalls
		}
		if !reflect.DeepEqual(command.AtLevel(samples[name], command.LevelNamespaceAccess-1), samples[name]) {
			needs = command.LevelNamespaceAccess
		}
		needs = max(needs, command.LevelOf(samples[name]))
		if level == 0 || needs == level {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range names {
		want.Commands = append(want.Commands, samples[name])
		encoded = append(encoded, encode(t, samples[name]))
	}
	return want, codec.PackEntry(want.Node, want.Term, want.Time, encoded)
}

func TestEntry_Golden(t *testing.T) {
	for level, name := range entryFiles {
		want, packed := sampleEntry(t, level)
		path := filepath.Join("testdata", name)
		if *update {
			if err := os.WriteFile(path, []byte(hex.EncodeToString(packed)+"\n"), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		golden, err := hex.DecodeString(strings.TrimSpace(string(text)))
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Equal(packed, golden) {
			t.Errorf("packed as %x, want %x", packed, golden)
		}
		got, err := codec.DecodeEntry(golden)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("decoded as %+v, %v, want %+v", got, err, want)
		}
	}
}

func TestEntry_AgreesWithTheProtoFile(t *testing.T) {
	_, packed := sampleEntry(t, 0)
	m, err := byProtoFile(t, "rollcall.log.v1.Entry", packed)
	if err != nil {
		t.Fatal(err)
	}
	if field(m, "commands").List().Len() != len(samples) {
		t.Errorf("commands missing in %v", m)
	}
}

func TestDecodeEntry_Refusals(t *testing.T) {
	_, packed := sampleEntry(t, 0)
	for name, tc := range map[string]struct {
		b    []byte
		want string
	}{
		"empty":            {nil, "version 0"},
		"newer frame":      {[]byte{0x08, 2}, "version 2"},
		"unknown field":    {[]byte{0x08, 1, 0x30, 1}, "field 6"},
		"cut off":          {packed[:len(packed)-1], "announced"},
		"trailing":         {append(slices.Clone(packed), 0), "unknown field"},
		"unknown command":  {codec.PackEntry("n", 1, 1, [][]byte{{0x08, 1, 0xa2, 6, 0}}), "unknown kind"},
		"field in command": {codec.PackEntry("n", 1, 1, [][]byte{{0x08, 1, 0xc2, 1, 2, 0x18, 1}}), "no_op, field 3"},
	} {
		if _, err := codec.DecodeEntry(tc.b); err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want an error with %q", name, err, tc.want)
		}
	}
}

// What a decoder allocates is bounded by the size of its input, whatever lengths and
// counts the input claims.
func TestDecodeEntry_BoundedAllocation(t *testing.T) {
	hostile := append([]byte{0x08, 1}, bytes.Repeat([]byte{0x2a, 0}, 1000)...)
	result := testing.Benchmark(func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			if _, err := codec.DecodeEntry(hostile); err == nil {
				b.Fatal("decoded")
			}
		}
	})
	if got, limit := result.AllocedBytesPerOp(), int64(64*len(hostile)); got > limit {
		t.Errorf("%d bytes allocated for an input of %d, limit %d", got, len(hostile), limit)
	}
}

func FuzzDecodeEntry(f *testing.F) {
	_, packed := sampleEntry(f, 0)
	f.Add(packed)
	f.Add(codec.PackEntry("", 0, -1, nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		entry, err := codec.DecodeEntry(b)
		if err != nil {
			return
		}
		var commands [][]byte
		for _, c := range entry.Commands {
			commands = append(commands, encode(t, c))
		}
		if again := codec.PackEntry(entry.Node, entry.Term, entry.Time, commands); !bytes.Equal(again, b) {
			t.Fatalf("%x is packed again as %x", b, again)
		}
	})
}
