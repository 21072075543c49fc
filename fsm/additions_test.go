package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

func TestFeed_TellsAdditionsThatCanWait(t *testing.T) {
	with := func(ip string, change func(*registry.Spec)) command.Command {
		c := register("orders", ip, 80)
		change(&c.Spec)
		return c
	}
	var (
		first, second = register("orders", "10.0.0.1", 80), register("orders", "10.0.0.2", 80)
		third         = register("orders", "10.0.0.0", 80)
		unhealthy     = with("10.0.0.1", func(s *registry.Spec) { s.Healthy = false })
		disabled      = with("10.0.0.1", func(s *registry.Spec) { s.Enabled = false })
		weightless    = with("10.0.0.1", func(s *registry.Spec) { s.Weight = 0 })
		removal       = command.Deregister{Key: first.Spec.In(key("orders"))}
		protected     = command.ServiceCreate{Key: key("orders"), Spec: registry.ServiceSpec{
			ProtectThreshold: 0.5, Selector: registry.Selector{Type: registry.SelectorNone},
		}}
	)
	inCluster := func(name string) command.Command {
		return with("10.0.0.2", func(s *registry.Spec) { s.Cluster = name })
	}
	marked := func(ip, key, value string) command.Command {
		return with(ip, func(s *registry.Spec) { s.Metadata = registry.Metadata{{Key: key, Value: value}} })
	}
	v1, v2, v2Too := marked("10.0.0.1", "version", "1"), marked("10.0.0.2", "version", "2"), marked("10.0.0.3", "version", "2")
	early, late := marked("10.0.0.1", "timestamp", "1"), marked("10.0.0.2", "timestamp", "2")
	type commands = []command.Command
	for name, c := range map[string]struct {
		before, then commands
		leeway       notify.Leeway
	}{
		"a second instance":               {commands{first}, commands{second}, notify.LongLeeway},
		"two more":                        {commands{first}, commands{second, third}, notify.LongLeeway},
		"beside a healthy and a sick one": {commands{unhealthy, second}, commands{third}, notify.LongLeeway},
		"under a threshold, all healthy":  {commands{protected, first}, commands{second}, notify.LongLeeway},
		"the second of a version":         {commands{v1, v2}, commands{v2Too}, notify.LongLeeway},
		"another timestamp":               {commands{early}, commands{late}, notify.LongLeeway},

		"the first of a version":           {commands{v1}, commands{v2}, notify.ShortLeeway},
		"the first two of a version":       {commands{v1}, commands{v2, v2Too}, notify.ShortLeeway},
		"the first instance":               {nil, commands{first}, notify.NoLeeway},
		"the first two":                    {nil, commands{first, second}, notify.NoLeeway},
		"the first healthy one":            {commands{unhealthy}, commands{second}, notify.NoLeeway},
		"the first enabled one":            {commands{disabled}, commands{second}, notify.NoLeeway},
		"the first with a weight":          {commands{weightless}, commands{second}, notify.NoLeeway},
		"the first of an earlier cluster":  {commands{first}, commands{inCluster("A")}, notify.NoLeeway},
		"the first of a later cluster":     {commands{first}, commands{inCluster("Z")}, notify.NoLeeway},
		"one that may end the protection":  {commands{protected, unhealthy, second}, commands{third}, notify.NoLeeway},
		"a removal":                        {commands{first, second}, commands{removal}, notify.NoLeeway},
		"a removal between additions":      {commands{second}, commands{first, removal, third}, notify.NoLeeway},
		"a change to unhealthy":            {commands{first, second}, commands{unhealthy}, notify.NoLeeway},
		"a drain, and then a new instance": {commands{first, second}, commands{disabled, third}, notify.NoLeeway},
	} {
		for _, oneEntry := range []bool{false, true} {
			n := newNode(t)
			for _, before := range c.before {
				n.ok(before)
			}
			// While the notifier is held up, the tasks of orders merge.
			await(t, "an empty feed", func() bool { depth, _ := n.feed.Load(); return depth == 0 })
			h := &hearer{hold: make(chan struct{})}
			n.Listen(h)
			n.ok(register("other", "10.0.0.1", 80))
			await(t, "the notifier is busy", func() bool { depth, _ := n.feed.Load(); return depth == 0 })
			if oneEntry {
				n.Apply(n.entry(c.then...))
			} else {
				for _, then := range c.then {
					n.ok(then)
				}
			}
			close(h.hold)
			await(t, name, func() bool { return len(h.heard()) == 2 })
			if got := h.heard()[1]; got.Leeway != c.leeway {
				t.Errorf("%s, in one entry %v: %+v", name, oneEntry, got)
			}
		}
	}
}
