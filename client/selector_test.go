package client_test

import (
	"errors"
	"net/netip"
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestSelect_FiltersSnapshotsPicksAndEvents(t *testing.T) {
	s := startFake(t)
	put := func(ip string, port int, version string) {
		i := up(port, 1)
		i.IP, i.Metadata = ip, map[string]string{"version": version}
		s.Put(i)
	}
	put("10.0.0.1", 1, "1")
	put("10.0.0.1", 2, "2")
	put("10.1.0.1", 3, "2")
	c := newClient(t, nil, s.URL())
	all := follow(t, c)
	v2 := all.Select(client.ByMetadata("version", "2"))
	near := v2.Select(client.ByNetwork(netip.MustParsePrefix("10.0.0.0/16")))
	for handle, want := range map[*client.Service][]int{
		v2: {2, 3}, near: {2},
		all.Select(client.ByMetadata("version")): {1, 2, 3}, all.Select(client.ByMetadata("zone")): nil,
	} {
		if got := ports(handle.Snapshot()); !slices.Equal(got, want) {
			t.Errorf("ports %v, want %v", got, want)
		}
	}
	one, _ := v2.Next()
	_, _ = near.Next()
	if other, _ := v2.Next(); one.Port == other.Port {
		t.Error("two handles share one round robin")
	}

	near.Close()
	m := &mirror{t: t, state: map[string]float64{}}
	v2.Subscribe(m.event)
	wait.Until(t, "the first event", func() bool { return m.is(map[string]float64{"10.0.0.1:2": 1, "10.1.0.1:3": 1}) })
	put("10.0.0.1", 1, "2")
	put("10.0.0.1", 2, "3")
	wait.Until(t, "one in, one out", func() bool { return m.is(map[string]float64{"10.0.0.1:1": 1, "10.1.0.1:3": 1}) })

	all.Close()
	if err := v2.Refresh(t.Context()); !errors.Is(err, client.ErrClosed) || len(c.Followed()) > 0 {
		t.Errorf("after the parent's Close: %v, following %v", err, c.Followed())
	}
}

func (g grpcCluster) selectNames(t *testing.T) {
	c := g.client(t, nil)
	for _, zone := range []string{"a", "b"} {
		r := instances("in-"+zone, 1)[0]
		r.Metadata["zone"] = zone
		must(t, c.Register(t.Context(), r))
	}
	wait.Until(t, "the matching name alone", func() bool {
		names, err := c.SelectServiceNames(t.Context(), "", "INSTANCE.metadata.zone = 'b'")
		return err == nil && slices.Equal(names, []string{"in-b"})
	})
}
