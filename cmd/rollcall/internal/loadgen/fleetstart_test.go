package loadgen

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

func TestFleet_AgainstANode(t *testing.T) {
	const apps = 30 // the flag's minimum takes many seconds under the race detector
	c := cluster.StartCalm(t, 1, nil)
	node := c.Leader().Node
	o := Options{
		Addrs: []string{node.HTTPAddr()}, GRPCAddrs: []string{node.GRPC().Addr().String()}, Prefix: "t",
		Conns: 8, Apps: apps, Wait: time.Minute,
	}
	t.Run("both sides of a comparison get their lists and leave nothing", func(t *testing.T) {
		o := o
		o.Peer, o.Turns = Peer{o.Addrs, o.GRPCAddrs}, 1
		row, err := compareFleets(t.Context(), o, io.Discard)
		if err != nil || row.Rollcall != row.RollcallFleet.PerSecond || row.Peer != row.PeerFleet.PerSecond {
			t.Fatalf("%+v, %v", row, err)
		}
		for _, r := range []*FleetReport{row.RollcallFleet, row.PeerFleet} {
			if r.Done != apps || r.Failed != 0 || r.PushesPerSubscription == 0 {
				t.Errorf("%+v", r)
			}
		}
		if _, left := node.State().Counts(); left > 0 {
			t.Errorf("%d instances left behind", left)
		}
	})
	t.Run("a list that never becomes right fails its subscribers", func(t *testing.T) {
		stranger, err := newFleet(o).connect(t.Context(), simclient.Options{Addr: o.GRPCAddrs[0]})
		if err != nil {
			t.Fatal(err)
		}
		defer stranger.Close()
		if err := stranger.Register(t.Context(), "t-0", simclient.Instance{IP: "127.0.0.2", Port: 80}); err != nil {
			t.Fatal(err)
		}
		o := o
		o.Wait = 100 * time.Millisecond
		r, err := startFleet(t.Context(), o, io.Discard)
		if err == nil || !strings.Contains(err.Error(), "of 30 applications lack a full list") || r.Failed < 20 || r.Done+r.Failed != apps {
			t.Errorf("%+v, %v", r, err)
		}
	})
	c.Until("no session", func() bool { return node.State().SessionCount() == 0 })
}

func TestFleet_SaysWhyItCannotStart(t *testing.T) {
	for want, status := range map[string]int{"--user": http.StatusForbidden, "failed to start after 0 of 110": http.StatusOK} {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }))
		addrs := []string{node.Listener.Addr().String()} // it speaks no gRPC
		r, err := startFleet(t.Context(), Options{Addrs: addrs, GRPCAddrs: addrs, Conns: 2, Apps: minApps, Wait: time.Hour}, io.Discard)
		node.Close()
		if err == nil || !strings.Contains(err.Error(), want) || r.Done != 0 {
			t.Errorf("%+v, %v; want %q", r, err, want)
		}
	}
}

// The clock is synctest's, so the times are exact.
func TestFleet_WaitsForSessionsToExpireAndReportsWhatStays(t *testing.T) {
	for stays, fails := range map[time.Duration]bool{40 * time.Second: false, 50 * time.Second: true} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			fleet := cannedFleet(func() (int, string) {
				if time.Since(began) < stays {
					return http.StatusOK, `{"hosts":[{"healthy":true}]}`
				}
				return http.StatusOK, `{"hosts":[]}`
			})
			var r FleetReport
			err := (&fleetStart{run: &run{opts: fleet.opts, fleet: fleet}}).awaitRemoval(t.Context(), &r)
			if (err != nil) != fails || strings.Contains(r.FirstFailure, "still lists 1 instances") != fails {
				t.Errorf("an instance stays for %s: %v, first failure %q", stays, err, r.FirstFailure)
			}
		})
	}
}

func TestFleet_RefusesSizesThatCannotWork(t *testing.T) {
	for _, c := range []struct {
		apps      int
		openFiles uint64
		want      string
	}{
		{110, 0, ""}, {2000, 2064, ""}, {2000, 2063, "needs 2064 open files, and the limit is 2063"},
		{0, 0, "--apps 0"}, {-110, 0, "--apps -110"}, {100, 0, "--apps 100"}, {115, 0, "--apps 115"}, {50_010, 0, "--apps 50010"},
	} {
		err := Options{Apps: c.apps, Wait: time.Second}.validateFleet(c.openFiles)
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestHeldLists_EveryServiceHasAHundredSubscribersFromOthers(t *testing.T) {
	for _, apps := range []int{minApps, 120, 2000} {
		h, subscribers := newHeldLists(apps), make([]int, apps/instancesPerService)
		for app := range apps {
			services := h.servicesOf(app)
			for i, s := range services {
				if subscribers[s]++; s == app/instancesPerService || slices.Contains(services[:i], s) {
					t.Fatalf("application %d of %d subscribes to %v", app, apps, services)
				}
			}
		}
		if slices.Min(subscribers) != 100 || slices.Max(subscribers) != 100 {
			t.Errorf("%d applications: %v", apps, subscribers)
		}
	}
}

func TestHeldLists_OnlyTheFullListsOfItsServicesCount(t *testing.T) {
	instances := func(first, n int) (hosts []simclient.Instance) {
		for i := range n {
			hosts = append(hosts, simclient.Instance{IP: ipOf(first + i)})
		}
		return hosts
	}
	h := newHeldLists(120) // application 0 subscribes to services 1 to 10
	for service := 2; service <= 10; service++ {
		h.received(0, instances(service*10, 10))
	}
	for name, hosts := range map[string][]simclient.Instance{
		"an empty list": nil, "nine": instances(10, 9), "two services": instances(11, 10), "another service": instances(110, 10),
		"one twice": append(instances(10, 9), instances(10, 1)...), "a stranger": append(instances(10, 9), instances(500, 1)...),
	} {
		h.pushed(0, hosts)
		if done, _ := h.counts(); done != 0 {
			t.Fatalf("%s counts as the full list", name)
		}
	}
	h.pushed(0, instances(10, 10))
	h.received(0, instances(10, 9)) // the response that the push overtook
	h.pushed(0, instances(10, 10))
	if done, pushes := h.counts(); done != 1 || pushes != 8 {
		t.Errorf("%d done after %d pushes, want 1 and 8", done, pushes)
	}
}
