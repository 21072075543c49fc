package grpc

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const (
	java2, python1, python3 = "Nacos-Java-Client:v2.5.1", "Nacos-Python-Client:v1.0.0", "Nacos-Python-Client:v3.2.0"
	// toggled names the instance that shop.toggle drains.
	toggled = "&instance=10.0.0.1:80"
)

// wait compares the outcome, the counts, the reasons and, after a minus, why consumers were left out.
func (s *shop) wait(timeout, terms, want string) apiv1.Rollout {
	s.t.Helper()
	r := native[apiv1.Rollout](s.t, s.via, http.MethodGet, "/subscribers/wait?service=shop&timeout="+timeout+terms, "")
	got := map[bool]string{true: "done", false: "waiting"}[r.Done]
	if r.Failure != "" {
		got = "failed"
	}
	got += fmt.Sprintf(" %d/%d", r.Current, r.Total)
	for _, c := range r.Behind {
		got += " " + c.Reason
	}
	for _, c := range r.LeftOut {
		got += " -" + c.LeftOutAs
	}
	if got != want || r.LeftOutTotal != len(r.LeftOut) {
		s.t.Fatalf("the wait gives %q, want %q: %+v", got, want, r)
	}
	return r
}

func (s *shop) as(agent string, m *cluster.Member, method, target string) {
	s.t.Helper()
	if a, err := m.Call(method, target, "", "User-Agent: "+agent); err != nil || a.Status != http.StatusOK {
		s.t.Fatal(a, err)
	}
}

func (s *shop) poll(agent string, node int, more string) {
	s.t.Helper()
	s.as(agent, s.Members()[node], http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=shop"+more)
}

func (s *shop) connect(agent string, node int) *grpcclient.Client {
	c := grpcclient.Open(s.t, s.Members()[node].Node.GRPC().Addr().String(), nil)
	c.SetUp(`{"clientVersion":"` + agent + `","labels":{"module":"naming"}}`)
	return c
}

func (s *shop) subscribe(agent string, node int, clusters string) *grpcclient.Client {
	c := s.connect(agent, node)
	c.Subscribe("shop", clusters)
	time.Sleep(time.Second)
	return c
}

func (s *shop) behind() []apiv1.Subscriber {
	return native[apiv1.Subscribers](s.t, s.via, http.MethodGet, "/subscribers?service=shop&state=behind", "").Items
}

func inShop(t *testing.T, size int, test func(*testing.T, *shop)) {
	memnet.Test(t, func(t *testing.T) { test(t, openShop(t, size, nil)) })
}

func TestRemoval_FailsIfTheInstanceIsServedAgain(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		s.poll(python1, 1, "")
		s.wait("5s", toggled, "failed 0/1 instance_served")
		s.toggle()
		s.via.Must(t, http.MethodDelete, "/nacos/v1/ns/instance", "serviceName=shop&ip=10.0.0.1&port=80")
		s.wait("7s", toggled, "waiting 0/1 poll_due")
		s.poll(python1, 2, "")
		s.wait("0s", toggled, "done 1/1")
		s.via.MustRegister("shop", "10.0.0.1", 80, lastingMetadata)
		if r := s.wait("5s", toggled, "failed 0/1 instance_served"); !strings.Contains(r.Failure, "deregist") {
			t.Error(r.Failure)
		}

		s.toggle()
		s.toggle()
		s.via.MustRegister("tax", "10.0.0.1", 81, lastingMetadata)
		if r := s.wait("5s", "&service=tax&instance=10.0.0.1", "failed 1/1"); !strings.Contains(r.Failure, "10.0.0.1:81 of tax") {
			t.Error(r.Failure)
		}
		s.wait("5s", "&service=tax"+toggled, "done 1/1")
	})
}

