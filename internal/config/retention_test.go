package config

import (
	"fmt"
	"strings"
	"testing"
	"unsafe"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func (w *world) publish(t *testing.T, contents ...string) {
	for _, content := range contents {
		w.do(t, put(content, Gray{}))
	}
}

func texts(c *Config) (all []string) {
	for _, v := range c.Versions {
		all = append(all, v.Content)
	}
	return all
}

func TestEqualVersions_AreBoundedAndPushOutNoOther(t *testing.T) {
	for name, cycle := range map[string][]Op{
		"repeats":   {put("bad", Gray{})},
		"returns":   {put("on", Gray{}), put("off", Gray{})},
		"deletions": {put("bad", Gray{}), {Action: Delete, Key: key}},
	} {
		w := newWorld()
		for i := range MaxHistory - 2 {
			w.publish(t, fmt.Sprint("good ", i))
		}
		for range 103 {
			w.do(t, cycle...)
		}
		c := w.Get(key)
		if c.Versions[0].Content != "good 0" || len(c.Versions) > MaxHistory+1+MaxReturns {
			t.Errorf("%s: %d versions from %q on", name, len(c.Versions), c.Versions[0].Content)
		}
		for _, change := range c.History() { // across the gaps
			if before := change.Before; (before == nil) != (change.After.Replaces == 0) || before != nil && (before.Deleted() || before.Revision > change.After.Replaces) {
				t.Errorf("%s: %+v is listed as replacing %+v", name, change.After, before)
			}
		}
		if first := c.Versions[MaxHistory-2]; first.Replaces != 0 && c.Before(first).Content != "good 97" {
			t.Errorf("%s: the version after the gap follows %+v", name, c.Before(first))
		}
	}
}

func TestEqualVersions_ShareTheirBytes(t *testing.T) {
	w := newWorld()
	for _, letter := range []string{"a", "b", "a", "a"} {
		w.publish(t, strings.Repeat(letter, 12_000))
	}
	c := w.Get(key)
	if unsafe.StringData(c.Formal.Content) != unsafe.StringData(c.Versions[0].Content) || c.Weight().Total() > 28_000 {
		t.Errorf("two texts of 12,000 bytes weigh %+v, or one has a copy", c.Weight())
	}
}

func TestPrevious_IsTheLastTextThatDiffersOrTheDeletedOne(t *testing.T) {
	w := newWorld()
	want := func(content string) {
		t.Helper()
		if v := w.Get(key).Previous(""); (v == nil) != (content == "") || v != nil && v.Content != content {
			t.Errorf("after %q the previous version is %+v, want %q", texts(w.Get(key)), v, content)
		}
	}
	w.publish(t, "good", "good")
	want("")
	described := put("bad", Gray{})
	described.Desc = "only this changes"
	w.do(t, put("bad", Gray{}), put("beta", Beta("127.0.0.1")), put("bad", Gray{}), described)
	want("good")
	w.do(t, Op{Action: Delete, Key: key})
	want("bad")
	w.publish(t, "bad")
	want("good")
}

func TestAtLevel_CutsTheReasonAndLeavesOutWhatOlderMembersCannotRead(t *testing.T) {
	op := put("x", Gray{})
	op.Cause = Cause{Kind: RolledBack, From: 7}
	w := Write{Ops: []Op{op}, Reason: strings.Repeat("订", MaxReason)}
	if got := command.AtLevel(w, command.LevelHistory).(Write).Reason; got != strings.Repeat("订", MaxReason/3) {
		t.Errorf("the reason has %d bytes", len(got))
	}
	if old := command.AtLevel(w, command.LevelHistory-1); command.Version(old) != 1 || w.Ops[0].Cause != op.Cause {
		t.Errorf("below the level the write is %+v, and the caller's has %+v", old, w.Ops[0].Cause)
	}
}

func TestPlanTrim_TakesRepeatsAndThenTheOldestOfTheLargestHolder(t *testing.T) {
	w := newWorld()
	write := func(dataID string, bytes int, numbers ...int) {
		for _, n := range numbers {
			w.do(t, Op{Action: Put, Key: NewKey("", "shop", dataID), Value: Value{Content: fmt.Sprint(n, strings.Repeat("x", bytes))}})
		}
	}
	write("small", 1000, 1, 2, 3, 3, 3, 4)
	write("large", 10_000, 1, 2, 3, 4, 5, 6)
	for _, cut := range PlanTrim(w.Stored(), w.Weight("").History-15_000) {
		w.do(t, Op{Action: Trim, Key: cut.Key, Through: cut.Through})
	}
	var left string
	for c := range w.Stored() {
		for _, text := range texts(c) {
			left += text[:1]
		}
		left += " "
	}
	if left != "3456 1234 " {
		t.Errorf("left are %q", left)
	}
}

// Whatever goes, clients get the same, a rollback finds the same text, and the weights foretell what is freed.
func TestTrimming_KeepsPresentAndPreviousContents(t *testing.T) {
	grays := []Gray{{}, {}, {}, Tag("a"), Tag("b")}
	text := func(v *Version) string {
		if v == nil {
			return ""
		}
		return v.Content
	}
	rapid.Check(t, func(t *rapid.T) {
		w, present, previous := newWorld(), map[string]string{}, map[string]string{}
		for range rapid.SampledFrom([]int{8, 8, 8, 30, 30, 170}).Draw(t, "writes") {
			g := rapid.SampledFrom(grays).Draw(t, "gray")
			op, before := put(fmt.Sprint(rapid.IntRange(0, 3).Draw(t, "content")), g), w.Get(key)
			op.Desc = rapid.SampledFrom([]string{"", "", "", "d"}).Draw(t, "description")
			switch kind := rapid.IntRange(0, 19).Draw(t, "kind"); {
			case kind == 7:
				op = Op{Action: Trim, Key: key, Through: rapid.Uint64Range(0, w.last).Draw(t, "through")}
			case kind == 8 || kind == 9:
				op = Op{Action: Delete, Key: key, Gray: g}
				if present[g.Name] = ""; g.Name == "" {
					clear(present)
				}
			default:
				present[g.Name] = op.Content
			}
			for _, g := range grays {
				previous[g.Name] = text(before.Previous(g.Name))
			}
			w.do(t, op)
			c := w.Get(key)
			least := c.trimmed(w.last)
			for _, g := range grays {
				if text(c.Content(g.Name)) != present[g.Name] || text(least.Content(g.Name)) != present[g.Name] {
					t.Fatalf("content %q is not %q", g.Name, present[g.Name])
				}
				lasts := g.Name == "" || present[g.Name] != ""
				if lasts && (text(least.Previous(g.Name)) != text(c.Previous(g.Name)) || op.Action == Trim && text(c.Previous(g.Name)) != previous[g.Name]) {
					t.Fatalf("the previous content of %q was lost", g.Name)
				}
			}
			if least.Weight().Spare != 0 || least.Weight().Total() != c.Weight().Needed() || w.Weight("") != c.Weight() {
				t.Fatalf("%+v was trimmed to %+v; the store has %+v", c.Weight(), least.Weight(), w.Weight(""))
			}
		}
	})
}

func TestEqualTexts_PushOutNoOtherWhateverElseDiffers(t *testing.T) {
	for name, ops := range map[string]func(i int) []Op{
		"attributes": func(i int) []Op {
			op := put("bad", Gray{})
			op.AppName = fmt.Sprint("app", i%2)
			return []Op{op}
		},
		"gray names": func(i int) []Op {
			g := Tag(fmt.Sprint("t", i))
			return []Op{put("bad", g), {Action: Delete, Key: key, Gray: g}}
		},
	} {
		w := newWorld()
		w.publish(t, "v1", "v2", "v3", "good", "bad")
		first := w.Get(key).Formal
		for i := range 110 {
			w.do(t, ops(i)...)
		}
		c := w.Get(key)
		if got := strings.Join(texts(c)[:4], " "); got != "v1 v2 v3 good" || len(c.Grays) != 0 || len(c.Versions) > 7+MaxReturns {
			t.Errorf("%s: %d versions begin with %q, beside %d gray contents", name, len(c.Versions), got, len(c.Grays))
		}
		if c.trimmed(w.last).Version(first.Revision) != first {
			t.Errorf("%s: the version that first had the present text is gone", name)
		}
	}
}
