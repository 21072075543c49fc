package grpc

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/server"
)

// loanEnds is longer than a loan lasts without a read.
const loanEnds = link.MinTTL + comeBack + time.Minute

func mentions(t *testing.T, want string, texts ...string) {
	t.Helper()
	if !strings.Contains(strings.Join(texts, "\n"), want) {
		t.Errorf("%q lacks %q", texts, want)
	}
}

func TestLinkWait_FailsWhileTheOtherSiteHasRegisteredTheSameAddress(t *testing.T) {
	const instance = "service=shop&ip=10.0.0.1&port=80"
	const wait = "/subscribers/wait?service=shop"
	for name, row := range map[string]struct{ change, wait string }{
		"drain":      {"PUT /drain?" + instance, wait + toggled + "&cluster=DEFAULT"},
		"host":       {"PUT /drain?" + instance, wait + "&instance=10.0.0.1"},
		"deregister": {"DELETE /instance?" + instance, wait + toggled},
		"network":    {"PUT /standing-drain?select=network=10.0.0.1/32", "/standing-drain/wait?select=network=10.0.0.1/32"},
		"cluster":    {"PUT /standing-drain?select=cluster=DEFAULT", "/standing-drain/wait?select=cluster=DEFAULT"},
	} {
		t.Run(name, func(t *testing.T) {
			inTwoSites(t, 1, func(t *testing.T, east, west *site) {
				west.via.MustRegister("shop", "10.0.0.1", 80, lastingMetadata, "clusterName=WEST")
				west.via.MustRegister("shop", "10.0.0.1", 81, lastingMetadata, "clusterName=WEST") // another process
				west.poll("poller", 0, "")
				east.change(row.change, "")
				mentions(t, "10.0.0.1:80 of shop is also registered", east.rollout(row.wait).Failure)

				west.change("PUT /drain?cluster=WEST&"+instance, "")
				time.Sleep(time.Second)
				if r := east.rollout(row.wait); r.Done || r.Failure != "" {
					t.Errorf("while the poller has the address: %+v", r)
				}
				west.poll("poller", 0, "")
				if r := east.rollout(row.wait); !r.Done {
					t.Errorf("after both drains: %+v", r)
				}
			})
		})
	}
}

func TestLinkWait_FailsIfTheAddressComesBackFromTheOtherSite(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.change("DELETE /fallback?namespace=public", "")
		east.via.Must(t, http.MethodDelete, "/nacos/v1/ns/instance", "serviceName=shop&ip=10.0.0.2&port=80")
		west.via.MustRegister("shop", "10.0.0.1", 80, lastingMetadata, "clusterName=WEST")
		east.toggle()
		east.holds(time.Second, "10.0.0.1")
		mentions(t, "also registered", east.wait("2s", toggled+"&cluster=DEFAULT&ignore=links", "failed 0/0").Failure)
	})
}

func TestLinkWait_AsksASiteWhoseLoanHasExpired(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.subscribe(java2, 0, "")
		west.subscribe(python3, 0, "")
		west.reaches(false)
		west.holds(loanEnds+10*time.Minute, "")
		east.toggle()
		east.wait("5s", toggled, "failed 1/2 keeps_old_list")
		mentions(t, "mirror there is empty", east.wait("5s", toggled+"&ignore=agent=*python*", "done 1/1 -agent").Warnings...)
		east.change("PUT /standing-drain?select=all", "")
		mentions(t, "the list is empty", east.rollout("/standing-drain/wait?select=all").Failure)

		east.reaches(false)
		mentions(t, "Link sites was left out", east.wait("0s", toggled, "done 0/0").Warnings...)
	})
}

