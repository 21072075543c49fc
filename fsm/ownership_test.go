package fsm

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

var ownedPorts = []uint16{80, 81}

// ownershipRun applies the same calls to an FSM and to the model.
type ownershipRun struct {
	n       *node
	model   ownership
	watched eventView
	// connections are those of three clients, of which the first two share a host.
	connections [3]registry.SessionInfo
	opened      int
	sequence    map[string]uint64
	lost        map[string]bool
	applied     []command.SessionPublish
}

func newOwnershipRun(t *testing.T) *ownershipRun {
	r := &ownershipRun{
		n: &node{New(Options{}), newScript(t)}, model: ownership{ports: map[uint16]*ownInstance{}}, watched: eventView{},
		sequence: map[string]uint64{}, lost: map[string]bool{},
	}
	r.n.ListenEvents(r.watched)
	r.n.ok(command.FeatureLevel{Level: command.LevelClaims})
	for client := range r.connections {
		r.connect(client)
	}
	return r
}

func (r *ownershipRun) connect(client int) {
	r.opened++
	r.connections[client] = session(fmt.Sprint("c", r.opened))
	r.connections[client].ClientIP = []string{"host-a", "host-a", "host-b"}[client]
}

// do applies a command, and moves the model's clock to its time.
func (r *ownershipRun) do(t *rapid.T, c command.Command) {
	if result := r.n.do(c); result.Err != nil {
		t.Fatalf("%+v: %v", c, result.Err)
	}
	r.model.now = r.n.time
}

func drawSpec(t *rapid.T) registry.Spec {
	s := spec("10.0.0.1", rapid.SampledFrom(ownedPorts).Draw(t, "port"))
	s.Weight, s.Enabled = float64(rapid.IntRange(0, 3).Draw(t, "weight")), rapid.Bool().Draw(t, "enabled")
	s.Metadata = registry.Metadata{{Key: drawMetadataKey(t), Value: rapid.SampledFrom([]string{"1", "2"}).Draw(t, "value")}}
	return s
}

func drawMetadataKey(t *rapid.T) string { return rapid.SampledFrom([]string{"a", "b"}).Draw(t, "key") }

func drawClient(t *rapid.T) int { return rapid.IntRange(0, 2).Draw(t, "client") }

func (r *ownershipRun) publish(t *rapid.T, registers bool) {
	s, from := drawSpec(t), r.connections[drawClient(t)]
	r.sequence[from.ID]++
	c := command.SessionPublish{Session: from, Service: key("orders"), Sequence: r.sequence[from.ID]}
	claim := ownClaim{owner: from.ID, host: from.ClientIP}
	if registers {
		c.Specs, claim.values = []registry.Spec{s}, valuesOf(s)
	} else {
		c.Withdrawn = []registry.Address{s.Address}
	}
	r.do(t, c)
	r.model.publish(s.Port, claim)
	r.applied = append(r.applied, c)
}

// arriveLate applies one of the last publishes again, which must change nothing.
func (r *ownershipRun) arriveLate(t *rapid.T) {
	if len(r.applied) == 0 {
		t.Skip("nothing was published")
	}
	r.n.do(rapid.SampledFrom(r.applied[max(0, len(r.applied)-4):]).Draw(t, "publish"))
	r.model.now = r.n.time
	r.applied = nil // a publish is not on its way for longer than its session is remembered
}

func (r *ownershipRun) put(t *rapid.T) {
	s := drawSpec(t)
	fields := command.Fields(rapid.IntRange(0, int(command.AllFields)).Draw(t, "named"))&^(command.FieldHealthy|command.FieldApp) |
		command.FieldAddress
	var named []string
	for field, name := range map[command.Fields]string{
		command.FieldWeight: "weight", command.FieldEnabled: "enabled", command.FieldMetadata: s.Metadata[0].Key,
	} {
		if fields&field != 0 {
			named = append(named, name)
		}
	}
	r.do(t, command.Register{Service: key("orders"), Spec: s, Named: fields})
	r.model.put(s.Port, valuesOf(s), named)
}

