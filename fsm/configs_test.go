package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func configKey(dataID string) config.Key { return config.NewKey("dev", "shop", dataID) }

func putConfig(dataID, content string) config.Op {
	return config.Op{Action: config.Put, Key: configKey(dataID), Value: config.Value{Content: content}}
}

func deleteConfig(dataID string) config.Op {
	return config.Op{Action: config.Delete, Key: configKey(dataID)}
}

func writeOf(ops ...config.Op) config.Write {
	return config.Write{Author: registry.Origin{User: "ann", Addr: "127.0.0.7"}, Ops: ops}
}

func configToken() command.TokenCreate {
	return command.TokenCreate{Token: account.APIToken{
		Name: "deploy", Verifier: strings.Repeat("a", 64), Namespaces: []string{"dev"}, Expires: 1 << 50, ConfigAction: "rw",
	}}
}

func atConfigs(t testing.TB) *node {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelConfigs})
	return n
}

// richConfigs is richQuotas with formal, gray and deleted configurations.
func richConfigs(t testing.TB) *node {
	t.Helper()
	n := richQuotas(t)
	full, beta := putConfig("db.yaml", "a: 订单\r\n"), putConfig("db.yaml", "a: beta")
	full.EncryptedDataKey, beta.Gray = "key", config.Beta("127.0.0.9")
	full.Attributes = config.Attributes{Type: "yaml", AppName: "app", Desc: "d", Use: "u", Effect: "e", Schema: "s", Tags: "x,y"}
	// One entry, so that the marks of richRestore have not expired.
	entry := n.entry(command.FeatureLevel{Level: command.LevelConfigs}, configToken(), writeOf(putConfig("db.yaml", "a: 1")),
		writeOf(full, beta), writeOf(putConfig("gone", "x")), writeOf(deleteConfig("gone")))
	for _, result := range n.Apply(entry).([]command.Result) {
		if result.Err != nil {
			t.Fatal(result.Err)
		}
	}
	return n
}

func genConfigWrites(t *rapid.T) (writes []command.Command) {
	for range rapid.IntRange(0, 2).Draw(t, "configuration writes") {
		var w config.Write
		for range rapid.IntRange(1, 3).Draw(t, "operations") {
			op := config.Op{
				Action: rapid.SampledFrom([]config.Action{config.Put, config.Put, config.Put, config.Delete, config.Purge, config.Trim}).Draw(t, "action"),
				Key:    config.NewKey(genNamespace(t).ID, rapid.SampledFrom([]string{"shop", "mapping"}).Draw(t, "group"), rapid.SampledFrom([]string{"db.yaml", "b"}).Draw(t, "dataId")),
				Gray:   rapid.SampledFrom([]config.Gray{{}, {}, config.Beta("127.0.0.9"), config.Tag("t")}).Draw(t, "gray"),
				IfMD5:  rapid.SampledFrom([]string{"", "", "", config.MD5("x")}).Draw(t, "md5"),
			}
			if op.Action == config.Put {
				op.Content, op.Keep = rapid.SampledFrom([]string{"x", "y", "z"}).Draw(t, "content"), config.Fields(rapid.IntRange(0, 3).Draw(t, "keep"))
			}
			if op.Action == config.Trim {
				op.Through = rapid.Uint64Range(0, 30).Draw(t, "through")
			}
			w.Ops = append(w.Ops, op)
		}
		if rapid.Bool().Draw(t, "bounded") {
			scope := config.Scope{Namespace: rapid.SampledFrom([]string{"", w.Ops[0].Key.Namespace}).Draw(t, "scope"), OnlyHistory: rapid.Bool().Draw(t, "history")}
			w.Reason, w.Bounds = "why", []config.Bound{{Scope: scope, Bytes: rapid.Int64Range(0, 3000).Draw(t, "bound"), Purges: rapid.Bool().Draw(t, "purges")}}
		}
		writes = append(writes, w)
	}
	if rapid.IntRange(0, 9).Draw(t, "hold") == 0 {
		writes = append(writes, config.HoldChange{Release: rapid.Bool().Draw(t, "release")})
	}
	return writes
}

func wantConfigs(t *testing.T, n *node, want ...string) {
	t.Helper()
	var got []string
	for c := range n.Configs().In("dev") {
		got = append(got, c.Key.DataID+"="+c.Formal.Content)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("configurations are %q, want %q", got, want)
	}
}

func TestConfigs_NeedTheirLevel(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelConfigs - 1})
	n.refused(writeOf(putConfig("a", "1")), registry.ErrUnsupported)
	n.refused(configToken(), registry.ErrUnsupported)
	if n.Configs() != nil {
		t.Error("below the level there is a view, in which every key is absent")
	}
	n.all(command.FeatureLevel{Level: command.LevelConfigs}, writeOf(putConfig("a", "1")), configToken())
	wantConfigs(t, n, "a=1")
}