func TestRemoval_SkipsListsThatCannotHaveTheInstance(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		s.poll("earlier", 0, "")
		deaf := s.subscribe(java2, 1, "")
		deaf.Deaf(true) // but it takes the next push
		s.via.MustRegister("shop", "10.0.0.3", 80, lastingMetadata, "clusterName=US")
		s.poll("elsewhere", 2, "&clusters=EU,DEFAULT")
		s.poll("there", 2, "&clusters=EU,US")
		native[apiv1.Result](t, s.via, http.MethodDelete, "/instance?service=shop&cluster=US&ip=10.0.0.3&port=80", "")
		for port := range 40 { // more than the timeline keeps
			s.via.MustRegister("shop", "10.0.0.4", port+1, lastingMetadata)
		}
		s.wait("0s", "&instance=10.0.0.3:80", "waiting 2/4 poll_due no_acknowledgement")
		s.wait("0s", "", "waiting 0/4 poll_due poll_due poll_due no_acknowledgement")
		if r := s.wait("0s", "&instance=10.0.0.3:81", "failed 0/4 poll_due poll_due poll_due no_acknowledgement"); !strings.Contains(r.Failure, "No such instance") {
			t.Error(r.Failure)
		}
		for _, c := range s.behind() {
			if c.Overdue || slices.Equal(c.Stale, []string{"10.0.0.3:80"}) != (c.Agent == "there") || (len(c.Missing) == 10) == (c.Agent == "there") {
				t.Errorf("%+v", c)
			}
		}
	})
}

func TestWait_EndsWhileConsumersComeAndGo(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		var arrivals sync.WaitGroup
		defer arrivals.Wait()
		for i := range 60 {
			arrivals.Go(func() {
				time.Sleep(time.Duration(i) * 200 * time.Millisecond)
				c := s.connect(java2, i%3)
				c.Subscribe("shop", "")
				time.Sleep(1500 * time.Millisecond)
				c.Close()
			})
		}
		time.Sleep(3 * time.Second)
		s.toggle()
		for _, terms := range []string{"3s" + toggled, "3s", "0s"} {
			if r := native[apiv1.Rollout](t, s.via, http.MethodGet, "/subscribers/wait?service=shop&timeout="+terms, ""); !r.Done || r.Total < 5 {
				t.Errorf("%s: %+v", terms, r)
			}
		}
	})
}

// A late connection that is used for something else counts as another process, but not while its redo is under way.
func TestRemoval_WaitsForTheRestOfARedo(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(python3, 0, "").Close()
		s.toggle()
		time.Sleep(5 * time.Second)
		python := s.connect(python3, 0)
		time.Sleep(10 * time.Second)
		python.Subscribe("another", "")
		s.wait("0s", toggled, "waiting 0/1 resubscribing")
		s.wait("4s", toggled, "done 0/0 -not_resubscribed")
	})
}

// During a long outage, a node can send a client away each time before its SDK has subscribed again.
func TestRemoval_RemembersAClientThatIsSentAwayAgain(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(python3, 0, "")
		for range 4 {
			s.via.Node.GRPC().Shed()
			time.Sleep(5 * time.Second)
			s.connect(python3, 0)
			time.Sleep(20 * time.Second)
		}
		s.toggle()
		s.wait("0s", toggled, "waiting 0/1 resubscribing")
		s.via.Node.GRPC().Shed()
		time.Sleep(5 * time.Second)
		s.connect(python3, 0).Subscribe("another", "") // which is no sign of a new process, since the old one is expected back
		s.wait("20s", toggled+"&ignore=silent", "waiting 0/1 resubscribing")
	})
}

func TestRemoval_WaitsForAClientThatReconnects(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		s.subscribe(python3, 0, "").Close()
		s.toggle()
		s.wait("2s", toggled, "waiting 0/1 disconnected")
		s.wait("2s", toggled, "done 0/0 -closed")
		python := s.connect(python3, 1)
		s.wait("29s", toggled, "waiting 0/1 resubscribing")
		if got := s.behind(); len(got) != 1 || got[0].Reason != "resubscribing" || got[0].Overdue {
			t.Errorf("%+v", got)
		}
		if r := s.wait("5s", toggled, "done 0/0 -not_resubscribed"); !strings.Contains(r.Warnings[0], "load_cache_at_start") {
			t.Error(r.Warnings)
		}
		python.Subscribe("shop", "")
		s.wait("2s", toggled, "done 1/1 -replaced")

		s.toggle()
		s.subscribe(java2, 1, "").Close()
		s.toggle()
		java := s.connect(java2, 2)
		time.Sleep(3 * time.Second)
		java.Subscribe("shop", "") // and discards the response
		s.wait("0s", toggled, "waiting 2/3 resubscribing -replaced")
		s.wait("2s", toggled, "done 2/2 -replaced -replaced")
	})
}

