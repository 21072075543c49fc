package input

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

func inUTF16(order binary.AppendByteOrder, text string) string {
	var raw []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return string(raw)
}

// saved returns text as editors save it.
func saved(text string) []string {
	crlf := strings.ReplaceAll(text, "\n", "\r\n")
	return []string{text, crlf, Mark + text, Mark + crlf, inUTF16(binary.LittleEndian, Mark+crlf), inUTF16(binary.BigEndian, Mark+text)}
}

func TestText_EverySavedFormGivesTheSameText(t *testing.T) {
	const want = "a: 生产 😀\nb\n"
	for _, raw := range append(saved(want), inUTF16(binary.BigEndian, Mark+"a: 生产 😀\rb\r"), "a: 生产 😀\rb\r", "a: 生产 😀\n"+Mark+"b\n") {
		if got, err := Text([]byte(raw)); string(got) != want || err != nil {
			t.Errorf("%q gives %q, %v", raw, got, err)
		}
	}
}

func TestText_UTF8KeepsAReplacementCharacter(t *testing.T) {
	want := strings.Repeat("a\ufffd", 5000)
	for _, raw := range []string{want, Mark + want} {
		if got, err := Text([]byte(raw)); string(got) != want || err != nil {
			t.Errorf("%.20q gives %.20q, %v", raw, got, err)
		}
	}
}

func TestText_OtherEncodingsAreRefusedByName(t *testing.T) {
	for raw, says := range map[string]string{
		"a\r\nb: \xc9\xfa\xb2\xfa\n":    "line 2: is not UTF-8",
		"\xff\xfe\x00\x00a\x00\x00\x00": "UTF-32",
		"a\x00:\x00":                    "UTF-16 without a byte order mark",
		"\x00a\x00:":                    "UTF-16 without a byte order mark",
		Mark + "gr\xfcn":                "line 1: is not UTF-8",
		"\xff\xfea\x00b":                "damaged UTF-16",
		"\xff\xfe\x3d\xd8a\x00":         "damaged UTF-16",
		"\xff\xfe\x3d\xd8":              "damaged UTF-16",
	} {
		if _, err := Text([]byte(raw)); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%q: %v, want %q", raw, err, says)
		}
	}
}

func TestLines_ReadsOneLineAtATime(t *testing.T) {
	for _, raw := range saved("ann\n pass 上ਊ \n") {
		var lines Lines
		in := strings.NewReader(raw)
		for _, want := range []string{"ann", " pass 上ਊ ", ""} {
			if got, err := lines.Next(in); got != want || err != nil {
				t.Errorf("%q gives %q, %v, want %q", raw, got, err, want)
			}
		}
	}
	for _, raw := range []string{"gr\xfcn\n", "a\x00\n\x00", "\xff\xfe\x3d\xd8a\x00\n\x00", strings.Repeat("x", maxLine+1)} {
		if _, err := new(Lines).Next(strings.NewReader(raw)); !errors.Is(err, ErrLine) {
			t.Errorf("%.10q: %v", raw, err)
		}
	}
}

// At a terminal, a read beyond the line would block.
func TestLines_ReadsNothingBeyondAShortLine(t *testing.T) {
	for _, line := range []string{"\n", "y\n", "y\r\n", "\xff\xfey\x00\n\x00"} {
		in := strings.NewReader(line + "rest")
		if _, err := new(Lines).Next(in); err != nil || in.Len() != len("rest") {
			t.Errorf("%q: %d bytes are left, %v", line, in.Len(), err)
		}
	}
}

func reads[T comparable](t *testing.T, read func(string) (T, error), good map[string]T, bad ...string) {
	t.Helper()
	for text, want := range good {
		if got, err := read(text); got != want || err != nil {
			t.Errorf("%q gives %v, %v, want %v", text, got, err, want)
		}
	}
	for _, text := range bad {
		if got, err := read(text); err == nil {
			t.Errorf("%q gives %v, want an error", text, got)
		}
	}
}

func TestValues(t *testing.T) {
	const day = 24 * time.Hour
	reads(t, Bool, map[string]bool{"Yes": true, "on\r": true, `"TRUE"`: true, "t": true, "1": true, "false": false, "off": false, "no": false, "0": false}, "", "2", "maybe")
	reads(t, Integer, map[string]string{"010": "10", "0": "0", "-08": "-8", "0x10": "16", "30_000": "30000", "3.0": "3", "1e3": "1000", "0x1f": "31",
		" 18446744073709551615\n": "18446744073709551615"}, "", "1.5", "1,500", "1 000", "three")
	reads(t, Number, map[string]float64{"1e2": 100, "010": 10, ".5": 0.5, "0o17": 15}, "", "0,5", "NaN", "inf", "50%")
	reads(t, Duration, map[string]time.Duration{"90s": 90 * time.Second, "1h 30m": 90 * time.Minute, "1d12h": 36 * time.Hour, "7d": 7 * day, "1.5d": 36 * time.Hour, "-1d12h": -36 * time.Hour, "1h 30 m\r": 90 * time.Minute, "0": 0},
		"", "30", "1 5s", "1M", "1d0", "d", "1d-1h", "999999d")
	reads(t, func(text string) (int64, error) { at, err := Time(text); return at.Unix(), err },
		map[string]int64{"1970-01-01T08:01:00+08:00": 60, "1970-01-01T00:01:00Z": 60, "1970-01-01 08:01 +08:00": 60,
			"1970-01-01 00:01z": 60, "1970-01-01 08:01:00 +0800": 60}, "2030-01-02", "2030-01-02 10:00:00")
}

func TestLists_NoItemIsDropped(t *testing.T) {
	want := []string{"a:1", "b:1", "c:1"}
	for _, text := range []string{"a:1,b:1,c:1", " a:1, b:1 ,, c:1,", "a:1\r\nb:1,\n\nc:1\n", `"a:1", "b:1",c:1`} {
		if !slices.Equal(List(text), want) || !slices.Equal(Addresses(text), want) {
			t.Errorf("%q gives %q and %q", text, List(text), Addresses(text))
		}
	}
	if got := Addresses("a:1 b:1;c:1"); !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	if got := List(`my space,"a,b"`); !slices.Equal(got, []string{"my space", "a,b"}) {
		t.Errorf("%q", got)
	}
}

func TestPath_ExpandsUnlessTheTypedNameExists(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("HOME", "/home/ann")
	t.Setenv("UNSET", "")
	if err := os.MkdirAll(filepath.Join("~", "old"), 0o700); err != nil {
		t.Fatal(err)
	}
	reads(t, Path, map[string]string{"~/rc": "/home/ann/rc", "${HOME}/rc": "/home/ann/rc", "$HOME/rc": "/home/ann/rc", "data\r": "data",
		`"my data" `: "my data", "a$b/~": "a$b/~", "": "", "~/old": "~/old"}, "${UNSET}/rc", "~bob/rc")
}
