package powercut

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestCuts_YieldWhatPOSIXAllows(t *testing.T) {
	two := func(letter string) string { return strings.Repeat(letter, 2*sector) }
	sync := func(path string) Op { return Op{Kind: Sync, Path: path} }
	durable := []Op{{Kind: Create, Path: "f"}, {Kind: Append, Path: "f", Data: two("a")}, sync("f"), sync(".")}
	overwrite, rename := Op{Kind: Write, Path: "f", Data: two("b")}, Op{Kind: Rename, Path: "g", To: "f"}
	create, fill := Op{Kind: Create, Path: "g"}, Op{Kind: Append, Path: "g", Data: "c"}
	for name, c := range map[string]struct {
		ops  []Op
		want []string // the first byte of each sector of f
	}{
		"torn write":             {[]Op{overwrite}, []string{"aa", "ab", "ba", "bb"}},
		"synced write":           {[]Op{overwrite, sync("f")}, []string{"bb"}},
		"write during the sync":  {[]Op{overwrite, {Kind: Sync, Path: "f", Overlap: 1}}, []string{"aa", "ab", "ba", "bb"}},
		"truncation":             {[]Op{{Kind: Truncate, Path: "f", Offset: 1}}, []string{"a", "aa"}},
		"removal":                {[]Op{{Kind: Remove, Path: "f"}}, []string{"", "aa"}},
		"rename before the data": {[]Op{create, fill, rename, sync(".")}, []string{"", "\x00", "c"}},
		"unsynced rename":        {[]Op{create, fill, sync("g"), rename}, []string{"aa", "c"}},
		"synced rename":          {[]Op{create, fill, sync("g"), rename, sync(".")}, []string{"c"}},
	} {
		var got []string
		for cut := range Cuts(slices.Concat(durable, c.ops, []Op{{Kind: Output}}), 64) {
			var firsts []byte
			for s := range slices.Chunk([]byte(cut.Image["f"]), sector) {
				firsts = append(firsts, s[0])
			}
			if cut.Outputs == 1 {
				got = append(got, string(firsts))
			}
		}
		slices.Sort(got)
		if got = slices.Compact(got); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestParse_OrdersConcurrentCallsPessimistically(t *testing.T) {
	trace := regexp.MustCompile(`\{.*?\}`).ReplaceAllStringFunc(`1 mkdirat(AT_FDCWD<{/d}>, "{x}", 0700) = -1 EEXIST
1 fsync(3<{/d/f}> <unfinished ...>
2 pwrite64(3<{/d/f}>, "{abc}", 3, 7) = 2
2 write(4<{socket:[1]}>, "{ok}", 2 <unfinished ...>
1 <... fsync resumed>)   = 0
2 <... write resumed>)   = 2
2 fsync(5<{/elsewhere}>) = 0
`, func(s string) string { return strings.ReplaceAll(fmt.Sprintf(" % x", s[1:len(s)-1]), " ", `\x`) })
	want := []Op{
		{Kind: Write, Path: "f", Offset: 7, Data: "ab"}, {Kind: Output, Data: "ok"}, {Kind: Sync, Path: "f", Overlap: 2},
	}
	if got, err := Parse(trace, "/d", func(string) bool { return true }); err != nil || !slices.Equal(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
}
