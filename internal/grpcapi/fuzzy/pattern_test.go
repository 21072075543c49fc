package fuzzy

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestPattern_Matches(t *testing.T) {
	for _, row := range []struct {
		pattern, group, name string
		want                 bool
	}{
		{"public>>DEFAULT_GROUP>>order*", "DEFAULT_GROUP", "order-a", true},
		{"public>>DEFAULT_GROUP>>order*", "DEFAULT_GROUP", "orde", false},
		{"public>>DEFAULT_GROUP>>order*", "OTHER", "order-a", false},
		{"public>>*>>*", "OTHER", "x", true},
		{"public>>G*>>*-a", "G2", "order-a", true},
		{"public>>*>>*rde*", "G", "order", true},
		{"public>>*>>o*r", "G", "order", false},
		{"public>>*>>o*r", "G", "o*r", false},
		{">>*>>order", "G", "order", true},
		{"dev>>*>>order", "G", "order", false},
	} {
		p, err := Parse(row.pattern)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Matches(registry.NewServiceKey("", row.group, row.name)); got != row.want {
			t.Errorf("%s with %s@@%s: %t", row.pattern, row.group, row.name, got)
		}
	}
}