func TestRemoval_WaitsForEachClientOfAHostThatReconnects(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		quick, slow := s.subscribe(python3, 0, ""), s.subscribe(python3, 0, "")
		quick.Close()
		slow.Close()
		s.toggle()
		s.subscribe(python3, 0, "")
		time.Sleep(10 * time.Second)
		s.connect(python3, 0)
		s.wait("20s", toggled, "waiting 1/2 resubscribing -replaced")
	})
}

func TestRemoval_WarnsOfClientsThatMayUseTheirDisk(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(python3, 0, "")
		s.wait("2s", toggled, "failed 0/1 instance_served")
		s.toggle()
		if r := s.wait("2s", toggled, "done 1/1"); len(r.Warnings) > 0 {
			t.Error(r.Warnings)
		}
		s.connect(python3, 0).Subscribe("tax", "")
		s.connect("Nacos-Go-Client:v2.3.5", 0)
		s.connect(java2, 0)
		if r := s.wait("2s", toggled, "done 1/1"); !strings.Contains(strings.Join(r.Warnings, ""), "do not subscribe: 2.") {
			t.Error(r.Warnings)
		}
	})
}

func TestRemoval_DoesNotTakeALaterProviderForAConsumerThatReturns(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(python3, 0, "").Close()
		time.Sleep(10 * time.Second)
		s.connect(python3, 0).Register("shop", "10.0.0.3")
		s.toggle()
		s.wait("6s", toggled, "done 0/0 -not_resubscribed")
	})
}

func TestRemoval_FailsForSDKsThatIgnoreAnEmptyList(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		const last = "&instance=10.0.0.3:80"
		s.via.MustRegister("shop", "10.0.0.3", 80, lastingMetadata, "clusterName=US")
		s.subscribe(java2, 0, "US")
		s.subscribe(python3, 1, "US")
		s.subscribe(python3, 2, "")
		s.subscribe(python3, 2, "EU")
		native[apiv1.Result](t, s.via, http.MethodPut, "/drain?service=shop&cluster=US&ip=10.0.0.3&port=80", "")
		s.wait("2s", "", "done 4/4")
		s.wait("2s", last, "failed 3/4 keeps_old_list")
		s.wait("2s", last+"&ignore=agent=nacos-python-client", "done 3/3 -agent")
		if got := s.behind(); len(got) != 1 || !slices.Equal(got[0].Stale, []string{"10.0.0.3:80"}) || !got[0].Overdue {
			t.Errorf("%+v", got)
		}
		s.via.MustRegister("shop", "10.0.0.4", 80, lastingMetadata, "clusterName=US")
		s.wait("2s", last, "done 4/4")
	})
}

func TestRemoval_WaitsForAllWorkersOfAPoller(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		for node := range 3 {
			s.poll(python1, node, "")
			time.Sleep(7 * time.Second / 3)
		}
		s.toggle()
		s.poll(python1, 0, "")
		s.explain("10.0.0.1", apiv1.HasUnknown)
		s.wait("7s", toggled, "waiting 0/1 several_processes")
		if r := s.wait("2s", toggled, "done 1/1"); !strings.Contains(r.Warnings[0], "Several processes") {
			t.Error(r.Warnings)
		}
	})
}

