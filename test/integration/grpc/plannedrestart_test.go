package grpc

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/recovery"
)

// restart stops a member cleanly, and starts it after a downtime.
func (s *shop) restart(m *cluster.Member, downtime time.Duration) {
	m.Stop()
	time.Sleep(downtime)
	s.startAgain(m)
}

func (s *shop) startAgain(members ...*cluster.Member) {
	for _, m := range members {
		m.Start()
	}
	s.WaitReady()
	time.Sleep(2 * time.Second) // until the others have heard of them
}

// expectRecipe takes one look for the drained instance, and ignores silent consumers as the guide's pipeline does.
func (s *shop) expectRecipe(done bool) {
	s.t.Helper()
	r := native[apiv1.Rollout](s.t, s.via, http.MethodGet, "/subscribers/wait?service=shop&instance=10.0.0.1:80&ignore=silent&timeout=0s", "")
	if r.Done != done || len(r.Incomplete) > 0 {
		s.t.Fatalf("want a complete result with done=%t: %+v", done, r)
	}
}

func (s *shop) pollAs(agent string) {
	s.t.Helper()
	a, err := s.via.Call(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=shop", "", "User-Agent: "+agent)
	if err != nil || a.Status != http.StatusOK {
		s.t.Fatal(a, err)
	}
}

func (s *shop) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func TestPlannedRestart_WaitsOnlyForTheNodesConsumers(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, cluster.Idle)
		at := s.Followers()[0]
		s.restart(at, 0)
		s.expect("done 0/0")

		s.subscriber(at)
		s.subscriber(at)
		s.restart(at, 0)
		s.restart(at, 0)
		s.toggle()
		s.expect("not done 0/2 grpc:disconnected grpc:disconnected")
		s.subscriber(s.via)
		s.expect("not done 1/2 grpc:disconnected")
		s.subscriber(at)
		s.expect("done 2/2")
	})
}

func TestPlannedRestart_CountsNoDowntimeAgainstAConsumer(t *testing.T) {
	for want, consume := range map[string]func(*shop){
		"grpc:disconnected": func(s *shop) { s.subscriber(s.via) },
		"http:poll_due": func(s *shop) {
			s.pollAs("script")
			time.Sleep(5 * time.Second)
			s.pollAs("script")
		},
		"watch:poll_due": func(s *shop) { native[apiv1.Result](s.t, s.via, http.MethodGet, "/watch?service=shop&wait=1s", "") },
		"watch:disconnected": func(s *shop) {
			stream, err := s.Client(0).Get(s.via.HTTP + "/api/v1/watch?services=sh*")
			s.check(err)
			s.t.Cleanup(func() { stream.Body.Close() })
			_, err = io.ReadFull(stream.Body, make([]byte, 100))
			s.check(err)
		},
	} {
		t.Run(want, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := openShop(t, 1, nil)
				consume(s)
				s.restart(s.via, 2*comeBack)
				s.toggle()
				s.expectRecipe(false)
				time.Sleep(comeBack - 10*time.Second)
				s.expect("not done 0/1 " + want)
				time.Sleep(10 * time.Second)
				s.expect("done 0/0")
			})
		})
	}
}

func TestPlannedRestart_KeepsAScriptApartFromASingleRead(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 1, nil)
		s.pollAs("curl/8.5.0")
		time.Sleep(30 * time.Second)
		s.pollAs("curl/8.5.0")
		s.restart(s.via, comeBack)
		s.pollAs("curl/8.5.0")
		s.toggle()
		s.expectRecipe(false)
		s.pollAs("curl/8.5.0")
		s.expectRecipe(true)
	})
}

func TestPlannedRestart_WaitsForAChangeFromBeforeIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 1, nil)
		s.pollAs("script")
		native[apiv1.Result](t, s.via, http.MethodDelete, "/instance?service=shop&ip=10.0.0.1&port=80", "")
		s.restart(s.via, 0)
		s.expectRecipe(false)
		s.pollAs("script")
		s.expectRecipe(true)
	})
}

func TestPlannedRestart_KeepsItsConsumersUntilItIsReady(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, nil)
		at := s.Followers()[0]
		s.subscriber(at)
		at.Stop()
		s.Isolate(at, cluster.Fault{Drop: true})
		at.Start()
		time.Sleep(comeBack + 10*time.Second)
		s.Heal()
		s.startAgain()
		s.toggle()
		s.expect("not done 0/1 grpc:disconnected")
	})
}

func TestPlannedRestart_NeedsTheWholeMemoryOfTheLastRun(t *testing.T) {
	for name, spoil := range map[string]func(s *shop, file string){
		"missing":   func(s *shop, file string) { s.check(os.Remove(file)) },
		"cut short": func(s *shop, file string) { s.check(os.Truncate(file, 60)) },
		"too old":   func(*shop, string) { time.Sleep(time.Hour) },
		"a crash since": func(s *shop, _ string) {
			s.startAgain(s.via)
			s.via.Kill()
		},
		"a crash and a clean stop since": func(s *shop, _ string) {
			s.startAgain(s.via)
			s.via.Kill()
			s.startAgain(s.via)
			s.via.Stop()
		},
		"a run that ignored the file": func(s *shop, file string) {
			s.check(os.Rename(file, file+"-aside"))
			s.startAgain(s.via)
			s.via.Stop()
			s.check(os.Rename(file+"-aside", file))
		},
		"a recovery": func(s *shop, _ string) {
			state := fsm.New(fsm.Options{Fatal: s.check})
			defer state.Close()
			_, err := recovery.Recover(s.via.Dir, state, false)
			s.check(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s := openShop(t, 1, nil)
				s.via.Stop()
				spoil(s, filepath.Join(s.via.Dir, "consumers"))
				s.startAgain(s.via)
				s.expect("not done 0/0 " + s.via.ID + " restarted")
				time.Sleep(comeBack)
				s.restart(s.via, 0)
				s.expect("done 0/0")
			})
		})
	}
}

func TestPlannedRestart_KeepsTheDoubtAboutAnEmptyDisk(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, nil)
		wiped := s.Followers()[0]
		time.Sleep(5 * time.Second) // until all members are recorded
		for _, meanwhile := range []func(){wiped.Wipe, func() {}} {
			for _, m := range s.Members() {
				m.Stop()
			}
			meanwhile()
			s.startAgain(s.Members()...)
			time.Sleep(10 * time.Second)
			s.expect("not done 0/0 " + wiped.ID + " restarted")
		}
	})
}

func TestPlannedRestart_KeepsTheDoubtAboutARemovedMember(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, nil)
		removed := s.Followers()[0]
		time.Sleep(5 * time.Second)
		removed.Kill()
		native[struct{}](t, s.via, http.MethodPost, "/members/remove?id="+removed.ID, "")
		for _, m := range s.Running() {
			s.restart(m, 0)
		}
		s.expect("not done 0/0 " + removed.ID + " has left")
	})
}

// Python can need a minute to subscribe after a reconnect. If its new node stops meanwhile, only the first one knows its list.
func TestPlannedRestart_KeepsAConsumerWhoseNextNodeStopsToo(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		first := s.Followers()[0]
		second := s.Followers()[1]
		s.subscribe(python3, slices.Index(s.Members(), first), "")
		s.restart(first, 0)
		s.connect(python3, slices.Index(s.Members(), second))
		time.Sleep(40 * time.Second)
		s.restart(second, 0)
		time.Sleep(55 * time.Second)
		s.toggle()
		s.wait("0s", toggled, "waiting 0/1 disconnected")
		s.subscribe(python3, 0, "")
		s.expectRecipe(true)
	})
}
