package standing

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// field is the part of an instance that a term looks at.
type field uint8

const (
	anything field = iota
	network
	cluster
	metadata
)

var fieldNames = [...]string{network: "network", cluster: "cluster", metadata: "metadata."}

// term is FIELD=VALUE or FIELD!=VALUE.
type term struct {
	field   field
	key     string // of the metadata
	negated bool
	value   string
	network netip.Prefix
}

func (t term) String() string {
	if t.negated {
		return fieldNames[t.field] + t.key + "!=" + t.value
	}
	return fieldNames[t.field] + t.key + "=" + t.value
}

func parseTerm(text string) (t term, err error) {
	name, value, found := strings.Cut(text, "=")
	name, t.negated = strings.CutSuffix(name, "!")
	key, isMetadata := strings.CutPrefix(name, fieldNames[metadata])
	t.value = value
	switch {
	case text == All:
		return t, errors.New("goes with no other term")
	case !found:
		return t, errors.New("needs = or != and a value, as in metadata.zone=a")
	case isMetadata:
		t.field, t.key, err = metadata, key, checkWord("key", key)
	case name == fieldNames[network]:
		t.field = network
		t.network, err = parseNetwork(value)
		t.value = t.network.String()
	case name == fieldNames[cluster]:
		t.field = cluster
		if registry.ValidateCluster(value) != nil {
			err = fmt.Errorf("must name a cluster, with up to %d letters, digits and -", registry.MaxCluster)
		}
	default:
		return t, errors.New("must begin with network, cluster or metadata.KEY")
	}
	if err := checkWord("value", value); err != nil {
		return t, err
	}
	return t, err
}

const isList = "is a list: give each value as a term of its own"

func checkWord(what, word string) error {
	switch {
	case word == "":
		return fmt.Errorf("has an empty %s", what)
	case !registry.Plain(word):
		return errors.New("holds control characters or is not UTF-8")
	case strings.Contains(word, ","):
		return errors.New(isList)
	}
	return nil
}

// parseNetwork takes an address for the network of that address alone.
func parseNetwork(text string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(registry.BareIP(text)); err == nil {
		return a.Unmap().Prefix(a.Unmap().BitLen())
	}
	p, err := netip.ParsePrefix(text)
	switch {
	case err != nil, p.Addr().Is4In6():
		return p, errors.New("must name an IP address, or a network such as 10.1.0.0/16")
	case p != p.Masked():
		return p, fmt.Errorf("has bits set after the first %d: write %s for the network, or %s for the host", p.Bits(), p.Masked(), p.Addr())
	}
	return p, nil
}
