package traffic

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// selectorFlags make the terms of a standing drain: each value follows its flag's prefix.
var selectorFlags = []struct{ name, short, prefix, usage string }{
	{"metadata", "m", "metadata.", "standing drain of the instances with `KEY=VALUE`, or KEY!=VALUE; repeatable"},
	{"inside", "", "network=", "standing drain of the instances in this `network`, such as 10.1.0.0/16; repeatable"},
	{"outside", "", "network!=", "standing drain of the instances outside this `network`; repeatable"},
	{"not-cluster", "", "cluster!=", "standing drain of the instances in every cluster but this `name`; repeatable"},
}

// drainSelector reads the flags of a standing drain.
type drainSelector struct {
	flags    *pflag.FlagSet
	values   [][]string // for each of selectorFlags
	clusters everyValue
	all      bool
}

// everyValue remembers all values of a flag that otherwise keeps only the last.
type everyValue struct {
	pflag.Value
	given []string
}

func (v *everyValue) Set(text string) error {
	v.given = append(v.given, text)
	return v.Value.Set(text)
}

// addTo needs the flags of scoped.
func (d *drainSelector) addTo(f *pflag.FlagSet) {
	d.flags, d.values = f, make([][]string, len(selectorFlags))
	for i, flag := range selectorFlags {
		f.StringArrayVarP(&d.values[i], flag.name, flag.short, nil, flag.usage)
	}
	f.BoolVar(&d.all, standing.All, false, "standing drain of every instance, to evacuate a site")
	cluster := f.Lookup("cluster")
	d.clusters.Value, cluster.Value = cluster.Value, &d.clusters
	cluster.Usage += "; without an address, standing drain of that cluster"
}

func (d *drainSelector) hasAddress() bool {
	return d.flags.NArg() > 1 || d.flags.Changed("ip") || d.flags.Changed("port")
}

// terms is empty if the command is no standing drain.
func (d *drainSelector) terms() (terms []string) {
	for i, flag := range selectorFlags {
		for _, value := range d.values[i] {
			terms = append(terms, flag.prefix+value)
		}
	}
	if d.all {
		terms = append(terms, standing.All)
	}
	if !d.hasAddress() {
		for _, name := range d.clusters.given {
			terms = append(terms, "cluster="+name)
		}
	}
	return terms
}

// parse leaves the namespace empty for all.
func (d *drainSelector) parse(scope apiv1.ServiceKey) (standing.Selector, error) {
	f := d.flags
	empty := func(name string) bool {
		return f.Changed(name) && strings.TrimSpace(f.Lookup(name).Value.String()) == ""
	}
	switch {
	case d.hasAddress():
		return standing.Selector{}, cli.Usagef("a selector does not go with an address, --ip or --port: --inside takes an address too")
	case slices.Contains(f.Args(), ""), empty("group"), empty("namespace"): // a variable that is not set would widen or move the drain
		return standing.Selector{}, cli.Usagef("SERVICE, --group or --namespace is empty: name it, or leave it out")
	case f.Changed("namespace") && scope.Namespace == "":
		return standing.Selector{}, cli.Usagef("--namespace does not go with -A")
	}
	s, err := standing.ParseTyped(standing.Selector{Namespace: scope.Namespace, Group: scope.Group, Service: scope.Service, Terms: d.terms()})
	if err != nil {
		return s, cli.Usagef("%w", err)
	}
	s.Namespace = scope.Namespace
	return s, nil
}
