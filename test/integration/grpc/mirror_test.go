package grpc

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/server"
)

const soon = 300 * time.Millisecond

func TestMirror_FollowsItsSourceWithoutALoop(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		consumer := west.subscribe(python3, 0, "")
		east.toggle()
		consumer.Told("shop", "10.0.0.2")
		east.change("PUT /override?service=shop&ip=10.0.0.2&port=80", `{"weight":7,"metadata":{"k":"<v>"}}`)
		west.holds(soon, "10.0.0.2")
		if got, want := west.served().Instances()[1], east.served().Instances()[1]; got.Weight != 7 || !got.Metadata.Equal(want.Metadata) {
			t.Errorf("%+v, want %+v", got, want)
		}
		east.via.MustRegister("shop", "10.0.0.3", 80)
		west.holds(soon, "10.0.0.2 10.0.0.3")
		west.holds(20*time.Second, "10.0.0.2") // it has sent no heartbeat
		east.change("DELETE /instance?service=shop&ip=10.0.0.2&port=80", "")
		west.holds(soon, "")
		east.holds(soon, "")
		west.runs("10.1.0.1")
		east.holds(soon, "10.1.0.1")
	})
}

func TestMirror_NeitherANewLeaderNorARestoreChangesAList(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		before := west.served().Revision
		east.restart(nil)
		west.restart(nil)
		file, _ := east.via.Call(http.MethodGet, "/api/v1/backup", "")
		if a, err := east.via.Call(http.MethodPost, "/api/v1/backup/restore", file.Body, "Content-Type: application/octet-stream"); err != nil || a.Status != http.StatusOK {
			t.Fatal(a, err)
		}
		west.holds(5*time.Second, "10.0.0.1 10.0.0.2")
		if after := west.served().Revision; after != before {
			t.Errorf("the list has changed at %d", after)
		}
		east.toggle()
		west.holds(soon, "10.0.0.2")
	})
}

func TestMirror_IsStaleInAPartitionAndThenEmptied(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		west.runs("10.1.0.1")
		west.reaches(false)
		time.Sleep(35 * time.Second)
		west.mirrorIs(apiv1.MirrorStale, "no response")
		if plan := native[apiv1.DrainPlan](t, west.via, http.MethodGet, "/drain/plan?namespace=public&ip=10.1.0.1", ""); !plan.Services[0].Stale || !plan.Switches[0].Stale {
			t.Errorf("%+v", plan)
		}
		west.change("DELETE /instance?service=shop&ip=10.1.0.1&port=80", "")
		west.restart(func(o *server.Options) { o.Links.Links[0].TTL = time.Hour }) // east has not agreed to that
		left := link.MinTTL - time.Duration(west.links().Mirrors[0].AgeMs)*time.Millisecond
		west.holds(left-time.Second, "10.0.0.1 10.0.0.2")
		west.holds(4*time.Second, "")
		west.mirrorIs(apiv1.MirrorExpired, "no response")
		east.toggle()
		west.reaches(true)
		west.holds(3*time.Second, "10.0.0.2")
		west.mirrorIs(apiv1.MirrorLive, "")
	})
}

func TestMirror_WaitsForTheClientsOfASourceThatHasLostItsData(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		time.Sleep(15 * time.Second)
		east.Stop()
		east.found(t)
		east.runs("10.0.0.2", "10.0.0.3")
		west.holds(3*time.Second, "10.0.0.1 10.0.0.2 10.0.0.3")
		west.mirrorIs(apiv1.MirrorHolding, "")
		if r := east.wait("1s", toggled, "failed 0/0"); len(r.Links) != 1 { // east has forgotten the address, and west still has it
			t.Errorf("the link has confirmed: %+v", r)
		}
		west.restart(nil)
		west.holds(comeBack-20*time.Second, "10.0.0.1 10.0.0.2 10.0.0.3")
		east.change("DELETE /instance?service=shop&ip=10.0.0.3&port=80", "")
		west.holds(soon, "10.0.0.1 10.0.0.2")
		west.holds(25*time.Second, "10.0.0.2")
		if r := east.wait("1s", toggled, "failed 0/0"); len(r.Links) != 0 {
			t.Errorf("the link has not confirmed: %+v", r)
		}
		east.wait("1s", "&instance=10.0.0.3:80", "done 0/0")
	})
}

func TestMirror_AFullQuotaKeepsNoDrainFromCrossing(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.change("PUT /quota?namespace=other", `{"bytes":1}`)
		east.runs("10.0.0.3")
		east.change("PUT /override?service=shop&ip=10.0.0.1&port=80", `{"enabled":false,"metadata":{"more":"bytes"}}`)
		west.holds(soon, "10.0.0.2")
		west.mirrorIs(apiv1.MirrorIncomplete, "quota")
		east.wait("1s", toggled, "done 0/0")
		east.wait("1s", "", "waiting 0/0")
		if r := east.rollout("/subscribers/wait?service=unrelated"); !r.Done {
			t.Errorf("%+v", r)
		}
		east.change("DELETE /instance?service=shop&ip=10.0.0.2&port=80", "")
		west.holds(soon, "")
		west.change("DELETE /quota?namespace=other", "")
		west.holds(10*time.Second, "10.0.0.3")
		west.mirrorIs(apiv1.MirrorLive, "")
	})
}