func (r *ownershipRun) closeSession(t *rapid.T, id string) {
	r.do(t, command.SessionClose{Items: []registry.SessionRef{{ID: id, Published: r.n.index}}})
	for _, port := range ownedPorts {
		r.model.end(port, id)
	}
}

func (r *ownershipRun) decide(t *rapid.T) {
	c := command.ChallengeBatch{Term: r.n.term}
	for _, open := range r.n.Challenges() {
		c.Items = append(c.Items, command.ChallengeVerdict{Claim: open.Claim, Index: open.Index, Abandoned: r.lost[open.Session]})
	}
	r.do(t, c)
	r.model.decide(r.lost)
}

func (r *ownershipRun) sessionActions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"gRPC registration":   func(t *rapid.T) { r.publish(t, true) },
		"gRPC redo":           func(t *rapid.T) { r.publish(t, true) },
		"gRPC deregistration": func(t *rapid.T) { r.publish(t, false) },
		"late publish":        r.arriveLate,
		"verdicts":            r.decide,
		"node lost": func(t *rapid.T) {
			client := drawClient(t)
			r.lost[r.connections[client].ID] = true
			r.connect(client)
		},
		"connection closed": func(t *rapid.T) {
			client := drawClient(t)
			r.lost[r.connections[client].ID] = true
			r.closeSession(t, r.connections[client].ID)
			r.connect(client)
		},
		"session TTL": func(t *rapid.T) {
			for _, id := range slices.Sorted(maps.Keys(r.lost)) {
				r.closeSession(t, id)
			}
			r.applied = nil
		},
	}
}

func (r *ownershipRun) httpActions() map[string]func(*rapid.T) {
	return map[string]func(*rapid.T){
		"PUT": r.put,
		"POST": func(t *rapid.T) {
			s := drawSpec(t)
			r.do(t, command.Register{Service: key("orders"), Spec: s})
			r.model.claim(s.Port, ownClaim{owner: heartbeats, values: valuesOf(s)})
		},
		"metadata key removed": func(t *rapid.T) {
			s := drawSpec(t)
			r.do(t, command.MetadataBatch{
				Service: key("orders"), Delete: true, Metadata: s.Metadata, Targets: []registry.Target{{Address: s.Address, Ephemeral: true}},
			})
			r.model.removeKey(s.Port, s.Metadata[0].Key)
		},
		"DELETE by an SDK": func(t *rapid.T) {
			s, host := drawSpec(t), r.connections[drawClient(t)].ClientIP
			r.do(t, command.Deregister{Key: s.In(key("orders")), ByClient: true, ClientIP: host})
			r.model.deregister(s.Port, heartbeats, host)
		},
		"DELETE by an operator": func(t *rapid.T) {
			s := drawSpec(t)
			r.do(t, command.Deregister{Key: s.In(key("orders"))})
			in := r.model.at(s.Port)
			in.claims, in.edit = nil, nil
		},
		"heartbeat": func(t *rapid.T) {
			s := drawSpec(t)
			r.do(t, command.HeartbeatRenew{Key: s.In(key("orders"))})
			for i := range r.model.at(s.Port).claims {
				r.model.at(s.Port).claims[i].heard = r.model.now
			}
		},
		"heartbeats overdue": func(t *rapid.T) {
			s := drawSpec(t)
			if in := r.n.Instance(s.In(key("orders"))); in != nil && in.Lease != 0 {
				r.do(t, command.HealthBatch{Term: r.n.term, Items: []command.HealthItem{{Lease: in.Lease, Grant: in.Grant}}})
				if r.model.at(s.Port).hasSession() {
					r.model.end(s.Port, heartbeats)
				}
			}
		},
		"heartbeats time out": func(t *rapid.T) {
			s := drawSpec(t)
			if in := r.n.Instance(s.In(key("orders"))); in != nil && in.Lease != 0 {
				r.do(t, command.EvictBatch{Term: r.n.term, Items: []registry.LeaseRef{in.LeaseRef()}})
				r.model.end(s.Port, heartbeats)
			}
		},
	}
}

