package waits

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func TestGoal_OfASelectorDistrustsListsFromBeforeTheHistory(t *testing.T) {
	zone, _ := standing.Parse(standing.Selector{Terms: []string{"metadata.zone=a"}})
	g := NewGoal(&Request{Selector: &zone, Revision: 9}, &consumers.History{Service: &registry.Service{Revision: 7}})
	for revision, want := range map[uint64]consumers.Reason{6: consumers.PollDue, 7: ""} {
		var c consumers.Consumer
		c.Protocol, c.Why, c.Holds.Revision, c.Holds.At = consumers.HTTP, consumers.PollDue, revision, 1
		if got := g.lacks(&c, time.Time{}); got != want {
			t.Errorf("with revision %d: %q", revision, got)
		}
	}
}

// An empty service is removed after a minute, which may fall into a wait that only distrusts its old lists.
func TestGoal_OfASelectorDoesNotFailWhenAnUnrelatedServiceIsRemoved(t *testing.T) {
	zone, _ := standing.Parse(standing.Selector{Terms: []string{"metadata.zone=a"}})
	key := registry.NewServiceKey("", "", "reports")
	c := consumers.Consumer{
		Identity: consumers.Identity{Protocol: consumers.GRPC, Service: key, Agent: "Nacos-Go-Client:v2.3.5"},
		Holds:    consumers.Sighting{List: consumers.List{Revision: 7, Empty: true}, At: 1},
	}
	for matched, want := range map[bool]consumers.Reason{false: "", true: consumers.OldList} {
		r := &Request{Selector: &zone, Revision: 9, Matched: map[string]bool{key.FullName(): matched}}
		if got := r.GoalFor(key, new(consumers.History)).lacks(&c, time.Time{}); got != want {
			t.Errorf("matched %t: %q, want %q", matched, got, want)
		}
	}
}

// Each look copies the known addresses, and a zone can have 100,000.
func TestGoal_OfASelectorListsNoKnownAddresses(t *testing.T) {
	all, _ := standing.Parse(standing.Selector{Terms: []string{standing.All}})
	address := registry.Address{Cluster: "DEFAULT", IP: "127.0.0.1", Port: 80}
	draft := registry.NewDraft(registry.NewServiceKey("", "", "orders"), 1)
	draft.Put(&registry.Instance{Spec: registry.Spec{Address: address, Enabled: true}})
	history := &consumers.History{Service: draft.Service()}
	if g := NewGoal(&Request{Selector: &all}, history); !g.provided || len(g.known) != 0 {
		t.Errorf("for a selector: provided is %t, and %v are known", g.provided, g.known)
	}
	if g := NewGoal(&Request{Instances: Targets{address}}, history); !g.provided || len(g.known) != 1 {
		t.Errorf("for the address: provided is %t, and %v are known", g.provided, g.known)
	}
}
