package waits

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

var addresses = []registry.Address{{Cluster: "US", IP: "a", Port: 1}, {Cluster: "US", IP: "b", Port: 1}, {Cluster: "EU", IP: "c", Port: 1}}

// client keeps a real list beside what a node would report of it.
type client struct {
	consumers.Consumer
	list []registry.Address
}

func (c *client) offer(s *registry.Service, random *rand.Rand) {
	if random.IntN(3) == 0 {
		return
	}
	var list []registry.Address
	for _, host := range registry.SelectV2(s, registry.Query{Clusters: registry.SplitClusters(c.Clusters)}).Hosts {
		list = append(list, host.Address)
	}
	if len(list) > 0 || c.Agent != "Nacos-Go-Client" {
		c.list = list
	}
	if c.Protocol == consumers.HTTP || random.IntN(3) > 0 { // an acknowledgement can be lost
		c.Holds.List = consumers.ListOf(s)
	}
}

func TestGoal_PassesNobodyWhoHasTheInstance(t *testing.T) {
	passed := 0
	for seed := range uint64(1000) {
		snapshots := seed >= 500
		random, target := rand.New(rand.NewPCG(seed, 1)), addresses[0]
		var clients []*client
		for _, clusters := range []string{"", "US", "EU"} {
			for agent, protocol := range map[string]consumers.Protocol{"script": consumers.HTTP, "Nacos-Java-Client": consumers.GRPC, "Nacos-Go-Client": consumers.GRPC} {
				id := consumers.Identity{Protocol: protocol, Agent: agent, Clusters: clusters}
				clients = append(clients, &client{Consumer: consumers.Consumer{Identity: id, Why: consumers.PollDue}})
			}
		}
		slices.SortStableFunc(clients, func(a, b *client) int { return len(a.Agent) - len(b.Agent) })
		instances, changes := map[registry.Address]*registry.Instance{}, []consumers.Change{}
		for revision := uint64(1); revision <= 20; revision++ {
			a := addresses[random.IntN(len(addresses))]
			e := notify.InstanceEvent{Before: instances[a], After: &registry.Instance{Spec: registry.Spec{Address: a, Enabled: random.IntN(3) > 0}}}
			instances[a] = e.After
			if e.Before != nil && random.IntN(2) == 0 {
				e.After = nil
				delete(instances, a)
			}
			event := notify.ServiceEvent{Index: revision, Previous: revision - 1, Changes: []notify.InstanceEvent{e}}
			changes = slices.Insert(changes, 0, consumers.Change{ServiceEvent: event})
			if snapshots && random.IntN(5) == 0 {
				changes = skipping(changes, 1+random.IntN(min(len(changes), 5)))
			}
			sorted := slices.SortedFunc(maps.Values(instances), func(a, b *registry.Instance) int { return a.Compare(b.Address) })
			s, kept := registry.Assemble(registry.Service{Revision: revision}, sorted), random.IntN(len(changes)+1)
			g := NewGoal(&Request{Instances: Targets{{IP: target.IP}}, Revision: revision}, &consumers.History{Service: s, Changes: changes[:kept]})
			if (len(g.served) > 0) != consumers.Listed(instances[target]) {
				t.Fatalf("seed %d, revision %d: served are %v", seed, revision, g.served)
			}
			for _, c := range clients {
				c.offer(s, random)
				passes := len(g.served) == 0 && (g.ClearedBy(&c.Consumer) || g.lacks(&c.Consumer, time.Time{}) == "")
				exact := !snapshots && len(g.served) == 0 && c.Protocol == consumers.HTTP && kept == len(changes) && g.provided && c.Holds.Revision > 0
				if has := slices.Contains(c.list, target); passes && has || exact && !passes && !has {
					t.Fatalf("seed %d, revision %d, %d changes: passes is %t for %+v", seed, revision, kept, passes, c)
				}
				if passes {
					passed++
				}
			}
		}
	}
	if passed < 10_000 {
		t.Errorf("only %d consumers passed", passed)
	}
}

// skipping replaces the n newest changes by their difference, as a snapshot does.
func skipping(changes []consumers.Change, n int) []consumers.Change {
	merged := consumers.Change{ServiceEvent: notify.ServiceEvent{Index: changes[0].Index, Previous: changes[n-1].Previous}, Skipped: true}
	for _, a := range addresses {
		var events []notify.InstanceEvent
		for _, c := range changes[:n] {
			events = append(events, c.Changes...)
		}
		events = slices.DeleteFunc(events, func(e notify.InstanceEvent) bool { return consumers.AddressOf(e) != a })
		if len(events) > 0 && events[len(events)-1].Before != events[0].After {
			merged.Changes = append(merged.Changes, notify.InstanceEvent{Before: events[len(events)-1].Before, After: events[0].After})
		}
	}
	return slices.Replace(changes, 0, n, merged)
}