func TestLinkWait_DoesNotExcuseASiteWithoutALeader(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		west.Members()[0].Stop()
		west.Members()[1].Stop()
		time.Sleep(loanEnds)
		east.toggle()
		for _, timeout := range []string{"0s", "5s"} {
			mentions(t, "--ignore link=sites", east.wait(timeout, toggled, "waiting 0/0").Incomplete...)
		}
		east.wait("5s", toggled+"&ignore=link=sites", "done 0/0")
		west.Members()[2].Stop()
		mentions(t, "Link sites was left out", east.wait("5s", toggled, "done 0/0").Warnings...)
	})
}

func TestLinkWait_AfterALoanGoesByTheOtherSitesRefusal(t *testing.T) {
	for name, row := range map[string]struct {
		tweak func(*server.Options)
		want  string
	}{
		"no link":   {func(o *server.Options) { o.Links = link.Settings{} }, "done 0/0"},
		"no mirror": {func(o *server.Options) { o.Links.Links[0].Mirror = nil }, "done 0/0"},
		"no token":  {func(o *server.Options) { o.Auth = true }, "waiting 0/0"},
	} {
		t.Run(name, func(t *testing.T) {
			inTwoSites(t, 1, func(t *testing.T, east, west *site) {
				west.reaches(false)
				west.restart(row.tweak)
				east.toggle()
				east.wait("1s", toggled, "waiting 0/0")
				time.Sleep(loanEnds)
				east.wait("1s", toggled, row.want)
			})
		})
	}
}

func TestLinkWait_FindsASecondRegistrationThatNoListShows(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.via.MustRegister("shop", "10.0.0.1", 80, lastingMetadata, "healthy=false") // it serves from its next heartbeat on
		east.change("DELETE /instance?service=shop&ip=10.0.0.1&port=80", "")
		mentions(t, "also registered", east.rollout("/subscribers/wait?service=shop"+toggled).Failure)
		west.runs("10.0.0.1")
		east.change("PUT /standing-drain?select=network=10.0.0.1/32", "")
		mentions(t, "also registered", east.rollout("/standing-drain/wait?select=network=10.0.0.1/32").Failure)
	})
}

func TestLinkWait_InAMirrorLeavesTheSitesOwnInstancesAlone(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, _, west *site) {
		west.runs("10.0.0.1")
		west.subscribe(java2, 0, "")
		west.change("PUT /standing-drain?namespace=other&select=all", "")
		if r := west.rollout("/standing-drain/wait?namespace=other&select=all"); !r.Done {
			t.Errorf("%+v", r)
		}
	})
}

func TestLinkWait_AsksASilentSiteOnceForManyWaits(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		east.reaches(false)
		west.reaches(false)
		time.Sleep(loanEnds)
		east.toggle()
		began := time.Now()
		for range 10 {
			east.wait("1s", toggled, "done 0/0")
		}
		if took := time.Since(began); took > 3*time.Second {
			t.Errorf("they took %v of virtual time", took)
		}
		east.reaches(true)
		time.Sleep(5 * time.Second)
		mentions(t, "mirror there is empty", east.wait("1s", toggled, "done 0/0").Warnings...)
	})
}

func TestLinkWait_EvacuatesASiteAgainAndAgain(t *testing.T) {
	for _, selector := range []string{"?select=all", "?select=cluster=DEFAULT"} {
		inTwoSites(t, 1, func(t *testing.T, east, west *site) {
			if selector == "?select=all" { // a provider that has moved its registration
				east.change("DELETE /instance?service=shop&ip=10.0.0.2&port=80", "")
				west.runs("10.0.0.2")
			}
			west.via.MustRegister("shop", "10.1.0.1", 80, lastingMetadata, "clusterName=WEST")
			east.subscribe(java2, 0, "")
			for round := range 2 {
				east.change("PUT /standing-drain"+selector, "")
				time.Sleep(time.Second)
				if r := east.rollout("/standing-drain/wait" + selector); !r.Done {
					t.Errorf("%s, round %d: %+v", selector, round, r)
				}
				east.change("DELETE /standing-drain"+selector, "")
			}
		})
	}
}
