package migrate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// configsPart is what a result says about configurations.
type configsPart struct {
	// Configs is present with --configs. Without it ConfigsLeft is, if the source counts them.
	Configs     *configsync.Report `json:"configs,omitempty"`
	ConfigsLeft *int               `json:"configsLeft,omitempty"`
}

func (m *migration) checkConfigs(ctx context.Context) error {
	return configsync.Rollcall{API: m.API, Limiter: m.limiter}.Check(ctx)
}

// includeConfigs turns --configs on if the source has configurations, and fails if they cannot be copied.
// A source without any must not end the cluster's wait for an import.
func (m *migration) includeConfigs(ctx context.Context) error {
	counts, err := m.source.CountConfigs(ctx, m.namespaces)
	if nacos.LacksRoute(err) {
		return nil
	}
	if err != nil || total(counts) == 0 {
		return err
	}
	m.configs = true
	if err := m.checkName(); err != nil {
		return err
	}
	return m.checkConfigs(ctx)
}

// checkName fails if --name cannot be the group of the records of copied configurations.
func (m *migration) checkName() error {
	if config.NewKey("", m.name, "any").Validate() != nil {
		return cli.Usagef("--name %q: with --configs it must be valid as a group: letters, digits and _-.:", m.name)
	}
	return nil
}

func total(counts map[string]int) (sum int) {
	for _, count := range counts {
		sum += count
	}
	return sum
}

func (m *migration) newSyncer() *configsync.Syncer {
	target := configsync.Rollcall{API: m.API, Limiter: m.limiter}
	return configsync.New(m.source, target, configsync.Options{Name: m.name, Namespaces: m.namespaces})
}

func (m *migration) configProgress(label string, total int) (step, end func()) {
	bar := m.Progress(label).Of(total, "configuration")
	return func() { bar.Add(1) }, bar.End
}

func noProgress(string, int) (step, end func()) { return func() {}, func() {} }

// configsResult runs a round with --configs, and otherwise counts what stays behind. A failure to count does
// not fail a command whose scope is discovery.
func (m *migration) configsResult(ctx context.Context, mode configsync.Mode) (configsPart, error) {
	if m.configs {
		r, err := m.syncer.Round(ctx, mode, m.configProgress)
		return configsPart{Configs: &r}, err
	}
	counts, err := m.source.CountConfigs(ctx, m.namespaces)
	if err != nil {
		m.Note("Cannot count the configurations, which are left out: %v", err)
		return configsPart{}, ctx.Err()
	}
	return configsPart{ConfigsLeft: new(total(counts))}, nil
}

func (p configsPart) items(keep func(configsync.Item) bool) []configsync.Item {
	if p.Configs == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(p.Configs.Items), func(item configsync.Item) bool { return !keep(item) })
}

func (p configsPart) configNamespaces() []string {
	if p.Configs == nil {
		return nil
	}
	return p.Configs.Namespaces
}

func written(item configsync.Item) bool { return item.Written }
func failed(item configsync.Item) bool  { return item.State == plan.ConfigFailed }

// matters leaves out Dubbo's metadata that both sides have: it differs after each start of a provider.
// It also leaves out what was left behind, which can never become equal.
func matters(item configsync.Item) bool {
	return !item.LeftBehind && (!item.Generated || item.State == plan.ConfigMissing)
}

var stateTexts = map[plan.ConfigState]string{
	plan.ConfigMissing: "not in rollcall", plan.ConfigOutdated: "changed in Nacos", plan.ConfigDeleted: "deleted in Nacos",
	plan.ConfigEdited: "changed in rollcall", plan.ConfigConflict: "changed on both sides", plan.ConfigFailed: "cannot be copied",
	plan.ConfigUnshared: "Dubbo providers unknown to Nacos",
}

// describe says how an item differs. It never shows a content.
func describe(item configsync.Item) string {
	switch text := stateTexts[item.State]; {
	case item.Generated && !failed(item):
		return text + ": Dubbo's own metadata"
	case item.Reason != "" && (item.State == plan.ConfigEdited || item.State == plan.ConfigDeleted):
		return item.Reason
	case item.Reason != "":
		return text + ": " + item.Reason
	case len(item.Fields) > 0:
		return text + ": " + strings.Join(item.Fields, ", ")
	default:
		return text
	}
}

