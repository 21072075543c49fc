package fsm

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/push"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// remembering is a node with the history that waits read.
type remembering struct {
	*node
	watches *push.Watches
}

func newRemembering(t *testing.T) remembering {
	n := atRestore(t)
	o := push.DefaultWatchOptions()
	o.State = n.FSM
	w, err := push.NewWatches(o)
	if err != nil {
		t.Fatal(err)
	}
	n.ListenEvents(w)
	return remembering{n, w}
}

func (remembering) Application(*consumers.Identity) string { return "" }
func (remembering) Provides(*consumers.Identity) bool      { return false }

// wantWait checks whether a standing drain of ip waits for a consumer that has been denied since it got a revision.
func (n remembering) wantWait(want bool, service, ip string, revision uint64) {
	n.tb.Helper()
	selector, err := standing.Parse(standing.Selector{Terms: []string{"network=" + ip}})
	if err != nil {
		n.tb.Fatal(err)
	}
	k := key(service)
	request := &waits.Request{Services: []registry.ServiceKey{k}, Selector: &selector, Revision: n.Applied()}
	goal := request.GoalFor(k, n.watches.History(n.Service(k)))
	judge := waits.Judge{Request: request, Goals: map[registry.ServiceKey]*waits.Goal{k: goal}, State: n}
	now := time.Now()
	denied := consumers.Consumer{
		Identity: consumers.Identity{Protocol: consumers.GRPC, Service: k, Agent: "Nacos-Go-Client", Connection: "c"},
		Holds:    consumers.Sighting{List: consumers.List{Revision: revision}, At: now.UnixNano()},
		Why:      consumers.Denied, Sent: revision, Left: now.UnixNano(),
	}
	result := judge.Look([]consumers.Consumer{denied}, consumers.Evidence{}, now)
	if got := len(result.Consumers) > 0; got != want {
		n.tb.Errorf("a drain of %s waits for revision %d of %s: %t", ip, revision, service, got)
	}
}

func (n remembering) wantLinksAfresh(after uint64) {
	n.tb.Helper()
	if events, _, complete := n.watches.ChangesIn(registry.DefaultNamespace, after); complete {
		n.tb.Errorf("a link can go on with %v", events)
	}
	if last := n.watches.LastChangeIn(registry.DefaultNamespace); last != n.Applied() {
		n.tb.Errorf("the last change is %d, want %d", last, n.Applied())
	}
}

func TestWaits_KnowTheListsFromBeforeARestore(t *testing.T) {
	n := newRemembering(t)
	first := n.ok(register("orders", "10.0.0.1", 80)).Index
	backup := save(t, n.FSM)
	second := n.ok(register("orders", "10.0.0.2", 80)).Index
	n.all(restoreSteps("r", backup, false)...)

	n.wantWait(false, "orders", "10.0.0.9", first)
	n.wantWait(false, "orders", "10.0.0.9", second)
	n.wantWait(false, "orders", "10.0.0.2", first)
	n.wantWait(true, "orders", "10.0.0.2", second)
	n.wantWait(true, "orders", "10.0.0.9", first-1)
	n.wantLinksAfresh(second)
}

func TestWaits_DistrustOnlyTheListsThatASnapshotSkipped(t *testing.T) {
	leader := atRestore(t)
	follower := newRemembering(t)
	both := func(c command.Command) uint64 {
		leader.ok(c)
		return follower.ok(c).Index
	}
	quiet := both(register("quiet", "10.0.0.1", 80))
	both(register("quiet", "10.0.0.2", 80))
	seen := both(register("orders", "10.0.0.1", 80))
	skipped := leader.ok(register("orders", "10.0.0.9", 80)).Index
	last := leader.ok(command.Deregister{Key: spec("10.0.0.9", 80).In(key("orders"))}).Index
	load(t, follower.FSM, save(t, leader.FSM))

	follower.wantWait(false, "quiet", "10.0.0.9", quiet)
	follower.wantWait(false, "orders", "10.0.0.9", seen)
	follower.wantWait(true, "orders", "10.0.0.9", skipped)
	follower.wantWait(false, "orders", "10.0.0.9", last)
	follower.wantLinksAfresh(seen)
}
