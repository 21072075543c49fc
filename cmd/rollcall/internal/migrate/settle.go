package migrate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// The sides in whose favour a difference is settled.
const (
	forNacos    = "nacos"
	forRollcall = "rollcall"
)

// decision is a difference that --take or --keep has named.
type decision struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Detail string `json:"detail"`
	Winner string `json:"winner"`
	Error  string `json:"error,omitempty"`
}

// settled is the result of import --take and --keep.
type settled struct {
	Source    string     `json:"source"`
	DryRun    bool       `json:"dryRun"`
	Decisions []decision `json:"decisions"`
}

func (r *settled) render(t *output.Text) {
	verbs := map[string]string{forNacos: "Took Nacos' side of", forRollcall: "Kept rollcall's side of"}
	if r.DryRun {
		verbs = map[string]string{forNacos: "Would take Nacos' side of", forRollcall: "Would keep rollcall's side of"}
	}
	for _, d := range r.Decisions {
		if d.Error != "" {
			t.Line("Failed: %s %s: %s", d.Kind, d.Name, d.Error)
		} else if namesAI(d.Name) && !r.DryRun {
			t.Line("Left behind in Nacos: %s", d.Name)
		} else {
			t.Line("%s %s %s (%s)", verbs[d.Winner], d.Kind, d.Name, d.Detail)
		}
	}
}

// candidate is a difference that can be settled.
type candidate struct {
	name    string
	account bool
	// delicate says that Nacos' side deletes something, clears an override such as a drain, or undoes what blocks nothing.
	delicate bool
}

type candidates []candidate

func (all candidates) has(name string) bool {
	return slices.ContainsFunc(all, func(c candidate) bool { return c.name == name })
}

// selectedBy lets a name that is given in full select only itself, even if it holds a star.
func (all candidates) selectedBy(pattern, side string) (names []string) {
	if all.has(pattern) {
		return []string{pattern}
	}
	for _, c := range all {
		if wildcard.Match(pattern, c.name) && (!c.account || namesAccount(pattern)) && (!namesAI(c.name) || namesAI(pattern)) && (!c.delicate || side == forRollcall) {
			names = append(names, c.name)
		}
	}
	return names
}

func (s *survey) differing() (all candidates) {
	for _, it := range s.items {
		if found, differs := s.judge(it); differs && !it.own() {
			all = append(all, candidate{name: it.Name, delicate: !found.Blocks || it.Removes() || it.Override != nil})
		}
	}
	return all
}

// differingConfigs judges a key by all its items: one of Dubbo's has two if each side lacks a provider.
func differingConfigs(items []configsync.Item) (all candidates) {
	delicate := map[apiv1.ConfigKey]bool{}
	for _, c := range items {
		delicate[c.ConfigKey] = delicate[c.ConfigKey] || !configFinding(c).Blocks || c.Gone
	}
	for _, c := range items {
		all = append(all, candidate{name: c.ConfigKey.String(), delicate: delicate[c.ConfigKey]})
	}
	return all
}

// choose maps the names that the flags select to the winning side.
func choose(f importFlags, all candidates) (map[string]string, error) {
	winners := map[string]string{}
	for i, pattern := range slices.Concat(f.take, f.keep) {
		flag, side := "--take", forNacos
		if i >= len(f.take) {
			flag, side = "--keep", forRollcall
		}
		names := all.selectedBy(pattern, side)
		if len(names) == 0 {
			return nil, cli.Exitf(cli.ExitNotFound, "%s %q: no difference to settle has this name, so nothing was changed; "+
				"rollcall compare SOURCE --all --configs lists the names.\n"+
				"A pattern selects accounts only if it begins with user/ or role/, and takes only differences that block, without a deletion or an override", flag, pattern)
		}
		for _, name := range names {
			if cmp.Or(winners[name], side) != side {
				return nil, cli.Usagef("both --take and --keep select %s", name)
			}
			winners[name] = side
		}
	}
	return winners, nil
}

