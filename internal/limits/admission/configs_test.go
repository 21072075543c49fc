package admission_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var fullSize = flag.Bool("full-size", false, "publish 100,000 times with a budget of 32 MiB")

func publishIn(namespace string, dataID any, version, bytes int) config.Write {
	content := fmt.Sprintf("%06d", version)
	return config.Write{Ops: []config.Op{{Action: config.Put, Key: config.NewKey(namespace, "g", fmt.Sprint(dataID)),
		Value: config.Value{Content: content + strings.Repeat("x", bytes-len(content))}}}}
}

func (l *leader) limit(bytes int64) { l.SetBudget(admission.Budget{Bytes: bytes, Node: "n1"}) }

func (l *leader) configs() config.Weight { return l.state.Meter().Summary().Configs }

func (l *leader) stored(namespace string, dataID any) *config.Config {
	return l.state.Configs().Get(config.NewKey(namespace, "g", fmt.Sprint(dataID)))
}

// fill registers small instances until one is refused.
func (l *leader) fill() (instances int) {
	for l.write(register(service("s", instances/20), 1+instances%20, 200)) == nil {
		instances++
	}
	return instances
}

func TestHistory_LeavesRoomForInstances(t *testing.T) {
	bytes, publishes, sizes := int64(1<<20), 600, []int{1900}
	if *fullSize {
		bytes, publishes, sizes = 32<<20, 100_000, []int{3000, 12_000, 30_000, 60_000}
	}
	empty := newLeader(t)
	empty.limit(bytes)
	without := empty.fill()
	for _, size := range sizes {
		l := newLeader(t)
		l.limit(bytes)
		for i := range publishes {
			l.must(publishIn("dev", i%20, i, size))
			if held := l.configs().History; held > usage.HistoryShare(bytes) {
				t.Fatalf("the history takes %d bytes after publish %d", held, i)
			}
		}
		with := l.fill()
		t.Logf("%d publishes of %d bytes: %+v; room for %d of %d instances (%d%%)", publishes, size, l.configs(), with, without, with*100/without)
		if with*100 < without*70 || l.configs().History < usage.HistoryShare(bytes)*9/10 {
			t.Errorf("%d of %d instances fit beside %+v", with, without, l.configs())
		}
	}
}

func TestHistory_TheLargestHolderGivesWayAndNotToRepeats(t *testing.T) {
	l := newLeader(t)
	for i := range 5 {
		l.must(publishIn("prod", "quiet", i, 5000))
	}
	for i := range 30 {
		l.must(publishIn("dev", "busy", i, 60_000))
	}
	busy := l.stored("dev", "busy").Versions
	if len(l.stored("prod", "quiet").Versions) != 5 || len(busy) > 21 || !strings.HasPrefix(busy[0].Content, fmt.Sprintf("%06d", 30-len(busy))) {
		t.Fatalf("the busy key has %d versions from %.6s on, or the quiet one lost some", len(busy), busy[0].Content)
	}
	for i := range 600 { // more than the share has room for
		l.must(publishIn("dubbo", i%200, 0, 100))
	}
	if got := len(l.stored("dev", "busy").Versions); got != len(busy) {
		t.Errorf("repeats have left the busy key %d of %d versions", got, len(busy))
	}
}

func TestHistory_OverItsShareLosesOnlyWhatPublishesAdd(t *testing.T) {
	l := newLeader(t)
	for i := range 15 {
		l.must(publishIn("dev", "large", i, 60_000))
	}
	before := l.configs()
	l.limit(2 << 20)
	for i := range 100 {
		l.must(publishIn("prod", i%10, i, 100))
	}
	if after := l.configs(); after.History > before.History || after.History < before.History-65_000 {
		t.Errorf("small publishes took the history from %+v to %+v", before, after)
	}
	l.limit(l.used()) // the history has filled the budget
	l.must(publishIn("prod", 0, 1000, 200), publishIn("prod", "new", 0, 100_000))
	l.refuses(publishIn("prod", "huge", 0, 1<<20), "state budget exceeded")
}

