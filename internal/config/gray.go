package config

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
)

// Gray says which clients get a content in place of the formal one. The zero value stands for the
// formal content. Name decides what Rule is; see Beta, Tag and Labels.
type Gray struct{ Name, Rule string }

// BetaName is the name of the gray content that goes by address.
const BetaName = "beta"

const tagPrefix = "tag_"

// Beta is for clients at some IP addresses, which commas separate.
func Beta(addresses string) Gray { return Gray{BetaName, addresses} }

// Tag is for clients that send a tag.
func Tag(tag string) Gray { return Gray{tagPrefix + tag, tag} }

// Labels is for clients that have all of some labels: `key=value`, separated by commas.
func Labels(name, labels string) Gray { return Gray{name, labels} }

// GrayKind is what a gray content goes by.
type GrayKind uint8

// The kinds, in the order in which they are tried.
const (
	ByAddress GrayKind = iota
	ByTag
	ByLabels
)

// Kind is that of a Gray with a name.
func (g Gray) Kind() GrayKind {
	switch {
	case g.Name == BetaName:
		return ByAddress
	case strings.HasPrefix(g.Name, tagPrefix):
		return ByTag
	}
	return ByLabels
}

// compare puts the rule with more labels first, since it is the more specific.
func (g Gray) compare(o Gray) int {
	return cmp.Or(cmp.Compare(g.Kind(), o.Kind()),
		cmp.Compare(strings.Count(o.Rule, "="), strings.Count(g.Rule, "=")), strings.Compare(g.Name, o.Name))
}

// Client is what gray rules know of a client.
type Client struct {
	// Address is an IP address without a port.
	Address string
	// Claimed is the address that a gRPC client gives as its own. Behind NAT or a proxy only this tells
	// clients apart, and Nacos goes by it.
	Claimed string
	Tag     string
	Labels  map[string]string
	// Agent is the name and version of a gRPC client's SDK. No rule reads it.
	Agent string `json:",omitempty"`
}

// Matches reports whether a client gets the gray content.
func (g Gray) Matches(c *Client) bool {
	switch g.Kind() {
	case ByAddress:
		return listsAddress(g.Rule, c.Address) || listsAddress(g.Rule, c.Claimed)
	case ByTag:
		return c.Tag == g.Rule
	}
	for label := range strings.SplitSeq(g.Rule, ",") {
		if key, value := splitLabel(label); c.Labels[key] != value {
			return false
		}
	}
	return true
}

// MaxGrayRule bounds a rule, in bytes.
const MaxGrayRule = maxGrayRule

// Addresses are those that the rule of a beta lists, each once and sorted. Other kinds have none.
func (g Gray) Addresses() (addresses []netip.Addr) {
	if g.Kind() != ByAddress {
		return nil
	}
	for item := range strings.SplitSeq(g.Rule, ",") {
		if listed, err := listedAddress(item); err == nil {
			addresses = append(addresses, listed.Unmap())
		}
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	return slices.Compact(addresses)
}

// Adds reports whether the rule may reach a client that an earlier rule of the same gray content has not.
func (g Gray) Adds(earlier Gray) bool {
	if g.Kind() != ByAddress {
		return g != earlier
	}
	had := earlier.Addresses()
	return slices.ContainsFunc(g.Addresses(), func(address netip.Addr) bool { return !slices.Contains(had, address) })
}

func listsAddress(list, address string) bool {
	if address == "" {
		return false
	}
	wanted, err := netip.ParseAddr(address)
	if err != nil {
		return false
	}
	for item := range strings.SplitSeq(list, ",") {
		if listed, err := listedAddress(item); err == nil && listed.Unmap() == wanted.Unmap() {
			return true
		}
	}
	return false
}

func listedAddress(item string) (netip.Addr, error) {
	return netip.ParseAddr(strings.Trim(item, " \t[]"))
}

func splitLabel(label string) (key, value string) {
	key, value, _ = strings.Cut(label, "=")
	return strings.Trim(key, " "), strings.Trim(value, " ")
}