func TestWait_LeavesOutASingleReadByHand(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		for _, agent := range []string{"curl/8.5.0", "Mozilla/5.0 (X11) Gecko/20100101 Firefox/140.0", "Wget/1.21", "curl/7.88.1"} {
			s.poll(agent, 0, "&app=probe")
		}
		s.poll("curl/7.88.1", 1, "&app=probe")
		s.toggle()
		s.wait("0s", toggled, "waiting 0/2 poll_due poll_due -single_read -single_read")
		s.wait("0s", toggled+"&ignore=agent=curl&ignore=network=10.0.0.0/8", "waiting 0/1 poll_due -agent -single_read -single_read")
		s.wait("0s", "&ignore=app=pro*", "done 0/0 -app -app -single_read -single_read")
		for _, terms := range []string{"instance=", "instance=:80", "instance=10.0.0.1:", "instance=10.0.0.1:http", "cluster=US", "ignore=", "ignore=app=", "ignore=network=10/8", "ignore=app=a,silent"} {
			if a, _ := s.via.Call(http.MethodGet, "/api/v1/subscribers/wait?service=shop&timeout=0s&"+terms, ""); a.Status != http.StatusBadRequest {
				t.Errorf("%s: %+v", terms, a)
			}
		}
	})
}

func TestWait_TakesAPollerForExitedOnlyOnEvidence(t *testing.T) {
	const own = "/nacos/v1/ns/instance?" + lastingMetadata + "&ip=127.0.0.1&port=1&serviceName="
	for name, row := range map[string]struct {
		leave func(*shop)
		want  string
	}{
		"its own deregistration": {func(s *shop) { s.as(python1, s.Members()[2], http.MethodDelete, own+"cart") }, "done 0/0 -exited"},
		"that of an operator":    {func(s *shop) { s.as("curl/8", s.via, http.MethodDelete, own+"cart") }, "waiting 0/1 poll_due"},
		"not its last instance": {func(s *shop) {
			s.as(python1, s.via, http.MethodPost, own+"tax")
			s.as(python1, s.via, http.MethodDelete, own+"cart")
		}, "waiting 0/1 poll_due"},
		"a later read": {func(s *shop) {
			s.as(python1, s.via, http.MethodDelete, own+"cart")
			time.Sleep(7 * time.Second)
			s.poll(python1, 1, "")
		}, "waiting 0/1 poll_due"},
	} {
		t.Run(name, func(t *testing.T) {
			inShop(t, 3, func(t *testing.T, s *shop) {
				s.as(python1, s.via, http.MethodPost, own+"cart")
				s.poll(python1, 0, "")
				row.leave(s)
				s.toggle()
				time.Sleep(13 * time.Second)
				s.wait("0s", toggled, "waiting 0/1 poll_due")
				s.wait("5s", toggled, row.want)
			})
		})
	}
}

func TestWait_LeavesOutSilentConsumersOnlyOnRequest(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		const recipe = toggled + "&ignore=silent"
		s.poll("slow", 0, "")
		time.Sleep(40 * time.Second)
		s.toggle()
		s.wait("0s", recipe, "waiting 0/1 poll_due") // its interval is not known yet
		s.toggle()
		s.poll("slow", 0, "")
		s.subscribe(java2, 0, "").Deaf(true)
		s.poll(python1, 0, "")
		s.toggle()
		s.wait("14s", recipe, "waiting 0/3 poll_due poll_due no_acknowledgement")
		s.wait("4s", recipe, "waiting 0/2 poll_due poll_due -silent")
		s.wait("20s", recipe, "waiting 0/1 poll_due -silent -silent")
		s.poll("slow", 0, "")
		s.wait("0s", recipe, "done 1/1 -silent -silent")
		s.wait("0s", toggled, "waiting 1/3 poll_due disconnected")
	})
}

func TestWait_ForAnyChangeGivesAResetConnectionTimeToReturn(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(java2, 0, "").Close()
		s.toggle()
		var back sync.WaitGroup
		defer back.Wait()
		back.Go(func() {
			time.Sleep(500 * time.Millisecond)
			s.subscribe(java2, 0, "")
		})
		s.wait("5s", "", "done 1/1 -replaced")
	})
}