func TestFullBudget_TakesRollbacksAndChangesThatAreNoLarger(t *testing.T) {
	l := newLeader(t)
	l.limit(512 << 10)
	l.must(publishIn("prod", "a", 1, 9000), publishIn("prod", "a", 2, 5000), publishIn("prod", "b", 1, 5000))
	l.fill()
	l.apply(command.QuotaSet{Quota: registry.Quota{Namespace: "prod", ConfigBytes: 1}})
	l.refuses(publishIn("prod", "a", 3, 9500), "quota of 1 bytes for configurations")
	l.refuses(publishIn("other", "c", 1, 5000), "state budget exceeded")
	l.must(publishIn("prod", "a", 1, 9000), publishIn("prod", "b", 2, 5000))
	full := l.used()
	for i := range 20 {
		l.must(publishIn("prod", "b", 3+i, 5000))
	}
	if l.used() > full {
		t.Errorf("the state grew from %d to %d bytes", full, l.used())
	}
	trimmedAway := publishIn("prod", "b", 0, 8000)
	trimmedAway.Ops[0].Cause = config.Cause{Kind: config.RolledBack, From: 1}
	l.must(trimmedAway)
}

func TestConfigQuota_TrimsItsNamespaceBeforeItRefuses(t *testing.T) {
	const limit = 256 << 10
	l := newLeader(t)
	l.must(command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: limit}},
		command.QuotaSet{Quota: registry.Quota{Namespace: "prod", Limit: registry.Amount{Bytes: 1}}})
	for i := range 10 {
		l.must(publishIn("prod", "a", i, 30_000))
	}
	held := func() (w config.Weight) {
		l.state.Meter().Inspect(func(v usage.View) { w = v.ConfigWeights().Weight("dev") })
		return w
	}
	for i := range 200 {
		l.must(publishIn("dev", i%20, i, 3000))
	}
	if _, ratio := admission.FullestQuota(l.state.Meter()); held().Total() > limit || held().Spare == 0 || ratio > 0.6 {
		t.Fatalf("dev holds %+v, which counts as %.2f of its quota", held(), ratio)
	}
	taken := l.flood(func(i int) command.Command { return publishIn("dev", 100+i, 0, 3000) })
	if w := held(); taken < 20 || w.Total() > limit || w.Spare > 4000 || len(l.stored("prod", "a").Versions) != 10 {
		t.Errorf("%d new keys were taken, and dev holds %+v", taken, w)
	}
	for i := range 20 {
		if l.stored("dev", i).Previous("") == nil {
			t.Errorf("key %d has lost its previous content", i)
		}
	}
}

func TestConfigQuota_CountsWritesInFlight(t *testing.T) {
	l := newLeader(t)
	l.must(command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: 10_000}})
	ticket, err := l.Admit(publishIn("dev", "a", 0, 6000))
	if err != nil {
		t.Fatal(err)
	}
	l.refuses(publishIn("dev", "b", 0, 6000), "quota exceeded")
	ticket.Release()
	l.must(publishIn("dev", "b", 0, 6000))
}

func deleteIn(namespace string, dataID any, g config.Gray) config.Write {
	return config.Write{Ops: []config.Op{{Action: config.Delete, Key: config.NewKey(namespace, "g", fmt.Sprint(dataID)), Gray: g}}}
}

func TestHistory_KeepsItsShareThroughCycles(t *testing.T) {
	const bytes = 1 << 20
	beta, random := config.Beta("127.0.0.9"), rand.New(rand.NewPCG(1, 2))
	for name, cycle := range map[string]func(w config.Write, k int) []command.Command{
		"gray": func(w config.Write, k int) []command.Command {
			w.Ops[0].Gray = beta
			return []command.Command{w, deleteIn("dev", k, beta)}
		},
		"deletion": func(w config.Write, k int) []command.Command {
			return []command.Command{w, deleteIn("dev", k, config.Gray{})}
		},
		"repeat": func(w config.Write, _ int) []command.Command {
			w.Ops[0].Content = w.Ops[0].Content[:100+random.IntN(900)]
			return []command.Command{w, w}
		},
	} {
		l := newLeader(t)
		l.limit(bytes)
		for i := range 300 {
			l.must(cycle(publishIn("dev", i%6, i, 4000), i%6)...)
		}
		if held := l.configs().History; held > usage.HistoryShare(bytes)+2000 {
			t.Errorf("%s: the history takes %d bytes, its share is %d", name, held, usage.HistoryShare(bytes))
		}
	}
}

func TestDeletion_IsTakenAndTrimsOnlyWhatItAdds(t *testing.T) {
	l := newLeader(t)
	for i := range 30 {
		l.must(publishIn("dev", "large", i, 10_000))
	}
	l.must(publishIn("dev", "doomed", 0, 15_000))
	before := l.configs().History
	l.limit(100 << 10)
	l.must(deleteIn("dev", "doomed", config.Gray{}))
	if after := l.configs().History; after > before || after < before-12_000 || l.stored("dev", "doomed").Previous("") == nil {
		t.Errorf("the deletion took the history from %d to %d bytes", before, after)
	}
}

