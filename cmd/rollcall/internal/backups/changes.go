package backups

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups/outline"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func fallbackRow(f outline.FallbackChange) (verb, what string) {
	what, from, to := "the fallback of "+f.Scope.String(), strings.Join(f.From, ","), strings.Join(f.To, ",")
	switch {
	case from == "":
		return "set", what + " to " + to
	case to == "":
		return "remove", what + " to " + from
	}
	return "change", what + " from " + from + " to " + to
}

func someServices(keys []apiv1.ServiceKey) string {
	names := make([]string, len(keys))
	for i, k := range keys {
		names[i] = registry.NewServiceKey(k.Namespace, k.Group, k.Service).String()
	}
	return cli.SomeOf(names, len(names), ", ")
}

// warnOfEndedFailovers names the services that borrow now and may be left without a provider, and how to get their fallbacks back.
func warnOfEndedFailovers(s *cli.Session, c outline.Changes) {
	warn := func(keys []registry.ServiceKey, text string) {
		names := make([]string, len(keys))
		for i, k := range keys {
			names[i] = k.String()
		}
		if len(names) > 0 {
			s.Note("Warning: %s: %s", text, cli.SomeOf(names, len(names), ", "))
		}
	}
	warn(c.Failovers.Displaced, "the backup's ephemeral instances, whose providers may be gone, would replace the working failover of these services until they time out")
	warn(c.Failovers.Emptied, "these services use a fallback now, and would have no available instance afterwards, because the backup lacks or changes their fallback or its source")
	warn(c.Failovers.Expiring, "these services use a fallback now, and would lose their fallback or its source. The backup's ephemeral instances would count as "+
		"this cluster's own, also in a linked one, until they time out. Unless providers register here, no instance would then be available")
	stranded := slices.Concat(c.Failovers.Emptied, c.Failovers.Expiring)
	for _, f := range c.Fallbacks {
		if slices.ContainsFunc(stranded, f.Scope.Covers) {
			s.Note("to get the present fallback back, run after the restore: %s", s.FallbackCommand(f.Scope.Namespace, f.Scope.Group, f.From))
		}
	}
}

// listChanges names each thing that would be lost or changed, and counts what would only be added.
func listChanges(c outline.Changes) string {
	return strings.TrimSpace(output.Render(func(t *output.Text) {
		t.Row("A RESTORE WOULD", "WHAT")
		configs := func(verb string, keys []config.Key) {
			for _, k := range keys {
				t.Row(verb, "configuration "+k.String())
			}
		}
		configs("change", c.Changed)
		configs("delete", c.Deleted)
		if n := len(c.Created); n > 0 {
			t.Row("create", output.Count(n, "configuration"))
		}
		instances := func(verb, what string, keys []registry.InstanceKey) {
			for _, k := range keys {
				t.Row(verb, what+" "+k.String())
			}
		}
		instances("remove", "persistent instance", c.Removed)
		instances("enable", "persistent instance", c.Enabled)
		instances("disable", "persistent instance", c.Disabled)
		instances("end", "the drain of the instance", c.EndedDrains)
		instances("bring back", "the drain of the instance", c.RevivedDrains)
		rules := func(verb string, all standing.Rules) {
			for _, r := range all {
				t.Row(verb, "the standing drain "+r.Namespace+"/"+r.Label())
			}
		}
		rules("end", c.Standing.Ended)
		rules("set", c.Standing.Set)
		rules("perhaps release instances from", c.Standing.Shifted)
		for _, f := range c.Fallbacks {
			t.Row(fallbackRow(f))
		}
		named := func(verb, what string, names []string) {
			for _, name := range names {
				t.Row(verb, what+" "+name)
			}
		}
		named("delete", "API token", c.LostTokens)
		named("bring back", "the user", c.Credentials.Users)
		named("bring back", "the backup's password of", c.Credentials.Passwords)
		named("bring back", "API token", c.Credentials.Tokens)
		for _, what := range c.Others {
			t.Row("restore", what)
		}
		for _, o := range c.SkippedOverrides {
			what := fmt.Sprint("the override of the instance ", o.Key)
			if o.DrainEnded {
				what += ": its drain has ended since the backup"
			}
			t.Row("not restore", what)
		}
		for _, k := range c.FailedOver {
			t.Row("not restore", "the ephemeral instances of "+k.String()+": its fallback has available instances")
		}
		rules("not restore", c.Standing.Skipped)
		configs("not restore", c.SkippedMappings)
	}))
}
