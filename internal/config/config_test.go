package config

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var key = NewKey("", "shop", "a")

// world is a store with a clock and a revision counter.
type world struct {
	*Store
	now   int64
	last  uint64
	level uint32
}

func newWorld() *world { return &world{Store: NewStore(), level: command.LevelHistory} }

func (w *world) try(ops ...Op) error {
	w.now++
	plan, last, err := w.Plan(w.level, Write{Ops: ops}, w.now, w.last)
	if err != nil {
		return err
	}
	w.last = last
	for _, r := range plan {
		w.Replace(r)
	}
	return nil
}

func (w *world) do(t interface{ Fatal(...any) }, ops ...Op) {
	if err := w.try(ops...); err != nil {
		t.Fatal(err)
	}
}

func put(content string, g Gray) Op {
	return Op{Action: Put, Key: key, Gray: g, Value: Value{Content: content}}
}

func swap(content string, g Gray, md5 string) Op {
	op := put(content, g)
	op.IfMD5 = md5
	return op
}

func TestMD5_KeepsLeadingZerosAndCoversLongContent(t *testing.T) {
	for content, want := range map[string]string{
		"": "", "a": "0cc175b9c0f1b6a831c399e269772661", strings.Repeat("a", 1_000_000): "7707d6ae4e027c70eea2a935c2296f21",
	} {
		if got := MD5(content); got != want {
			t.Errorf("md5 of %d bytes is %q, want %q", len(content), got, want)
		}
	}
}

func TestSwap_CreatesWhatIsAbsentAndComparesTheSelectedContent(t *testing.T) {
	w, beta := newWorld(), Beta("127.0.0.1")
	w.do(t, swap("v1", Gray{}, "0"), put("b1", beta))
	for _, lost := range []Op{swap("v2", Gray{}, "0"), swap("v2", Gray{}, MD5("b1")), swap("b2", beta, MD5("v1"))} {
		if err := w.try(lost); !errors.Is(err, registry.ErrGuardFailed) {
			t.Errorf("%+v: %v", lost, err)
		}
	}
	w.do(t, swap("b2", beta, MD5("b1")), swap("v2", Gray{}, MD5("v1")))
	if got := len(w.Get(key).History()); got != 4 {
		t.Errorf("%d changes, want one for each swap that succeeded", got)
	}
}

func TestPut_KeepsOnlyTheNamedAttributesAndTheID(t *testing.T) {
	w, first, second := newWorld(), put("1", Gray{}), put("2", Gray{})
	first.Attributes = Attributes{Type: "yaml", AppName: "app", Desc: "d", Tags: "x"}
	second.Type, second.Keep = "YAML", FieldAppName|FieldTags
	w.do(t, first)
	w.do(t, second)
	c := w.Get(key)
	if want := (Attributes{Type: TypeText, AppName: "app", Tags: "x"}); c.Formal.Attributes != want {
		t.Errorf("attributes are %+v, want %+v", c.Formal.Attributes, want)
	}
	if before := c.History()[0].Before; before.Attributes != first.Attributes || before.ID != c.Formal.ID || before.Time != c.Formal.Created {
		t.Errorf("%+v was replaced by %+v", before, c.Formal)
	}
}

func TestFor_TriesAddressThenTagThenTheMostLabels(t *testing.T) {
	w := newWorld()
	w.do(t, put("formal", Gray{}), put("zone", Labels("a", "zone=east")), put("both", Labels("b", "zone=east, v=2")),
		put("tag", Tag("canary")), put("beta", Beta("127.0.0.8, 0:0:0:0:0:0:0:1,")))
	both := map[string]string{"zone": "east", "v": "2"}
	for _, c := range []struct {
		client Client
		want   string
	}{
		{Client{}, "formal"},
		{Client{Address: "127.0.0.80", Tag: "other", Labels: map[string]string{"v": "2"}}, "formal"},
		{Client{Labels: map[string]string{"zone": "east"}}, "zone"},
		{Client{Labels: both}, "both"},
		{Client{Tag: "canary", Labels: both}, "tag"},
		{Client{Address: "::ffff:127.0.0.8", Tag: "canary"}, "beta"},
		{Client{Address: "::1"}, "beta"},
	} {
		if got := w.Get(key).For(&c.client).Content; got != c.want {
			t.Errorf("%+v gets %q, want %q", c.client, got, c.want)
		}
	}
	w.do(t, Op{Action: Delete, Key: key})
	if c := w.Get(key); c.Live() || w.Len() != 0 {
		t.Errorf("a deletion left %+v", c)
	}
}