func (r *ownershipRun) compare(t *rapid.T) {
	for _, port := range ownedPorts {
		k, want := spec("10.0.0.1", port).In(key("orders")), r.model.at(port).shown()
		var got ownValues
		in := r.n.Instance(k)
		if in != nil {
			got = valuesOf(in.Spec)
			got["owner"] = in.Session
		}
		if !maps.Equal(got, want) {
			t.Fatalf("port %d is shown as %v, want %v", port, got, want)
		}
		if watched, found := r.watched[k]; found != (in != nil) || found && !watched.Equal(in.Spec) {
			t.Fatalf("port %d: a watch holds %+v, the list %+v", port, watched, in)
		}
	}
}

func TestOwnership_AgreesWithTheTable(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		r := newOwnershipRun(t)
		defer r.n.Close()
		actions := r.sessionActions()
		maps.Copy(actions, r.httpActions())
		actions[""] = r.compare
		actions["half a minute"] = func(t *rapid.T) {
			r.n.time += 30 * second
			r.do(t, command.NoOp{})
			r.applied = nil
		}
		rt.Repeat(actions)
		rt.Repeat(actions)

		restored := New(Options{})
		defer restored.Close()
		load(t, restored, save(t, r.n.FSM))
		if got, want := contents(t, restored), contents(t, r.n.FSM); got != want {
			rt.Fatalf("restored\n%s\nwant\n%s", got, want)
		}
	})
}

// SDKs deregister from a batch by sending what remains, so the request does not name what goes. They
// also repeat an empty batch after every reconnect, which must not touch a neighbour on the host.
func TestBatch_OnANewConnectionWithdrawsWhatItLeavesOutOfASetThatItOverlaps(t *testing.T) {
	for want, remains := range map[string][]uint16{"80:new:new": {80}, "80:old:old 81:old:old": nil} {
		n := atClaims(t)
		n.ok(publish("old", 80, 81))
		batch := publish("new", remains...)
		batch.Batch = true
		n.ok(batch)
		n.ok(n.allAbandoned())
		n.wantShown(want)
	}
}

func TestChallengeBatch_SkipsVerdictsOfAnotherTermOrAnEarlierChallenge(t *testing.T) {
	n := atClaims(t)
	n.ok(publish("old", 80))
	n.ok(publish("new", 80))
	first := n.Challenges()[0]
	n.ok(publish("new"))
	latest := n.Challenges()[0]
	verdict := func(c registry.Challenge) []command.ChallengeVerdict {
		return []command.ChallengeVerdict{{Claim: c.Claim, Index: c.Index, Abandoned: true}}
	}
	n.ok(command.ChallengeBatch{Term: n.term, Items: verdict(first)})
	n.ok(command.ChallengeBatch{Term: n.term - 1, Items: verdict(latest)})
	n.wantShown("80:old:old")
	n.ok(command.ChallengeBatch{Term: n.term, Items: verdict(latest)})
	n.wantShown("")
}

func TestDeregistration_ChallengesOnlyClaimsThatExist(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		r := newOwnershipRun(t)
		defer r.n.Close()
		r.n.ok(command.FeatureLevel{Level: command.LevelEndedClaims})
		actions := r.sessionActions()
		maps.Copy(actions, r.httpActions())
		actions[""] = func(t *rapid.T) {
			for _, c := range r.n.Challenges() {
				s, found := r.n.Session(c.Session)
				if c.Withdrawn && (!found || !slices.Contains(s.Publication(c.Key.Service), c.Key.Address())) {
					t.Fatalf("%+v has outlived its claim", c)
				}
			}
		}
		rt.Repeat(actions)
	})
}
