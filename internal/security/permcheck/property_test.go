package permcheck

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
)

var kindIDs = map[string]auth.Kind{services.prefix: auth.KindNaming, configs.prefix: auth.KindConfig, aiNames.prefix: auth.KindAI}

type generator struct{ *rand.Rand }

func (g generator) pick(words ...string) string { return words[g.IntN(len(words))] }

func (g generator) text(most int, words ...string) (text string) {
	for range 1 + g.IntN(most) {
		text += g.pick(words...)
	}
	return text
}

// resource returns a valid service or configuration, with names that resemble the syntax of permissions.
func (g generator) resource() (auth.Resource, kind) {
	words := []string{"a", "b", "G", ":", ":", ".", "@", "@@", "/", "*", "$", "naming/", "config/", "config"}
	for {
		k := kinds[g.IntN(len(kinds))]
		r := auth.Resource{Namespace: g.pick("public", "public", "dev", "pub", "a b", "测试", "a:b", " x", "a：b", "naming/"),
			Group: g.text(3, words...), Service: g.text(4, words...), Kind: kindIDs[k.prefix]}
		if r.Kind == auth.KindAI {
			r.Group = anyGroup
		}
		if k.validate(r.Namespace, r.Group, r.Service) == nil {
			return r, k
		}
	}
}

// blur replaces some stretches of a text, also empty ones, with stars.
func (g generator) blur(text string) string {
	runes := []rune(text)
	for range g.IntN(5) {
		from := g.IntN(len(runes) + 1)
		to := from + g.IntN(min(len(runes)-from, 1+g.IntN(12))+1)
		runes = []rune(string(runes[:from]) + "*" + string(runes[to:]))
	}
	return string(runes)
}

func TestCheck_AcceptsAllThatCoversSomething(t *testing.T) {
	g, covering, rounds := generator{rand.New(rand.NewPCG(1, 2))}, 0, longform.Either(20_000, 2_000_000)
	for range rounds {
		r, k := g.resource()
		spelled := r.Namespace
		if spelled == "public" {
			spelled = g.pick("public", "")
		}
		resource := g.blur(spelled + ":" + r.Group + ":" + k.prefix + r.Service)
		other, otherKind := g.resource()
		for r, prefix := range map[auth.Resource]string{r: k.prefix, other: otherKind.prefix} {
			if got := (example{r.Namespace, r.Group, prefix, r.Service}).coveredBy(resource); got != auth.Covers(resource, r) {
				t.Fatalf("%q covers %+v: %t, unlike in auth", resource, r, got)
			}
		}
		if !auth.Covers(resource, r) {
			continue
		}
		covering++
		if _, found := findExample(resource, New(Namespace{ID: r.Namespace}).existing); !found {
			t.Fatalf("%q covers %+v, but has no example there", resource, r)
		}
		if _, refusal := New().Check(resource); refusal != nil && !strings.ContainsAny(r.Namespace, ":：") && r.Namespace != " x" {
			t.Fatalf("%q covers %+v in a new namespace: %v", resource, r, refusal)
		}
	}
	if covering < rounds/3 {
		t.Errorf("only %d of %d permissions covered their resource", covering, rounds)
	}
}

func TestCheck_AcceptsOnlyWithAnExampleAndSuggestsOnlyWhatItAccepts(t *testing.T) {
	g, refused, rounds := generator{rand.New(rand.NewPCG(3, 4))}, 0, longform.Either(10_000, 1_000_000)
	for range rounds {
		resource := g.text(7, "dev", "Production", "public", "G", "a.yaml", ":", ":", ":", "*", "*", "naming/", "config/", "configs/", "ai/", " ", "：", "@@", "'")
		_, refusal := cluster.Check(resource)
		if refusal != nil {
			refused++
			for _, suggestion := range refusal.Suggestions {
				if _, again := cluster.Check(suggestion); again != nil {
					t.Fatalf("%q leads to %v", resource, again)
				}
			}
			continue
		}
		e, found := findExample(resource, cluster.existing)
		if !found {
			e, _ = findExample(resource, invented)
		}
		r := auth.Resource{Namespace: e.namespace, Group: e.group, Service: e.name, Kind: kindIDs[e.prefix]}
		if err := kinds[r.Kind].validate(r.Namespace, r.Group, r.Service); err != nil || !auth.Covers(resource, r) {
			t.Fatalf("%q is accepted for %+v: %v", resource, r, err)
		}
	}
	if refused < rounds/10 || refused > rounds*9/10 {
		t.Errorf("%d of %d were refused", refused, rounds)
	}
}

func BenchmarkCheck_ManyStars(b *testing.B) {
	resource := strings.Repeat("*a", 511) + "* "
	for b.Loop() {
		cluster.Check(resource)
	}
}
