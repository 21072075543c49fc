package fsm

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"unsafe"

	"github.com/rollcall-io/rollcall/fsm/snapshot"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// richHistory is richHold with a reason, a cause, a gap in a history and a quota for configurations.
func richHistory(t testing.TB) *node {
	n := richHold(t)
	back := putConfig("db.yaml", "a: 1")
	back.Cause = config.Cause{Kind: config.Promoted, From: 7, Gray: "beta"}
	explained := writeOf(back, back, back, config.Op{Action: config.Trim, Key: back.Key})
	explained.Reason = "工单 7"
	n.time -= second // so that the marks of richRestore have not expired
	entry := n.entry(command.FeatureLevel{Level: command.LevelHistory}, explained,
		command.QuotaSet{Quota: registry.Quota{Namespace: "only-configs", ConfigBytes: 1 << 20}})
	for _, result := range n.Apply(entry).([]command.Result) {
		if result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	return n
}

func TestHistory_ChangesItsRulesOnlyWithItsLevel(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelHistory - 1})
	explained := writeOf(putConfig("a", "bad"))
	explained.Reason, explained.Bounds = "why", []config.Bound{{Bytes: 1}}
	n.ok(writeOf(putConfig("a", "good")))
	for range config.MaxHistory + 1 {
		n.ok(explained)
	}
	n.refused(writeOf(config.Op{Action: config.Trim, Key: configKey("a")}), registry.ErrUnsupported)
	n.refused(command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: 1}}, registry.ErrUnsupported)
	before := n.Configs().Get(configKey("a"))
	if len(before.Versions) != config.MaxHistory+1 || before.Previous("") != nil || before.Formal.Reason != "" {
		t.Fatalf("below the level there are %d versions, the last %+v", len(before.Versions), before.Formal)
	}
	n.ok(command.FeatureLevel{Level: command.LevelHistory})
	if n.Configs().Get(configKey("a")) != before {
		t.Error("the rise of the level has changed a history")
	}
}

func TestHistory_SurvivesARestoreWithSharedBytes(t *testing.T) {
	source, target := clusterNamed(t, "c"), clusterNamed(t, "c")
	for i, letter := range []string{"a", "b", "a", "a"} {
		w := writeOf(putConfig("k", strings.Repeat(letter, 12_000)))
		w.Reason, w.Ops[0].Cause = fmt.Sprint("reason ", i), config.Cause{Kind: config.RolledBack, From: uint64(i)}
		source.ok(w)
	}
	target.all(restoreSteps("r", save(t, source.FSM), false)...)
	want, got := source.Configs().Get(configKey("k")), target.Configs().Get(configKey("k"))
	for i, v := range want.Versions {
		if *got.Versions[i] != *v {
			t.Errorf("version %d has the reason %q and the cause %+v", i, got.Versions[i].Reason, got.Versions[i].Cause)
		}
	}
	if got.Weight() != want.Weight() || unsafe.StringData(got.Versions[0].Content) != unsafe.StringData(got.Formal.Content) {
		t.Errorf("the key weighs %+v instead of %+v, or equal versions are copies", got.Weight(), want.Weight())
	}
}

func TestSnapshot_HoldsEqualTextsOnceFromTheLevelOn(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelHistory - 1})
	for i := range 12 {
		n.ok(writeOf(putConfig(fmt.Sprint("k", i/6), strings.Repeat(fmt.Sprint(i%2), 1000))))
	}
	copies := func() (count int) {
		file := save(t, n.FSM)
		f := newFSM(t, Options{})
		if load(t, f, file); contents(t, f) != contents(t, n.FSM) {
			t.Error("the snapshot gives another state")
		}
		r, _, err := snapshot.NewReader(bytes.NewReader(file))
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		for frame, block, _ := r.Frame(); frame == snapshot.FrameBlock; frame, block, _ = r.Frame() {
			count += bytes.Count(block, bytes.Repeat([]byte("1"), 1000))
		}
		return count
	}
	below := copies()
	n.ok(command.FeatureLevel{Level: command.LevelHistory})
	if from := copies(); below != 6 || from != 2 {
		t.Errorf("two keys hold a text %d times below the level, and %d times from it on", below, from)
	}
}