func TestMirror_GivesWayToLocalClients(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.restart(func(o *server.Options) { o.StateBudget = "1MiB" })
		fill := func(s *site, instances int, pause time.Duration) {
			for i := range instances {
				s.change(fmt.Sprintf("PUT /instance?service=large&ip=10.%d.1.%d&port=80", s.number, i), `{"metadata":{"k":"`+strings.Repeat("v", 8000)+`"}}`)
				time.Sleep(pause)
			}
		}
		fill(east, 150, 0)
		west.holds(time.Second, "10.0.0.1 10.0.0.2")
		west.mirrorIs(apiv1.MirrorIncomplete, "state budget")
		west.reaches(false)
		fill(west, 70, 20*time.Millisecond)
		west.holds(0, "10.0.0.1 10.0.0.2")
	})
}

func TestMirror_GoesWithTheSettingsOfTheLastMember(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		west.tweak = func(o *server.Options) { o.Links = link.Settings{} }
		for _, m := range west.Members() {
			west.holds(3*time.Second, "10.0.0.1 10.0.0.2")
			m.Stop()
			m.Start()
			west.WaitReady()
		}
		west.holds(5*time.Second, "")
		west.via.MustRegister("shop", "10.1.0.1", 80, lastingMetadata, "namespaceId=other")
		west.restart(nil)
		west.holds(5*time.Second, "10.1.0.1")
		west.mirrorIs(apiv1.MirrorConnecting, "of its own")
	})
}

func TestMirror_AnIdleLinkWritesAtMostOneEntryInTenSeconds(t *testing.T) {
	const span = 10 * time.Minute
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		entries := func(tweak func(*server.Options)) uint64 {
			east.restart(tweak)
			west.restart(tweak)
			time.Sleep(5 * time.Minute)
			before := west.via.Node.State().Applied()
			time.Sleep(span)
			return west.via.Node.State().Applied() - before
		}
		linked := entries(func(o *server.Options) {
			l := &o.Links.Links[0]
			l.Mirror, l.Lend = append(l.Mirror, link.Mirror{From: "a", To: "other-a"}, link.Mirror{From: "b", To: "other-b"}), []string{"public", "a", "b"}
		})
		alone := entries(func(o *server.Options) { o.Links = link.Settings{} })
		if linked > alone+uint64(span/(10*time.Second)) {
			t.Errorf("%d entries in %v, and %d without the link", linked, span, alone)
		}
	})
}

func TestMirror_OutlastsALeaderWithAWrongSource(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		west.Members()[2].Stop()
		west.tweak = func(o *server.Options) { o.Links.Links[0].Mirror[0].From = "pubilc" }
		for _, m := range west.Running() {
			m.Stop()
			m.Start()
			west.WaitReady()
		}
		west.via = west.Leader()
		west.holds(5*time.Second, "10.0.0.1 10.0.0.2")
		west.Members()[2].Start()
		west.holds(10*time.Second, "")
		west.mirrorIs(apiv1.MirrorConnecting, "is not exported")
		east.toggle()
		east.wait("1s", toggled, "waiting 0/0")
	})
}

func TestMirror_IsNotLentToAThirdCluster(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		time.Sleep(15 * time.Second)
		if a, err := east.via.Call(http.MethodGet, "/api/v1/link/changes?link=sites&namespace=public&caller=third", ""); err != nil || !strings.Contains(a.Body, "third cluster") {
			t.Error(a, err)
		}
		east.toggle()
		west.holds(soon, "10.0.0.2")
	})
}

func TestMirror_IsKeptByAMemberThatReachesItsSource(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		var walled atomic.Value
		west.restart(func(o *server.Options) {
			dial := o.Links.Dial
			o.Links.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
				if walled.Load() == o.NodeID {
					return nil, syscall.ECONNREFUSED
				}
				return dial(ctx, network, address)
			}
		})
		time.Sleep(5 * time.Second)
		leader, before := west.Leader(), west.served().Revision
		walled.Store(leader.ID)
		west.reaches(false) // ends the open connection
		time.Sleep(5 * time.Second)
		west.reaches(true)
		west.holds(2*link.MinTTL, "10.0.0.1 10.0.0.2")
		west.mirrorIs(apiv1.MirrorLive, "")
		if west.Leader() == leader || west.served().Revision != before {
			t.Errorf("%s leads, and the list has the revision %d after %d", west.Leader().ID, west.served().Revision, before)
		}

		term := west.via.Node.Raft().Status().Term
		west.reaches(false)
		time.Sleep(link.MinTTL)
		west.reaches(true)
		west.holds(20*time.Second, "10.0.0.1 10.0.0.2")
		if west.via.Node.Raft().Status().Term != term {
			t.Error("a partition of the sites has caused an election")
		}
	})
}

func TestMirror_OutlastsALongStopOfItsClusterDespiteADeadServer(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, _, west *site) {
		before := west.served().Revision
		west.via.Stop()
		time.Sleep(2 * link.MinTTL)
		west.restart(func(o *server.Options) {
			o.Links.Links[0].Servers = append([]string{"http://127.9.0.1:1"}, o.Links.Links[0].Servers...)
		})
		west.holds(5*time.Second, "10.0.0.1 10.0.0.2")
		if after := west.served().Revision; after != before {
			t.Errorf("the list has changed at %d", after)
		}
	})
}
