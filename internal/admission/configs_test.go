package admission_test

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/admission"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/usage"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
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