func TestWrite_IsJudgedByEachOfItsContents(t *testing.T) {
	l := newLeader(t)
	l.limit(512 << 10)
	l.must(command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: 10_000}})
	for namespace, refusal := range map[string]string{"dev": "quota exceeded", "prod": "state budget exceeded"} {
		l.must(publishIn(namespace, "a", 0, 10))
		for _, second := range []config.Write{publishIn(namespace, "a", 2, 10), deleteIn(namespace, "a", config.Gray{})} {
			l.refuses(config.Write{Ops: append(publishIn(namespace, "a", 1, 600_000).Ops, second.Ops...)}, refusal)
		}
	}
}

func TestHistory_SwitchesCostNoOtherVersionWhenTheShareIsFull(t *testing.T) {
	l := newLeader(t)
	l.limit(256 << 10)
	for i := range 60 {
		l.must(publishIn("dev", "switch", i, 1000))
	}
	oldest := l.stored("dev", "switch").Versions[0]
	for i := range 60 {
		l.must(publishIn("dev", "switch", 58+i%2, 1000))
	}
	if got := l.stored("dev", "switch").Versions[0]; got != oldest {
		t.Errorf("the history began with %.6s, and now with %.6s", oldest.Content, got.Content)
	}
}

func TestDeletedKeys_GiveWayOnlyToAPublishThatWouldBeRefused(t *testing.T) {
	const bytes = 1 << 20
	for _, quota := range []int64{0, bytes / 2} {
		l := newLeader(t)
		l.limit(bytes)
		l.must(command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: quota}},
			publishIn("prod", "gone", 0, 100), deleteIn("prod", "gone", config.Gray{}))
		for i := range 100 {
			l.must(publishIn("dev", i, i, 30_000), deleteIn("dev", i, config.Gray{}))
			if i == 12 && l.stored("dev", 0) == nil { // far beyond the share
				t.Fatal("a deleted key went although there was room")
			}
		}
		if l.stored("dev", 0) != nil || l.stored("dev", 88) == nil || l.used() > bytes*88/100 || quota != 0 && l.configs().Total() > quota+3000 {
			t.Errorf("quota %d: configurations hold %+v, or the wrong keys went", quota, l.configs())
		}
		if kept := l.stored("prod", "gone") != nil; kept != (quota != 0) {
			t.Errorf("quota %d: the oldest deleted key of another namespace was kept: %t", quota, kept)
		}
	}
}

// Under the hold, a listener would keep its copy of a key without history.
func TestDeletedKeys_StayWhileTheHoldIsSet(t *testing.T) {
	l := newLeader(t)
	l.must(config.HoldChange{}, command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: 10_000}},
		publishIn("dev", "a", 0, 6000), deleteIn("dev", "a", config.Gray{}))
	l.refuses(publishIn("dev", "b", 0, 6000), "while empty-cluster protection is on")
	l.must(config.HoldChange{Release: true}, publishIn("dev", "b", 0, 6000))
}

func TestEqualTexts_OfOldDataAreCountedAgainWhenTheLevelRises(t *testing.T) {
	for _, texts := range []int{1, 2} {
		l := newLeaderAt(t, command.LevelHistory-1)
		const publishes = 15
		for i := range publishes {
			l.apply(publishIn("dev", "a", i%texts, 40_000))
		}
		if l.used() < publishes*40_000 {
			t.Errorf("%d publishes of 40,000 bytes count as %d", publishes, l.used())
		}
		if l.apply(command.FeatureLevel{Level: command.LevelHistory}); l.used() > 120_000 {
			t.Errorf("the state still counts as %d bytes when all members share", l.used())
		}
	}
}

// A deleted key that is published again keeps its previous content, so it cannot make room for itself.
func TestDeletedKey_DoesNotGiveWayToItself(t *testing.T) {
	l := newLeader(t)
	l.must(command.QuotaSet{Quota: registry.Quota{Namespace: "dev", ConfigBytes: 10_000}},
		publishIn("dev", "a", 0, 8000), deleteIn("dev", "a", config.Gray{}))
	l.refuses(publishIn("dev", "a", 1, 8000), "quota exceeded")
}