func TestValidate_NamesTheFieldAndNeverQuotesContent(t *testing.T) {
	change := func(f func(*Op)) Op { op := put("x", Gray{}); f(&op); return op }
	const secret = "hunter2"
	for _, c := range []struct {
		op      Op
		field   string
		problem Problem
	}{
		{change(func(o *Op) { o.Key.Namespace = "a.b" }), "namespace", Malformed},
		{change(func(o *Op) { o.Key.Group = "" }), "group", Missing},
		{change(func(o *Op) { o.Key.DataID = "a/b" }), "dataId", Malformed},
		{change(func(o *Op) { o.Key.DataID = strings.Repeat("a", MaxDataID+1) }), "dataId", TooLong},
		{change(func(o *Op) { o.Desc = strings.Repeat("订", 129) }), "desc", TooLong},
		{change(func(o *Op) { o.Tags = "a,b,c,d,e,f" }), "config_tags", TooMany},
		{change(func(o *Op) { o.Action = Delete }), "operations", Malformed},
		{put(" \r\n", Gray{}), "content", Missing},
		{put(secret+"\xff", Gray{}), "content", Malformed},
		{put(secret+strings.Repeat("x", MaxContent), Gray{}), "content", TooLong},
		{put("x", Tag("a b")), "tag", Malformed},
		{put("x", Beta(",")), "betaIps", Missing},
		{put("x", Beta("127.0.0.1,10.0.0.0/24")), "betaIps", Malformed},
		{put("x", Labels("l", "zone")), "grayRuleExp", Malformed},
		{put("x", Labels("tag_l", "zone=a")), "grayName", Malformed},
	} {
		err := c.op.Validate()
		v, _ := errors.AsType[*Violation](err)
		if v == nil || v.Field != c.field || v.Problem != c.problem || !errors.Is(err, registry.ErrInvalid) || strings.Contains(err.Error(), secret) {
			t.Errorf("%s: %v", c.field, err)
		}
	}
	largest := change(func(o *Op) {
		o.Key.DataID, o.Desc, o.Content = strings.Repeat("a", MaxDataID), strings.Repeat("订", 128), strings.Repeat("x", MaxContent)
	})
	if err := (Write{Ops: []Op{largest, largest}}).Validate(); err != nil {
		t.Errorf("at the limits: %v", err)
	}
	if err := (Write{Ops: []Op{largest, largest, largest}}).Validate(); err == nil {
		t.Error("a write beyond MaxWrite passes")
	}
}

// The history has the newest changes, with both sides of each, and is as long as the bounds allow.
func TestHistory_IsTheNewestChanges(t *testing.T) {
	filler := strings.Repeat("x", MaxContent)
	rapid.Check(t, func(t *rapid.T) {
		w, present := newWorld(), map[string]string{}
		w.level = rapid.SampledFrom([]uint32{command.LevelConfigs, command.LevelHistory}).Draw(t, "level")
		var all [][2]string
		large := rapid.IntRange(0, 19).Draw(t, "kind") == 17
		for i := range rapid.SampledFrom([]int{5, 130}).Draw(t, "writes") {
			g := rapid.SampledFrom([]Gray{{}, {}, {}, Tag("a")}).Draw(t, "gray")
			op := put(fmt.Sprint(i), g)
			switch {
			case g.Name != "" && present[g.Name] != "" && rapid.Bool().Draw(t, "delete"):
				op.Action, op.Content = Delete, ""
			case large && i%20 == 0:
				op.Content = filler[i:]
			}
			w.do(t, op)
			all, present[g.Name] = append(all, [2]string{present[g.Name], op.Content}), op.Content
		}
		c, bytes := w.Get(key), 0
		history := c.History()
		for i, change := range history {
			got := [2]string{"", change.After.Content}
			if change.Before != nil {
				got[0], bytes = change.Before.Content, bytes+change.Before.Size()
			}
			if got != all[change.After.Number-1] || !large && i < MaxHistory/2 && int(change.After.Number) != len(all)-i {
				t.Fatalf("change %d from the end differs", i)
			}
		}
		if len(history) == 0 || len(c.Versions) > MaxHistory+4 || bytes > MaxHistoryBytes || !large && len(history) < min(len(all), MaxHistory-1) {
			t.Fatalf("%d changes of %d with %d bytes", len(history), len(all), bytes)
		}
		for name, content := range present {
			if v := c.Content(name); (v == nil) != (content == "") || v != nil && v.Content != content {
				t.Fatalf("the present content %q was lost", name)
			}
		}
	})
}

func TestExpired_TakesTheOldestDeletionsBeyondTheBounds(t *testing.T) {
	w := newWorld()
	for i := range MaxDeleted + 1 {
		if w.Expired(w.level, w.now) != nil {
			t.Fatalf("one of %d deleted configurations has expired", i)
		}
		op := put("x", Gray{})
		op.Key.DataID = fmt.Sprint(MaxDeleted - i)
		w.do(t, op, Op{Action: Delete, Key: op.Key})
	}
	oldest := w.Expired(w.level, w.now)
	if oldest == nil || oldest.Key.DataID != fmt.Sprint(MaxDeleted) {
		t.Fatalf("expired is %+v", oldest)
	}
	w.do(t, Op{Action: Put, Key: oldest.Key, Value: Value{Content: "back"}})
	if c := w.Expired(w.level, w.now); c != nil {
		t.Errorf("%s has expired although one came back", c.Key)
	}
}

func TestView_IsNotReachedByLaterWrites(t *testing.T) {
	w := newWorld()
	w.do(t, put("1", Gray{}))
	view := w.Freeze()
	w.do(t, Op{Action: Purge, Key: key})
	if view.Get(key).Formal.Content != "1" || view.Len() != 1 || w.Get(key) != nil {
		t.Errorf("the view has %+v, the store %+v", view.Get(key), w.Get(key))
	}
}

func TestSearch_YieldsAllowedMatchesOfOneNamespaceInOrder(t *testing.T) {
	w := newWorld()
	for _, k := range []Key{{"dev", "g", "b"}, {"dev", "g", "secret"}, {"dev", "g", "a"}, {"dev", "h", "a"}, {"dev2", "g", "a"}} {
		w.do(t, Op{Action: Put, Key: k, Value: Value{Content: "port=1"}})
	}
	var got []string
	for c := range w.Search(Query{Namespace: "dev", Group: "g*", Wildcards: true, Content: "*=1", Allowed: func(k Key) bool { return k.DataID != "secret" }}) {
		got = append(got, c.Key.String())
	}
	if want := []string{"dev/g/a", "dev/g/b"}; !slices.Equal(got, want) {
		t.Errorf("found %q, want %q", got, want)
	}
}
