package waits

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

const maxRules, maxRuleBytes = 32, 256

// Ignore is the consumers that a caller does not want to wait for. The zero value has none.
type Ignore struct {
	silent              bool
	apps, agents, links []string
	networks            []netip.Prefix
}

// ParseIgnore reads rules such as silent, app=batch-*, agent=curl, network=10.8.0.0/16, links and link=west. The error is a registry.ErrInvalid.
func ParseIgnore(rules []string) (ig Ignore, err error) {
	if len(rules) > maxRules {
		return ig, registry.Invalid("ignore", rules[maxRules], "a propagation check takes at most 32 rules")
	}
	for _, rule := range rules {
		if len(rule) > maxRuleBytes {
			return ig, registry.TooLong("ignore", rule, maxRuleBytes)
		}
		name, value, _ := strings.Cut(rule, "=")
		switch kind := Exclusion(name); {
		case Exclusion(rule) == Silent:
			ig.silent = true
		case strings.Contains(value, ","):
			return ig, registry.Invalid("ignore", rule, "takes one rule: repeat it for several, and write * for a comma in a name")
		case rule == "links":
			ig.links = append(ig.links, "*")
		case name == "link" && value != "":
			ig.links = append(ig.links, value)
		case kind == ByApp && value != "":
			ig.apps = append(ig.apps, value)
		case kind == ByAgent && value != "":
			ig.agents = append(ig.agents, strings.ToLower(value))
		case kind == ByNetwork:
			network, valid := parseNetwork(value)
			if !valid {
				return ig, registry.Invalid("ignore", rule, "needs an IP address, or a network such as 10.8.0.0/16")
			}
			ig.networks = append(ig.networks, network)
		default:
			return ig, registry.Invalid("ignore", rule, "must be one of silent, app=NAME, agent=NAME, network=CIDR, links and link=NAME; repeat it for several")
		}
	}
	return ig, nil
}

func parseNetwork(text string) (network netip.Prefix, valid bool) {
	if ip, err := netip.ParseAddr(registry.BareIP(text)); err == nil {
		return netip.PrefixFrom(ip.Unmap(), ip.Unmap().BitLen()), true
	}
	network, err := netip.ParsePrefix(text)
	return network, err == nil
}

// Link reports whether the consumers behind a link are left out.
func (ig *Ignore) Link(name string) bool { return matches(ig.links, name) }

// names is the kind of rule that names a consumer, or "".
func (ig *Ignore) names(c *consumers.Consumer, state State) Exclusion {
	agent := strings.ToLower(c.Agent)
	product := agent[:strings.IndexAny(agent+"/", "/:")]
	reported, _ := ipaddr.Parse(c.ClientIP) // no network contains the zero value
	switch {
	case len(ig.apps) > 0 && (matches(ig.apps, c.App) || matches(ig.apps, state.Application(&c.Identity))):
		return ByApp
	case matches(ig.agents, agent), matches(ig.agents, product):
		return ByAgent
	case slices.ContainsFunc(ig.networks, func(n netip.Prefix) bool { return n.Contains(c.Addr.Addr().Unmap()) || n.Contains(reported) }):
		return ByNetwork
	}
	return ""
}

func matches(patterns []string, text string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool { return wildcard.Match(pattern, text) })
}