// renderCopy shows the result of an import.
func (p configsPart) renderCopy(t *output.Text, verb string) {
	if p.ConfigsLeft != nil && *p.ConfigsLeft > 0 {
		t.Line("Not copied: %s. Add --configs before their clients move.", output.Count(*p.ConfigsLeft, "configuration"))
	}
	if p.Configs == nil {
		return
	}
	for _, item := range p.Configs.Items {
		switch {
		case item.Written && item.State == plan.ConfigMissing:
			t.Line("+ configuration %s", item.ConfigKey)
		case item.Written:
			t.Line("~ configuration %s (%s)", item.ConfigKey, describe(item))
		case failed(item):
			t.Line("Failed: configuration %s: %s", item.ConfigKey, item.Reason)
		default:
			t.Line("Kept: configuration %s (%s)", item.ConfigKey, describe(item))
		}
	}
	copies, kept, failures := p.countKeys()
	t.Line("%s %d of %s: %d equal, %d kept, %d failed.", verb, copies, output.Count(p.Configs.Total, "configuration"),
		p.Configs.Equal, kept, failures)
}

// countKeys counts each key once, although it can have several items: one for a missing gray content, and one from
// each pass of the round. A key with any failure has failed, and otherwise one with any write was copied.
func (p configsPart) countKeys() (copies, kept, failures int) {
	seen := map[apiv1.ConfigKey]bool{}
	countNew := func(match func(configsync.Item) bool) int {
		before := len(seen)
		for _, item := range p.items(match) {
			seen[item.ConfigKey] = true
		}
		return len(seen) - before
	}
	failures = countNew(failed)
	copies = countNew(written)
	return copies, countNew(func(configsync.Item) bool { return true }), failures
}

// renderComparison shows the result of compare.
func (p configsPart) renderComparison(t *output.Text) {
	if p.ConfigsLeft != nil && *p.ConfigsLeft > 0 {
		t.Line("Not compared: %s. Add --configs.", output.Count(*p.ConfigsLeft, "configuration"))
	}
	if p.Configs == nil {
		return
	}
	renderItems(t, p.Configs.Items)
	t.Line("Compared %s: %s.", output.Count(p.Configs.Total, "configuration"), output.Count(len(p.items(matters)), "difference"))
}

func renderItems(t *output.Text, items []configsync.Item) {
	if len(items) > 0 {
		t.Row("CONFIGURATION", "DIFFERENCE")
	}
	for _, item := range items {
		t.Row(item.ConfigKey.String(), describe(item))
	}
}

// configEvent is one line of the output of --follow --configs.
type configEvent struct {
	Time time.Time `json:"time"`
	// Event is copied, shared (written to Nacos), deleted, differs or resolved.
	Event string `json:"event"`
	configsync.Item
}

func (e configEvent) render(t *output.Text) {
	t.Line("%s %s configuration %s (%s)", output.Cell(e.Time), e.Event, e.ConfigKey, describe(e.Item))
}

// maxRest bounds the pause after a long round, which leaves both sides idle for as long as it kept them busy.
const maxRest = 10 * time.Second

// followConfigs runs rounds until ctx ends. It prints each write, and each difference when it begins and ends.
func (m *migration) followConfigs(ctx context.Context, mode configsync.Mode) error {
	var standing problems
	var differing []configsync.Item
	var took time.Duration
	for live := true; live; live = clock.Sleep(ctx, max(m.interval, min(took, maxRest))) {
		start := time.Now()
		r, err := m.syncer.Round(ctx, mode, noProgress)
		now := differing
		took = time.Since(start)
		switch {
		case ctx.Err() != nil:
			return m.streamConfigs(r.Items, now, now)
		case api.Status(err) == http.StatusUnauthorized || nacos.IsDenied(err) && !mode.Copy:
			return err
		case err != nil:
			standing.update(m, problems{"follow the configurations": err})
		default:
			standing.update(m, nil)
			now = slices.DeleteFunc(slices.Clone(r.Items), written)
		}
		if err := m.streamConfigs(r.Items, differing, now); err != nil {
			return err
		}
		differing = now
	}
	return nil
}

func (m *migration) streamConfigs(round, before, now []configsync.Item) (err error) {
	stream := func(event string, item configsync.Item) {
		line := configEvent{time.Now().UTC(), event, item}
		err = errors.Join(err, m.Stream(line, line.render))
	}
	for _, item := range round {
		if item.Written && item.State == plan.ConfigDeleted {
			stream("deleted", item)
		} else if item.Written && item.State == plan.ConfigUnshared {
			stream("shared", item)
		} else if item.Written {
			stream("copied", item)
		}
	}
	known, remaining := map[string]bool{}, map[string]bool{}
	for _, item := range before {
		known[fmt.Sprint(item.ConfigKey, describe(item))] = true
	}
	for _, item := range now {
		if remaining[item.ConfigKey.String()] = true; !known[fmt.Sprint(item.ConfigKey, describe(item))] {
			stream("differs", item)
		}
	}
	for _, item := range before {
		if !remaining[item.ConfigKey.String()] {
			stream("resolved", item)
		}
	}
	return err
}