// settle ends the named differences, and changes nothing else.
func (m *migration) settle(ctx context.Context, f importFlags) error {
	s, err := m.surveySource(ctx)
	if err != nil {
		return err
	}
	var configs configsync.Report
	if !m.noRecords {
		if configs, err = m.syncer.Round(ctx, configsync.Mode{}, m.configProgress); err != nil {
			return err
		}
	}
	differing := slices.Concat(s.differing(), differingConfigs(configs.Items))
	var users *accounts
	if slices.ContainsFunc(slices.Concat(f.take, f.keep), func(name string) bool { return namesAccount(name) && !differing.has(name) }) {
		if users, err = m.readAccounts(ctx); err != nil {
			return err
		}
		differing = append(differing, users.differing()...)
	}
	var ai aiRegistry
	if f.mayNameAI() {
		if ai, err = m.readAIIfPossible(ctx, s, configs.Namespaces); err != nil {
			return err
		}
	}
	winners, err := choose(f, append(differing, ai.differing()...))
	if err != nil {
		return err
	}
	r := &settled{Source: m.source.Product(), DryRun: f.dryRun}
	if users != nil { // first, since it may ask
		err = m.settleAccounts(ctx, users, winners, r)
	}
	if err == nil {
		err = m.settleItems(ctx, s, winners, r)
	}
	if err == nil {
		err = m.settleConfigs(ctx, configs.Items, winners, r)
	}
	if err == nil {
		err = ai.settle(ctx, winners, r)
	}
	if err != nil {
		return fmt.Errorf("%w\nrollcall compare SOURCE --all --configs shows what is left to settle", err)
	}
	return m.printSettled(r)
}

func (m *migration) printSettled(r *settled) error {
	failures := len(slices.DeleteFunc(slices.Clone(r.Decisions), func(d decision) bool { return d.Error == "" }))
	if err := m.Print(r, r.render); err != nil || failures == 0 {
		return err
	}
	return fmt.Errorf("cannot settle %s", output.Count(failures, "difference"))
}

func (m *migration) settleItems(ctx context.Context, s *survey, winners map[string]string, r *settled) error {
	earlier := len(r.Decisions)
	s.presumeCopied()
	s.extendRecord()
	for _, it := range s.items {
		found, _ := s.judge(it)
		d := decision{Kind: it.Kind, Name: it.Name, Detail: found.Detail, Winner: winners[it.Name]}
		switch d.Winner {
		case "":
			s.remember(it)
			continue
		case forRollcall:
			s.keep(it)
		case forNacos:
			result := &copied{Source: r.Source, DryRun: r.DryRun}
			if err := m.take(ctx, s, it, result); err != nil {
				return fmt.Errorf("%s %s: %w", it.Kind, it.Name, err)
			} else if len(result.Failed) > 0 {
				d.Error = result.Failed[0].Error
			}
		}
		r.Decisions = append(r.Decisions, d)
	}
	if r.DryRun || len(r.Decisions) == earlier || !m.configs && !s.record.AnyExists() {
		return nil
	}
	return s.record.Save(ctx)
}

// take also clears an override that would hide Nacos' values from consumers.
func (m *migration) take(ctx context.Context, s *survey, it item, r *copied) error {
	if it.Action != "" {
		if err := m.writeItem(ctx, s, it, r); err != nil || len(r.Failed) > 0 {
			return err
		}
	}
	if it.Override == nil {
		return nil
	}
	return m.write(ctx, it.Override.Clear, r)
}

func (m *migration) settleConfigs(ctx context.Context, differing []configsync.Item, winners map[string]string, r *settled) error {
	mode := configsync.Mode{Take: map[apiv1.ConfigKey]bool{}, Keep: map[apiv1.ConfigKey]bool{}, DryRun: r.DryRun}
	places := map[apiv1.ConfigKey]int{}
	for _, c := range differing {
		k := c.ConfigKey
		if winner := winners[k.String()]; winner != "" && !mode.Take[k] && !mode.Keep[k] {
			mode.Take[k], mode.Keep[k], places[k] = winner == forNacos, winner == forRollcall, len(r.Decisions)
			r.Decisions = append(r.Decisions, decision{Kind: "configuration", Name: k.String(), Detail: describe(c), Winner: winner})
		}
	}
	if len(places) == 0 {
		return nil
	}
	after, err := m.syncer.Round(ctx, mode, noProgress)
	for _, c := range after.Items {
		if f := configFinding(c); mode.Take[c.ConfigKey] && !c.Written || mode.Keep[c.ConfigKey] && f.Blocks {
			r.Decisions[places[c.ConfigKey]].Error = strings.TrimSpace(f.Detail + ". " + f.Remedy)
		}
	}
	return err
}
