package standing

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestSelector_Matches(t *testing.T) {
	var instances []*registry.Instance
	for _, row := range [][3]string{{"10.0.0.1", "east", "a"}, {"192.168.1.9", "east", "b"}, {"::ffff:10.2.0.1", "west", "c"}, {"[fd00::1]", "west", "a"}, {"db.example", "west"}} {
		in := &registry.Instance{Spec: registry.Spec{Address: registry.Address{IP: row[0], Cluster: row[1]}}}
		if row[2] != "" {
			in.Metadata = registry.Metadata{{Key: "zone", Value: row[2]}}
		}
		instances = append(instances, in)
	}
	for terms, want := range map[string]string{
		"all":                                   "xxxxx",
		"network=10.0.0.0/8":                    "x.x..",
		"network!=10.0.0.0/8":                   ".x.x.",
		"network!=10.0.0.0/8 network!=fd00::/8": ".x...",
		"network=10.0.0.0/8 network!=10.2.0.0/16":   "x....",
		"network=[fd00::1] network=::ffff:10.0.0.1": "x..x.",
		"cluster=east":                      "xx...",
		"cluster!=east":                     "..xxx",
		"metadata.zone=a":                   "x..x.",
		"metadata.zone=A":                   ".....",
		"metadata.zone!=a":                  ".xx.x",
		"metadata.zone=a metadata.zone=b":   "xx.x.",
		"metadata.zone!=a metadata.zone!=b": "..x.x",
		"metadata.zone=a cluster=west":      "...x.",
		"metadata.zone=a metadata.rack=a":   ".....",
	} {
		typed := Selector{Terms: strings.Fields(terms)}
		s, err := Parse(typed)
		got := ""
		for _, in := range instances {
			got += map[bool]string{true: "x", false: "."}[s.Matches(in)]
		}
		if err != nil || got != want || slices.ContainsFunc(instances, typed.Matches) {
			t.Errorf("%s: %s, %v; want %s", terms, got, err, want)
		}
	}
}

func TestParse_NamesTheMistake(t *testing.T) {
	for terms, want := range map[string]string{
		"": "needs = or !=", "metadata.zone": "needs = or !=", "metadata.zone:a": "needs = or !=", "metadata.zone＝a": "needs = or !=",
		"zone=a": "must begin with", "metadata.=a": "empty key", "metadata.zone=": "empty value", "cluster!=": "empty value",
		"metadata.zone==a": "one operator", "metadata.zone=!a": "one operator", "metadata.zone！=a": "one operator", `metadata.zone\!=a`: "one operator",
		"metadata.v>=2": "one operator", "metadata.zone=~a": "one operator", "metadata.zone=a v=2": "one operator",
		"metadata.zone!=a,b": "is a list", "network=10.0.0.0/8,11.0.0.0/8": "is a list", "metadata.v=1.*": "compared exactly",
		"metadata.zone = a": "space or a quote", `metadata.zone="a"`: "space or a quote", "metadata.zone=a\r": "control characters",
		"network=10.0.0.0/33": "such as", "network=office": "such as", "network=10.1.2.3/8": "write 10.0.0.0/8", "cluster=a_b": "letters, digits",
		"all;cluster=a": "no other term", "cluster=a;cluster!=a": "contradicts",
		strings.Repeat("cluster=a;", MaxTerms) + "cluster=b": "16 terms", "metadata.a=" + strings.Repeat("x", MaxTermBytes): "1024 bytes",
	} {
		if _, err := ParseTyped(Selector{Terms: strings.Split(terms, ";")}); !errors.Is(err, registry.ErrInvalid) || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", terms, err, want)
		}
	}
}

// A stored selector that parsed differently the second time would keep a node from loading its snapshot.
func TestParse_IsCanonical(t *testing.T) {
	name := rapid.StringOfN(rapid.RuneFrom([]rune("a@")), 0, 7, -1)
	term := rapid.SampledFrom([]string{"cluster=a", "network=10.0.0.1", "network=10.0.0.1/32", "network!=FD00::/8", "network=fe80::1%eth0", "metadata.a.b!=c d"})
	rapid.Check(t, func(t *rapid.T) {
		typed := Selector{Group: name.Draw(t, "group"), Service: name.Draw(t, "service"), Terms: rapid.SliceOfN(term, 1, 4).Draw(t, "terms")}
		s, err := Parse(typed)
		if err != nil {
			return
		}
		slices.Reverse(typed.Terms)
		for _, same := range []Selector{s, typed} {
			if again, err := Parse(same); err != nil || again.Compare(&s) != 0 {
				t.Fatalf("%+v became %+v, %v", s, again, err)
			}
		}
		if typed.Service != "" && !s.Covers(registry.NewServiceKey("", typed.Group, typed.Service)) {
			t.Fatalf("%+v does not cover its service", s)
		}
	})
}
