package grpc

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/server"
)

func TestLinkWait_CoversTheConsumersOfTheOtherSite(t *testing.T) {
	inTwoSites(t, 3, func(t *testing.T, east, west *site) {
		west.subscribe(python3, 1, "")
		west.poll("poller", 2, "")
		east.toggle()
		if r := east.wait("2s", toggled, "waiting 1/2 poll_due"); r.Behind[0].Link != "sites" || !slices.Equal(r.Links, []string{"sites"}) {
			t.Errorf("%+v", r)
		}
		east.wait("2s", toggled+"&ignore=agent=poller", "done 1/1 -agent")
		east.wait("2s", toggled+"&ignore=links", "done 0/0")
		west.poll("poller", 2, "")
		east.wait("0s", toggled, "done 2/2")

		const rule = "/standing-drain/wait?select=all"
		east.change("PUT /standing-drain?select=all", "")
		if r := east.rollout(rule); !strings.HasPrefix(r.Failure, "link sites: the list is empty") {
			t.Errorf("%+v", r)
		}
		west.runs("10.1.0.1")
		early := east.rollout(rule)
		west.poll("poller", 2, "")
		if r := east.rollout(rule); early.Done || !r.Done || r.Total != 2 {
			t.Errorf("%+v\n%+v", early, r)
		}
	})
}

func TestLinkWait_KeepsItsGoalWhileTheServiceChanges(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.poll("poller", 0, "")
		east.runs("10.0.0.3")
		revision := fmt.Sprint("&revision=", east.wait("1s", "", "waiting 0/1 poll_due").Revision)
		west.poll("poller", 0, "")
		east.runs("10.0.0.4")
		east.wait("1s", revision, "done 1/1")
	})
}

func TestLinkWait_FailsIfTheInstanceReturnsUnseenByTheOtherSite(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.poll("poller", 0, "")
		east.toggle()
		time.AfterFunc(time.Second, func() {
			west.reaches(false)
			east.toggle()
			west.poll("poller", 0, "")
		})
		east.wait("5s", toggled, "failed 1/1")
	})
}

func TestLinkWait_GoesOnOnlyWhenTheMirrorMustBeEmpty(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		east.reaches(false)
		east.toggle()
		time.Sleep(5 * time.Minute) // west still reads
		if r := east.wait("1s", toggled, "waiting 0/0"); !strings.HasPrefix(r.Incomplete[0], "link sites: ") {
			t.Errorf("%+v", r)
		}
		east.reaches(true)
		west.reaches(false)
		east.runs("10.0.0.3")
		time.Sleep(link.MinTTL + comeBack - 5*time.Second)
		east.wait("1s", toggled, "waiting 0/0")
		time.Sleep(time.Minute)
		if r := east.wait("9s", toggled, "done 0/0"); !strings.Contains(strings.Join(r.Warnings, ""), "The mirror there is empty") {
			t.Errorf("%+v", r)
		}
		west.reaches(true)
		west.holds(3*time.Second, "10.0.0.2 10.0.0.3")

		east.restart(func(o *server.Options) { o.Links = link.Settings{} })
		time.Sleep(comeBack + time.Second)
		if r := east.wait("1s", toggled, "waiting 0/0"); !strings.Contains(r.Incomplete[0], "lack the link") {
			t.Errorf("%+v", r)
		}
		time.Sleep(2 * time.Minute)
		east.wait("5s", toggled, "done 0/0")
	})
}

func TestLinkWait_DoesNotMissAnInstanceThatComesAndGoes(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.poll("poller", 0, "")
		east.toggle()
		time.AfterFunc(time.Second, func() {
			west.reaches(false)
			east.toggle()
			east.poll("poller", 0, "")
			east.toggle()
			west.poll("poller", 0, "")
		})
		east.wait("5s", toggled, "waiting 1/1")
	})
}

func TestLinkWait_GivesTheConsumersOfARebuiltSiteTimeToReturn(t *testing.T) {
	inTwoSites(t, 1, func(t *testing.T, east, west *site) {
		west.Stop()
		west.found(t)
		east.toggle()
		west.holds(comeBack-5*time.Second, "10.0.0.2")
		east.wait("1s", toggled, "waiting 0/0")
		east.wait("7s", toggled, "done 0/0")
	})
}
