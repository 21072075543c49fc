package grpc

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const rust = "Nacos-Rust-Client:0.8.0"

func TestRemoval_KnowsThatRustIgnoresAListInWhichNothingServes(t *testing.T) {
	for _, other := range []string{"enabled=false", "weight=0", "healthy=false"} {
		t.Run(other, func(t *testing.T) {
			inShop(t, 3, func(t *testing.T, s *shop) {
				s.subscribe(rust, 1, "")
				s.subscribe(java2, 2, "")
				s.via.MustRegister("shop", "10.0.0.2", 80, lastingMetadata, other)
				s.toggle()
				time.Sleep(time.Second)
				s.wait("2s", toggled, "failed 1/2 keeps_old_list")
				if behind := s.behind(); len(behind) != 1 || behind[0].Agent != rust {
					t.Errorf("behind: %+v", behind)
				}
				s.via.MustRegister("shop", "10.0.0.3", 80, lastingMetadata)
				s.wait("2s", toggled, "done 2/2")
			})
		})
	}
}

func TestWait_KnowsThatRustIgnoresTheLastWeightOfZero(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(rust, 0, "")
		s.subscribe(python3, 0, "")
		s.via.MustRegister("shop", "10.0.0.1", 80, lastingMetadata, "weight=0")
		s.wait("2s", "", "done 2/2")
		s.via.MustRegister("shop", "10.0.0.2", 80, lastingMetadata, "weight=0")
		time.Sleep(time.Second)
		s.wait("2s", "", "failed 1/2 keeps_old_list")
	})
}

func TestRemoval_GoesOnAfterTheServiceHasDroppedTheEvent(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 1, func(o *server.Options) { o.SnapshotEntries, o.SnapshotInterval = 10, 100*time.Millisecond })
		s.via.Must(t, http.MethodDelete, "/nacos/v1/ns/instance", "serviceName=shop&ip=10.0.0.1&port=80")
		s.wait("2s", toggled, "done 0/0")
		for port := range 2 * timeline.PerService {
			s.via.MustRegister("shop", "10.0.0.2", 81+port, lastingMetadata)
		}
		time.Sleep(time.Second) // for a snapshot, so that the restart replays no list with the instance
		s.via.Stop()
		s.via.Start()
		s.WaitReady()
		time.Sleep(2 * time.Minute)
		s.wait("2s", toggled, "failed 0/0")
		a, err := s.via.Call(http.MethodGet, "/api/v1/subscribers/wait?service=shop"+toggled, "", apiv1.KnownHeader+": true")
		if err != nil || !strings.Contains(a.Body, `"done":true`) {
			t.Errorf("a wait that has known the instance: %d %s, %v", a.Status, a.Body, err)
		}
	})
}

func TestRemoval_FailsForAnInstanceThatNeverServed(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(java2, 0, "")
		hook := func(ip, port, more, want string) apiv1.Rollout {
			s.via.Must(t, http.MethodPost, "/nacos/v1/ns/instance", "serviceName=shop&enabled=false&ip="+ip+"&port="+port)
			return s.wait("2s", "&instance="+ip+":"+port+more, want)
		}
		for range 2 {
			mentions(t, "No such instance", hook("10.9.9.9", "80", "", "failed 1/1").Failure)
			mentions(t, "No such instance", hook("10.0.0.1", "81", "", "failed 1/1").Failure)
			if r := hook("10.0.0.1", "80", "", "done 1/1"); len(r.Warnings) > 0 {
				t.Errorf("the right address: %q", r.Warnings)
			}
		}
		mentions(t, "10.9.9.9:80", hook("10.9.9.9", "80", toggled, "failed 1/1").Failure)
		time.Sleep(time.Minute) // what the hooks have created expires
		mentions(t, "No such instance", s.wait("2s", "&instance=10.9.9.9", "failed 1/1").Failure)
		if r := s.wait("2s", toggled, "done 1/1"); len(r.Warnings) > 0 {
			t.Errorf("a provider that has left: %q", r.Warnings)
		}
	})
}

func TestRemoval_FindsAnAddressInAnySpelling(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.via.MustRegister("shop", "[fd00:0:0:0:0:0:0:5]", 80, lastingMetadata)
		for _, text := range []string{"fd00::5", "[FD00::5]", "[fd00::0005]:80", "::ffff:10.0.0.1"} {
			s.wait("0s", "&instance="+url.QueryEscape(text), "failed 0/0")
		}
		mentions(t, "No such instance", s.wait("0s", "&instance=fd00::5:80", "failed 0/0").Failure)
	})
}

func TestRemoval_WarnsOfAServiceThatOnlyHasConsumers(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.connect(java2, 0).Subscribe("shpo", "")
		time.Sleep(time.Second)
		mentions(t, "does not exist: check its name", s.rollout("/subscribers/wait?service=shpo"+toggled).Warnings...)
	})
}
