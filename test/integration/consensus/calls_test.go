package consensus

import (
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// race is a provider at a follower, whose deregistration meets a drain.
type race struct {
	*cluster.Cluster
	t                *testing.T
	leader, follower *cluster.Member
	call             provider
}

func (r race) register() error   { return r.call("orders", true) }
func (r race) deregister() error { return r.call("orders", false) }

func (r race) drain() {
	succeeds(r.t, refusalIn(r.leader.Call(http.MethodPut, "/api/v1/drain?service=orders&ip=127.0.0.1&port=8080", "")))
}

// inRace plays a race over each protocol, and compares whether the provider gets traffic once it has registered again.
func inRace(t *testing.T, over []string, served bool, play func(race)) {
	for _, protocol := range over {
		t.Run(protocol, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c, leader, follower := forwarding(t)
				r := race{c, t, leader, follower, providerAt(t, follower, protocol)}
				succeeds(t, r.register())
				play(r)
				succeeds(t, r.register())
				wantProvided(t, c, "orders", served)
			})
		})
	}
}

func drainSurvives(t *testing.T, over []string, play func(race)) {
	inRace(t, over, false, play)
}

func (r race) drainUnseen() {
	r.Link(r.leader, r.follower, cluster.Fault{Drop: true})
	r.drain()
	if r.follower.Node.State().Inspector().Override(providedIn("orders")) != nil {
		r.t.Fatal("the follower does not lag")
	}
	outcome := inFlight(r.deregister)
	r.Heal()
	succeeds(r.t, <-outcome)
}

func (r race) drainDuringForward() {
	r.Link(r.follower, r.leader, cluster.Fault{Drop: true})
	outcome := inFlight(r.deregister)
	r.drain()
	r.Heal()
	succeeds(r.t, <-outcome)
}

func TestDeregistration_EndsAnEarlierDrainThatItsNodeHasNotSeen(t *testing.T) {
	inRace(t, protocols, true, race.drainUnseen)
}

func TestDeregistration_LeavesADrainThatOvertookIt(t *testing.T) {
	drainSurvives(t, protocols, race.drainDuringForward)
}

func TestDeregistration_LeavesADrainThatWasSetAgain(t *testing.T) {
	drainSurvives(t, protocols, func(r race) {
		r.drain()
		r.drainDuringForward()
	})
}

func TestDeregistration_LeavesTheDrainOfALeaderThatThenDied(t *testing.T) {
	drainSurvives(t, protocols, func(r race) {
		r.Link(r.follower, r.leader, cluster.Fault{Drop: true})
		outcome := inFlight(r.deregister)
		r.drain()
		r.leader.Kill()
		succeeds(r.t, <-outcome)
	})
}

func TestDeregistration_RepeatedWithTheNextRegistrationLeavesADrain(t *testing.T) {
	drainSurvives(t, []string{"gRPC"}, func(r race) {
		r.Link(r.leader, r.follower, cluster.Fault{Drop: true}) // commands commit, but time out
		left := inFlight(r.deregister)
		back := inFlight(r.register)
		r.drain()
		<-left
		<-back
		time.Sleep(time.Second)
		r.Heal()
		time.Sleep(5 * time.Second)
	})
}

func TestDeregistration_CalledAgainEndsTheDrainInBetween(t *testing.T) {
	inRace(t, []string{"HTTP", "gRPC"}, true, func(r race) {
		r.Link(r.follower, r.leader, cluster.Fault{Drop: true})
		first := inFlight(r.deregister)
		r.drain()
		second := inFlight(r.deregister)
		r.Heal()
		succeeds(r.t, <-first)
		succeeds(r.t, <-second)
	})
}

func TestDeregistration_FindsItsCallAfterARestore(t *testing.T) {
	restored := func(play func(race)) func(race) {
		return func(r race) {
			file, err := r.leader.Call(http.MethodGet, "/api/v1/backup", "")
			succeeds(r.t, refusalIn(file, err))
			succeeds(r.t, refusalIn(r.leader.Call(http.MethodPost, "/api/v1/backup/restore", file.Body, "Content-Type: application/octet-stream")))
			r.Sync()
			play(r)
		}
	}
	inRace(t, []string{"HTTP"}, true, restored(race.drainUnseen))
	drainSurvives(t, []string{"HTTP"}, restored(race.drainDuringForward))
}
