package configservice

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// newCluster is a replica whose log takes the hold only once it is writable.
type newCluster struct {
	applied, committed atomic.Pointer[config.View]
	writable           atomic.Bool
}

func viewWith(hold config.Hold, unused bool) *config.View {
	v := config.NewStore().Freeze()
	v.Hold, v.Unused = hold, unused
	return v
}

func (c *newCluster) Configs() *config.View      { return c.applied.Load() }
func (*newCluster) AwaitCurrent(context.Context) {}

func (c *newCluster) CatchUp(context.Context) error {
	c.applied.Store(c.committed.Load())
	return nil
}

func (c *newCluster) Propose(context.Context, command.Command) (command.Result, error) {
	if !c.writable.Load() {
		return command.Result{}, registry.ErrUncertain
	}
	c.committed.Store(viewWith(config.HoldSet, false))
	return command.Result{}, nil
}

type unheard struct{}

func (unheard) Notify(Name) {}

// withNewCluster runs a test on a node that has applied no configuration. isTold asks as a client with a copy.
func withNewCluster(t *testing.T, committed *config.View, test func(c *newCluster, isTold func() bool)) {
	synctest.Test(t, func(t *testing.T) {
		c := new(newCluster)
		c.applied.Store(viewWith(config.HoldUnset, true))
		c.committed.Store(committed)
		s := New(Options{Replica: c})
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() { _ = s.Run(ctx) })
		test(c, func() bool {
			l := s.Gate(nil, nil).Listen(config.Client{}, unheard{})
			defer l.Close()
			changed, _ := l.watch(ctx, []Watch{{Name{Group: "g", DataID: "db"}, config.MD5("last copy")}})
			return len(changed) > 0
		})
	})
}

func TestHold_ActsBeforeItIsCommittedAndIsProposedUntilThen(t *testing.T) {
	withNewCluster(t, viewWith(config.HoldUnset, true), func(c *newCluster, isTold func() bool) {
		first := isTold()
		c.committed.Store(viewWith(config.HoldUnset, false)) // a publish overtakes the hold
		time.Sleep(time.Minute)
		if first || isTold() {
			t.Error("a listener is told before the hold is committed")
		}
		c.writable.Store(true)
		time.Sleep(2 * holdRetry)
		if c.committed.Load().Hold != config.HoldSet {
			t.Error("the hold was not proposed again")
		}
	})
}

func TestHold_IsNotSetByANodeThatIsBehind(t *testing.T) {
	withNewCluster(t, viewWith(config.HoldUnset, false), func(c *newCluster, isTold func() bool) {
		c.writable.Store(true)
		told := isTold()
		if synctest.Wait(); !told || c.committed.Load().Hold != config.HoldUnset {
			t.Errorf("told %t, hold %d", told, c.committed.Load().Hold)
		}
	})
}

// unreachable is a newCluster whose majority comes only once it is writable.
type unreachable struct{ *newCluster }

func (c unreachable) CatchUp(ctx context.Context) error {
	if !c.writable.Load() {
		return registry.ErrNoLeader
	}
	return c.newCluster.CatchUp(ctx)
}

func TestHold_AReadDoesNotOvertakeAListenerThatWaitsForTheMajority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := unreachable{new(newCluster)}
		empty := viewWith(config.HoldUnset, true)
		empty.Level = command.LevelHeldReads
		c.applied.Store(empty)
		c.committed.Store(empty)
		s := New(Options{Replica: c}) // it does not run, so nothing weighs the listener first
		watch := Watch{Name{Group: "g", DataID: "db"}, config.MD5("last copy")}
		if _, err := s.Gate(nil, nil).Listen(config.Client{}, unheard{}).watch(t.Context(), []Watch{watch}); err != nil {
			t.Fatal(err)
		}
		c.writable.Store(true)
		entry, _ := s.Gate(nil, nil).For(Principal{}).Open(watch.Key())
		if _, _, err := entry.Read(t.Context(), &config.Client{}); !Unavailable(err) {
			t.Errorf("the read gets %v", err)
		}
	})
}

func TestHold_NamesABoundedNumberOfValidKeysOfRefusedListeners(t *testing.T) {
	c := new(newCluster)
	c.applied.Store(viewWith(config.HoldReads, true))
	s := New(Options{Replica: c})
	huge := strings.Repeat("x", 1<<20)
	watches := []Watch{{Name{Group: "g", DataID: "\x1b[2J"}, "1"}, {Name{Group: "g", DataID: "\xff"}, "1"}, {Name{Group: huge, DataID: "d"}, "1"}}
	s.RefusePoll(t.Context(), "127.0.0.1", watches)
	if found := s.Listeners(ListenerQuery{Held: true, Refused: true}); len(found) > 0 {
		t.Fatalf("malformed names are listed: %.200v", found)
	}
	for i := range 2 * maxCopies {
		watches = append(watches, Watch{Name{Group: "g", DataID: strconv.Itoa(i)}, huge})
	}
	s.RefusePoll(t.Context(), "127.0.0.1", watches)
	found := s.Listeners(ListenerQuery{Held: true, Refused: true})
	if len(found) != maxCopies || found[0].MD5 != "" {
		t.Errorf("%d are listed", len(found))
	}
	if found := s.Listeners(ListenerQuery{Held: true}); len(found) > 0 {
		t.Errorf("a member of 1.4.0 would take %d refused listeners for accepted ones", len(found))
	}
}
