package rebalance

import (
	"context"
	"slices"
	"testing"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// fixedPort has one load, and notes the room of each order.
type fixedPort struct {
	Port
	load  report.Load
	rooms []int64
}

func (p *fixedPort) Load() report.Load { return p.load }

func (p *fixedPort) ShedTo(order report.Shed) int {
	p.rooms = append(p.rooms, order.Room)
	return 1
}

func TestRelieve_OffersTheMostRoomOfAnotherNodeThatTakesClients(t *testing.T) {
	short := report.Load{Accepting: true, Short: 1, Room: 900}
	for name, c := range map[string]struct {
		loads []report.Load
		want  []int64
	}{
		"two have room":   {[]report.Load{short, {Accepting: true, Room: 100}, {Accepting: true, Room: 200}}, []int64{200}},
		"one is stopping": {[]report.Load{short, {Accepting: true, Room: 100}, {Room: 200}}, []int64{100}},
		"none has room":   {[]report.Load{short, {Accepting: true}}, nil},
		"nobody is short": {[]report.Load{{Accepting: true}, {Accepting: true, Room: 100}}, nil},
	} {
		w, own := new(world), &fixedPort{load: c.loads[0]}
		w.nodes = append(w.nodes, New(node{w, 0}, own, hclog.NewNullLogger()))
		for i, load := range c.loads[1:] {
			w.nodes = append(w.nodes, New(node{w, i + 1}, &fixedPort{load: load}, hclog.NewNullLogger()))
		}
		pause := w.nodes[0].relieve(context.Background())
		if !slices.Equal(own.rooms, c.want) || (pause == settleTime) != (c.want != nil) {
			t.Errorf("%s: orders with the room %v and a pause of %s, want %v", name, own.rooms, pause, c.want)
		}
	}
}