func TestConfigWrite_TakesEffectWholeOrNotAtAll(t *testing.T) {
	n := atConfigs(t)
	n.ok(writeOf(putConfig("a", "1")))
	lost := putConfig("a", "2")
	lost.IfMD5 = "0"
	n.refused(writeOf(putConfig("b", "1"), lost), registry.ErrGuardFailed)
	if err := n.refused(writeOf(putConfig("b", "1"), putConfig("c d", "1")), registry.ErrInvalid); err.Field != "dataId" {
		t.Errorf("the error names %q", err.Field)
	}
	if n.ok(writeOf(deleteConfig("absent"))).Changed {
		t.Error("deleting nothing counts as a change")
	}
}

func TestNamespaceDelete_RefusesConfigurationsAndEndsTheirHistories(t *testing.T) {
	n, gray := atConfigs(t), putConfig("a", "1")
	gray.Gray = config.Tag("canary")
	n.all(command.NamespaceCreate{Namespace: registry.Namespace{ID: "dev", Name: "dev"}}, writeOf(gray))
	n.refused(command.NamespaceDelete{ID: "dev"}, registry.ErrNamespaceNotEmpty)
	n.all(writeOf(deleteConfig("a")), command.NamespaceDelete{ID: "dev"})
	if c := n.Configs().Get(configKey("a")); c != nil {
		t.Errorf("a new namespace of that id would inherit the history %+v", c.History())
	}
}

func TestDeletedConfig_LosesItsHistoryAfterItsTTL(t *testing.T) {
	n := atConfigs(t)
	n.all(writeOf(putConfig("a", "secret"), putConfig("b", "1")), writeOf(deleteConfig("a")))
	n.time += config.DeletedTTLMs - 2*second
	n.ok(command.NoOp{})
	if got := len(n.Configs().Get(configKey("a")).History()); got != 2 {
		t.Fatalf("%d changes before the TTL, want 2", got)
	}
	n.ok(command.NoOp{})
	if n.Configs().Get(configKey("a")) != nil {
		t.Error("the history outlives its TTL")
	}
	wantConfigs(t, n, "b=1")
}

func TestRestore_ReplacesConfigurationsUnlessTheBackupIsOlderThanThey(t *testing.T) {
	n := atConfigs(t)
	n.all(writeOf(putConfig("live", "1")), writeOf(putConfig("live", "2")))
	before := n.Configs().Get(configKey("live"))

	n.all(restoreSteps("old", fixture(t, command.LevelQuotas), false)...)
	wantConfigs(t, n, "live=2")
	restarted := newFSM(t, Options{})
	load(t, restarted, save(t, n.FSM))
	if got := len(restarted.Configs().Get(configKey("live")).History()); got != 2 {
		t.Errorf("%d changes after the restore and a restart, want 2", got)
	}

	n.all(restoreSteps("new", fixture(t, command.LevelConfigs), false)...)
	wantConfigs(t, n, "db.yaml=a: 订单\r\n")
	n.ok(writeOf(putConfig("live", "3")))
	after, restored := n.Configs().Get(configKey("live")).Formal, n.Configs().Get(configKey("db.yaml")).Formal
	if after.Revision <= max(before.Formal.Revision, restored.Revision) {
		t.Errorf("revision %d follows %d and %d", after.Revision, before.Formal.Revision, restored.Revision)
	}
}

type configLog []string

func (l *configLog) ConfigsChanged(keys []config.Key) { *l = append(*l, fmt.Sprint(keys)) }
func (l *configLog) ConfigsReset()                    { *l = append(*l, "reset") }

func TestConfigObserver_HearsOfTheLevelOfWritesAndOfReplacedState(t *testing.T) {
	n, heard := newNode(t), new(configLog)
	n.ObserveConfigs(heard)
	n.all(command.NoOp{}, command.FeatureLevel{Level: command.LevelConfigs}, writeOf(putConfig("a", "1")), register("s", "127.0.0.1", 1))
	n.all(restoreSteps("r", fixture(t, command.LevelConfigs), false)...)
	load(t, n.FSM, fixture(t, command.LevelConfigs))
	if want := []string{"reset", "[dev/shop/a]", "reset", "reset"}; !slices.Equal(*heard, want) {
		t.Errorf("heard %q, want %q", *heard, want)
	}
}

func TestConfigs_CountAgainstTheBudgetAsTheyWereDemanded(t *testing.T) {
	n := atConfigs(t)
	empty := n.Meter().Summary().Bytes
	large := strings.Repeat("x", config.MaxContent)
	for range 6 { // the last finds the history full
		w, before := writeOf(putConfig("a", large)), n.Meter().Summary().Bytes
		var demand usage.Demand
		n.Meter().Inspect(func(v usage.View) { demand = v.Demand(w) })
		n.ok(w)
		if grown := n.Meter().Summary().Bytes - before; grown != demand.Bytes() || grown > w.MostWeight() {
			t.Fatalf("grew by %d bytes; the demand was %d, its bound %d", grown, demand.Bytes(), w.MostWeight())
		}
	}
	if _, most, _ := usage.Most(writeOf(deleteConfig("a"))); most != 0 {
		t.Errorf("a deletion needs %d bytes of room", most)
	}
	n.ok(writeOf(config.Op{Action: config.Purge, Key: configKey("a")}))
	if left := n.Meter().Summary().Bytes - empty; left != 0 {
		t.Errorf("%d bytes are left after a purge", left)
	}
}
